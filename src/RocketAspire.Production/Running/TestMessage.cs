using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Running;

/// <summary>A message on <see cref="Topic"/>, which shows whether a master acknowledges and its replicas copy.</summary>
internal static class TestMessage
{
    /// <summary>Exports and drains leave topics with this prefix out.</summary>
    public const string Topic = "RMQ_SYS_ROCKETASPIRE_VERIFY";

    /// <param name="topics">The master's table, which gets the topic if it lacks it.</param>
    public static async Task<(SendResult Sent, byte[] Body)> SendAsync(
        OperationContext call, string group, string master, IReadOnlyDictionary<string, TopicConfig> topics)
    {
        if (!topics.ContainsKey(Topic))
        {
            var topic = new TopicConfig { TopicName = Topic, ReadQueueNums = 1, WriteQueueNums = 1 };
            await call.Admin.Topics.CreateOrUpdateAsync(master, topic, call.Token);
        }

        var body = Encoding.UTF8.GetBytes(Guid.NewGuid().ToString());
        var sent = await new MessageSender(call.Connection, call.ProducerGroup)
            .SendAsync(master, new(Topic, group, 0), new(Topic, body), call.Token);
        return (sent, body);
    }

    /// <summary>In a group without traffic, a replica that is cut off or can't store has its leader's log until a message comes.</summary>
    /// <param name="next">The node that is about to stop, and so needn't keep up.</param>
    /// <returns>Null when the group's other replicas have copied a new message; otherwise the reason.</returns>
    public static async Task<string?> WhyNotCopiedAsync(RunningCluster cluster, RunningNode next, CancellationToken token)
    {
        if (cluster.ReplicasOf(next.Node.Group!) is not { Leader: var leader } group) return null;
        var others = group.Copies.Where(copy => copy.Name != next.Name).ToList();
        if (others.Count == 0) return null;
        var call = cluster.Context(token);
        // The logs decide, and not the answer: a master may refuse sends on purpose.
        await NodeAnswer.OfAsync(SendToAsync(call, group));
        var after = await NodeAnswer.OfAsync(BrokerRuntime.ReadAsync(call.Connection, leader.Address, token));
        if (after.Value is not { } runtime) return $"{leader.Name} doesn't tell where its log ends: {after.WhyNot}";
        group = group with { Leader = leader with { Runtime = runtime }, Copies = others };
        var faults = await new LogCheck(call.Connection, token).RunAsync(group);
        return faults.FirstOrDefault()?.Finding.Message;
    }

    /// <summary>
    /// While a group gets no messages, its logs are equal also before the slave has connected, and RocketMQ 4 doesn't tell its connections.
    /// </summary>
    /// <returns>Null unless the group's synchronous master fails to acknowledge a message.</returns>
    public static async Task<string?> WhyNotReplicatedAsync(OperationContext call, ReplicaGroup? group)
    {
        if (group is not { Copies.Count: > 0, Leader: { Node.HasElectedMaster: false } master }) return null;
        if (master.Node.Settings.Get(BrokerConf.BrokerRole) != BrokerRole.SyncMaster) return null;
        try
        {
            var sent = await SendToAsync(call, group);
            return sent.IsAcknowledged ? null : $"{master.Name} doesn't acknowledge messages yet: {sent.Status}";
        }
        catch (Exception e) when (FailureText.Of(e) is { } failure)
        {
            // A master may refuse sends on purpose, which says nothing about its slave.
            return failure.ExitCode == ToolExit.Unreachable ? failure.Message : null;
        }
    }

    /// <summary>
    /// A new slave starts before its master, and finds it up to half a minute later. It then copies only the last log file, so producers
    /// must not begin before. RocketMQ 4 doesn't tell its connections, so a message must show them.
    /// </summary>
    /// <returns>Null when each empty slave of RocketMQ 4 has copied a new message; otherwise the reason.</returns>
    public static Task<string?> WhyNotConnectedAsync(RunningCluster cluster, CancellationToken token) =>
        WhyNotCopiedInAsync(cluster, static group => group.Copies.Any(IsEmptySlaveOfRocketMQ4), token);

    /// <returns>Null when each group of RocketMQ 4 with a started master or slave has copied a new message; otherwise the reason.</returns>
    public static Task<string?> WhyNotReconnectedAsync(RunningCluster cluster, IEnumerable<RecordedNode> started, CancellationToken token)
    {
        var groups = started.Select(static node => node.Group).ToHashSet();
        return WhyNotCopiedInAsync(cluster, group => groups.Contains(group.Name) && HasFixedRoleInRocketMQ4(group.Leader), token);
    }

    private static async Task<string?> WhyNotCopiedInAsync(RunningCluster cluster, Func<ReplicaGroup, bool> chosen, CancellationToken token)
    {
        foreach (var group in cluster.ReplicaGroups.Where(chosen))
        {
            var why = await WhyNotCopiedAsync(cluster, cluster[group.Leader.Name], token);
            if (why is not null) return why;
        }

        return null;
    }

    private static bool IsEmptySlaveOfRocketMQ4(ReplicaNode copy) =>
        copy.LogEnd == 0 && HasFixedRoleInRocketMQ4(copy) && !copy.Runtime.DeclaresCapabilities;

    private static bool HasFixedRoleInRocketMQ4(ReplicaNode node) => node is { Node.HasElectedMaster: false, Release.Major: 4 };

    private static async Task<SendResult> SendToAsync(OperationContext call, ReplicaGroup group)
    {
        var topics = await MasterTables.TopicsAsync(call, group.Leader.Address);
        return (await SendAsync(call, group.Name, group.Leader.Address, topics)).Sent;
    }
}
