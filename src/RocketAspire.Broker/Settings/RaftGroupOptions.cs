using System.Net;

namespace RocketAspire.Broker.Settings;

/// <summary>
/// A broker's part in a group that elects its leader: enableDLegerCommitLog or enableControllerMode, and the settings beside it.
/// </summary>
internal sealed record RaftGroupOptions
{
    /// <summary>dLegerGroup: nodes of another group are refused.</summary>
    public required string Group { get; init; }

    /// <summary>dLegerSelfId, one of <see cref="Peers"/>.</summary>
    public required string SelfId { get; init; }

    /// <summary>dLegerPeers: all nodes, this one among them, in the same order on each.</summary>
    public required IReadOnlyList<RaftPeer> Peers { get; init; }

    /// <summary>enableControllerMode: controllers may query the group's status and request another leader.</summary>
    public bool IsControlled { get; init; }

    /// <summary>controllerAddr of a controlled group, each as ip:port.</summary>
    internal IReadOnlyList<string> Controllers { get; init; } = [];

    /// <summary>preferredLeaderId: takes over when it has caught up and the group is steady.</summary>
    public string? PreferredLeaderId { get; init; }

    /// <summary>The one address of the group that only its leader listens on; null: clients follow the route alone.</summary>
    public IPEndPoint? LeaderAddress { get; init; }

    /// <summary>This node's log becomes the group's, whatever the others hold.</summary>
    public bool ForceNewGroup { get; init; }

    /// <summary>
    /// electionTimeoutMillis and twice that: how long a follower waits for its leader before it asks for votes; drawn anew each time.
    /// </summary>
    public (int MinMs, int MaxMs) ElectionTimeoutMs { get; init; } = (400, 800);

    public int HeartbeatMs { get; init; } = 75;

    /// <summary>
    /// Locks of queues aren't copied: for so long a new leader grants none, since clients may still hold the last leader's.
    /// </summary>
    public TimeSpan QueueLockGrace { get; init; } = BrokerOptions.QueueLockLifetime;

    public RaftPeer Self => Peers.First(peer => peer.Id == SelfId);
}
