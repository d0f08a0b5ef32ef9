using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>Sends an application's objects with the producer's <see cref="IRocketMQProducer.Serializer"/>.</summary>
public static class RocketMQProducerExtensions
{
    /// <summary>
    /// Serializes a payload and sends it with the topic and tag from the <see cref="RocketMQTopicAttribute"/> on its type.
    /// </summary>
    /// <param name="producer">The producer.</param>
    /// <param name="payload">The object to serialize.</param>
    /// <param name="cancellationToken">Stops waiting; a broker may store the message nevertheless.</param>
    /// <exception cref="ArgumentException">The payload is null, or its type lacks the attribute.</exception>
    /// <inheritdoc cref="RocketMQProducer.SendAsync(RocketMQMessage, CancellationToken)" path="/exception"/>
    public static ValueTask<SendResult> SendAsync<T>(
        this IRocketMQProducer producer, T payload, CancellationToken cancellationToken = default) =>
        producer.SendAsync(producer.CreateMessage(payload), cancellationToken);

    /// <summary>
    /// Serializes a payload into a message, with the topic and tag from the <see cref="RocketMQTopicAttribute"/> on its type. It doesn't
    /// send the message. Use a <c>with</c> expression to set keys or other options.
    /// </summary>
    /// <param name="producer">The producer whose serializer writes the body.</param>
    /// <param name="payload">The object to serialize.</param>
    /// <exception cref="ArgumentException">The payload is null, or its type lacks the attribute.</exception>
    public static RocketMQMessage CreateMessage<T>(this IRocketMQProducer producer, T payload) =>
        producer.CreateMessage(TopicOf(payload), payload);

    /// <summary>
    /// Serializes a payload and sends it to a topic. To set a tag, keys or other options, build the message with <c>CreateMessage</c>
    /// instead.
    /// </summary>
    /// <param name="producer">The producer.</param>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="payload">The object to serialize. An array or memory of bytes becomes the body unchanged.</param>
    /// <param name="cancellationToken">Stops waiting; a broker may store the message nevertheless.</param>
    /// <exception cref="ArgumentException">The payload is null, a message, a stream or a cancellation token.</exception>
    /// <inheritdoc cref="RocketMQProducer.SendAsync(RocketMQMessage, CancellationToken)" path="/exception"/>
    public static ValueTask<SendResult> SendAsync<T>(
        this IRocketMQProducer producer, string topic, T payload, CancellationToken cancellationToken = default) =>
        producer.SendAsync(producer.CreateMessage(topic, payload), cancellationToken);

    /// <summary>
    /// Serializes a payload into a message for a topic, without sending it. Use a <c>with</c> expression to set a tag, keys or other
    /// options.
    /// </summary>
    /// <param name="producer">The producer whose serializer writes the body.</param>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="payload">The object to serialize. An array or memory of bytes becomes the body unchanged.</param>
    /// <exception cref="ArgumentException">The payload is null, a message, a stream or a cancellation token.</exception>
    public static RocketMQMessage CreateMessage<T>(this IRocketMQProducer producer, string topic, T payload)
    {
        ArgumentNullException.ThrowIfNull(producer);
        return payload switch
        {
            null => throw new ArgumentNullException(nameof(payload)),
            byte[] body => new(topic, body),
            ReadOnlyMemory<byte> body => new(topic, body),
            Memory<byte> body => new(topic, body),
            ArraySegment<byte> body => new(topic, body),
            RocketMQMessage or RocketMQReceivedMessage or IEnumerable<RocketMQMessage> => throw new ArgumentException(
                "a message is no payload: pass it to SendAsync or SendBatchAsync without a topic, a received one by ToMessage",
                nameof(payload)),
            Stream or CancellationToken => throw new ArgumentException(
                $"a {payload.GetType().Name} is no payload: pass the object to send, or its bytes", nameof(payload)),
            _ => RocketMQMessage.Of(topic, payload, producer.Serializer),
        };
    }

    internal static string TopicOf<T>(T payload)
    {
        var type = payload?.GetType() ?? throw new ArgumentNullException(nameof(payload));
        return TypeBinding.Of(type)?.Topic ?? throw new ArgumentException(
            $"the type {type.Name} has no topic: pass a topic and then the payload, or add [RocketMQTopic(\"TOPIC\", \"TAG\")] to your "
                + "message type and pass one such object",
            nameof(payload));
    }
}
