using System.ComponentModel;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client;

/// <summary>The outcome of a pull request of <see cref="MessagePuller"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum PullStatus
{
    /// <summary>The broker returned messages.</summary>
    Found,

    /// <summary>The queue has no message at or after the offset yet.</summary>
    NoNewMessage,

    /// <summary>The filter excludes all available messages. Continue at <see cref="PullResult.NextBeginOffset"/>.</summary>
    NoMatchedMessage,

    /// <summary>The offset is outside the queue. Continue at <see cref="PullResult.NextBeginOffset"/>.</summary>
    OffsetIllegal,
}

/// <summary>The result of a pull request of <see cref="MessagePuller"/>. Offsets count messages, not bytes.</summary>
/// <param name="Status">Whether the broker returned messages, and why not otherwise.</param>
/// <param name="NextBeginOffset">The offset at which the next pull should start.</param>
/// <param name="MinOffset">The offset of the queue's oldest message.</param>
/// <param name="MaxOffset">The offset after the queue's last message.</param>
/// <param name="Messages">The messages. The list is empty unless the status is <see cref="PullStatus.Found"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PullResult(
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
