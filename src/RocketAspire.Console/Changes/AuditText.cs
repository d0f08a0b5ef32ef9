using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations;

namespace RocketAspire.Console.Changes;

/// <summary>Describes settings for previews and the audit log, without their passwords. Equal settings have the same text.</summary>
internal static class AuditText
{
    /// <summary>Names the brokers only when their settings differ.</summary>
    public static string ByBroker<T>(IReadOnlyDictionary<string, T> settings, Func<T, string> describe)
    {
        var kinds = settings.OrderBy(static one => one.Key, StringComparer.Ordinal)
            .GroupBy(one => describe(one.Value), static one => one.Key).ToList();
        return kinds is [var all] ? all.Key : string.Join("; ", kinds.Select(static same => $"{string.Join(", ", same)}: {same.Key}"));
    }

    public static string Describe(TopicConfig topic) => Join(
    [
        string.Create(CultureInfo.InvariantCulture, $"read queues {topic.ReadQueueNums}, write queues {topic.WriteQueueNums}"),
        string.Create(CultureInfo.InvariantCulture, $"permission {topic.Perm}"),
        topic.Order ? "ordered" : null,
        .. Pairs(topic.Attributes),
    ]);

    public static string Describe(SubscriptionGroupConfig group) => Join(
    [
        string.Create(CultureInfo.InvariantCulture, $"retries {group.RetryMaxTimes}, retry queues {group.RetryQueueNums}"),
        group.ConsumeEnable ? "consuming" : "not consuming",
        group.ConsumeBroadcastEnable ? "with broadcast" : "without broadcast",
        group.ConsumeMessageOrderly ? "in order" : null,
        .. Pairs(group.Attributes),
    ]);

    public static string Describe(UserRow user) => Join(
        user.IsSuper ? "super" : "normal",
        user.IsDisabled ? "disabled" : null,
        $"policies {AccountRules.SetText(user.Custom.Select(PolicyLine.Text))}",
        $"default {AccountRules.SetText(user.Default.Select(PolicyLine.Text))}");

    private static IEnumerable<string> Pairs(IReadOnlyDictionary<string, string>? attributes) =>
        attributes?.Select(static pair => $"{pair.Key}={pair.Value}") ?? [];

    private static string Join(params IEnumerable<string?> parts) => string.Join(", ", parts.OfType<string>());
}
