namespace RocketAspire.Production.Restarting;

/// <param name="Limit">How long one step may take: a call of a program, or the cluster's way back into sync.</param>
internal sealed record RestartSettings(TimeSpan Limit)
{
    /// <summary>The longest time between two route polls of a client. Zero waits for no client.</summary>
    public TimeSpan RoutePoll { get; init; }

    /// <summary>
    /// Whether a group's unordered topics leave the write routes during its restart. That moves most sharding keys to other queues, and
    /// brokers can't tell which topics have keys, so only the user can allow it.
    /// </summary>
    public bool ClosesTopics { get; init; }
}
