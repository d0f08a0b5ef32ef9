using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Operations;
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
    /// <exception cref="ToolException">A queue couldn't be replaced.</exception>
    public async Task<bool> RunAsync()
    {
        await using var cluster = await watch.LookAsync();
        var leader = cluster.LeaderOf(cluster.Groups.First(group => group.Key == node.Group))
            ?? throw new ToolException(ToolExit.Unreachable, $"{node.Group} has lost its master");
        // Our engine writes both facts into its log.
        if (leader.Name == node.Name || leader.Runtime.DeclaresCapabilities) return false;
        var source = NodeStore.Of(watch.Deployment, leader.Node, isRunning: true, watch.Token);
        var ofLeader = await QueuesOfAsync(source);
        var own = await QueuesOfAsync(NodeStore.Of(watch.Deployment, node, isRunning: true, watch.Token));
        var all = ofLeader.Union(own).ToList();
        var admin = cluster.Admin;
        var verdicts = await FewAtATime.SelectAsync(all, one => DiffersAsync(admin, cluster[node], leader, one), watch.Token);
        var wrong = all.Where((_, index) => verdicts[index]).ToList();
        if (wrong.Count == 0) return false;

        var described = DoctorChecks.Count(wrong.Count, "queue") + DoctorChecks.Examples(wrong.Select(static one => one.Topic));
        watch.Say($"stopping {node.Name}, which gets {described} of expired messages or deleted topics from {leader.Name}");
        await ReplaceAsync(wrong, source, () => EndsAsync(admin, leader, wrong));
        return true;
    }

    private static async Task<List<QueueFolder>> QueuesOfAsync(NodeStore store)
    {
        var topics = (await store.InspectAsync()).Queues;
        return [.. topics.SelectMany(static topic => topic.Select(id => new QueueFolder(topic.Key, id)))];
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

    private async Task<bool> DiffersAsync(RocketMQAdmin admin, RunningNode replica, RunningNode leader, QueueFolder queue)
    {
        var (topic, id) = queue;
        var ownEnd = await admin.GetMaxOffsetAsync(replica.Address, topic, id, watch.Token);
        var start = await admin.GetMinOffsetAsync(leader.Address, topic, id, watch.Token);
        var end = await admin.GetMaxOffsetAsync(leader.Address, topic, id, watch.Token);
        if (start >= end) return ownEnd != end;

        // A topic that was created again within the log begins at 0.
        if (start > 0 || ownEnd == 0) return false;
        if (await admin.GetMinOffsetAsync(replica.Address, topic, id, watch.Token) > 0) return true;
        return await FirstRecordAsync(replica) != await FirstRecordAsync(leader);

        async Task<long> FirstRecordAsync(RunningNode broker)
        {
            var found = await admin.Messages.GetQueueEntriesAsync(broker.Address, topic, id, 0, 1, null, watch.Token);
            return found.Entries.Select(static entry => entry.PhysicOffset).FirstOrDefault(-1);
        }
    }

    private sealed record QueueFolder(string Topic, int Id);
}
