using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Client.Messages;

namespace RocketAspire.Client;

/// <summary>A message to send.</summary>
public sealed record RocketMQMessage
{
    public RocketMQMessage()
    {
    }

    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="body">The body; at least one byte.</param>
    [SetsRequiredMembers]
    public RocketMQMessage(string topic, ReadOnlyMemory<byte> body)
    {
        Topic = topic;
        Body = body;
    }

    /// <summary>A message whose body holds a payload, with the tag of its <see cref="RocketMQTopicAttribute"/>.</summary>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="payload">What consumers get by <see cref="RocketMQReceivedMessage.Read{T}(IPayloadSerializer?)"/>.</param>
    /// <param name="serializer">Null: <see cref="JsonPayloadSerializer.Default"/>.</param>
    public static RocketMQMessage Of<T>(string topic, T payload, IPayloadSerializer? serializer = null) =>
        new(topic, (serializer ?? JsonPayloadSerializer.Default).Serialize(payload)) { Tag = TypeBinding.Of(payload?.GetType())?.Tag };

    /// <summary>A message whose body holds a payload as JSON; needs no reflection.</summary>
    /// <param name="topic">The topic without its namespace.</param>
    /// <param name="payload">What consumers get by <see cref="RocketMQReceivedMessage.Read{T}(JsonTypeInfo{T})"/>.</param>
    /// <param name="typeInfo">From a generated <see cref="JsonSerializerContext"/>.</param>
    public static RocketMQMessage Of<T>(string topic, T payload, JsonTypeInfo<T> typeInfo)
    {
        ArgumentNullException.ThrowIfNull(typeInfo);
        var actual = payload?.GetType() ?? typeof(T);
        // Only a generated context can describe a derived type. Other descriptions are followed exactly.
        var writer = !typeof(T).IsValueType && typeInfo.Options.TypeInfoResolver is JsonSerializerContext context
            && context.GetTypeInfo(typeof(T)) == typeInfo ? JsonPayloadSerializer.WriterOf(typeof(T), actual, typeInfo.Options) : typeInfo;
        return new(topic, JsonSerializer.SerializeToUtf8Bytes(payload, writer)) { Tag = TypeBinding.Of(actual)?.Tag };
    }

    public required string Topic { get; init; }

    /// <summary>The body; at least one byte.</summary>
    public required ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>
    /// The message's id (UNIQ_KEY): up to 128 visible ASCII characters without a comma; null: the producer creates one. Brokers don't
    /// deduplicate: they store and deliver each message, and consumers can recognize a repeated send by its id.
    /// </summary>
    public string? MessageId { get; init; }

    /// <summary>The tag for consumers' filters: one tag without <c>||</c> and without surrounding spaces.</summary>
    public string? Tag { get; init; }

    /// <summary>Keys for searching the message; must not contain spaces.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>A number for the application's use, which brokers store unchanged.</summary>
    public int Flag { get; init; }

    /// <summary>False: the broker answers before it has flushed and replicated the message.</summary>
    public bool WaitUntilStored { get; init; } = true;

    /// <summary>The application's properties. Values must not be empty, because consumers wouldn't receive them.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// A producer sends all messages of one key to the same queue, selected by the key's Java hash as in Apache's clients, while the
    /// topic's queues stay the same. The queues of an absent broker stay in the selection for five minutes. Failed sends are retried at the
    /// same queue only. To keep the order, await each send of a key before the next one.
    /// </summary>
    public string? ShardingKey { get; init; }

    /// <summary>
    /// A lite topic inside <see cref="Topic"/>: up to 64 letters, digits, <c>-</c> and <c>_</c>. The topic needs the attribute
    /// <c>message.type=LITE</c>. All messages of a lite topic go to the queue that proxies select for it. Can't be combined with a sharding
    /// key, a priority, a delay, a queue, a batch or a transaction. The producer refuses it for brokers before 5.5, which would ignore it.
    /// </summary>
    public string? LiteTopic { get; init; }

    /// <summary>Selects the queue as <see cref="ShardingKey"/> does, but isn't sent, so that the message's type stays NORMAL.</summary>
    internal string? QueueKey { get; init; }

    /// <summary>
    /// The broker delivers the message after this level of its delay table (by default, 1 is 1 s and 18 is 2 h). Higher levels than its
    /// last count as the last.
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
    /// The broker delivers the message at this time, in whole seconds, and refuses times beyond its timerMaxDelaySec (three days). The
    /// producer refuses it for brokers before 5.0, which would deliver immediately: use <see cref="DelayLevel"/> with them.
    /// </summary>
    public DateTimeOffset? DeliverAt { get; init; }

    /// <summary>The broker delivers the message this long after its arrival, with the limits of <see cref="DeliverAt"/>.</summary>
    public TimeSpan? DeliverAfter { get; init; }

    /// <summary>
    /// Consumers that pop, also receivers and the gRPC clients, get messages of higher priority first. The topic needs the attribute
    /// <c>message.type=PRIORITY</c> and a queue for each priority from 0 on; higher ones count as the last. Can't be combined with a
    /// sharding key, a delay, a queue, a batch or a transaction. The producer refuses it for brokers before 5.4, which would ignore it.
    /// </summary>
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
