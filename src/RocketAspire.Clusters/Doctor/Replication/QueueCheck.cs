using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Checks that a replica's queues reach the ends that its leader's had when the check began. Logs that differ in the middle show there.
/// It asks again only for the topics that differ.
/// </summary>
/// <remarks>
/// Brokers tell no checksum of their logs, and a pull would stop the copying of offsets on 5.5.0. So it compares the store times at equal
/// ends, and misses a difference if each queue ends alike. A longer queue only causes a warning, because a replica can keep the queues of a
/// deleted topic.
/// </remarks>
internal sealed class QueueCheck(NodeQueues ofCopy, NodeQueues ofLeader, RocketMQConnection connection, CancellationToken token)
{
    /// <summary>With controllers, an idle replica lists its last message only after its master's next heartbeat, which takes 5 s.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(125);

    private readonly ReplicaNode _copy = ofCopy.Node;
    private readonly ReplicaNode _leader = ofLeader.Node;
    private readonly BrokerQueries _queries = new(connection, token);
    private readonly TimeProvider _time = connection.Options.Time;

    /// <summary>From harmless to severe.</summary>
    private enum Difference
    {
        None,
        OtherEnd,
        Shorter,
        OtherMessage,
    }

    /// <returns>Null when the queues agree.</returns>
    public async Task<ReplicationFault?> RunAsync()
    {
        try
        {
            var used = ofLeader.Topics.Where(static topic => topic.Value.Values.Any(WasUsed));
            var differing = used.Where(topic => Worst(ofCopy.Topics[topic.Key], topic.Value, topic.Value) != Difference.None);
            var open = await CompareAsync(differing.Select(static topic => new TopicState(topic.Key, topic.Value))).ConfigureAwait(false);
            return open.Exists(IsSevere) ? await AwaitAsync(open).ConfigureAwait(false) : Judge(open);
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return ReplicationFault.Unknown($"whether {_copy.Name} has the queues of {_leader.Name}", e.Message);
        }
    }

    private static bool WasUsed(QueueRange queue) => queue.End > 0;

    private static bool HasMessages(QueueRange queue) => queue.Count > 0;

    private static bool IsSevere(TopicState topic) => topic.Difference > Difference.OtherEnd;

    private static string Describe(List<TopicState> topics) =>
        DoctorChecks.Count(topics.Count, "topic") + DoctorChecks.Examples(topics.Select(static topic => topic.Name));

    private async Task<ReplicationFault?> AwaitAsync(List<TopicState> open)
    {
        var start = _time.GetTimestamp();
        var leading = await _queries.RuntimeAsync(_leader.Address).ConfigureAwait(false);
        var before = await _queries.RuntimeAsync(_copy.Address).ConfigureAwait(false);
        for (var pause = FirstPause; _time.GetElapsedTime(start) < Limit; pause *= 2)
        {
            await Task.Delay(pause, _time, token).ConfigureAwait(false);
            open = await CompareAsync(open).ConfigureAwait(false);
            if (!open.Exists(IsSevere)) return Judge(open);
        }

        var after = await _queries.RuntimeAsync(_copy.Address).ConfigureAwait(false);
        var isBuildingQueues = after.DispatchedEnd < leading.LogEnd && after.DispatchedEnd > before.DispatchedEnd;
        if (after.LogEnd >= leading.LogEnd && !isBuildingQueues) return Judge(await CompareAsync(open).ConfigureAwait(false));
        var message = $"{_copy.Name} hasn't reached {_leader.Name} in {Describe(open)}";
        return new(DoctorFinding.Warn(ReplicationFault.Check, message, "wait until it has caught up"));
    }

    /// <returns>The topics that still differ.</returns>
    private async Task<List<TopicState>> CompareAsync(IEnumerable<TopicState> topics)
    {
        var compared = await FewAtATime.SelectAsync(topics, CompareTopicAsync, token).ConfigureAwait(false);
        return [.. compared.Where(static topic => topic.Difference != Difference.None)];
    }

    /// <remarks><see cref="TableCheck"/> reports a topic or queue that the replica doesn't know.</remarks>
    private async Task<TopicState> CompareTopicAsync(TopicState topic)
    {
        var copied = await _queries.QueuesAsync(_copy.Address, topic.Name).ConfigureAwait(false);
        if (Worst(copied, topic.Wanted, topic.Wanted) == Difference.None) return topic with { Difference = Difference.None };
        // Since its first answer, the leader may have stored or deleted messages.
        var latest = await _queries.QueuesAsync(_leader.Address, topic.Name).ConfigureAwait(false);
        return topic with { Difference = Worst(copied, topic.Wanted, latest) };
    }

    private Difference Worst(Dictionary<int, QueueRange> copied, Dictionary<int, QueueRange> wanted, Dictionary<int, QueueRange> latest) =>
        wanted.Keys.Intersect(copied.Keys).Intersect(latest.Keys).Select(id => Compare(copied[id], wanted[id], latest[id]))
            .DefaultIfEmpty().Max();

    private Difference Compare(QueueRange copied, QueueRange wanted, QueueRange latest)
    {
        // A replica that has started empty has no queue whose messages had all expired.
        if (!HasMessages(latest)) return copied.End == latest.End ? Difference.None : Difference.OtherEnd;
        if (HasExpiredAtCopy(latest)) return Difference.None;
        if (copied.End < Math.Min(wanted.End, latest.End)) return Difference.Shorter;
        if (copied.End > latest.End) return Difference.OtherEnd;
        var isComparable = copied.End == latest.End && copied.LastStoredMs > 0 && latest.LastStoredMs > 0;
        return isComparable && copied.LastStoredMs != latest.LastStoredMs ? Difference.OtherMessage : Difference.None;
    }

    /// <remarks>Apache tells no time of a deleted message, and corrects the start of its queue only some seconds later.</remarks>
    private bool HasExpiredAtCopy(QueueRange queue) =>
        queue.LastStoredMs <= 0 || (_copy.LogStart > _leader.LogStart && _copy.MayHaveDeleted(queue.LastStoredMs, _time));

    private ReplicationFault? Judge(List<TopicState> open)
    {
        if (open.Count == 0) return null;
        if (open.FindAll(IsSevere) is [_, ..] severe)
            return ReplicationFault.DifferentLogs(_copy, _leader, $"{_copy.Name} lacks messages of {Describe(severe)}");

        return ReplicationFault.Remark(
            $"the queues of {_copy.Name} and {_leader.Name} end at different offsets in {Describe(open)}, as after an expiry or a deletion",
            $"groups could skip messages after a failover; {_copy.Advice.Recover} gives the replica these queues");
    }

    /// <param name="Wanted">The leader's queues when the check began.</param>
    private sealed record TopicState(string Name, Dictionary<int, QueueRange> Wanted, Difference Difference = Difference.None);
}
