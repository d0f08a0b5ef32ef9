using RocketAspire.Client;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Operations;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>Checks that each replica has its leader's log and is connected, and that no master has less than its slave.</summary>
internal sealed class LogCheck(RocketMQConnection connection, CancellationToken token)
{
    /// <summary>A replica that has the leader's messages this soon is in step with it.</summary>
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(200);

    private readonly BrokerQueries _queries = new(connection, token);
    private readonly TimeProvider _time = connection.Options.Time;

    public async Task<List<ReplicationFault>> RunAsync(ReplicaGroup group)
    {
        if (group.Copies.Count == 0) return [];
        var faults = await Task.WhenAll(group.Copies.Select(copy => CompareAsync(copy, group.Leader))).ConfigureAwait(false);
        var connections = await CheckConnectionsAsync(group).ConfigureAwait(false);
        return [.. faults.Append(connections).OfType<ReplicationFault>()];
    }

    /// <summary>A silent leader is no suspect, because it must not stop while its replicas may lack its log.</summary>
    private static ReplicationFault Unknown(ReplicaNode copy, ReplicaNode leader, ReplicaNode silent) =>
        ReplicationFault.Unknown($"whether {copy.Name} has the log of {leader.Name}", $"{silent.Name} didn't tell where its log ends",
            silent == leader ? [] : [silent.Name]);

    private async Task<ReplicationFault?> CompareAsync(ReplicaNode copy, ReplicaNode leader)
    {
        if (leader.LogEnd is not { } wanted) return Unknown(copy, leader, leader);
        var end = copy.LogEnd;
        for (var start = _time.GetTimestamp(); end < wanted && _time.GetElapsedTime(start) < CatchUpLimit;)
        {
            await Task.Delay(BetweenLooks, _time, token).ConfigureAwait(false);
            end = await LogEndAsync(copy).ConfigureAwait(false);
        }

        if (end is null) return Unknown(copy, leader, copy);
        if (end < wanted)
        {
            var lacks = $"{copy.Name} lacks {wanted - end} bytes of the log of {leader.Name}";
            var wait = DoctorFinding.Warn(ReplicationFault.Check, lacks + " and follows", "wait until it has caught up");
            return end > copy.LogEnd
                ? new(wait, copy.Name)
                : ReplicationFault.Broken(lacks + " and doesn't follow", "look at what it logs of its connection to the leader", copy.Name);
        }

        // A follower may hold entries that its group never committed.
        if (end == wanted || leader.Node.HasElectedMaster) return null;
        // Under traffic, the slave may only have answered later than its master.
        if (await LogEndAsync(leader).ConfigureAwait(false) is not { } latest) return Unknown(copy, leader, leader);
        // A restart of either node would not help, so neither is a suspect.
        return end <= latest ? null : ReplicationFault.Broken(
            $"{leader.Name} has lost messages: the log of its slave {copy.Name} is {end - latest} bytes longer",
            "stop the master, and copy the slave's store to it");
    }

    private async Task<long?> LogEndAsync(ReplicaNode node)
    {
        var answer = await NodeAnswer.OfAsync(_queries.RuntimeAsync(node.Address)).ConfigureAwait(false);
        return answer.Value is { } runtime ? (node with { Runtime = runtime }).LogEnd : null;
    }

    /// <summary>Equal logs don't prove a connection while no producer sends. RocketMQ 4 and DLedger don't tell their connections.</summary>
    private async Task<ReplicationFault?> CheckConnectionsAsync(ReplicaGroup group)
    {
        var (leader, copies) = (group.Leader, group.Copies.Select(static copy => copy.Name).ToList());
        if (leader.Node.IsDLedger || leader.Runtime is not ({ DeclaresCapabilities: true } or { Release.HasPop: true })) return null;
        try
        {
            var status = await new RocketMQAdmin(connection).Brokers.GetHaStatusAsync(leader.Address, token).ConfigureAwait(false);
            var count = status?.Connections.Count(static one => one.InSync) ?? copies.Count;
            return count >= copies.Count ? null : ReplicationFault.Broken(
                $"{count} of {copies.Count} copies are in sync with {leader.Name}", "check that they reach its replication port", copies);
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return ReplicationFault.Unknown($"whether the copies of {leader.Name} are connected", e.Message);
        }
    }
}
