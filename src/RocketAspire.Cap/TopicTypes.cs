using System.Collections.Concurrent;
using RocketAspire.Client;

namespace RocketAspire.Cap;

/// <summary>
/// Gives events the type of their topic. Apache's proxy counts a message with a sharding key as FIFO and one without as NORMAL, and refuses
/// it when the topic has the other type, while one CAP name can have events of both kinds. The proxy doesn't report a topic's type, so its
/// refusal decides.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/SendMessageActivity.java
/// </remarks>
internal sealed class TopicTypes
{
    // The kinds of events that their topic accepts only with the other type.
    private readonly ConcurrentDictionary<(string Topic, bool HasKey), bool> _isConverted = new();

    public async Task<SendResult> SendAsync(RocketMQProducer producer, RocketMQMessage message)
    {
        var kind = (message.Topic, HasKey: message.ShardingKey is not null);
        var isConverted = _isConverted.GetValueOrDefault(kind);
        try
        {
            return await producer.SendAsync(isConverted ? Converted(message) : message).ConfigureAwait(false);
        }
        catch (RocketMQException e) when (e is RocketMQResponseException { Code: ResponseCode.MessageIllegal }
            or RocketMQSendException { Code: ResponseCode.MessageIllegal })
        {
            var sent = await producer.SendAsync(isConverted ? message : Converted(message)).ConfigureAwait(false);
            _isConverted[kind] = !isConverted;
            return sent;
        }
    }

    /// <summary>A key still selects its queue. An event without a key gets one of its own, which orders nothing.</summary>
    private static RocketMQMessage Converted(RocketMQMessage message) => message.ShardingKey is { } key
        ? message with { ShardingKey = null, QueueKey = key }
        : message with { ShardingKey = Guid.NewGuid().ToString("N") };
}
