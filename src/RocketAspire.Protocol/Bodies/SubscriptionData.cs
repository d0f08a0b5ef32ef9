using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client;

/// <summary>A consumer group's subscription to a topic.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/common/src/main/java/org/apache/rocketmq/common/protocol/heartbeat/SubscriptionData.java
/// </remarks>
public sealed record SubscriptionData : IFastJsonObject
{
    public const string All = "*";
    public const string Tag = "TAG";
    public const string Sql92 = "SQL92";

    public bool ClassFilterMode { get; init; }

    public string Topic { get; init; } = "";

    /// <summary>The expression as the consumer wrote it.</summary>
    public string SubString { get; init; } = All;

    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Java hash codes of the tags: what the broker filters by.</summary>
    public IReadOnlyList<int> Codes { get; init; } = [];

    /// <summary>Unix milliseconds of the subscription; a later one replaces an earlier.</summary>
    public long SubVersion { get; init; }

    public string ExpressionType { get; init; } = Tag;

    public bool IsTagType => IsTag(ExpressionType);

    /// <summary>Whether both select the same messages of a topic: the order of tags means nothing.</summary>
    internal bool SelectsSame(SubscriptionData other) =>
        IsTagType && other.IsTagType
            ? Tags.ToHashSet(StringComparer.Ordinal).SetEquals(other.Tags)
            : ExpressionType == other.ExpressionType && SubString == other.SubString;

    internal static bool IsTag(string? expressionType) => string.IsNullOrEmpty(expressionType) || expressionType == Tag;

    /// <summary>Reads an expression as it comes in a pull. False when there is neither a tag nor a "*" in it.</summary>
    internal static bool TryBuild(string topic, string? expression, string? expressionType, out SubscriptionData subscription)
    {
        subscription = new SubscriptionData { Topic = topic };
        if (!IsTag(expressionType))
        {
            subscription = subscription with { SubString = expression ?? "", ExpressionType = expressionType! };
            return !string.IsNullOrEmpty(expression);
        }

        if (string.IsNullOrEmpty(expression) || expression == All) return true;
        var tags = expression.Split("||", StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (tags.Length == 0) return false;
        subscription = subscription with { SubString = expression, Tags = tags, Codes = Array.ConvertAll(tags, JavaString.HashCode) };
        return true;
    }

    void IFastJsonObject.WriteProperties(FastJsonWriter json)
    {
        json.Property("classFilterMode", ClassFilterMode);
        json.Numbers("codeSet", Codes);
        json.Property("expressionType", ExpressionType);
        json.Property("subString", SubString);
        json.Property("subVersion", SubVersion);
        json.Property("tagsSet", Tags);
        json.Property("topic", Topic);
    }

    internal static SubscriptionData Read(FastJsonElement json)
    {
        var codes = json["codeSet"].AsList(static item => item.AsInt32());
        return new SubscriptionData
        {
            ClassFilterMode = json["classFilterMode"].AsBoolean(),
            Topic = json["topic"].AsString() ?? "",
            SubString = json["subString"].AsString() ?? All,
            Tags = json["tagsSet"].AsStrings(),
            Codes = codes,
            SubVersion = json["subVersion"].AsInt64(),
            ExpressionType = json["expressionType"].AsString() ?? Tag,
        };
    }
}
