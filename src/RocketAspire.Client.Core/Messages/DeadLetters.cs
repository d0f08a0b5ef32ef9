using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Messages;

/// <remarks>
/// A reason is the handler's text, the error of deserialization, the last exception, the timeout, or the lack of a handler.
/// </remarks>
internal static class DeadLetters
{
    /// <summary>This client's own property: RocketMQ has none for a reason.</summary>
    public const string ReasonProperty = "__DLQ_REASON";

    public const string OriginTopicProperty = "DLQ_ORIGIN_TOPIC";

    /// <summary>This client's own property: the original topic of a dead letter that its reader retries.</summary>
    public const string RetriedOriginProperty = "__DLQ_ORIGIN";

    /// <summary>In characters. A reason shares 32 KiB with the message's other properties.</summary>
    public const int MaxReasonLength = 512;

    /// <summary>Returns the topic that the producer sent the message to, including its namespace.</summary>
    public static string OriginOf(RocketMQReceivedMessage message)
    {
        var topic = message.WireTopic;
        if (!message.IsDeadLetter) return topic;
        var origin = message.Property(RetriedOriginProperty)
            ?? message.Property(MessageProperties.RetryTopic)
            ?? message.Property(OriginTopicProperty);
        // A broker names the topic that it read the message from, which is a retry topic for a message that was popped again.
        return origin is null ? topic : PopTopics.Normal(origin, topic[TopicNames.DlqPrefix.Length..]);
    }

    public static bool IsTopic(string topic) => topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Stays the same in the reader's retries, and when a group gives up on one stored message twice. The message's id doesn't suffice: it
    /// can die in several groups, and again after a resend.
    /// </summary>
    public static string KeyOf(RocketMQReceivedMessage letter) =>
        $"{letter.MessageId} {letter.Topic} {letter.Property(MessageProperties.OriginMessageId) ?? letter.OffsetMessageId}";

    public static string ReasonOf(Exception error) => Fit($"{error.GetType().Name}: {error.Message}");

    public static string Unreadable(Type payload, Exception error) => Fit($"the body can't be read as {payload.Name}: {error.Message}");

    /// <summary>Returns one line within the limit. Control characters become spaces, because two of them separate properties.</summary>
    public static string Fit(string reason)
    {
        var text = reason.AsSpan().Trim();
        if (text.Length > MaxReasonLength)
            text = string.Concat(text[..(MaxReasonLength - (char.IsHighSurrogate(text[MaxReasonLength - 2]) ? 2 : 1))], "…");
        return new([.. text.ToArray().Select(static c => char.IsControl(c) ? ' ' : c)]);
    }
}
