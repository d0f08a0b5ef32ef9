using System.Globalization;
using RocketAspire.Protocol.Messages;
using RocketAspire.Proxy.V2;
using Encoding = System.Text.Encoding;

namespace RocketAspire.Proxy.Messages;

/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/producer/SendMessageActivity.java
/// </remarks>
internal sealed class MessageFromClient(ReadOnlyMemory<byte> body)
{
    private readonly List<KeyValuePair<string, string>> _properties = new(8);

    public ReadOnlyMemory<byte> Body => body;

    public string MessageId { get; private set; } = "";

    /// <summary>Empty: none.</summary>
    public string Group { get; private set; } = "";

    /// <summary>Messages with the same one go to the same queue; empty: to any.</summary>
    public string RoutingKey { get; set; } = "";

    /// <summary>The kind that follows from its properties, which may differ from what the client says.</summary>
    public MessageType Type { get; private set; } = MessageType.Normal;

    public int SysFlag { get; private set; }

    /// <summary>Unix milliseconds.</summary>
    public long BornTimestamp { get; private set; }

    public byte[] EncodeProperties() => MessageProperties.Encode(_properties);

    public string JoinProperties() => MessageProperties.Join(_properties);

    /// <summary>What is wrong with the message, or null.</summary>
    /// <param name="message">The message, whose topic is validated already.</param>
    public static Status? TryCreate(CallContext call, Message message, ProxyOptions options, out MessageFromClient outgoing)
    {
        outgoing = new MessageFromClient(message.Body.Memory);
        if (message.Body.IsEmpty) return Statuses.Of(Code.MessageBodyEmpty, "message body cannot be empty");
        if (message.Body.Length > options.MaxMessageBytes)
            return Statuses.Of(Code.MessageBodyTooLarge, $"message body cannot exceed the max {options.MaxMessageBytes}");
        var system = message.SystemProperties ?? new SystemProperties();
        return outgoing.AddUserProperties(message, system, options.Limits)
            ?? outgoing.AddKind(system, options)
            ?? outgoing.AddOrigin(call, message, system, options.Time)
            ?? outgoing.CheckPropertyBytes();
    }

    /// <summary>The id, the trace context and the host have no limits of their own.</summary>
    private Status? CheckPropertyBytes()
    {
        const int Most = MessageRecordCodec.MaxPropertiesBytes;
        var bytes = 0;
        foreach (var (name, value) in _properties) bytes += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value) + 2;
        return bytes > Most ? Statuses.Of(Code.MessagePropertiesTooLarge, $"all properties together are too large, max is {Most}") : null;
    }

    private Status? AddUserProperties(Message message, SystemProperties system, ProxyLimits limits)
    {
        if (message.UserProperties.Count > limits.MaxUserProperties)
            return Statuses.Of(Code.MessagePropertiesTooLarge, $"too many user properties, max is {limits.MaxUserProperties}");
        var bytes = 0;
        foreach (var (name, value) in message.UserProperties)
        {
            if (ReservedProperties.Contains(name))
                return Statuses.Of(Code.IllegalMessagePropertyKey, "property is used by system: " + name);
            if (Checks.HasControl(name))
                return Statuses.Of(Code.IllegalMessagePropertyKey, "the key of property cannot contain control character");
            if (Checks.HasControl(value))
                return Statuses.Of(Code.IllegalMessagePropertyKey, "the value of property cannot contain control character");
            bytes += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value);
            Add(name, value);
        }

        if (Checks.Tag(system.Tag) is { } wrongTag) return wrongTag;
        bytes += Encoding.UTF8.GetByteCount(system.Tag);
        Add(MessageProperties.Tags, system.Tag);
        foreach (var key in system.Keys)
        {
            if (Checks.Key(key) is { } wrongKey) return wrongKey;
            bytes += Encoding.UTF8.GetByteCount(key);
        }

        Add(MessageProperties.Keys, string.Join(MessageProperties.KeySeparator, system.Keys));
        return bytes > limits.MaxUserPropertyBytes
            ? Statuses.Of(
                Code.MessagePropertiesTooLarge,
                $"the total size of user property is too large, max is {limits.MaxUserPropertyBytes}"
            )
            : null;
    }

    private Status? AddKind(SystemProperties system, ProxyOptions options)
    {
        if (string.IsNullOrWhiteSpace(system.MessageId) || Checks.HasControl(system.MessageId))
            return Statuses.Of(Code.IllegalMessageId, "message id cannot be empty");
        MessageId = system.MessageId;
        Add(MessageProperties.UniqKey, MessageId);
        if (system.BodyEncoding == V2.Encoding.Gzip) SysFlag |= MessageSysFlag.Compressed;
        if (Checks.MessageGroup(system.MessageGroup, options.Limits) is { } wrongGroup) return wrongGroup;
        Group = system.MessageGroup;
        if (Group.Length > 0) Type = MessageType.Fifo;
        Add(MessageProperties.ShardingKey, Group);
        RoutingKey = Group;
        if ((AddPriority(system) ?? AddLiteTopic(system)) is { } wrong) return wrong;
        if (system.DeliveryTimestamp is { } delivery)
        {
            var deliverMs = Milliseconds(delivery);
            var maxMs = (long)options.Limits.MaxDelay.TotalMilliseconds;
            if (deliverMs - options.Time.GetUtcNow().ToUnixTimeMilliseconds() > maxMs)
                return Statuses.Of(Code.IllegalDeliveryTime, $"the max delay time of message is too large, max is {maxMs}");
            Type = MessageType.Delay;
            Add(MessageProperties.TimerDeliverMs, Text(deliverMs));
        }

        if (system.MessageType != MessageType.Transaction) return null;
        Type = MessageType.Transaction;
        SysFlag |= MessageSysFlag.TransactionPrepared;
        Add(MessageProperties.TransactionPrepared, "true");
        if (system.OrphanedTransactionRecoveryDuration is not { } recovery) return null;
        if (recovery.Seconds > FixedLimits.MaxTransactionRecoverySeconds)
        {
            return Statuses.Of(
                Code.BadRequest,
                $"the max transaction recovery time of message is too large, max is {FixedLimits.MaxTransactionRecoverySeconds}"
            );
        }
        Add(MessageProperties.CheckImmunityTimeInSeconds, Text(recovery.Seconds));
        return null;
    }

    private Status? AddPriority(SystemProperties system)
    {
        if (!system.HasPriority) return null;
        if (system.Priority < 0) return Statuses.Of(Code.BadRequest, "the priority must be greater than or equal to 0");
        if (Type == MessageType.Normal) Type = MessageType.Priority;
        Add(MessageProperties.Priority, Text(system.Priority));
        return null;
    }

    private Status? AddLiteTopic(SystemProperties system)
    {
        if (system.LiteTopic.Length == 0) return null;
        if (Checks.LiteTopic(system.LiteTopic) is { } wrong) return wrong;
        if (Type == MessageType.Normal) Type = MessageType.Lite;
        if (RoutingKey.Length == 0) RoutingKey = system.LiteTopic;
        Add(MessageProperties.LiteTopic, system.LiteTopic);
        return null;
    }

    private Status? AddOrigin(CallContext call, Message message, SystemProperties system, TimeProvider time)
    {
        Add(MessageProperties.ReconsumeTime, Text(system.DeliveryAttempt));
        // Brokers ask about a transaction by its group: the topic's name.
        Add(MessageProperties.ProducerGroup, message.Topic.Name);
        if (Checks.HasControl(system.TraceContext) || Checks.HasControl(system.BornHost))
            return Statuses.Of(Code.IllegalMessagePropertyKey, "the value of property cannot contain control character");
        Add(ReservedProperties.TraceContext, system.TraceContext);
        Add(ReservedProperties.BornHost, string.IsNullOrWhiteSpace(system.BornHost) ? call.RemoteAddress : system.BornHost);
        BornTimestamp = system.BornTimestamp is { } born ? Milliseconds(born) : time.GetUtcNow().ToUnixTimeMilliseconds();
        Add(ReservedProperties.BornTimestamp, Text(BornTimestamp));
        return null;
    }

    private void Add(string name, string value)
    {
        if (name.Length > 0 && value.Length > 0) _properties.Add(new(name, value));
    }

    private static long Milliseconds(Google.Protobuf.WellKnownTypes.Timestamp timestamp) =>
        unchecked((timestamp.Seconds * 1000) + (timestamp.Nanos / 1_000_000));

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
