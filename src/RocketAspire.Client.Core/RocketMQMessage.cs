using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>A message to send.</summary>
public sealed record RocketMQMessage
{
    /// <summary>Creates a message whose <see cref="Topic"/> and <see cref="Body"/> you set in an object initializer.</summary>
    public RocketMQMessage()
    {
    }

    /// <summary>Creates a message with a topic and a body.</summary>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="body">The body, which must have at least one byte.</param>
    [SetsRequiredMembers]
    public RocketMQMessage(string topic, ReadOnlyMemory<byte> body)
    {
        Topic = topic;
        Body = body;
    }

    /// <summary>
    /// Creates a message whose body is the serialized payload. If the payload's type has a <see cref="RocketMQTopicAttribute"/>, the
    /// message gets its tag.
    /// </summary>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="payload">
    /// The object to serialize. Consumers read it with <see cref="RocketMQReceivedMessage.Read{T}(IPayloadSerializer?)"/>.
    /// </param>
    /// <param name="serializer">The serializer. The default is <see cref="JsonPayloadSerializer.Default"/>.</param>
    public static RocketMQMessage Of<T>(string topic, T payload, IPayloadSerializer? serializer = null) =>
        new(topic, (serializer ?? JsonPayloadSerializer.Default).Serialize(payload)) { Tag = TypeBinding.Of(payload?.GetType())?.Tag };

    /// <summary>
    /// Creates a message whose body is the payload as JSON, without using reflection. If the payload's type has a
    /// <see cref="RocketMQTopicAttribute"/>, the message gets its tag.
    /// </summary>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="payload">
    /// The object to serialize. Consumers read it with <see cref="RocketMQReceivedMessage.Read{T}(JsonTypeInfo{T})"/>.
    /// </param>
    /// <param name="typeInfo">The type's metadata from a generated <see cref="JsonSerializerContext"/>.</param>
    /// <exception cref="ArgumentNullException"><paramref name="typeInfo"/> is null.</exception>
    public static RocketMQMessage Of<T>(string topic, T payload, JsonTypeInfo<T> typeInfo)
    {
        ArgumentNullException.ThrowIfNull(typeInfo);
        var actual = payload?.GetType() ?? typeof(T);
        return new(topic, JsonPayloadSerializer.Serialize(payload, typeInfo)) { Tag = TypeBinding.Of(actual)?.Tag };
    }

    /// <summary>The topic to send the message to, without its namespace.</summary>
    public required string Topic { get; init; }

    /// <summary>The body, which must have at least one byte.</summary>
    public required ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>
    /// The message id (UNIQ_KEY): up to 128 visible ASCII characters without a comma. By default, the producer generates one. Brokers don't
    /// remove duplicates, but consumers can recognize a repeated send by its id.
    /// </summary>
    public string? MessageId { get; init; }

    /// <summary>
    /// The tag by which consumers can filter messages. It must not contain <c>||</c> or surrounding spaces. By default, there is none.
    /// </summary>
    public string? Tag { get; init; }

    /// <summary>
    /// The keys by which you can search for the message, such as an order number. A key must not contain spaces. By default, there are
    /// none.
    /// </summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>A number for the application's own use, which brokers store unchanged. The default is 0.</summary>
    public int Flag { get; init; }

    /// <summary>
    /// Whether the broker flushes and replicates the message, as its settings require, before it answers. The default is true. If false, an
    /// acknowledged message can be lost when the broker fails.
    /// </summary>
    public bool WaitUntilStored { get; init; } = true;

    /// <summary>The application's own properties (headers). Values must not be empty. By default, there are none.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// The key that keeps related messages in order. All messages with the same key go to the same queue, as long as the topic's queues
    /// don't change. Await each send of a key before you start the next. By default there is no key, and the producer spreads messages over
    /// the queues.
    /// </summary>
    /// <remarks>
    /// The queue is selected by the key's Java hash, as in Apache's clients. Failed sends are retried only on the same queue. The queues of
    /// a broker that is down stay in the selection for five minutes.
    /// </remarks>
    public string? ShardingKey { get; init; }

    /// <summary>
    /// The Lite topic (a lightweight subtopic of <see cref="Topic"/>) to send to: up to 64 letters, digits, <c>-</c> and <c>_</c>. The
    /// topic needs the attribute <c>message.type=LITE</c>, and brokers need version 5.5 or later. By default, there is none.
    /// </summary>
    /// <remarks>
    /// All messages of a Lite topic go to the same queue. It can't be combined with a sharding key, a priority, a delay, an explicit queue,
    /// a batch or a transaction.
    /// </remarks>
    public string? LiteTopic { get; init; }

    /// <summary>Selects the queue as <see cref="ShardingKey"/> does, but isn't sent, so that the message's type stays NORMAL.</summary>
    internal string? QueueKey { get; init; }

    /// <summary>
    /// Delays the delivery by a level of the broker's delay table. With the default table, level 1 is 1 second and level 18 is 2 hours.
    /// Higher levels count as the last one. By default, there is no delay.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The level is less than 1.</exception>
    public int? DelayLevel
    {
        get;
        init
        {
            if (value is { } level) ArgumentOutOfRangeException.ThrowIfLessThan(level, 1);
            field = value;
        }
    }

    /// <summary>
    /// The time at which the broker delivers the message, with a precision of one second. By default, it delivers at once. Brokers refuse
    /// times beyond their <c>timerMaxDelaySec</c>, normally three days. Requires RocketMQ 5: use <see cref="DelayLevel"/> with older
    /// brokers.
    /// </summary>
    public DateTimeOffset? DeliverAt { get; init; }

    /// <summary>
    /// How long the broker holds the message after its arrival before it delivers it. By default, there is no delay. The limits of
    /// <see cref="DeliverAt"/> apply.
    /// </summary>
    public TimeSpan? DeliverAfter { get; init; }

    /// <summary>
    /// The message's priority, from 0 upwards. Pop consumers, receivers and gRPC clients get higher priorities first. The topic needs the
    /// attribute <c>message.type=PRIORITY</c>, and brokers need version 5.4 or later. By default, there is none.
    /// </summary>
    /// <remarks>
    /// The topic has one queue per priority, and higher values count as the highest one. A priority can't be combined with a sharding key,
    /// a delay, an explicit queue, a batch or a transaction.
    /// </remarks>
    /// <exception cref="ArgumentOutOfRangeException">The priority is negative.</exception>
    public int? Priority
    {
        get;
        init
        {
            if (value is { } priority) ArgumentOutOfRangeException.ThrowIfNegative(priority);
            field = value;
        }
    }
}
