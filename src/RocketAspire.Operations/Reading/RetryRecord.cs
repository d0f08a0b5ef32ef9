using RocketAspire.Client;
using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Reading;

/// <summary>One attempt to deliver a message. A timer and its copy in the retry topic have the same.</summary>
internal readonly record struct RetryAttempt(string? MessageId, long BornMs, int Number);

/// <summary>What <see cref="PendingRetries"/> needs of a message that is a retry, or that waits to become one.</summary>
/// <param name="Offset">Its place in the queue from which it was read.</param>
/// <param name="Target">The retry topic or revive log that has it, or that it waits for.</param>
/// <param name="DueMs">The time of a timer in Unix milliseconds; 0 for other messages.</param>
internal sealed record RetryRecord(long Offset, string Target, long DueMs)
{
    /// <summary>A timer that is this late has no successor because its topic was deleted, not because the broker is slow.</summary>
    private static readonly TimeSpan LongestLateness = TimeSpan.FromMinutes(10);

    /// <summary>The topic of the failed message; null when the record doesn't name it.</summary>
    public string? Origin { get; private init; }

    public RetryAttempt Attempt { get; private init; }

    /// <summary>Null unless it is a record of Apache's revive log.</summary>
    public PopRecord? Pop { get; private init; }

    public bool IsRecentTimer => DueMs > (DateTimeOffset.UtcNow - LongestLateness).ToUnixTimeMilliseconds();

    /// <summary>Null for a message that no count needs, now or later.</summary>
    public static RetryRecord? Of(MessageRecord message)
    {
        var isTimer = message.Topic == TopicNames.Timer;
        var isWaiting = isTimer || message.Topic == TopicNames.Schedule;
        var target = isWaiting ? Property(MessageProperties.RealTopic) : message.Topic;
        if (target is null) return null;

        var dueMs = isTimer ? WaitingQueues.Number(Property(MessageProperties.TimerOutMs)) : null;
        var record = new RetryRecord(message.QueueOffset, target, dueMs ?? 0);
        if (isTimer && !record.IsRecentTimer) return null;
        if (target.StartsWith(PopTopics.ReviveLog(""), StringComparison.Ordinal)) return record with { Pop = PopRecord.Of(message) };
        if (!target.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)) return null;
        return record with
        {
            Origin = Property(MessageProperties.RetryTopic),
            Attempt = new(Property(MessageProperties.UniqKey), message.BornTimestamp, message.ReconsumeTimes),
        };

        string? Property(string name) => MessageProperties.Get(message.Properties.Span, name);
    }
}
