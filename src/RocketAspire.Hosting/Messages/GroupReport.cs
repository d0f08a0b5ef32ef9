using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Hosting.Messages;

/// <summary>Describes consumer groups for a failed wait: their consumers, backlog, retries and dead letters.</summary>
internal sealed class GroupReport(ClusterReading reading)
{
    private const int MostGroups = 8;
    private const int MostTopics = 4;
    private const int MostLetters = 3;

    /// <param name="group">Null describes all groups, because any of them may hold up the message that a topic lacks.</param>
    public async IAsyncEnumerable<string> LinesAsync(string topic, string? group)
    {
        var topicTables = await reading.AskEachGroupAsync(static broker => broker.Topics).ConfigureAwait(false);
        var groupTables = await reading.AskEachGroupAsync(static broker => broker.Groups).ConfigureAwait(false);
        var offsets = await reading.AskEachGroupAsync(static broker => broker.Offsets).ConfigureAwait(false);
        var topics = topicTables.SelectMany(static table => table.Keys).ToHashSet();
        var groups = groupTables.SelectMany(static table => table.Keys).Where(static name => !GroupNames.IsSystem(name))
            .Distinct().Order(StringComparer.Ordinal).ToList();
        var read = offsets.SelectMany(static table => table.Keys).ToLookup(static key => key.Group, static key => key.Topic);
        string[] named = group is null ? [] : [topic];
        group ??= Names.GroupOf(topic);
        if (reading.Gap is null && Names.GroupOf(topic) is null && !topics.Contains(topic))
            yield return Names.NoSuch("topic", topic, [.. topics.Where(IsOfApplication).Order(StringComparer.Ordinal)]);
        if (reading.Gap is null && group is not null && !groups.Contains(group)) yield return Names.NoSuch("group", group, groups);

        var chosen = groups.Where(name => name == (group ?? name))
            .OrderByDescending(name => (topics.Contains(TopicNames.Dlq(name)), read.Contains(name))).ToList();
        foreach (var name in chosen.Take(MostGroups))
        {
            var declared = groupTables.SelectMany(table => table.GetValueOrDefault(name)?.SubscriptionDataSet ?? [])
                .Select(static one => one.Topic).OfType<string>();
            await foreach (var line in DescribeAsync(name, [.. named, .. read[name], .. declared], topics).ConfigureAwait(false))
                yield return line;
        }

        if (chosen.Count > MostGroups) yield return $"This report leaves out {chosen.Count - MostGroups} more groups.";
        if (reading.Gap is { } gap) yield return $"This report is incomplete: {gap}.";
    }

    private static bool IsOfApplication(string topic) => Names.GroupOf(topic) is null && !TopicNames.IsSystem(topic);

    private async IAsyncEnumerable<string> DescribeAsync(string group, string[] known, HashSet<string> existing)
    {
        var lists = await reading.AskEachGroupAsync(broker =>
            broker.Call.Admin.Groups.GetConnectionsAtAsync(broker.Address, group, broker.Call.Token)).ConfigureAwait(false);
        var members = lists.SelectMany(static list => list?.Connections ?? []).Select(static one => one.ClientId).Distinct().ToList();
        var subscribed = lists.SelectMany(static list => list?.Subscriptions ?? []).Where(static one => IsOfApplication(one.Topic))
            .DistinctBy(static one => one.Topic).ToList();
        var filters = subscribed.Count == 0
            ? "no topic"
            : Names.List(subscribed.ConvertAll(static one => $"{one.Topic} ({one.SubString})"));
        yield return members.Count == 0
            ? $"Group {group} has no consumer."
            : $"Group {group} has the consumers {Names.List(members)}, and subscribes to {filters}.";

        var topics = known.Union(subscribed.Select(static one => one.Topic)).Where(IsOfApplication).Where(existing.Contains).ToList();
        foreach (var topic in topics.Take(MostTopics))
        {
            var left = await reading.AskEachGroupAsync(async broker =>
            {
                var position = await new GroupPosition(broker, topic, group).ReadAsync().ConfigureAwait(false);
                return await position.CountLeftAsync().ConfigureAwait(false);
            }).ConfigureAwait(false);
            if (left.Count == 0) yield break;
            yield return $"Group {group} in topic {topic}: backlog {left.Sum(static one => one.Ready)}, "
                + $"waiting for a retry {left.Sum(static one => one.Later)}.";
        }

        if (topics.Count > MostTopics) yield return $"This report leaves out {topics.Count - MostTopics} more topics of group {group}.";
        var parts = await reading.AskEachGroupAsync(broker => broker.ReadAsync(TopicNames.Dlq(group), DescribeLetter))
            .ConfigureAwait(false);
        var letters = parts.SelectMany(static part => part).ToList();
        if (letters.Count > 0) yield return $"Dead letters of group {group}: {Names.List(letters, MostLetters)}.";
    }

    private static string DescribeLetter(MessageRecord record)
    {
        var letter = new StoredMessage(record);
        var line = MessageLine.Of(letter.Body.Span, letter.Received.Tag, letter.Received.Keys);
        return letter.Received.DeadLetterReason is { } reason ? $"[{line}: {reason}]" : $"[{line}]";
    }
}
