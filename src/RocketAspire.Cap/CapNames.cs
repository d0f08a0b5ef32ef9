using System.Security.Cryptography;
using System.Text;
using RocketAspire.Client.Messages;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Cap;

internal static class CapNames
{
    // A group's retry topic has the group's name behind a prefix, and brokers store no messages of longer topics.
    private static readonly int MaxGroupLength = TopicNames.MaxTopicLength - TopicNames.RetryPrefix.Length;

    public static string Topic(string name) => name.Replace('.', '_');

    /// <summary>
    /// Members of a group that subscribe to different topics lose messages, so each topic has a group of its own: then instances of an
    /// older release, which lack a subscription, don't disturb.
    /// </summary>
    public static string Group(string group, string topic)
    {
        var name = $"{group}-{topic}".Replace('.', '_');
        if (name.Length <= MaxGroupLength && TopicNames.WhyInvalidGroup(name) is null) return name;
        // The hash keeps names apart that differ only in what is replaced or cut off.
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..16];
        var valid = string.Concat(name.Select(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' ? c : '_'));
        return $"{valid[..Math.Min(valid.Length, MaxGroupLength - hash.Length - 1)]}-{hash}";
    }

    /// <summary>Null: RocketMQ can have the topic of this name. Otherwise the name, the reason and what to do.</summary>
    public static string? WhyNoTopic(string name, RocketMQCapOptions options)
    {
        var topic = options.TopicName(name);
        var reason = NameAdvice.WhyInvalidTopic(topic) ?? TopicNames.WhyInvalidTopic(Namespaces.Wrap(options.Namespace, topic))
            ?? (TopicNames.IsSendForbidden(topic) ? "It is a system topic." : null);
        return reason is null ? null : $"'{name}' needs the topic '{topic}', which RocketMQ doesn't allow: {reason} Rename the event, "
            + $"or set {nameof(RocketMQCapOptions.TopicName)} in all applications that publish or subscribe to it.";
    }

    /// <summary>Null: RocketMQ can serve the subscriptions. Otherwise the reason, with the names and what to do.</summary>
    /// <param name="subscriptions">CAP's groups and names.</param>
    /// <param name="options">The functions that return RocketMQ's names.</param>
    public static string? WhyImpossible(IReadOnlyCollection<(string Group, string Name)> subscriptions, RocketMQCapOptions options)
    {
        foreach (var (_, name) in subscriptions)
        {
            if (name.AsSpan().ContainsAny('*', '#'))
                return $"the subscription '{name}' contains a wildcard, which RocketMQ doesn't support: subscribe to each name";
            if (WhyNoTopic(name, options) is { } reason) return $"the subscription {reason}";
        }

        var names = subscriptions.Select(static one => one.Name).Distinct(StringComparer.Ordinal);
        if (Collision(names, options.TopicName) is ({ } topic, { } first, { } second))
        {
            return $"the subscriptions '{first}' and '{second}' would both use the topic '{topic}': rename one of them, or set "
                + $"{nameof(RocketMQCapOptions.TopicName)} in all applications that publish or subscribe to them";
        }
        foreach (var shared in subscriptions.GroupBy(one => options.GroupName(one.Group, options.TopicName(one.Name))))
        {
            if (shared.DistinctBy(static one => one.Group).OrderBy(static one => one.Group, StringComparer.Ordinal).ToList()
                is [var left, var right, ..])
            {
                var of = left.Name == right.Name ? $"subscription '{left.Name}'" : $"subscriptions '{left.Name}' and '{right.Name}'";
                return $"the groups '{left.Group}' and '{right.Group}' of the {of} would both use the consumer group '{shared.Key}', "
                    + "and each would receive only a part of the messages: rename one of them";
            }
        }

        return null;
    }

    private static (string Result, string First, string Second)? Collision(IEnumerable<string> names, Func<string, string> convert) =>
        names.Order(StringComparer.Ordinal).GroupBy(convert, StringComparer.Ordinal).Where(static same => same.Skip(1).Any())
            .Select(static same => ((string, string, string)?)(same.Key, same.First(), same.ElementAt(1))).FirstOrDefault();
}
