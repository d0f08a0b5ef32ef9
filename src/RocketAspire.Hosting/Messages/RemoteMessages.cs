using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Hosting.Messages;

/// <summary>Reads a cluster's messages and its groups' progress, with requests that Apache's brokers have. It changes no offset.</summary>
/// <remarks>
/// Apache's broker moves an offset past a message when it is popped or sent back, and only the internal topics show that it will come
/// again. So a group has consumed a topic when its offsets are at the ends of the topic and its retry topics, no delay level or timer holds
/// a retry, and each of its pops is acknowledged. A count that is cut keeps the wait going.
/// </remarks>
internal sealed class RemoteMessages(RocketMQClusterResource cluster, RocketMQConnection connection) : IMessageSource
{
    /// <summary>With these settings Apache's brokers keep retries in RocksDB, where no request shows them.</summary>
    private static readonly string[] HidingSettings = ["popConsumerKVServiceEnable", "timerRocksDBEnable"];

    private static readonly TimeSpan LongestExplanation = TimeSpan.FromSeconds(20);

    /// <summary>Apache's brokers acknowledge a message a moment before it is in its queue.</summary>
    public async Task<string?> WhyLateAsync(CancellationToken cancellationToken)
    {
        var reading = await BeginAsync(cancellationToken).ConfigureAwait(false);
        var late = await reading.AskEachGroupAsync(IsLateAsync).ConfigureAwait(false);
        return late.Contains(true) ? "a broker has messages that aren't in their queues yet" : null;
    }

    public async Task<long> CountAsync(string topic, CancellationToken cancellationToken)
    {
        var reading = await BeginAsync(cancellationToken).ConfigureAwait(false);
        var brokers = await reading.AskEachGroupAsync(broker => broker.FilledQueuesAsync(topic)).ConfigureAwait(false);
        return brokers.Sum(static queues => queues.Sum(static queue => queue.Count));
    }

    public async Task<TopicContents> ReadAsync(string topic, CancellationToken cancellationToken)
    {
        var reading = await BeginAsync(cancellationToken).ConfigureAwait(false);
        var parts = await reading
            .AskEachGroupAsync(broker => broker.ReadAsync(topic, record => new RocketMQReceivedMessage(record, broker.Group!)))
            .ConfigureAwait(false);
        var unknown = await WhyUnknownAsync(reading, topic, group: null).ConfigureAwait(false);
        var messages = parts.SelectMany(static part => part).OrderBy(static one => (one.Record.StoreTimestamp, one.Record.PhysicalOffset));
        return new([.. messages], reading.GapText ?? unknown);
    }

    public async Task<MessagesLeft> BacklogAsync(string topic, string group, CancellationToken cancellationToken)
    {
        var reading = await BeginAsync(cancellationToken).ConfigureAwait(false);
        var unknown = await WhyUnknownAsync(reading, topic, group).ConfigureAwait(false);
        if (unknown is not null) return new(0, reading.GapText ?? unknown);
        // All positions come first, because a consumer may send a failed message to another broker.
        var positions = await reading.AskEachGroupAsync(broker => new GroupPosition(broker, topic, group).ReadAsync())
            .ConfigureAwait(false);
        var count = positions.Sum(static position => position.Ready);
        // The rest is expensive for Apache's brokers.
        if (count > 0 || !reading.IsComplete) return new(count, reading.GapText);
        var left = await reading
            .AskEachGroupAsync(broker => CountLeftAsync(positions.Single(one => one.Broker == broker), reading.Retries))
            .ConfigureAwait(false);
        count = left.Sum(static one => one.Count);
        if (!reading.IsComplete) return new(count, reading.GapText);
        var gap = left.Find(static one => one.Gap is not null).Gap;
        if (gap?.Reason == GapReason.Limit && count > 0) return new(count, $"at least {count} messages are left");
        return new(count, gap?.Text);
    }

    /// <summary>Null when each node has the group's offsets at the ends of the topic's queues.</summary>
    /// <param name="ends">Keeps the first ends that each broker group reports, because replicas never catch up with a busy topic.</param>
    public async Task<string?> WhyUnreplicatedAsync(
        string topic, string group, ConcurrentDictionary<string, List<QueueRange>> ends, CancellationToken cancellationToken)
    {
        var reading = await BeginAsync(cancellationToken).ConfigureAwait(false);
        var unknown = await WhyUnknownAsync(reading, topic, group).ConfigureAwait(false);
        if (unknown is not null) return reading.GapText ?? unknown;
        var groups = await reading.AskEachGroupAsync(async leader =>
        {
            await ThrowIfWithoutOffsetsAsync(leader, group).ConfigureAwait(false);
            var queues = ends.GetValueOrDefault(leader.Group!) ?? await leader.FilledQueuesAsync(topic).ConfigureAwait(false);
            if (queues.Count == 0) return [];
            if (leader.Leads) ends[leader.Group!] = queues;
            var nodes = reading.Brokers.Where(node => node.Group == leader.Group);
            return await Task.WhenAll(nodes.Select(node => WhyBehindAsync(node, queues, group))).ConfigureAwait(false);
        }).ConfigureAwait(false);
        var answers = groups.SelectMany(static nodes => nodes).ToList();
        if (reading.IsComplete && answers.Count == 0) return $"topic {topic} has no message";
        var problems = answers.Append(reading.GapText).OfType<string>().ToList();
        return problems.Count == 0 ? null : string.Join("; ", problems);
    }

    public async Task<IEnumerable<string>> ExplainAsync(string topic, string? group)
    {
        using var limit = new CancellationTokenSource(LongestExplanation);
        List<string> lines = [];
        try
        {
            var reading = await BeginAsync(limit.Token).ConfigureAwait(false);
            await foreach (var line in new GroupReport(reading).LinesAsync(topic, group).ConfigureAwait(false)) lines.Add(line);
        }
        catch (OperationCanceledException)
        {
            lines.Add("The brokers answered too slowly for the rest of this report.");
        }

        return lines;
    }

    public Exception Failure(string message) => new InvalidOperationException(message);

    private static async Task<bool> IsLateAsync(BrokerReading broker)
    {
        if (!broker.Leads) return false;
        var setup = await broker.Setup.ConfigureAwait(false);
        if (setup.IsEngine) return false;
        var runtime = await broker.Runtime.ConfigureAwait(false);
        return runtime.IsDispatching;
    }

    private static async Task<(long Count, ReadGap? Gap)> CountLeftAsync(GroupPosition position, RetryCache cache)
    {
        var broker = position.Broker;
        await ThrowIfRetriesAreHiddenAsync(broker).ConfigureAwait(false);
        var (ready, later) = await position.CountLeftAsync(cache, stopsAtFirst: true).ConfigureAwait(false);
        var count = ready + later.Found;
        if (count > 0 || later.Gap is not null) return (count, later.Gap);
        var runtime = await broker.Runtime.ConfigureAwait(false);
        return (0, runtime.IsDispatching ? broker.GapOf(GapReason.Dispatching) : null);
    }

    private static async Task<string?> WhyUnknownAsync(ClusterReading reading, string topic, string? group)
    {
        var topics = await reading.AskEachGroupAsync(static broker => broker.Topics).ConfigureAwait(false);
        if (!topics.Exists(table => table.ContainsKey(topic)))
        {
            // A group that exists has its retry and dead letter topics, even before their first message.
            group = Names.GroupOf(topic);
            if (group is null) return $"no broker knows topic {topic}";
        }

        if (group is null) return null;
        var groups = await reading.AskEachGroupAsync(static broker => broker.Groups).ConfigureAwait(false);
        return groups.Exists(table => table.ContainsKey(group)) ? null : $"no broker knows group {group}";
    }

    private static async Task<string?> WhyBehindAsync(BrokerReading node, List<QueueRange> queues, string group)
    {
        if (!node.Answers) return $"{node.Name} doesn't answer";
        var offsets = await node.Offsets.ConfigureAwait(false);
        var behind = queues.Sum(queue => offsets.Backlog(group, queue).Count);
        return behind == 0 ? null : $"the offsets on {node.Name} are {behind} messages behind";
    }

    private static async Task ThrowIfWithoutOffsetsAsync(BrokerReading broker, string group)
    {
        var settings = (await broker.Groups.ConfigureAwait(false)).GetValueOrDefault(group);
        var members = await broker.Call.Admin.Groups.GetConnectionsAtAsync(broker.Address, group, broker.Call.Token).ConfigureAwait(false);
        var broadcasts = members?.MessageModel == GroupPosition.Broadcasting;
        var readsLiteTopics = settings is not null && GroupAttributes.LiteTopicOf(settings) is not null;
        if (!broadcasts && !readsLiteTopics) return;
        throw new InvalidOperationException(
            $"Group {group} broadcasts or reads Lite topics, so it has no offsets in the topic's queues. Use WaitUntilConsumedAsync.");
    }

    private static async Task ThrowIfRetriesAreHiddenAsync(BrokerReading broker)
    {
        var setup = await broker.Setup.ConfigureAwait(false);
        if (setup.IsEngine) return;
        var setting = Array.Find(HidingSettings, key => setup.Settings.GetValueOrDefault(key) == "true");
        if (setting is null) return;
        throw new InvalidOperationException(
            $"{broker.Name} has {setting}=true, so no request shows its retries. Turn that off, or wait for the handler's result.");
    }

    private Task<ClusterReading> BeginAsync(CancellationToken token) => ClusterReading.BeginAsync(cluster, connection, token);
}
