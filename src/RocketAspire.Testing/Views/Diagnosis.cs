using System.Globalization;
using RocketAspire.Protocol.Messages;
using static RocketAspire.Clusters.Waits.Names;

namespace RocketAspire.Testing.Views;

/// <summary>Explains in sentences why a topic or a group is not as a test expects it.</summary>
internal sealed class Diagnosis(TopicView topics, GroupView groups, DelayedView delayed, ServerClock clock)
{
    /// <summary>Null when the topic can be read completely. A group that exists has its retry and dead letter topics.</summary>
    public string? WhyUnreadable(string topic) =>
        topics.WhyIncomplete() ?? (GroupOf(topic) is { } group && !topics.Exists(topic) ? WhyUnknownGroup(group) : WhyUnknownTopic(topic));

    public string? WhyUnknownGroup(string group) => groups.Exists(group) ? null : $"no broker knows group {group}";

    public IEnumerable<string> OfTopic(string topic)
    {
        if (topics.WhyIncomplete() is { } lost) return [Unreadable(lost)];
        if (GroupOf(topic) is { } group) return OfGroup(group, null);
        return topics.Exists(topic) ? Waiting(topic, null) : Unknown("topic", topic, [.. topics.Names()]);
    }

    /// <param name="topic">Null: all of the group's topics.</param>
    public IEnumerable<string> OfGroup(string group, string? topic)
    {
        if (topics.WhyIncomplete() is { } lost) return [Unreadable(lost)];
        List<string> lines = [];
        if (topic is not null && !topics.Exists(topic)) lines.AddRange(Unknown("topic", topic, [.. topics.Names()]));
        if (!groups.Exists(group))
        {
            lines.AddRange(Unknown("group", group, [.. groups.Names()]));
            return lines.Append("Brokers hear of a consumer when one of its topics exists.");
        }

        var (members, subscriptions) = (groups.Members(group), groups.Subscriptions(group));
        var subscribed = string.Join(", ", subscriptions.Select(static one => $"{one.Topic} ({one.SubString})"));
        lines.Add(members.Count == 0
            ? $"Group {group} has no member. Brokers hear of a consumer when one of its topics exists."
            : $"Group {group} has the members {List(members)}, and subscribes to {(subscribed.Length > 0 ? subscribed : "no topic")}.");
        if (topics.Count(TopicNames.Dlq(group)) is > 0 and var dead) lines.Add($"Dead letters of group {group}: {dead}.");
        return lines.Concat(Waiting(topic, group));
    }

    private static IEnumerable<string> Unknown(string kind, string name, List<string> names)
    {
        yield return NoSuch(kind, name, names);
        if (names.Find(other => other.EndsWith('%' + name, StringComparison.Ordinal)) is { } other)
            yield return $"For the names of that namespace, set RocketMQTestServerOptions.Namespace to {other[..other.LastIndexOf('%')]}.";
    }

    private static string Unreadable(string lost) => $"Messages can't be read while {lost}.";

    private static string Messages(long count, string verb) => count == 1 ? $"1 message {verb}s" : $"{count} messages {verb}";

    private string? WhyUnknownTopic(string topic) => topics.Exists(topic) ? null : $"no broker knows topic {topic}";

    private IEnumerable<string> Waiting(string? topic, string? group)
    {
        var waiting = delayed.All().Where(some => some.MayBeOf(topic ?? some.Topic) && (group is null || (some.Group ?? group) == group));
        foreach (var same in waiting.GroupBy(static some => (some.Topic, some.Group)))
        {
            var seconds = (Math.Max(0, same.Min(static some => some.DueMs) - clock.NowMs) / 1000.0)
                .ToString("0.#", CultureInfo.InvariantCulture);
            var start = $"In topic {same.Key.Topic}, {Messages(same.Sum(static some => some.Count), "wait")} for";
            yield return same.Key.Group is { } failed
                ? $"{start} a retry by group {failed}, due in {seconds} s. Advance or RunRetriesAsync delivers it."
                : $"{start} the time of delivery, due in {seconds} s. Advance delivers it.";
        }

        foreach (var (name, count) in topics.Serving().SelectMany(static serving => serving.Node.Pending.OpenTransactions))
        {
            if ((topic ?? name) == name)
                yield return $"In topic {name}, {Messages(count, "wait")} for the end of a transaction. Advance asks the checker.";
        }
    }
}
