using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;

namespace RocketAspire.Production.Recovery;

/// <summary>Decides for one group which of the nodes that keep their stores must build their queues from the log again.</summary>
/// <param name="source">The node from which the others get their stores or single queues.</param>
/// <param name="passesQueuesOn">Whether the source is a slave whose queues a new master will get.</param>
internal sealed class QueueRebuildChoice(RunningCluster cluster, RunningNode source, bool passesQueuesOn, CancellationToken token)
{
    /// <param name="named">The running nodes that the user has named, and that keep their stores.</param>
    /// <returns>Each node with the reason, the source first.</returns>
    /// <exception cref="ToolException">The source's queues can't be trusted, and the user must allow their repair.</exception>
    public async Task<List<(RunningNode Node, string Why)>> ChooseAsync(IReadOnlyList<RunningNode> named, bool isForced)
    {
        // A node of an elected group gets a new store instead.
        if (source.Runtime.DeclaresCapabilities || source.Node.Broker!.HasElectedMaster) return [];
        var others = named.Where(one => one != source).ToList();
        var group = new ReplicaGroup(source.Replica, [.. others.Select(static one => one.Replica)], IsComplete: false);
        var faults = await new FullCopyCheck(cluster.Connection, token).RunAsync(group);

        List<(RunningNode, string)> chosen = [];
        foreach (var node in others.Prepend(source))
        {
            var fault = faults.Find(one => one.ConcernsQueuesOf(node.Name));
            var isNamed = named.Contains(node);
            var why = fault is null ? null : WhyRebuilt(node, fault, isNamed);
            if (isForced && isNamed) why ??= "--rebuild-queues asks for it";
            if (why is not null) chosen.Add((node, why));
        }

        return chosen;
    }

    private string? WhyRebuilt(RunningNode node, ReplicationFault fault, bool isNamed)
    {
        var message = fault.Finding.Message;
        // A master would number new messages from 0 in a missing queue, and no later repair could undo that.
        var isInherited = node == source && passesQueuesOn;
        if (!isNamed && !isInherited && !node.Node.Broker!.IsMaster) return null;
        if (fault.IsRemark) return isInherited ? message : null;
        if (fault.Finding.Severity != DoctorSeverity.Fail) throw new ToolException(ToolExit.Unreachable, message);
        if (isNamed || isInherited) return message;
        throw new ToolException(ToolExit.Failed, $"{message}; its slaves would get that too, so first run {node.Advice.Recover}");
    }
}
