using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Stores;

namespace RocketAspire.Production.Recovery;

/// <summary>
/// Gives a replica of Apache the queues that it can't build from the log. The log tells neither where a queue with only expired messages
/// ends, nor that a topic was deleted. As a leader, such a replica would number new messages wrongly, or deliver deleted ones.
/// </summary>
/// <remarks>
/// It replaces only such queues, once the replica has caught up, because a copy of all queues of a running leader could have half an entry.
/// </remarks>
internal sealed class QueueRepair(ClusterWatch watch, RecordedNode node)
{
    /// <returns>Whether the node has restarted.</returns>
    public async Task<bool> RunAsync()
    {
        await using var cluster = await watch.LookAsync();
        var leader = cluster.LeaderOf(node.Group!) ?? throw new ToolException(ToolExit.Unreachable, $"{node.Group} has lost its master");
        // Our engine writes both facts into its log.
        if (leader.Name == node.Name || leader.Runtime.DeclaresCapabilities) return false;
        var source = NodeStore.Of(watch.Deployment, leader.Node, isRunning: true, watch.Token);
        var ofLeader = await QueuesOfAsync(source);
        var own = await QueuesOfAsync(NodeStore.Of(watch.Deployment, node, isRunning: true, watch.Token));
        var all = ofLeader.Union(own).ToList();
        var admin = cluster.Admin;
        var verdicts = await FewAtATime.SelectAsync(all, one => DiffersAsync(cluster, leader, one), watch.Token);
        var wrong = all.Where((_, index) => verdicts[index]).ToList();
        if (wrong.Count > 0) wrong = await TrustedAsync(cluster, leader, wrong);
        if (wrong.Count == 0) return false;

        var described = DoctorChecks.Count(wrong.Count, "queue") + DoctorChecks.Examples(wrong.Select(static one => one.Topic));
        watch.Say($"stopping {node.Name}, which gets {described} that its log didn't give it from {leader.Name}");
        await ReplaceAsync(wrong, source, () => EndsAsync(admin, leader, wrong));
        return true;
    }

    private static async Task<List<QueueFolder>> QueuesOfAsync(NodeStore store)
    {
        var topics = (await store.InspectAsync()).Queues;
        return [.. topics.SelectMany(static topic => topic.Select(id => new QueueFolder(topic.Key, id)))];
    }

    /// <summary>Leaves out the queues that only the replica may have right. A leader can have inherited a gap.</summary>
    private async Task<List<QueueFolder>> TrustedAsync(RunningCluster cluster, RunningNode leader, List<QueueFolder> queues)
    {
        var pair = new ReplicaGroup(leader.Replica, [cluster[node].Replica], IsComplete: false);
        var faults = await new FullCopyCheck(cluster.Connection, watch.Token).RunAsync(pair);
        if (faults.Find(one => one.ConcernsQueuesOf(leader.Name)) is not { } fault) return queues;
        if (!fault.IsRemark) throw new ToolException(ToolExit.Failed, $"{fault.Finding.Message}; {fault.Finding.NextStep}");
        var ends = await EndsAsync(cluster.Admin, leader, queues);
        return [.. queues.Where((_, index) => ends[index] > 0)];
    }

    private async Task ReplaceAsync(List<QueueFolder> queues, NodeStore source, Func<Task<long[]>> endsAsync)
    {
        var target = NodeStore.Of(watch.Deployment, node, isRunning: false, watch.Token);
        var paths = queues.ConvertAll(static queue => $"{queue.Topic}/{queue.Id}");
        var before = await endsAsync();
        await watch.AwaitSyncAsync(node);
        await watch.StopAsync(target);
        using var receiver = target.Start("receive_queues");
        using var sender = source.Start(["send_queues", .. paths]);
        await sender.PipeToAsync(receiver, static _ => { });

        // A follower's log can be ahead of its queues, and a newer entry in one queue would make it skip that part for all others.
        var after = await endsAsync();
        var busy = paths.Where((_, index) => node.Broker!.HasElectedMaster && before[index] != after[index]).ToList();
        await target.RunAsync(["replace_queues", .. paths.Except(busy)]);
        await target.RunAsync("release");
        await watch.StartAsync(node);
        if (busy.Count == 0) return;
        throw new ToolException(ToolExit.Failed,
            $"{node.Name} can't take the queues {string.Join(", ", busy)} while they get messages; pause their producers");
    }

    private Task<long[]> EndsAsync(RocketMQAdmin admin, RunningNode broker, List<QueueFolder> queues) =>
        FewAtATime.SelectAsync(queues, one => admin.GetMaxOffsetAsync(broker.Address, one.Topic, one.Id, watch.Token), watch.Token);

    private async Task<bool> DiffersAsync(RunningCluster cluster, RunningNode leader, QueueFolder queue)
    {
        var replica = cluster[node];
        var queries = new BrokerQueries(cluster.Connection, watch.Token);
        var own = await RangeAsync(replica);
        var wanted = await RangeAsync(leader);
        if (wanted.Count == 0) return own.End != wanted.End;
        if (own.End == 0)
        {
            // A queue may be missing only if its messages have expired at the replica, or have come since the look at it.
            var first = await queries.FirstPositionAsync(leader.Address, wanted);
            var last = await queries.FirstPositionAsync(leader.Address, wanted.From(wanted.End - 1));
            return first < replica.Runtime.DispatchedEnd && last >= replica.Runtime.LogStart;
        }

        // A topic that was created again within the log begins at 0.
        if (wanted.First > 0) return false;
        if (own.First > 0) return true;
        return await queries.FirstPositionAsync(replica.Address, own) != await queries.FirstPositionAsync(leader.Address, wanted);

        Task<QueueRange> RangeAsync(RunningNode broker) =>
            new BrokerReader(cluster.Context(watch.Token), broker.Address).QueueAsync(queue.Topic, queue.Id);
    }

    private sealed record QueueFolder(string Topic, int Id);
}
