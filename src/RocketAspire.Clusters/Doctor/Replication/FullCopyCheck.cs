using RocketAspire.Client;
using RocketAspire.Operations;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Checks that each node of a group has the same messages in its log and in its queues, which equal ends of their logs don't prove. The
/// suspects of a fault are the nodes that need a repair.
/// </summary>
internal sealed class FullCopyCheck(RocketMQConnection connection, CancellationToken token)
{
    public async Task<List<ReplicationFault>> RunAsync(ReplicaGroup group)
    {
        var leader = group.Leader;
        if (group.Copies.Count == 0 && leader.Runtime.DeclaresCapabilities) return [];
        var ofStarts = await Task.WhenAll(group.Copies.Select(copy => CompareStartsAsync(copy, leader))).ConfigureAwait(false);
        var comparable = group.Copies.Where((_, index) => ofStarts[index] is null);
        var ofQueues = await CompareQueuesAsync(leader, [.. comparable]).ConfigureAwait(false);
        return [.. ofStarts.Concat(ofQueues).OfType<ReplicationFault>()];
    }

    private async Task<ReplicationFault?> CompareStartsAsync(ReplicaNode copy, ReplicaNode leader)
    {
        // A replica that was empty at the caller's look may have got its first file since.
        if (copy.LogEnd <= 0 && leader.LogEnd > 0)
        {
            var latest = await NodeAnswer.OfAsync(new BrokerQueries(connection, token).RuntimeAsync(copy.Address)).ConfigureAwait(false);
            copy = copy with { Runtime = latest.Value ?? new Dictionary<string, string>() };
        }

        return await new LogStartCheck(connection, token).RunAsync(copy, leader).ConfigureAwait(false);
    }

    private async Task<ReplicationFault?[]> CompareQueuesAsync(ReplicaNode leader, List<ReplicaNode> copies)
    {
        var answer = await NodeAnswer.OfAsync(NodeQueues.ReadAsync(leader, connection, token)).ConfigureAwait(false);
        if (answer.Value is not { } ofLeader) return [HiddenMessageCheck.Unknown(leader, answer.WhyNot!)];
        List<string> topics = [.. ofLeader.Topics.Keys];
        var ofCopies = await Task.WhenAll(copies.Select(copy => NodeAnswer.OfAsync(NodeQueues.ReadAsync(copy, topics, connection, token))))
            .ConfigureAwait(false);

        var answered = ofCopies.Select(static one => one.Value).OfType<NodeQueues>();
        var checks = copies.Zip(ofCopies, (copy, queues) => CompareAsync(copy, queues, ofLeader))
            .Prepend(new HiddenMessageCheck(ofLeader, connection, token).RunAsync(answered, leads: true));
        return await Task.WhenAll(checks).ConfigureAwait(false);
    }

    private async Task<ReplicationFault?> CompareAsync(ReplicaNode copy, NodeAnswer<NodeQueues> answer, NodeQueues ofLeader)
    {
        if (answer.Value is not { } ofCopy) return HiddenMessageCheck.Unknown(copy, answer.WhyNot!);
        var hidden = await new HiddenMessageCheck(ofCopy, connection, token).RunAsync([ofLeader], leads: false).ConfigureAwait(false);
        if (hidden is { IsRemark: false }) return hidden;
        return await new QueueCheck(ofCopy, ofLeader, connection, token).RunAsync().ConfigureAwait(false) ?? hidden;
    }
}
