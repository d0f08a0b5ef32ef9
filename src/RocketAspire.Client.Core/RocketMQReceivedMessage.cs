using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using RocketAspire.Client.Consuming;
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
    private long _weight;

    /// <param name="ns">The namespace to remove from the topic's name; null: none.</param>
    /// <param name="asked">The queue of the pull, which its messages share.</param>
    /// <param name="group">The reading group, which the name of a pop retry topic doesn't reveal.</param>
    internal RocketMQReceivedMessage(
        MessageRecord record, string brokerName, string? ns = null, MessageQueue? asked = null, string? group = null)
    {
        Record = record;
        Queue = asked?.QueueId == record.QueueId && asked.Topic == record.Topic ? asked : new(record.Topic, brokerName, record.QueueId);
        WireTopic = PopTopics.IsRetry(record.Topic) ? TopicOfRetry(group ?? record.Topic[TopicNames.RetryPrefix.Length..]) : record.Topic;
        Topic = Namespaces.Unwrap(ns, WireTopic);
        OriginalTopic = DeadLetters.OriginOf(this) is var first && first == WireTopic ? Topic : Namespaces.Unwrap(ns, first);
        Tag = Property(MessageProperties.Tags);
        ReconsumeTimes = record.ReconsumeTimes;
    }

    /// <summary>Creates a message as a consumer would receive it, for unit tests of handlers.</summary>
    /// <param name="sent">The message as its producer sends it.</param>
    /// <param name="messageId">The message id. The default is the id of <paramref name="sent"/>, or a new one if it has none.</param>
    /// <param name="queue">The queue that the message comes from. The default is queue 0 of broker-a.</param>
    /// <param name="queueOffset">The message's offset in that queue.</param>
    /// <param name="reconsumeTimes">The number of failed deliveries before this one.</param>
    /// <param name="bornAt">The time at which the message was sent and stored. The default is now.</param>
    /// <exception cref="ArgumentException">
    /// <paramref name="sent"/> is null, or a property contains a separator (U+0001 or U+0002).
    /// </exception>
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

    /// <summary>
    /// The topic that the producer sent the message to, without its namespace. For a dead letter, it is <c>%DLQ%group</c>.
    /// </summary>
    public string Topic { get; }

    /// <summary>The topic that the producer sent the message to. Unlike <see cref="Topic"/>, it stays the same for a dead letter.</summary>
    public string OriginalTopic { get; }

    /// <summary>
    /// Why the message was moved to the dead letter topic. It is null if the message isn't a dead letter, or if no reason was recorded.
    /// Only consumers of this library record one.
    /// </summary>
    public string? DeadLetterReason => Property(DeadLetters.ReasonProperty);

    internal bool IsDeadLetter => DeadLetters.IsTopic(WireTopic);

    /// <summary>The tag that the producer set, or null.</summary>
    public string? Tag { get; }

    /// <summary>
    /// The decompressed body. It can keep the broker's whole response in memory, so copy it if you hold it for long.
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

    /// <summary>The search keys that the producer set. The list is empty if it set none.</summary>
    public IReadOnlyList<string> Keys =>
        Property(MessageProperties.Keys)?.Split(MessageProperties.KeySeparator, StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>All properties, including those that client and broker added.</summary>
    public IReadOnlyDictionary<string, string> Properties => _properties ??= MessageProperties.Parse(Record.Properties.Span);

    /// <summary>The properties that the sending application added.</summary>
    public IReadOnlyDictionary<string, string> UserProperties =>
        Properties.Where(static pair => !SystemProperties.Contains(pair.Key)).ToDictionary(StringComparer.Ordinal);

    /// <summary>
    /// The id that the producer set (UNIQ_KEY). It stays the same in retries, so you can use it to detect duplicates. If the producer set
    /// none, this is <see cref="OffsetMessageId"/>.
    /// </summary>
    public string MessageId => Property(MessageProperties.UniqKey) ?? OffsetMessageId;

    /// <summary>The id that the broker created from its address and the message's log offset.</summary>
    public string OffsetMessageId => WireId.Create(Record.StoreHost, Record.PhysicalOffset);

    /// <summary>The key by which the producer selected the queue to keep messages in order, or null.</summary>
    public string? ShardingKey => Property(MessageProperties.ShardingKey);

    /// <summary>The Lite topic that the producer sent the message to, or null.</summary>
    public string? LiteTopic => Property(MessageProperties.LiteTopic);

    /// <summary>The priority that the producer set, or null.</summary>
    public int? Priority =>
        int.TryParse(Property(MessageProperties.Priority), NumberStyles.None, CultureInfo.InvariantCulture, out var priority)
            ? priority
            : null;

    /// <summary>The queue that the message was read from. For a retry, this is a queue of the group's retry topic.</summary>
    public MessageQueue Queue { get; internal init; }

    /// <summary>The message's position in <see cref="Queue"/>, counted in messages from 0.</summary>
    public long QueueOffset => Record.QueueOffset;

    /// <summary>The number of failed deliveries before this one.</summary>
    public int ReconsumeTimes { get; internal set; }

    /// <summary>The number that the producer set in <see cref="RocketMQMessage.Flag"/>.</summary>
    public int Flag => Record.Flag;

    /// <summary>When the producer sent the message, by the producer's clock.</summary>
    public DateTimeOffset BornAt => DateTimeOffset.FromUnixTimeMilliseconds(Record.BornTimestamp);

    /// <summary>When the broker stored the message, by the broker's clock.</summary>
    public DateTimeOffset StoredAt => DateTimeOffset.FromUnixTimeMilliseconds(Record.StoreTimestamp);

    /// <summary>The address of the client that sent the message.</summary>
    public IPEndPoint BornHost => Record.BornHost;

    /// <summary>The address of the broker that stored the message.</summary>
    public IPEndPoint StoreHost => Record.StoreHost;

    /// <summary>The raw record as the broker sent it. Its body may still be compressed.</summary>
    public MessageRecord Record { get; }

    /// <summary>
    /// When the message's invisible time ends and other members of the group may receive it, by this machine's clock. It is null unless the
    /// message came from a receiver or a consumer in pop mode.
    /// </summary>
    public DateTimeOffset? InvisibleUntil => Lease?.InvisibleUntil;

    /// <summary>Null: the message wasn't popped.</summary>
    internal PopLease? Lease { get; set; }

    internal IPayloadSerializer Serializer { get; set; } = JsonPayloadSerializer.Default;

    /// <summary>The call of a receiver or pulling consumer that returned the message; null: there is none, or it isn't traced.</summary>
    internal ReceiveObservation? Receive { get; set; }

    /// <summary>The consumer has finished the message. Guarded by the queue's lock.</summary>
    internal bool Finished { get; set; }

    /// <summary>Null: the message wasn't pulled into a consumer's queue.</summary>
    internal QueuePlace? Place { get; set; }

    /// <summary>The broker no longer stores the message and may have reused its offset. Guarded by the queue's lock.</summary>
    internal bool IsGoneAtBroker { get; set; }

    /// <summary>The topic including its namespace.</summary>
    internal string WireTopic { get; }

    /// <summary>Returns the body of a raw record, such as one from <see cref="MessageAdmin"/>, and decompresses it if needed.</summary>
    /// <exception cref="InvalidDataException">The compressed body is damaged.</exception>
    public static ReadOnlyMemory<byte> UnpackBody(MessageRecord record) => MessageCompression.Decompress(record.Body, record.SysFlag);

    /// <summary>Returns the value of a user or system property, or null if the message doesn't have it.</summary>
    public string? Property(string name) =>
        _properties is { } parsed ? parsed.GetValueOrDefault(name) : MessageProperties.Get(Record.Properties.Span, name);

    /// <summary>Deserializes the body.</summary>
    /// <param name="serializer">
    /// The serializer. The default is that of the consumer, receiver or producer that received the message.
    /// </param>
    /// <exception cref="JsonException">
    /// The body isn't valid JSON for <typeparamref name="T"/>, or belongs to another type. Other serializers throw their own exceptions.
    /// </exception>
    public T Read<T>(IPayloadSerializer? serializer = null) => (serializer ?? Serializer).Deserialize<T>(Body);

    /// <summary>Deserializes the JSON body without using reflection.</summary>
    /// <param name="typeInfo">The type's metadata from a generated JSON context.</param>
    /// <exception cref="JsonException">
    /// The body isn't valid JSON for <typeparamref name="T"/>, belongs to another type, or is the JSON value <c>null</c>.
    /// </exception>
    public T Read<T>(JsonTypeInfo<T> typeInfo) => JsonPayloadSerializer.Deserialize(Body, typeInfo);

    /// <summary>
    /// Creates a copy that you can send, for example to forward the message or to replay a dead letter. The copy has the same body, tag,
    /// keys, sharding key, priority, Lite topic, flag and <see cref="UserProperties"/>. It gets a new id, except that a dead letter keeps
    /// its id in its original topic, so that the inboxes of groups that have handled it skip it.
    /// </summary>
    /// <param name="topic">The topic of the copy. The default is <see cref="OriginalTopic"/>.</param>
    public RocketMQMessage ToMessage(string? topic = null) => new(topic ?? OriginalTopic, Body)
    {
        MessageId = IsDeadLetter && (topic ?? OriginalTopic) == OriginalTopic ? MessageId : null,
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
    /// Starts a span that continues the producer's trace and baggage. Call it for a message from
    /// <see cref="RocketMQReceiver.ReceiveAsync"/>, and dispose the result when you have processed the message. Handlers and loops over
    /// <c>ReadAllAsync</c> already run in such a span.
    /// </summary>
    /// <returns>An object that ends the span, or null if the message isn't traced or was passed to a handler.</returns>
    public IDisposable? BeginProcessing() => ReaderSpans.Process(this);

    public override string ToString() => $"{MessageId} ({Queue} at {QueueOffset})";

    /// <summary>Returns the bytes that the message occupies, always the same number. Only unpacking tells the size of a body.</summary>
    internal long Weigh()
    {
        if (_weight > 0) return _weight;
        _weight = Record.TotalSize;
        try
        {
            if ((Record.SysFlag & MessageSysFlag.Compressed) != 0) _weight += Body.Length;
        }
        catch (InvalidDataException)
        {
            // The application gets this exception when it reads the body.
        }
        catch (OutOfMemoryException)
        {
            // Its handler unpacks it again, and a failure there is logged and retried. Until then the consumer fetches less.
            _weight += MessageCompression.MaxUnpackedBytes;
        }

        return _weight;
    }

    /// <summary>A retry is stored in the group's retry topic; applications expect the topic that they subscribe to.</summary>
    private string TopicOfRetry(string group)
    {
        // A popped dead letter keeps the property from the group in which it died.
        var popped = PopTopics.Normal(Record.Topic, group);
        return DeadLetters.IsTopic(popped) ? popped : PopTopics.Normal(Property(MessageProperties.RetryTopic) ?? Record.Topic, group);
    }
}
