using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Cluster;

/// <param name="Name">The attribute <c>message.type</c>.</param>
/// <param name="Accepted">As routes tell it; one that is not specified takes nothing.</param>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/common/src/main/java/org/apache/rocketmq/common/attribute/TopicMessageType.java
/// </remarks>
internal sealed record TopicKinds(string Name, IReadOnlyList<MessageType> Accepted)
{
    private static readonly Dictionary<string, TopicKinds> Known = new(StringComparer.Ordinal)
    {
        ["NORMAL"] = new("NORMAL", [MessageType.Normal]),
        ["FIFO"] = new("FIFO", [MessageType.Fifo]),
        ["DELAY"] = new("DELAY", [MessageType.Delay]),
        ["TRANSACTION"] = new("TRANSACTION", [MessageType.Transaction]),
        ["PRIORITY"] = new("PRIORITY", [MessageType.Priority]),
        ["LITE"] = new("LITE", [MessageType.Lite]),
        ["MIXED"] = new("MIXED", [MessageType.Normal, MessageType.Fifo, MessageType.Delay, MessageType.Transaction]),
    };

    private static readonly TopicKinds Unspecified = new("UNSPECIFIED", [MessageType.Unspecified]);

    /// <summary>Of a topic that isn't there yet, and is made by its first message, for messages like that one.</summary>
    public static readonly TopicKinds Open = new(
        "",
        [MessageType.Normal, MessageType.Fifo, MessageType.Delay, MessageType.Transaction, MessageType.Lite, MessageType.Priority]
    );

    /// <param name="attribute">Null: a topic without it takes normal messages.</param>
    public static TopicKinds Of(string? attribute) => Known.GetValueOrDefault(attribute ?? "NORMAL", Unspecified);

    /// <summary>The attribute's value for a topic of such messages; null: it needs none.</summary>
    public static string? AttributeFor(MessageType type) => type == MessageType.Normal ? null : type.ToString().ToUpperInvariant();

    /// <summary>As a route tells it. Only a topic that isn't there yet leaves out what the client doesn't know.</summary>
    public IEnumerable<MessageType> AcceptedFor(CallContext call) =>
        this != Open || call.KnowsLaterKinds ? Accepted : Accepted.Where(static type => type <= MessageType.Transaction);

    /// <summary>It takes nothing but ordered messages.</summary>
    public bool IsOrdered => Accepted is [MessageType.Fifo];

    public bool IsLite => Accepted is [MessageType.Lite];

    public bool HasTransactions => this != Open && Accepted.Contains(MessageType.Transaction);

    public Status? Refuse(MessageType actual) =>
        Accepted.Contains(actual)
            ? null
            : Statuses.Of(
                Code.MessagePropertyConflictWithType,
                $"TopicMessageType validate failed, the expected type is {Name}, but actual type is {actual.ToString().ToUpperInvariant()}"
            );
}
