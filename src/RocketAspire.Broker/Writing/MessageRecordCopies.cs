using System.Globalization;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Writing;

internal static class MessageRecordCopies
{
    /// <summary>The same message under another topic, queue and properties, not yet placed in the log.</summary>
    public static MessageRecord Copy(
        this MessageRecord record,
        string topic,
        int queueId,
        ReadOnlyMemory<byte> properties,
        int? reconsumeTimes = null,
        long? preparedOffset = null
    ) =>
        new()
        {
            Topic = topic,
            QueueId = queueId,
            Flag = record.Flag,
            SysFlag = record.SysFlag,
            BornTimestamp = record.BornTimestamp,
            BornHost = record.BornHost,
            StoreHost = record.StoreHost,
            ReconsumeTimes = reconsumeTimes ?? record.ReconsumeTimes,
            PreparedTransactionOffset = preparedOffset ?? record.PreparedTransactionOffset,
            Body = record.Body,
            Properties = properties,
        };

    /// <summary>A copy for a client, which keeps the message's place in its queue and in the log.</summary>
    public static MessageRecord CopyInPlace(this MessageRecord record, string topic, int queueId, ReadOnlyMemory<byte> properties)
    {
        var copy = record.Copy(topic, queueId, properties);
        copy.QueueOffset = record.QueueOffset;
        copy.PhysicalOffset = record.PhysicalOffset;
        copy.StoreTimestamp = record.StoreTimestamp;
        return copy;
    }

    /// <summary>Adds the message's topic and queue to the properties of a copy that waits in an internal topic.</summary>
    public static byte[] WithRealPlace(this MessageRecord record, ReadOnlySpan<byte> properties)
    {
        var named = MessageProperties.With(properties, MessageProperties.RealTopic, record.Topic);
        return MessageProperties.With(named, MessageProperties.RealQueueId, record.QueueId);
    }

    /// <summary>Where a delayed or timed message is to go; null when it doesn't say.</summary>
    public static (string Topic, int QueueId)? RealPlace(this MessageRecord record)
    {
        var topic = MessageProperties.Get(record.Properties.Span, MessageProperties.RealTopic);
        var queue = MessageProperties.Get(record.Properties.Span, MessageProperties.RealQueueId);
        return topic is not null && int.TryParse(queue, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? (topic, id) : null;
    }
}
