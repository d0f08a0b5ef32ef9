using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Popping;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Messages;
using WireId = RocketAspire.Protocol.Messages.MessageId;

namespace RocketAspire.Client;

/// <summary>A received message.</summary>
public sealed class RocketMQReceivedMessage
{
    private Dictionary<string, string>? _properties;
    private ReadOnlyMemory<byte> _body;
    private bool _unpacked;

    /// <param name="record">The record as the broker sent it.</param>
    /// <param name="brokerName">The broker group of the queue.</param>
    /// <param name="ns">The namespace to remove from the topic's name; null: none.</param>
    /// <param name="asked">The queue of the pull, which its messages share.</param>
    /// <param name="group">The reading group, which the name of a pop retry topic doesn't reveal.</param>
    internal RocketMQReceivedMessage(
        MessageRecord record, string brokerName, string? ns = null, MessageQueue? asked = null, string? group = null)
    {
        Record = record;
        Queue = asked?.QueueId == record.QueueId && asked.Topic == record.Topic ? asked : new(record.Topic, brokerName, record.QueueId);
        // A retry is stored in the group's retry topic; applications expect the original topic.
        WireTopic = PopTopics.IsRetry(record.Topic)
            ? PopTopics.Normal(
                Property(MessageProperties.RetryTopic) ?? record.Topic, group ?? record.Topic[TopicNames.RetryPrefix.Length..])
            : record.Topic;
        Topic = Namespaces.Unwrap(ns, WireTopic);
        OriginalTopic = DeadLetters.OriginOf(this) is var first && first == WireTopic ? Topic : Namespaces.Unwrap(ns, first);
        Tag = Property(MessageProperties.Tags);
        ReconsumeTimes = record.ReconsumeTimes;
    }

    /// <summary>Returns a message as a consumer gets it, for unit tests of handlers.</summary>
    /// <param name="sent">The message as its producer sends it.</param>
    /// <param name="messageId">Null: that of <paramref name="sent"/>, or else a new one.</param>
    /// <param name="queue">Null: queue 0 of broker-a.</param>
    /// <param name="queueOffset">The message's offset in that queue.</param>
    /// <param name="reconsumeTimes">The number of failed deliveries before this one.</param>
    /// <param name="bornAt">The time of the send and of the storage; null: now.</param>
    /// <exception cref="ArgumentException">A property contains a separator.</exception>
    public static RocketMQReceivedMessage Create(
        RocketMQMessage sent,
        string? messageId = null,
        MessageQueue? queue = null,
        long queueOffset = 0,
        int reconsumeTimes = 0,
        DateTimeOffset? bornAt = null
    )
    {
        ArgumentNullException.ThrowIfNull(sent);
        var born = (bornAt ?? DateTimeOffset.UtcNow).ToUnixTimeMilliseconds();
        var properties = MessageRules.PropertiesOf(sent, messageId ?? sent.MessageId ?? Guid.NewGuid().ToString("N").ToUpperInvariant());
        var record = new MessageRecord
        {
            Topic = sent.Topic,
            QueueId = queue?.QueueId ?? 0,
            QueueOffset = queueOffset,
            Flag = sent.Flag,
            Body = sent.Body,
            Properties = Encoding.UTF8.GetBytes(MessageRules.Text(properties)),
            ReconsumeTimes = reconsumeTimes,
            BornTimestamp = born,
            StoreTimestamp = born,
            BornHost = new IPEndPoint(IPAddress.Loopback, 0),
            StoreHost = new IPEndPoint(IPAddress.Loopback, 10911),
        };
        return new RocketMQReceivedMessage(record, queue?.BrokerName ?? "broker-a");
    }

    /// <summary>The topic that the producer sent the message to, without its namespace; for a dead letter <c>%DLQ%group</c>.</summary>
    public string Topic { get; }

    /// <summary>Like <see cref="Topic"/>, but for a dead letter the topic that its producer sent it to.</summary>
    public string OriginalTopic { get; }

    /// <summary>Why a consumer of this library made the message a dead letter; null: unknown, or it is none.</summary>
    public string? DeadLetterReason => Property(DeadLetters.ReasonProperty);

    public string? Tag { get; }

    /// <summary>
    /// The body, decompressed on first use. It keeps the broker's whole answer in memory: copy it to keep it for long.
    /// </summary>
    /// <exception cref="InvalidDataException">The compressed body is damaged.</exception>
    public ReadOnlyMemory<byte> Body
    {
        get
        {
            if (_unpacked) return _body;
            _body = MessageCompression.Decompress(Record.Body, Record.SysFlag);
            _unpacked = true;
            return _body;
        }
    }

    public IReadOnlyList<string> Keys =>
        Property(MessageProperties.Keys)?.Split(MessageProperties.KeySeparator, StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>All properties, including those that client and broker added.</summary>
    public IReadOnlyDictionary<string, string> Properties => _properties ??= MessageProperties.Parse(Record.Properties.Span);

    /// <summary>The properties that the sending application added.</summary>
    public IReadOnlyDictionary<string, string> UserProperties =>
        Properties.Where(static pair => !SystemProperties.Contains(pair.Key)).ToDictionary(StringComparer.Ordinal);

    /// <summary>The id that the producer set (UNIQ_KEY), which stays the same in retries; without one, the broker's id.</summary>
    public string MessageId => Property(MessageProperties.UniqKey) ?? OffsetMessageId;

    /// <summary>The id that the broker created from its address and the message's log offset.</summary>
    public string OffsetMessageId => WireId.Create(Record.StoreHost, Record.PhysicalOffset);

    public string? ShardingKey => Property(MessageProperties.ShardingKey);

    /// <summary>The lite topic that the producer sent the message to; null: none.</summary>
    public string? LiteTopic => Property(MessageProperties.LiteTopic);

    /// <summary>The priority that the producer gave the message; null: none.</summary>
    public int? Priority =>
        int.TryParse(Property(MessageProperties.Priority), NumberStyles.None, CultureInfo.InvariantCulture, out var priority)
            ? priority
            : null;

    /// <summary>The queue that the message was read from; for retries a queue of the group's retry topic.</summary>
    public MessageQueue Queue { get; internal init; }

    public long QueueOffset => Record.QueueOffset;

    /// <summary>The number of failed deliveries before this one.</summary>
    public int ReconsumeTimes { get; internal set; }

    public int Flag => Record.Flag;

    /// <summary>The producer's time of the send.</summary>
    public DateTimeOffset BornAt => DateTimeOffset.FromUnixTimeMilliseconds(Record.BornTimestamp);

    /// <summary>The broker's time of the storage.</summary>
    public DateTimeOffset StoredAt => DateTimeOffset.FromUnixTimeMilliseconds(Record.StoreTimestamp);

    public IPEndPoint BornHost => Record.BornHost;

    public IPEndPoint StoreHost => Record.StoreHost;

    /// <summary>The record as the broker sent it, with a compressed body.</summary>
    public MessageRecord Record { get; }

    /// <summary>
    /// When other consumers of the group may get this popped message, by this machine's clock. Null: the message wasn't popped.
    /// </summary>
    public DateTimeOffset? InvisibleUntil => Lease?.InvisibleUntil;

    /// <summary>Null: the message wasn't popped.</summary>
    internal PopLease? Lease { get; set; }

    internal IPayloadSerializer Serializer { get; set; } = JsonPayloadSerializer.Default;

    /// <summary>The call of a receiver or pulling consumer that returned the message; null: there is none, or it isn't traced.</summary>
    internal ReceiveObservation? Receive { get; set; }

    /// <summary>The consumer has finished the message. Guarded by the queue's lock.</summary>
    internal bool Finished { get; set; }

    /// <summary>The broker no longer stores the message and may have reused its offset. Guarded by the queue's lock.</summary>
    internal bool IsGoneAtBroker { get; set; }

    /// <summary>The topic including its namespace.</summary>
    internal string WireTopic { get; }

    /// <summary>Returns a record's body as its producer sent it.</summary>
    /// <exception cref="InvalidDataException">The compressed body is damaged.</exception>
    public static ReadOnlyMemory<byte> UnpackBody(MessageRecord record) => MessageCompression.Decompress(record.Body, record.SysFlag);

    /// <summary>Returns a property's value, or null.</summary>
    public string? Property(string name) =>
        _properties is { } parsed ? parsed.GetValueOrDefault(name) : MessageProperties.Get(Record.Properties.Span, name);

    /// <summary>Returns the body's payload.</summary>
    /// <param name="serializer">Null: that of the consumer or producer that got the message; in an application, the registered one.
    /// </param>
    /// <exception cref="JsonException">The body is no such JSON; other serializers throw their own exceptions.</exception>
    public T Read<T>(IPayloadSerializer? serializer = null) => (serializer ?? Serializer).Deserialize<T>(Body);

    /// <summary>Returns the body's payload, which is JSON; needs no reflection.</summary>
    /// <exception cref="JsonException">The body is no such JSON, or <c>null</c>.</exception>
    public T Read<T>(JsonTypeInfo<T> typeInfo) => JsonPayloadSerializer.Deserialize(Body, typeInfo);

    /// <summary>
    /// Returns a message that forwards this one: with its body, tag, keys, sharding key, priority, lite topic, flag and
    /// <see cref="UserProperties"/>, and with an id of its own.
    /// </summary>
    /// <param name="topic">The new message's topic; null: <see cref="OriginalTopic"/>.</param>
    public RocketMQMessage ToMessage(string? topic = null) => new(topic ?? OriginalTopic, Body)
    {
        Tag = Tag,
        Keys = Keys,
        ShardingKey = ShardingKey,
        Priority = Priority,
        // Other clients can send it beside these two, which then determine the message's type.
        LiteTopic = ShardingKey is null && Priority is null ? LiteTopic : null,
        Flag = Flag,
        Properties = UserProperties,
    };

    /// <summary>
    /// For a message of <see cref="RocketMQReceiver.ReceiveAsync"/>: continues its producer's trace and baggage in a span, until the result
    /// is disposed. Handlers and loops over <c>ReadAllAsync</c> already run in such a span.
    /// </summary>
    /// <returns>Null when the message isn't traced, or when a handler got it.</returns>
    public IDisposable? BeginProcessing() => ReaderSpans.Process(this);

    public override string ToString() => $"{MessageId} ({Queue} at {QueueOffset})";
}
