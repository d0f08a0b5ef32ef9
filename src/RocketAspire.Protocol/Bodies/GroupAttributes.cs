using System.Globalization;

namespace RocketAspire.Protocol.Bodies;

/// <summary>The attributes that a consumer group may have since 5.4.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/develop/common/src/main/java/org/apache/rocketmq/common/SubscriptionGroupAttributes.java
/// </remarks>
internal static class GroupAttributes
{
    /// <summary>Percent of pops that take the messages of highest priority first; the others treat all queues alike.</summary>
    public const string PriorityFactor = "priority.factor";

    public const string LiteBindTopic = "lite.bind.topic";

    /// <summary><c>Exclusive</c>: a lite topic has one client of the group, the last that subscribed. Default: <c>Shared</c>.</summary>
    public const string LiteModel = "lite.sub.model";

    public const string LiteClientQuota = "lite.sub.client.quota";

    /// <summary>A client that takes over a lite topic in the exclusive model begins with the topic's first message.</summary>
    public const string LiteResetExclusive = "lite.sub.reset.offset.exclusive";

    /// <summary>A client that subscribes again begins with the topic's first message.</summary>
    public const string LiteResetUnsubscribe = "lite.sub.reset.offset.unsubscribe";

    /// <summary>When it is there, the group reads all lite topics of its topic.</summary>
    public const string LiteWildcard = "lite.sub.wildcard";

    private const string LiteMaxEvents = "lite.sub.client.max.event.cnt";
    private const string Exclusive = "Exclusive";
    private const int AllPops = 100;
    private const int DefaultQuota = 2000;

    /// <summary>The value of <see cref="PriorityFactor"/>; all pops when the group has none.</summary>
    public static int PriorityFactorOf(SubscriptionGroupConfig? group) => Number(group, PriorityFactor, AllPops);

    /// <summary>Null: the group reads no lite topics.</summary>
    public static string? LiteTopicOf(SubscriptionGroupConfig? group) =>
        Value(group, LiteBindTopic) is { Length: > 0 } topic ? topic : null;

    public static int LiteQuotaOf(SubscriptionGroupConfig? group) => Number(group, LiteClientQuota, DefaultQuota);

    public static bool IsExclusive(SubscriptionGroupConfig? group) => Value(group, LiteModel) == Exclusive;

    public static bool ReadsAllLiteTopics(SubscriptionGroupConfig? group) => Value(group, LiteWildcard) is not null;

    public static bool IsTrue(SubscriptionGroupConfig? group, string attribute) => Value(group, attribute) == "true";

    internal static string? Check(string name, string value, bool isNew, bool isDelete) =>
        name switch
        {
            PriorityFactor => isDelete ? null : TopicAttributes.Within(value, 0, AllPops),
            LiteClientQuota => isDelete ? null : TopicAttributes.Within(value, -1, int.MaxValue),
            LiteMaxEvents => isDelete ? null : TopicAttributes.Within(value, 10, long.MaxValue),
            LiteModel => isDelete ? null : TopicAttributes.OneOf(value, ["Shared", Exclusive]),
            LiteResetExclusive or LiteResetUnsubscribe => isDelete ? null : TopicAttributes.OneOf(value, ["true", "false"]),
            LiteBindTopic or LiteWildcard => null,
            _ => "unsupported key: " + name,
        };

    private static string? Value(SubscriptionGroupConfig? group, string name) => group?.Attributes?.GetValueOrDefault(name);

    private static int Number(SubscriptionGroupConfig? group, string name, int fallback) =>
        int.TryParse(Value(group, name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : fallback;
}
