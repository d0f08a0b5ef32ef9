using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;

namespace RocketAspire.Production.Recovery;

/// <summary>Decides for one group which of the named nodes need a new store, and which survivor has it.</summary>
internal sealed class SourceChoice(RunningCluster cluster, IGrouping<string, RunningNode> group, CancellationToken token)
{
    /// <summary>Null when the group has no running master. With fixed roles, it counts also while no name server lists it.</summary>
    public RunningNode? Leader { get; } =
        group.FirstOrDefault(static one => one is { Failure: null, Node.Broker.IsMaster: true }) ?? cluster.LeaderOf(group.Key);

    /// <returns>The named nodes that don't answer or are no full copy, each with the reason.</returns>
    public async Task<List<(RunningNode Node, string Why)>> DamagedAsync(RecoveryTargets targets)
    {
        List<(RunningNode, string)> damaged = [];
        foreach (var node in group.Where(one => targets.Has(one.Name)))
        {
            var mayDiffer = targets.MayDiffer.Contains(node.Name);
            var why = node.Failure is null ? await WhyDamagedAsync(node, targets) : "it doesn't answer";
            if (why is null && node != Leader && mayDiffer) why = "--set-aside names it";
            if (why is not null) damaged.Add((node, why));
        }

        return damaged;
    }

    /// <exception cref="ToolException">No survivor is known to have all messages.</exception>
    public async Task<RunningNode> SourceForAsync(IReadOnlyList<RunningNode> damaged)
    {
        var survivors = group.Except(damaged).ToList();
        if (Leader is not null && survivors.Contains(Leader)) return Leader;
        if (survivors.Count == 0)
        {
            throw new ToolException(ToolExit.Failed, $"{group.Key} has no survivor to copy from; start each of its nodes that still has "
                + "its store, and name only the others; if all its stores are lost, rocketmq restart starts it empty");
        }

        if (survivors.Find(static one => one.Runtime.LogEnd is null) is { } silent)
        {
            throw new ToolException(ToolExit.Unreachable, $"{silent.Name} doesn't answer, and may have the latest messages of {group.Key}; "
                + "start that node alone if it still has its store, or else name it too");
        }

        if (Leader?.Node.Broker!.HasElectedMaster == true)
        {
            throw new ToolException(ToolExit.Failed,
                $"{Leader.Name} leads {group.Key}; first move the lead with {Leader.Advice.Restart}");
        }

        // A slave with a longer log than its new master's would never follow it.
        var longest = survivors.MaxBy(static one => (one.Runtime.LogEnd, -one.Runtime.LogStart))!;
        foreach (var other in survivors.Where(one => one != longest))
        {
            var fault = await new LogStartCheck(cluster.Connection, token).RunAsync(longest.Replica, other.Replica);
            if (fault is null || !IsFailure(fault) || !fault.Suspects.Contains(longest.Name)) continue;
            throw new ToolException(ToolExit.Failed, $"no survivor of {group.Key} has all messages: {fault.Finding.Message}; to recover "
                + $"from {other.Name}, add {longest.Name} --set-aside {longest.Name}, and save the messages of that store afterwards");
        }

        return longest;
    }

    private static bool IsFailure(ReplicationFault fault) => fault.Finding.Severity == DoctorSeverity.Fail;

    /// <summary>Without their master, only another slave shows that this one lacks the start of the log.</summary>
    private async Task<string?> WhyPartialAsync(RunningNode slave, RecoveryTargets targets)
    {
        var sources = group.Where(one => one.Failure is null && !targets.MayDiffer.Contains(one.Name));
        foreach (var other in sources.Where(one => one.Runtime.LogStart < slave.Runtime.LogStart))
        {
            var fault = await new LogStartCheck(cluster.Connection, token).RunAsync(slave.Replica, other.Replica);
            if (fault is not null && fault.Suspects.Contains(slave.Name)) return fault.Finding.Message;
        }

        return null;
    }

    private async Task<string?> WhyDamagedAsync(RunningNode node, RecoveryTargets targets)
    {
        var isSlaveWithoutMaster = Leader is null && !node.Node.Broker!.HasElectedMaster;
        if (isSlaveWithoutMaster) return await WhyPartialAsync(node, targets);
        if (Leader is null) return null;
        var others = group.Where(one => one.Failure is null && one != Leader);
        List<ReplicaNode> copies = [.. others.Where(one => node == Leader || one == node).Select(static one => one.Replica)];
        var replicas = new ReplicaGroup(Leader.Replica, copies, IsComplete: false);
        var connection = cluster.Connection;
        var faults = await new FullCopyCheck(connection, token).RunAsync(replicas);
        // With fixed roles, a node builds such queues again and keeps its store.
        if (!node.Node.Broker!.HasElectedMaster) faults.RemoveAll(static fault => fault.Cause == FaultCause.OwnQueues);
        var ofNode = faults.Find(fault => IsFailure(fault) && fault.Suspects.Contains(node.Name));
        if (ofNode is not null) return ofNode.Finding.Message;
        if (node.Node.Broker.HasElectedMaster) return null;

        var latest = await new BrokerQueries(connection, token).RuntimeAsync(Leader.Address);
        if (copies.Find(copy => copy.LogEnd > latest.LogEnd) is { } longer) return $"{longer.Name} has a longer log than {Leader.Name}";
        if (faults.Find(static fault => fault.Cause == FaultCause.DifferentLogs) is { } difference)
        {
            // Only the slave's queues may be damaged, and the master would get those.
            if (targets.MayDiffer.Contains(node.Name)) return difference.Finding.Message;
            throw new ToolException(ToolExit.Failed, $"{difference.Finding.Message}, so {node.Name} may have messages of its own; unless "
                + $"it has started empty, recover its slave instead; {OwnMessages.HowToSave(node.Name)}");
        }

        var cannotFollow = node != Leader && node.Runtime.LogEnd < latest.LogStart;
        return cannotFollow ? $"its log ends before that of {Leader.Name} begins" : null;
    }
}
