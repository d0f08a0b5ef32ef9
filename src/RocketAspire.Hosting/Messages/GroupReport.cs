using RocketAspire.Client;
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

    private readonly HashSet<string> _topics = [];
    private readonly List<SubscriptionGroupConfig> _groups = [];
    private readonly List<(string Topic, string Group)> _offsetRows = [];

    /// <param name="group">Null describes all groups, because any of them may hold up the message that a topic lacks.</param>
    public async IAsyncEnumerable<string> LinesAsync(string topic, string? group)
    {
        await ReadTablesAsync().ConfigureAwait(false);
        var groups = GroupsOfApplications();
        var wanted = group ?? Names.GroupOf(topic);
        var lacksTopic = Names.GroupOf(topic) is null && !_topics.Contains(topic);
        if (reading.IsComplete && lacksTopic)
            yield return Names.NoSuch("topic", topic, [.. _topics.Where(IsOfApplication).Order(StringComparer.Ordinal)]);
        if (reading.IsComplete && wanted is not null && !groups.Contains(wanted)) yield return Names.NoSuch("group", wanted, groups);

        string[] named = group is null ? [] : [topic];
        var chosen = groups.FindAll(name => wanted is null || name == wanted);
        foreach (var name in chosen.OrderByDescending(Relevance).Take(MostGroups))
        {
            await foreach (var line in DescribeAsync(name, [.. named, .. TopicsOf(name)]).ConfigureAwait(false)) yield return line;
        }

        if (chosen.Count > MostGroups) yield return $"This report leaves out {chosen.Count - MostGroups} more groups.";
        if (!reading.IsComplete) yield return $"This report is incomplete: {reading.GapText}.";
    }

    private static bool IsOfApplication(string topic) => Names.GroupOf(topic) is null && !TopicNames.IsSystem(topic);

    private static string DescribeMembers(string group, List<ConsumerConnections> lists, List<SubscriptionData> subscribed)
    {
        var connections = lists.SelectMany(static list => list.Connections);
        var members = connections.Select(static one => one.ClientId).Distinct().ToList();
        if (members.Count == 0) return $"Group {group} has no consumer.";
        var filters = subscribed.ConvertAll(static one => $"{one.Topic} ({one.SubString})");
        var subscriptions = filters.Count == 0 ? "no topic" : Names.List(filters);
        return $"Group {group} has the consumers {Names.List(members)}, and subscribes to {subscriptions}.";
    }

    private static string DescribeLetter(MessageRecord record)
    {
        var letter = new StoredMessage(record);
        var line = MessageLine.Of(letter.Body.Span, letter.Received.Tag, letter.Received.Keys);
        return letter.Received.DeadLetterReason is { } reason ? $"[{line}: {reason}]" : $"[{line}]";
    }

    private async Task ReadTablesAsync()
    {
        foreach (var table in await reading.AskEachGroupAsync(static broker => broker.Topics).ConfigureAwait(false))
            _topics.UnionWith(table.Keys);
        foreach (var table in await reading.AskEachGroupAsync(static broker => broker.Groups).ConfigureAwait(false))
            _groups.AddRange(table.Values);
        foreach (var table in await reading.AskEachGroupAsync(static broker => broker.Offsets).ConfigureAwait(false))
            _offsetRows.AddRange(table.Rows.Keys);
    }

    private List<string> GroupsOfApplications()
    {
        var names = _groups.Select(static one => one.GroupName).Where(static name => !GroupNames.IsSystem(name));
        return [.. names.Distinct().Order(StringComparer.Ordinal)];
    }

    private (bool HasDeadLetters, bool HasOffsets) Relevance(string group) =>
        (_topics.Contains(TopicNames.Dlq(group)), _offsetRows.Exists(row => row.Group == group));

    /// <summary>The topics in which a group has offsets, and then those that its settings declare.</summary>
    private IEnumerable<string> TopicsOf(string group)
    {
        var read = _offsetRows.Where(row => row.Group == group).Select(static row => row.Topic);
        var declared = _groups.Where(one => one.GroupName == group).SelectMany(static one => one.SubscriptionDataSet ?? []);
        return read.Concat(declared.Select(static one => one.Topic).OfType<string>());
    }

    private async IAsyncEnumerable<string> DescribeAsync(string group, string[] known)
    {
        var answers = await reading.AskEachGroupAsync(broker =>
            broker.Call.Admin.Groups.GetConnectionsAtAsync(broker.Address, group, broker.Call.Token)).ConfigureAwait(false);
        var lists = answers.OfType<ConsumerConnections>().ToList();
        var subscriptions = lists.SelectMany(static list => list.Subscriptions).DistinctBy(static one => one.Topic);
        var subscribed = subscriptions.Where(static one => IsOfApplication(one.Topic)).ToList();
        yield return DescribeMembers(group, lists, subscribed);

        var candidates = known.Union(subscribed.Select(static one => one.Topic));
        var topics = candidates.Where(topic => IsOfApplication(topic) && _topics.Contains(topic)).ToList();
        foreach (var topic in topics.Take(MostTopics))
        {
            var line = await DescribeBacklogAsync(group, topic).ConfigureAwait(false);
            if (line is null) yield break;
            yield return line;
        }

        if (topics.Count > MostTopics) yield return $"This report leaves out {topics.Count - MostTopics} more topics of group {group}.";
        var parts = await reading.AskEachGroupAsync(broker => broker.ReadAsync(TopicNames.Dlq(group), DescribeLetter))
            .ConfigureAwait(false);
        var letters = parts.SelectMany(static part => part).ToList();
        if (letters.Count > 0) yield return $"Dead letters of group {group}: {Names.List(letters, MostLetters)}.";
    }

    /// <returns>Null when no broker answers.</returns>
    private async Task<string?> DescribeBacklogAsync(string group, string topic)
    {
        var left = await reading.AskEachGroupAsync(async broker =>
        {
            var position = await new GroupPosition(broker, topic, group).ReadAsync().ConfigureAwait(false);
            return await position.CountLeftAsync(reading.Retries, stopsAtFirst: false).ConfigureAwait(false);
        }).ConfigureAwait(false);
        if (left.Count == 0) return null;
        var ready = left.Sum(static one => one.Ready);
        var later = left.Sum(static one => one.Later.Found);
        var atLeast = left.Exists(static one => one.Later.Gap is not null) ? "at least " : "";
        return $"Group {group} in topic {topic}: backlog {ready}, waiting for a retry {atLeast}{later}.";
    }
}
