namespace RocketAspire.Raft;

internal sealed class Peer(string id)
{
    public string Id => id;

    /// <summary>The peer's current incarnation; empty until its first <see cref="Hello"/>, the only message that sets it.</summary>
    public string Incarnation { get; set; } = "";

    public bool IsKnown => Incarnation.Length > 0;

    public MemberState? Member { get; set; }

    /// <summary>-1 until the peer's first message.</summary>
    public long LastHeardMs { get; set; } = -1;

    /// <summary>Whether the peer should keep sending: at its last message, it led this node or followed it.</summary>
    public bool IsExpected { get; set; }

    /// <summary>When the last Hello was sent to the peer; limits the rate.</summary>
    public long LastAskedMs { get; set; } = long.MinValue / 2;

    /// <summary>Why this node ignores the peer: it belongs to another group or has another configuration.</summary>
    public string? Foreign { get; set; }
}

internal sealed class PeerTable
{
    public PeerTable(RaftOptions options)
    {
        Others = [.. options.PeerIds.Where(id => id != options.SelfId).Select(static id => new Peer(id))];
        Count = Others.Length + 1;
        Majority = (Count / 2) + 1;
    }

    public Peer[] Others { get; }

    /// <summary>Nodes in the group, this one too.</summary>
    public int Count { get; }

    public int Majority { get; }

    public Peer? Find(string id) => Array.Find(Others, peer => peer.Id == id);
}
