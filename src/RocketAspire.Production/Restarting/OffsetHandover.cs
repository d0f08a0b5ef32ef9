using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Gives the replicas the consumer offsets of a leader that is about to stop. Apache's replicas copy them up to a minute late, and some
/// releases never do.
/// </summary>
/// <remarks>
/// The values always come from the node that leads now, and are read after the replica's. So a replica that is ahead has missed a reset or
/// a deletion, and gets the lower offset, as from Apache's own copy: otherwise its group would skip messages after the failover.
/// The restart fails if a replica doesn't take them.
/// </remarks>
internal sealed class OffsetHandover(RunningCluster cluster, ReplicaGroup group, Action<string> say, CancellationToken token)
{
    private const int ParallelWrites = 16;

    private static readonly TimeSpan BetweenRounds = TimeSpan.FromSeconds(1);

    private readonly BrokerQueries _queries = new(cluster.Connection, token);
    private readonly TimeProvider _time = cluster.Connection.Options.Time;
    private readonly ReplicaNode _leader = group.Leader;

    /// <summary>
    /// RocketMQ 5 refuses an offset of an unknown group. When it is asked for the group's settings, it creates a system group, and each
    /// other that it would create for a consumer.
    /// </summary>
    public static async Task CreateGroupAsync(
        RocketMQConnection connection, ReplicaNode node, string name, CancellationToken cancellationToken = default)
    {
        if (node.Release?.HasPop != true) return;
        var request = RemotingCommand.CreateRequest(RequestCode.GetSubscriptiongroupConfig, new GroupRequestHeader(name).ToExtFields());
        await connection.AskAsync(node.Address, request, cancellationToken);
    }

    /// <param name="limit">The longest wait that the user allows.</param>
    /// <returns>Null when each replica has the offsets; otherwise the reason for another look at the cluster.</returns>
    /// <exception cref="ToolException">A replica neither accepts nor copies them.</exception>
    public async Task<string?> RunAsync(TimeSpan limit)
    {
        if (group.Copies.Count == 0) return null;
        try
        {
            var tables = await LeadersTablesAsync();
            List<Receiver> receivers = [.. group.Copies.Select(copy => new Receiver(copy, new(tables)))];
            var interval = group.Copies.Max(copy => CopyInterval.Of(copy, _leader));
            var outcome = await CopyAsync(receivers, interval < limit ? interval : limit);
            if (outcome == CopyOutcome.LeaderChanged) return $"{_leader.Name} no longer leads {group.Name}";
            foreach (var receiver in receivers) Report(receiver);
            return null;
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return $"it is unknown whether the copies of {group.Name} have the offsets of {_leader.Name}: {e.Message}";
        }
    }

    /// <summary>Gives each replica what it takes at once.</summary>
    public async Task TryAsync()
    {
        try
        {
            var tables = await LeadersTablesAsync();
            foreach (var receiver in group.Copies.Select(copy => new Receiver(copy, new(tables))))
            {
                var outcome = await RoundAsync(receiver);
                if (outcome == CopyOutcome.Finished) Report(receiver);
            }
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            say($"the offsets of {_leader.Name} were not copied to its followers this time: {e.Message}");
        }
    }

    private async Task<NodeTables> LeadersTablesAsync()
    {
        var tables = await _queries.TablesAsync(_leader.Address);
        return tables with { Offsets = tables.Offsets.Where(static one => !one.Key.IsOfDrill).ToDictionary() };
    }

    /// <summary>A replica that has just started may lack a group and refuse its offset, so the rounds go on while it may copy.</summary>
    private async Task<CopyOutcome> CopyAsync(List<Receiver> receivers, TimeSpan limit)
    {
        var start = _time.GetTimestamp();
        var hasSaid = false;
        while (true)
        {
            var isLast = _time.GetElapsedTime(start) >= limit;
            foreach (var receiver in receivers)
            {
                var outcome = await RoundAsync(receiver);
                if (outcome == CopyOutcome.LeaderChanged) return outcome;
            }

            var open = receivers.Find(static one => one.Missing.Keys.Count > 0);
            if (open is null) return CopyOutcome.Finished;
            var lacks = $"{open.Node.Name} lacks {OffsetKey.Describe(open.Missing.Keys)} of {_leader.Name}";
            if (isLast)
            {
                var why = open.Missing.Keys.Select(key => open.Refusals.GetValueOrDefault(key)).OfType<string>().FirstOrDefault();
                throw new ToolException(ToolExit.Failed,
                    $"{_leader.Name} keeps running, because {lacks} and doesn't take them: {why ?? "it has stored other values"}");
            }

            if (!hasSaid && _time.GetElapsedTime(start) > BetweenRounds)
            {
                say($"waiting up to {limit.TotalSeconds:0} s: {lacks}");
                hasSaid = true;
            }

            await Task.Delay(BetweenRounds, _time, token);
        }
    }

    /// <summary>Writes each offset that differs, and reads the replica's table back.</summary>
    private async Task<CopyOutcome> RoundAsync(Receiver receiver)
    {
        var before = await _queries.OffsetsAsync(receiver.Node.Address);
        var leader = await LeadersTablesAsync();
        receiver.Missing.Follow(leader);
        receiver.Missing.RemoveReached(before);
        // The broker's own offsets tell which transactions and pops are finished.
        var different = leader.Offsets
            .Where(one => (leader.Needs(one.Key) || one.Key.IsSystem) && before.GetValueOrDefault(one.Key, -1) != one.Value).ToList();
        if (different.Count == 0) return CopyOutcome.Finished;
        var leaderNow = await cluster.AskForLeaderAsync(group.Name, token);
        if (leaderNow != _leader.Name) return CopyOutcome.LeaderChanged;
        // The group that revives popped messages is in no table.
        foreach (var name in different.Select(static one => one.Key.Group).Except(leader.Groups.Keys).Where(GroupNames.IsSystem))
            await CreateGroupAsync(cluster.Connection, receiver.Node, name, token);
        foreach (var batch in different.Chunk(ParallelWrites))
        {
            var refusals = await Task.WhenAll(batch.Select(one => WriteAsync(receiver.Node, one.Key, one.Value)));
            foreach (var ((key, offset), refusal) in batch.Zip(refusals))
                receiver.Note(key, before.GetValueOrDefault(key), offset, refusal);
        }

        var after = await _queries.OffsetsAsync(receiver.Node.Address);
        receiver.Missing.RemoveReached(after);
        return CopyOutcome.Finished;
    }

    /// <returns>Null when the replica has accepted the offset; otherwise its reason.</returns>
    private async Task<string?> WriteAsync(ReplicaNode copy, OffsetKey key, long offset)
    {
        try
        {
            await cluster.Admin.Groups.SetOffsetAsync(copy.Address, key.Topic, key.Queue, key.Group, offset, token);
            return null;
        }
        catch (RocketMQResponseException e)
        {
            return e.Remark ?? e.Message;
        }
    }

    private void Report(Receiver receiver)
    {
        // An engine that doesn't imitate a release refuses all writes on a follower, and replicates these offsets in its log.
        var refused = receiver.Refusals.Where(static one => one is { Key.IsSystem: true, Value: not null }).ToList();
        if (refused.Count > 0 && !receiver.Node.Runtime.DeclaresCapabilities)
        {
            say($"{receiver.Node.Name} has refused {OffsetKey.Describe([.. refused.Select(static one => one.Key)])} of the broker itself, "
                + $"so some retries or transaction checks may repeat: {refused[0].Value}");
        }

        if (receiver.Written.Count == 0) return;
        var lowered = receiver.Lowered.Count == 0 ? ""
            : $"; it was ahead of its leader in {DoctorChecks.Count(receiver.Lowered.Count, "queue")}, as after a reset";
        say($"copied {OffsetKey.Describe(receiver.Written)} from {_leader.Name} to {receiver.Node.Name}{lowered}");
        // After a failover without copied offsets, the replica had the only record of the group's progress.
        foreach (var (key, former) in receiver.Lowered)
            say($"{receiver.Node.Name} had the offset {former} for {key.Group} in queue {key.Queue} of {key.Topic}");
    }

    private enum CopyOutcome
    {
        Finished,
        LeaderChanged,
    }

    private sealed record Receiver(ReplicaNode Node, MissingOffsets Missing)
    {
        public HashSet<OffsetKey> Written { get; } = [];

        /// <summary>The values that the replica had before.</summary>
        public Dictionary<OffsetKey, long> Lowered { get; } = [];

        public Dictionary<OffsetKey, string?> Refusals { get; } = [];

        public void Note(OffsetKey key, long former, long offset, string? refusal)
        {
            Refusals[key] = refusal;
            if (refusal is not null || key.IsSystem) return;
            Written.Add(key);
            if (offset < former) Lowered.TryAdd(key, former);
        }
    }
}
