using RocketAspire.Client;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Draining;

/// <param name="Source">The master of that group.</param>
/// <param name="Copies">Its registered slaves or followers.</param>
/// <param name="Remaining">The masters of the groups that are not drained.</param>
internal sealed record DrainCluster(DrainNode Source, IReadOnlyList<BrokerEndpoint> Copies, IReadOnlyList<DrainNode> Remaining)
{
    /// <summary>The topics that have to leave the write routes. Clients send to a retry topic only when a broker refused them.</summary>
    public IEnumerable<TopicConfig> Writable => Source.Topics.Where(topic => DrainMark.IsWritable(topic) && (DrainNode.IsSent(topic)
        || (IsRetryOfGroup(topic.TopicName) && Remaining.Any(one => Takes(one, topic.TopicName)))));

    /// <summary>The topics that applications send to, and that no remaining group accepts.</summary>
    public IEnumerable<TopicConfig> Stranded => Source.SentTopics.Select(DrainMark.Open)
        .Where(topic => DrainMark.IsWritable(topic) && !Remaining.Any(one => Takes(one, topic.TopicName)));

    /// <exception cref="OperationException">The group is unknown, or a group has no master.</exception>
    public static async Task<DrainCluster> ReadAsync(OperationContext call, string group)
    {
        var name = (await Lookup.BrokerAsync(call, group).ConfigureAwait(false)).BrokerName;
        var nodes = await Task.WhenAll((await Lookup.AllMastersAsync(call, []).ConfigureAwait(false))
            .Select(master => DrainNode.ReadAsync(call, master))).ConfigureAwait(false);
        var brokers = await call.Admin.Brokers.ListAsync(call.Token).ConfigureAwait(false);
        return new(
            nodes.FirstOrDefault(one => one.Name == name) ?? throw new OperationException(Refusals.NoMaster, name),
            [.. brokers.Where(one => one.BrokerName == name && !one.IsMaster)],
            [.. nodes.Where(one => one.Name != name && !one.IsDrained)]);
    }

    /// <summary>Returns the route of each topic at each name server, because a client asks any of them.</summary>
    public static Task<(string Topic, string NameServer, TopicRouteData Route)[]> RoutesAsync(
        OperationContext call, IEnumerable<TopicConfig> topics) => call.AskEachAsync(
        topics.SelectMany(topic => call.Connection.NameServers.Select(nameServer => (topic.TopicName, nameServer))),
        async one => (one.TopicName, one.nameServer,
            await call.Admin.GetRouteAsync(one.nameServer, one.TopicName, call.Token).ConfigureAwait(false) ?? new()));

    /// <summary>The broker groups to which a client with this route sends. A list of ordered queues overrides the permissions.</summary>
    public static IEnumerable<string> WritersOf(TopicRouteData route) => string.IsNullOrEmpty(route.OrderTopicConf)
        ? route.QueueDatas.Where(static one => (one.Perm & PermName.Write) != 0 && one.WriteQueueNums > 0)
            .Select(static one => one.BrokerName)
        : route.OrderTopicConf.Split(';').Select(static one => one.Split(':')[0]);

    /// <summary>The groups that read a topic at any of these masters.</summary>
    public IEnumerable<string> ReadersOf(string topic) =>
        Remaining.Append(Source).SelectMany(one => one.Readers[topic]).Distinct().Order(StringComparer.Ordinal);

    private static bool Takes(DrainNode node, string topic) =>
        node.Tables.Topics.TryGetValue(topic, out var config) && DrainMark.IsWritable(config) && (config.Perm & PermName.Read) != 0;

    private bool IsRetryOfGroup(string topic) => PopTopics.IsRetry(topic) && TopicNames.WhyInvalidTopic(topic) is null
        && Source.Tables.Groups.ContainsKey(topic[TopicNames.RetryPrefix.Length..]);
}
