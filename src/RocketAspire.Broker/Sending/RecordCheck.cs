using System.Text;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Sending;

/// <summary>
/// Checks the sizes, names and characters of each message that a client sends, alone or in a batch. The broker can deliver, retry and
/// dead-letter what passes.
/// </summary>
/// <remarks>
/// The broker's later copies of a message are not checked again: a copy that the log refused would block its queue, its offset and
/// retention.
/// </remarks>
internal static class RecordCheck
{
    /// <summary>Null when the message may be stored.</summary>
    public static Refusal? Check(MessageRecord record, TopicConfig topic, int maxBodyBytes) =>
        WhyIllegal(record, topic, maxBodyBytes) is { } reason ? Illegal(reason) : null;

    /// <summary>The code tells producers that no retry and no other broker will help.</summary>
    public static Refusal Illegal(string reason) => new(ResponseCode.MessageIllegal, "the message is illegal: " + reason);

    private static string? WhyIllegal(MessageRecord record, TopicConfig topic, int maxBodyBytes)
    {
        if (record.Body.Length > maxBodyBytes) return $"its body has {record.Body.Length} bytes, and maxMessageSize is {maxBodyBytes}";
        // The store would give such a record no place in a queue. With the flag of a rollback, a producer asks for just that.
        if (MessageSysFlag.TransactionOf(record.SysFlag) == MessageSysFlag.TransactionPrepared)
            return "its sysFlag marks it as part of a transaction, but it lacks the property TRAN_MSG";
        var properties = record.Properties.Span;
        var lite = LiteService.IsParent(topic) ? MessageProperties.Find(properties, "__LITE_TOPIC"u8) : default;
        if (!lite.IsEmpty && LiteTopics.WhyInvalid(Encoding.UTF8.GetString(lite)) is { } invalid) return invalid;
        var limit = PropertyRoom.LimitOf(topic.TopicName, lite.Length);
        return properties.Length <= limit
            ? null
            : $"its properties take {properties.Length} bytes with those of the broker, and the limit for such a message is {limit}";
    }
}
