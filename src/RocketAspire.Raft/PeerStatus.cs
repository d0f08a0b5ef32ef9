namespace RocketAspire.Raft;

/// <param name="Member">Null until the peer's first message.</param>
/// <param name="Match">On a leader: acknowledged by it, in bytes; else 0.</param>
/// <param name="LastHeardMs">On the core's clock; -1 when it wasn't heard.</param>
internal sealed record PeerStatus(string Id, bool IsSelf, MemberState? Member, long Match, long LastHeardMs);
