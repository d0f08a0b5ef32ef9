namespace RocketAspire.Broker.Raft;

/// <param name="Id">The node's <c>dLegerSelfId</c>.</param>
/// <param name="IsAlive">Whether it was heard a moment ago.</param>
/// <param name="IsInSync">Whether it counts for a majority and follows closely.</param>
internal sealed record LogCopy(string Id, bool IsAlive, bool IsInSync);
