using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Operations.Health;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Finds the replica of Apache's controllers that has stayed with its former master after an election. Only its restart ends that, and its
/// master doesn't count on it meanwhile.
/// </summary>
/// <param name="limit">How long the cluster may take to get back into sync.</param>
internal sealed class StuckReplicas(Deployment deployment, TimeSpan limit, TimeProvider time)
{
    /// <summary>A replica learns of its new master within 5 s, and tries to connect every 5 s.</summary>
    private static readonly TimeSpan ForConnection = TimeSpan.FromSeconds(30);

    /// <summary>A second restart would help no more than the first.</summary>
    private readonly HashSet<string> _chosen = [];

    private (string? Node, long Since) _suspect;

    /// <summary>Needs each look, also one without faults.</summary>
    /// <returns>The replica that has explained all faults for long enough; null when there is none.</returns>
    public async Task<RecordedNode?> ChooseAsync(RunningCluster cluster, List<ReplicationFault> faults, CancellationToken token)
    {
        var node = await SuspectAsync(cluster, faults, token);
        if (node?.Name != _suspect.Node) _suspect = (node?.Name, time.GetTimestamp());
        var longestWait = ForConnection < limit / 2 ? ForConnection : limit / 2;
        var hasLasted = time.GetElapsedTime(_suspect.Since) >= longestWait;
        return node is not null && hasLasted && _chosen.Add(node.Name) ? node.Node : null;
    }

    /// <summary>A replica that is catching up only causes a warning.</summary>
    private static bool IsBrokenCopy(ReplicationFault fault) =>
        fault.Finding is { Check: ReplicationFault.Check, Severity: DoctorSeverity.Fail };

    private static bool MayBeStuck(RunningNode node) =>
        node is { Failure: null, Node.Broker.IsControlled: true, Runtime.DeclaresCapabilities: false }
        && DiskRule.Of(node.Runtime, node.Settings.GetValueOrDefault).State != DiskState.Full;

    /// <summary>A master tells only the hosts of its replicas, so the controllers say which one is out of sync.</summary>
    private async Task<RunningNode?> SuspectAsync(RunningCluster cluster, List<ReplicationFault> faults, CancellationToken token)
    {
        if (faults.Count == 0 || !faults.TrueForAll(IsBrokenCopy)) return null;
        var suspects = cluster.Nodes.Where(node => MayBeStuck(node) && faults.TrueForAll(fault => fault.Suspects.Contains(node.Name)))
            .ToList();
        if (suspects.Count == 0) return null;
        var replicas = await new RunningControllers(deployment, cluster, token).ReplicasAsync(suspects[0].Node.Group!);
        return suspects.Find(node => replicas?.NotInSync.Any(one => one.Address == node.Registered) == true);
    }
}
