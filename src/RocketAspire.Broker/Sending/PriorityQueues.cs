using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Sending;

/// <summary>
/// Gives a message with a priority the queue of that number, or the last one when there are fewer. Pops look at these queues in the order
/// of priorities.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/broker/src/main/java/org/apache/rocketmq/broker/processor/SendMessageProcessor.java
/// </remarks>
internal static class PriorityQueues
{
    private static readonly byte[] Name = Encoding.UTF8.GetBytes(MessageProperties.Priority);

    // A message with one of these properties is of another type, and its priority is ignored.
    private static readonly string[] OtherKinds =
    [
        MessageProperties.Delay, MessageProperties.TimerDeliverMs, MessageProperties.TimerDelaySec, MessageProperties.TimerDelayMs,
        MessageProperties.ShardingKey,
    ];

    /// <param name="properties">The message's; a priority that doesn't count is taken out.</param>
    public static int Pick(ref byte[] properties, TopicConfig topic, int queueId)
    {
        if (MessageProperties.Find(properties, Name) is not { IsEmpty: false } text) return queueId;
        if (
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var priority)
            && !IsOtherKind(properties)
        )
        {
            return Math.Max(0, Math.Min(priority, topic.WriteQueueNums - 1));
        }
        properties = MessageProperties.Without(properties, MessageProperties.Priority);
        return queueId;
    }

    private static bool IsOtherKind(byte[] properties) =>
        "true".Equals(MessageProperties.Get(properties, MessageProperties.TransactionPrepared), StringComparison.OrdinalIgnoreCase)
        || Array.Exists(OtherKinds, name => MessageProperties.Get(properties, name) is not null);
}
