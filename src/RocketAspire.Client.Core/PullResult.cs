namespace RocketAspire.Client;

internal enum PullStatus
{
    Found,

    /// <summary>The queue has no message at or after the offset yet.</summary>
    NoNewMessage,

    /// <summary>The filter excludes all available messages. Continue at <see cref="PullResult.NextBeginOffset"/>.</summary>
    NoMatchedMessage,

    /// <summary>The offset is outside the queue. Continue at <see cref="PullResult.NextBeginOffset"/>.</summary>
    OffsetIllegal,
}

/// <summary>The result of a pull request of <see cref="MessagePuller"/>. Offsets count messages, not bytes.</summary>
/// <param name="MinOffset">The offset of the queue's oldest message.</param>
/// <param name="MaxOffset">The offset after the queue's last message.</param>
internal sealed record PullResult(
    PullStatus Status,
    long NextBeginOffset,
    long MinOffset,
    long MaxOffset,
    IReadOnlyList<MessageRecord> Messages
)
{
    /// <summary>The id of the broker to read from next: 0 is the master, other ids are slaves.</summary>
    public long SuggestedBrokerId { get; init; }

    /// <summary>An operator has reset the group to <see cref="NextBeginOffset"/>.</summary>
    internal bool IsReset { get; init; }
}
