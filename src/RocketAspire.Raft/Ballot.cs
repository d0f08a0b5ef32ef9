namespace RocketAspire.Raft;

internal sealed class Ballot(PeerTable peers)
{
    private readonly Dictionary<string, MemberState> _granted = new(StringComparer.Ordinal);

    /// <param name="self">The candidate's id; it votes for itself.</param>
    /// <param name="member">The candidate's state, which decides whether its vote counts toward a majority.</param>
    public void Open(string self, MemberState member)
    {
        _granted.Clear();
        _granted[self] = member;
    }

    public void Count(string peer, MemberState member) => _granted[peer] = member;

    public bool Has(string peer) => _granted.ContainsKey(peer);

    /// <summary>
    /// Every configured node granted its vote. The candidate's log is then at least as long as any other, even if some nodes lost data.
    /// </summary>
    public bool IsUnanimous => _granted.Count == peers.Count;

    public bool IsWon
    {
        get
        {
            var sure = 0;
            foreach (var member in _granted.Values)
            {
                if (member == MemberState.Voter) sure++;
            }

            return sure >= peers.Majority || IsUnanimous;
        }
    }
}
