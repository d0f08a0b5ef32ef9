using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Messages;

internal static class MessageRules
{
    public const int MaxIdLength = 128;

    private static readonly HashSet<string> Reserved = new(StringComparer.Ordinal)
    {
        MessageProperties.Keys,
        MessageProperties.Tags,
        MessageProperties.Wait,
        MessageProperties.Delay,
        MessageProperties.UniqKey,
        MessageProperties.TransactionPrepared,
        MessageProperties.ProducerGroup,
        MessageProperties.RealTopic,
        MessageProperties.RealQueueId,
        MessageProperties.RetryTopic,
        MessageProperties.OriginMessageId,
        MessageProperties.ReconsumeTime,
        MessageProperties.MaxReconsumeTimes,
        MessageProperties.CorrelationId,
        MessageProperties.ReplyToClient,
        MessageProperties.Ttl,
        MessageProperties.MessageType,
        MessageProperties.Cluster,
        MessageProperties.TimerDelayMs,
        MessageProperties.TimerDelaySec,
        MessageProperties.TimerDeliverMs,
        MessageProperties.TimerOutMs,
        MessageProperties.ShardingKey,
        MessageProperties.Priority,
    };

    /// <summary>Whether a member of the message sets the property, or the client.</summary>
    public static bool IsReserved(string property) => Reserved.Contains(property);

    public static void Check(RocketMQMessage message, int maxBytes)
    {
        if (NameAdvice.WhyInvalidTopic(message.Topic) is { } reason) throw new ArgumentException(reason, nameof(message));
        if (message.Body.IsEmpty) throw new ArgumentException("a message needs a body of at least one byte", nameof(message));
        if (message.Body.Length > maxBytes)
            throw new ArgumentException($"a body of {message.Body.Length} bytes is larger than {maxBytes}", nameof(message));
        if (message.MessageId is { } id && WhyInvalidId(id) is { } wrongId) throw new ArgumentException(wrongId, nameof(message));
        if (message.LiteTopic is { } lite && (LiteTopics.WhyInvalid(lite) ?? WhyNotLite(message)) is { } wrongLite)
            throw new ArgumentException(wrongLite, nameof(message));
    }

    /// <summary>Spaces separate the parts of a recall handle and the keys of a trace, and commas separate the ids of a batch.</summary>
    private static string? WhyInvalidId(string id) =>
        id.Length is 0 or > MaxIdLength ? $"a MessageId needs 1 to {MaxIdLength} characters, and this one has {id.Length}"
        : id.AsSpan().ContainsAnyExceptInRange('!', '~') || id.Contains(',', StringComparison.Ordinal)
            ? $"the MessageId '{id}' contains a space, a comma or a character outside of visible ASCII: put such a text into a property"
        : null;

    /// <summary>A proxy gives such messages another type than LITE, and a sharding key would split the lite topic among brokers.</summary>
    private static string? WhyNotLite(RocketMQMessage message) =>
        message is not { ShardingKey: null, Priority: null, DelayLevel: null, DeliverAt: null, DeliverAfter: null }
            ? "a message with a LiteTopic can't have a ShardingKey, a Priority or a delay"
        : message.Properties.ContainsKey(MessageProperties.LiteTopic)
            ? $"the message has both a LiteTopic and the property {MessageProperties.LiteTopic}: leave the property out"
        : null;

    /// <summary>Like <see cref="Check"/>, and also refuses what applications must not send.</summary>
    public static void CheckForProducer(RocketMQMessage message, int maxBytes)
    {
        Check(message, maxBytes);
        if (TopicNames.IsSendForbidden(message.Topic))
            throw new ArgumentException($"clients must not send to the system topic {message.Topic}", nameof(message));
        if (message.Properties.Count > 0) CheckProperties(message);
        if (message.Tag is { Length: > 0 } tag && WhyUnusable(tag) is { } unusable) throw new ArgumentException(unusable, nameof(message));
        foreach (var key in message.Keys)
        {
            if (key is null) throw new ArgumentException("a key is null", nameof(message));
            if (key.Contains(MessageProperties.KeySeparator, StringComparison.Ordinal))
                throw new ArgumentException($"the key '{key}' contains a space, which separates keys", nameof(message));
        }

        var delays = (message.DelayLevel is null ? 0 : 1) + (message.DeliverAt is null ? 0 : 1) + (message.DeliverAfter is null ? 0 : 1);
        if (delays > 1)
        {
            throw new ArgumentException(
                "set only one of DelayLevel, DeliverAt and DeliverAfter",
                nameof(message)
            );
        }
        if (message.Priority is not null && (delays > 0 || message.ShardingKey is not null))
            throw new ArgumentException("a message with a Priority can't have a ShardingKey or a delay", nameof(message));
    }

    private static void CheckProperties(RocketMQMessage message)
    {
        foreach (var (name, value) in message.Properties)
        {
            if (WhyUnusable(name, value) is { } problem) throw new ArgumentException(problem, nameof(message));
        }
    }

    public static void CheckProperty(string name, string value)
    {
        if (WhyUnusable(name, value) is { } problem) throw new ArgumentException(problem, nameof(name));
        if (IsBroken(name, value)) throw new ArgumentException(Broken(name), nameof(name));
    }

    private static string? WhyUnusable(string name, string? value) =>
        value is null ? $"the property {name} is null"
        : value.Length == 0
            ? $"the property {name} is empty, and consumers don't get empty properties: leave it out, or give it a value"
        : Reserved.Contains(name)
            ? $"the property {name} is reserved for the client: use the corresponding member of the message (Tag, Keys, DelayLevel, …)"
        : null;

    private static bool IsBroken(string name, string value) => name.Length == 0 || HasSeparator(name) || HasSeparator(value);

    private static string Broken(string name) => $"property '{name}' is empty or contains a separator (U+0001, U+0002)";

    /// <summary>
    /// Filters contain tags joined by || with surrounding spaces, or a star. No filter selects a message whose tag contains such
    /// characters.
    /// </summary>
    private static string? WhyUnusable(string tag) =>
        string.IsNullOrWhiteSpace(tag) ? "the tag is blank, and no filter selects it: leave Tag out"
        : tag.Contains("||", StringComparison.Ordinal)
            ? $"the tag '{tag}' is a filter for several tags, and a message has one: send it with one of them"
        : tag.Trim() is var trimmed && trimmed == "*"
            ? "the tag '*' stands for all tags in a filter: leave Tag out, or give the message another tag"
        : trimmed.Length != tag.Length ? $"the tag '{tag}' begins or ends with a space, and no filter selects it: use '{trimmed}'"
        : null;

    /// <summary>Returns the properties in their wire order, in a list of the caller's own.</summary>
    public static List<KeyValuePair<string, string>> PropertiesOf(RocketMQMessage message, string id)
    {
        var own = message.Properties.Count;
        var properties = new List<KeyValuePair<string, string>>(own + 2 + (message.Keys.Count > 0 ? 1 : 0) + (message.Tag is null ? 0 : 1));
        // Going through it allocates an enumerator.
        if (own > 0) properties.AddRange(message.Properties);
        foreach (var (name, value) in properties)
        {
            if (IsBroken(name, value)) throw new ArgumentException(Broken(name), nameof(message));
        }

        if (message.Keys.Count > 0)
            Add(MessageProperties.Keys, WithoutSeparator(string.Join(MessageProperties.KeySeparator, message.Keys)));
        Add(MessageProperties.UniqKey, id);
        Add(MessageProperties.Wait, message.WaitUntilStored ? "true" : "false");
        if (message.Tag is { Length: > 0 } tag) Add(MessageProperties.Tags, WithoutSeparator(tag));
        if (message.ShardingKey is { } key) Add(MessageProperties.ShardingKey, WithoutSeparator(key));
        if (message.LiteTopic is { } lite) Add(MessageProperties.LiteTopic, WithoutSeparator(lite));
        if (message.Priority is { } priority) AddNumber(MessageProperties.Priority, priority);
        if (message.DelayLevel is { } level) AddNumber(MessageProperties.Delay, level);
        if (message.DeliverAt is { } at) AddNumber(MessageProperties.TimerDeliverMs, at.ToUnixTimeMilliseconds());
        if (message.DeliverAfter is { } after) AddNumber(MessageProperties.TimerDelayMs, (long)after.TotalMilliseconds);
        return properties;

        void Add(string name, string value) => properties.Add(new(name, value));

        void AddNumber(string name, long value) => Add(name, value.ToString(CultureInfo.InvariantCulture));
    }

    public static string Text(List<KeyValuePair<string, string>> properties)
    {
        if (properties.Count == 0) return "";
        // No separator follows the last one.
        var length = -1;
        foreach (var (name, value) in properties) length += name.Length + value.Length + 2;
        // Each character has at least one byte, so properties that can't fit are refused before they are copied.
        if (length > MessageRecordCodec.MaxPropertiesBytes)
        {
            throw new ArgumentException(
                $"the message's properties take {length} bytes or more, more than {MessageRecordCodec.MaxPropertiesBytes}");
        }
        var result = string.Create(length, properties, static (text, properties) =>
        {
            foreach (var (name, value) in properties)
            {
                name.CopyTo(text);
                text[name.Length] = '\u0001';
                text = text[(name.Length + 1)..];
                value.CopyTo(text);
                if (text.Length == value.Length) return;
                text[value.Length] = '\u0002';
                text = text[(value.Length + 1)..];
            }
        });
        if (
            length * 3 > MessageRecordCodec.MaxPropertiesBytes
            && Encoding.UTF8.GetByteCount(result) is var bytes and > MessageRecordCodec.MaxPropertiesBytes
        )
        {
            throw new ArgumentException($"the message's properties take {bytes} bytes, more than {MessageRecordCodec.MaxPropertiesBytes}");
        }
        return result;
    }

    private static string WithoutSeparator(string value) =>
        HasSeparator(value) ? throw new ArgumentException($"'{value}' contains a separator (U+0001, U+0002)") : value;

    private static bool HasSeparator(string text) => text.AsSpan().IndexOfAny('\u0001', '\u0002') >= 0;
}
