using RocketAspire.Hosting.Topology;
using static RocketAspire.Hosting.Publishing.Containers.Yaml;

namespace RocketAspire.Hosting.Publishing;

/// <summary>The declared topics, groups and permissions as YAML, without secrets. No published script reads it.</summary>
internal static class DeclarationsFile
{
    public const string Name = "topics.yml";

    public static string Of(ClusterPlan plan) => Write(Map(
        ("version", 1),
        ("topics", ListOf(plan.Topics, static topic =>
            Map(("name", topic.Name), ("queues", topic.Queues), ("kind", topic.Kind?.ToString().ToLowerInvariant())))),
        ("groups", ListOf(plan.ConsumerGroups, static group => Map(
            ("name", group.Name),
            ("ordered", group.IsOrdered),
            ("maxRetries", group.MaxRetries),
            ("subscriptions", ListOf(group.Subscriptions, static one => Map(("topic", one.Topic), ("tags", one.Tags))))))),
        ("accounts", ListOf(plan.Access?.Accounts ?? [], static account => Map(
            ("name", account.Name),
            ("administrator", account.IsAdministrator ? true : null),
            ("permissions", ListOf(account.Policies, static one => Map(("resource", one.Resource), ("actions", one.Actions)))))))));

    private static object[]? ListOf<T>(IReadOnlyList<T> items, Func<T, object> map) => items.Count == 0 ? null : [.. items.Select(map)];
}
