using RocketAspire.Client;
using RocketAspire.Client.Admin;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>
/// Checks that a replica's queues reach the ends that its leader's had when the check began. Logs that differ in the middle show there.
/// An idle topic costs each node one request.
/// </summary>
/// <remarks>
/// Brokers tell no checksum of their logs, and a pull would stop the copying of offsets on 5.5.0. So it compares the store times at equal
/// ends, and misses a difference if each queue ends alike. A longer queue only causes a warning, because a replica can keep the queues of a
/// deleted topic. Queues of system topics and Lite topics aren't compared.
/// </remarks>
internal sealed class QueueCheck(ReplicaNode copy, ReplicaNode leader, RocketMQConnection connection, CancellationToken token)
{
    /// <summary>With controllers, an idle replica lists its last message only after its master's next heartbeat, which takes 5 s.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(125);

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
            var topics = await _queries.TopicsAsync(leader.Address).ConfigureAwait(false);
            var names = topics.Keys.Where(static name => !NodeTables.IsSystemTopic(name));
            var all = await FewAtATime.SelectAsync(names, ReadLeaderAsync, token).ConfigureAwait(false);
            var open = await CompareAsync(all.Where(static topic => topic.Wanted.Values.Any(WasUsed))).ConfigureAwait(false);
            return open.Exists(IsSevere) ? await AwaitAsync(open).ConfigureAwait(false) : Judge(open);
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return ReplicationFault.Unknown($"whether {copy.Name} has the queues of {leader.Name}", e.Message);
        }
    }

    private static bool WasUsed(QueueRange queue) => queue.End > 0;

    private static bool HasMessages(QueueRange queue) => queue.Count > 0;

    private static bool IsSevere(TopicState topic) => topic.Difference > Difference.OtherEnd;

    private static string Describe(List<TopicState> topics) =>
        DoctorChecks.Count(topics.Count, "topic") + DoctorChecks.Examples(topics.Select(static topic => topic.Name));

    private async Task<TopicState> ReadLeaderAsync(string topic) =>
        new(topic, await _queries.QueuesAsync(leader.Address, topic).ConfigureAwait(false));

    private async Task<ReplicationFault?> AwaitAsync(List<TopicState> open)
    {
        var start = _time.GetTimestamp();
        var ofLeader = await _queries.RuntimeAsync(leader.Address).ConfigureAwait(false);
        var before = await _queries.RuntimeAsync(copy.Address).ConfigureAwait(false);
        for (var pause = FirstPause; _time.GetElapsedTime(start) < Limit; pause *= 2)
        {
            await Task.Delay(pause, _time, token).ConfigureAwait(false);
            open = await CompareAsync(open).ConfigureAwait(false);
            if (!open.Exists(IsSevere)) return Judge(open);
        }

        var after = await _queries.RuntimeAsync(copy.Address).ConfigureAwait(false);
        var isBuildingQueues = after.DispatchedEnd < ofLeader.LogEnd && after.DispatchedEnd > before.DispatchedEnd;
        if (after.LogEnd >= ofLeader.LogEnd && !isBuildingQueues) return Judge(await CompareAsync(open).ConfigureAwait(false));
        var message = $"{copy.Name} hasn't reached {leader.Name} in {Describe(open)}";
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
        var copied = await _queries.QueuesAsync(copy.Address, topic.Name).ConfigureAwait(false);
        if (Worst(topic.Wanted) == Difference.None) return topic with { Difference = Difference.None };
        // Since its first answer, the leader may have stored or deleted messages.
        var latest = await _queries.QueuesAsync(leader.Address, topic.Name).ConfigureAwait(false);
        return topic with { Difference = Worst(latest) };

        Difference Worst(Dictionary<int, QueueRange> ofLeader) => topic.Wanted.Keys.Intersect(copied.Keys).Intersect(ofLeader.Keys)
            .Select(id => Compare(copied[id], topic.Wanted[id], ofLeader[id])).DefaultIfEmpty().Max();
    }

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
        queue.LastStoredMs <= 0 || (copy.LogStart > leader.LogStart && copy.MayHaveDeleted(queue.LastStoredMs, _time));

    private ReplicationFault? Judge(List<TopicState> open)
    {
        if (open.Count == 0) return null;
        if (open.FindAll(IsSevere) is [_, ..] severe)
        {
            var message = $"the logs of {copy.Name} and {leader.Name} differ: {copy.Name} lacks messages of {Describe(severe)}";
            return ReplicationFault.Broken(message, RecoveryAdvice.OfDifferentLogs, copy.Name);
        }

        return ReplicationFault.Remark(
            $"the queues of {copy.Name} and {leader.Name} end at different offsets in {Describe(open)}, as after an expiry or a deletion",
            "groups could skip messages after a failover; rocketmq recover FOLDER NODE gives the replica these queues");
    }

    /// <param name="Wanted">The leader's queues when the check began.</param>
    private sealed record TopicState(string Name, Dictionary<int, QueueRange> Wanted, Difference Difference = Difference.None);
}
