using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Operations.Draining;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Takes one group's topics out of the write routes for its restart, and puts them back. The mark of a closed topic stands in the broker's
/// table, so any later run finds it.
/// </summary>
/// <remarks>After a killed command, verify reports the topics that are still closed.</remarks>
internal sealed class ClosedTopics(
    RunningCluster cluster, ReplicaGroup group, LimitedWait wait, Action<string> say, CancellationToken token)
{
    /// <summary>A broker tells the name servers of a change at once, and again with its next registration.</summary>
    private static readonly TimeSpan ForRegistration = TimeSpan.FromSeconds(65);

    private readonly OperationContext _call = cluster.Context(token);

    private BrokerEndpoint Master => new(group.Leader.Node.Settings.Get(BrokerConf.BrokerClusterName), group.Name, 0, group.Leader.Address);

    /// <summary>Closes the unordered topics that another group takes, and names the rest.</summary>
    /// <returns>Whether the group has a closed topic now.</returns>
    public async Task<bool> CloseAsync()
    {
        var master = await DrainNode.ReadAsync(_call, Master);
        var routes = await DrainCluster.RoutesAsync(_call, master.SentTopics.Where(DrainMark.IsWritable));
        var others = cluster.ReplicaGroups.Select(static one => one.Name).Where(name => name != group.Name).ToList();
        List<string> ordered = [], alone = [];
        List<TopicWrite> writes = [];
        foreach (var views in routes.GroupBy(static one => one.Topic, static one => one.Route))
        {
            var topic = master.Tables.Topics[views.Key];
            if (!views.Any(IsWrittenHere) || views.Key.StartsWith(OffsetKey.DrillPrefix, StringComparison.Ordinal)) continue;
            var hasOtherWriter = views.All(route => DrainCluster.WritersOf(route).Intersect(others).Any());
            if (IsOrdered(master, topic, views)) ordered.Add(topic.TopicName);
            else if (!hasOtherWriter) alone.Add(topic.TopicName);
            else writes.Add(new(Master, topic, DrainMark.CloseForRestart(topic) with { Attributes = null }));
        }

        if (ordered.Count > 0) say($"ordered topics stay open on {group.Name}, so that their keys keep their queues: {Names(ordered)}");
        if (alone.Count > 0) say($"topics that no other group takes stay open on {group.Name}: {Names(alone)}");
        if (writes.Count == 0) return master.Topics.Any(DrainMark.IsClosedForRestart);
        await WriteAsync(writes, $"not all topics of {group.Name} were closed");
        say($"closed {Describe(writes)} on {group.Name}");
        return true;
    }

    /// <summary>Restores the permissions. In a group that was drained meanwhile, the drain takes the topics over.</summary>
    /// <returns>Null unless a follower lacks the change; otherwise what it lacks.</returns>
    public async Task<string?> ReopenAsync()
    {
        var table = await MasterTables.TopicsAsync(_call, Master.Address);
        var isDrained = DrainMark.IsOn(table);
        List<TopicWrite> writes =
        [
            .. table.Values.Where(DrainMark.IsClosedForRestart)
                .Select(topic => new TopicWrite(Master, topic, DrainMark.Open(topic) with { Attributes = null }).ClosedIf(isDrained)),
        ];
        if (writes.Count == 0) return null;
        await WriteAsync(writes, $"not all topics of {group.Name} were reopened");
        say(isDrained ? $"{group.Name} is drained, so its topics stay closed" : $"reopened {Describe(writes)} on {group.Name}");
        return await TableCopies.AwaitAsync(cluster, group, wait, token);
    }

    /// <summary>All that a broker knows of order. It can't know that a producer chooses queues by a key.</summary>
    private static bool IsOrdered(DrainNode master, TopicConfig topic, IEnumerable<TopicRouteData> routes) =>
        topic.Order
        || TopicSummary.KindOf(topic) is TopicKind.Fifo or TopicKind.Lite
        || routes.Any(static route => !string.IsNullOrEmpty(route.OrderTopicConf))
        || master.Readers[topic.TopicName].Any(name => master.Tables.Groups.GetValueOrDefault(name)?.ConsumeMessageOrderly == true);

    private static string Names(List<string> topics) => string.Join(", ", topics);

    private static string Describe(List<TopicWrite> writes) =>
        DoctorChecks.Count(writes.Count, "topic") + DoctorChecks.Examples(writes.Select(static one => one.After.TopicName));

    private bool IsWrittenHere(TopicRouteData route) => DrainCluster.WritersOf(route).Contains(group.Name);

    /// <summary>Returns when each name server shows the change, because the clients' time to learn it begins there.</summary>
    private async Task WriteAsync(List<TopicWrite> writes, string failure)
    {
        await TopicOps.WriteAsync(_call, failure, writes);
        var wanted = writes.ToDictionary(static one => one.After.TopicName, static one => one.After);
        var nameServers = cluster.NameServers.Where(server => RunningCluster.Listed(server, group.Name).ContainsKey(0)).ToList();
        await wait.AtMost(ForRegistration).UntilAsync(WhyNotShownAsync, $"the route of {group.Name}", token);

        async Task<string?> WhyNotShownAsync()
        {
            foreach (var server in nameServers)
            {
                foreach (var (name, topic) in wanted)
                {
                    var route = await _call.Admin.GetRouteAsync(server.Address, name, token);
                    var queues = route?.QueueDatas.FirstOrDefault(one => one.BrokerName == group.Name);
                    if (queues?.Perm != topic.Perm) return $"{server.Name} doesn't show the change of topic {name}";
                }
            }

            return null;
        }
    }
}
