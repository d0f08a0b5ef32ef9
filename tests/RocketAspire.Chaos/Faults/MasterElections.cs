using RocketAspire.Chaos.Cluster;
using RocketAspire.Chaos.Report;
using RocketAspire.Client;
using RocketAspire.Local;
using RocketAspire.TestSupport.Load;
using RocketAspire.TestSupport.Processes;

namespace RocketAspire.Chaos.Faults;

/// <summary>Does what administrators do with controllers: asks how a group stands, and for another master.</summary>
internal sealed class MasterElections(ProcessCluster cluster, ClusterProbe probe, Timeline timeline)
{
    private readonly ControllerAdmin _controllers = probe.Admin.Controllers;

    public async Task RunAsync(FaultEvent fault, CancellationToken healNow)
    {
        var group = cluster.Groups[fault.Group % cluster.Groups.Length];
        var name = FaultKinds.NameOf(fault.Kind);
        try
        {
            var (leader, replicas) = await FindAsync(group, healNow).ConfigureAwait(false);
            var others = replicas?.InSync.Where(one => one.BrokerId != replicas.MasterBrokerId).ToList() ?? [];
            if (others.Count == 0)
            {
                timeline.LeaveOut(name, $"no other replica of {group} is in sync");
                return;
            }

            var next = others[new Random(fault.Choice).Next(others.Count)];
            timeline.Say($"{name}: replica {next.BrokerId} of {group} instead of {replicas!.MasterBrokerId}");
            await _controllers
                .ElectMasterAsync(leader!, cluster.Topology.ClusterName, group, next.BrokerId, healNow)
                .ConfigureAwait(false);
            timeline.Say($"  replica {next.BrokerId} of {group} is the master");
        }
        catch (Exception e) when (NodeTrouble.Is(e) || e is OperationCanceledException)
        {
            // Another fault hits the same nodes.
            timeline.Say($"  {name}: {e.Message}");
        }
    }

    /// <summary>Whether the controllers know a master of the group, and all its nodes as in sync with it.</summary>
    public async Task<bool> AreAllInSyncAsync(string group, CancellationToken cancellationToken)
    {
        var (_, replicas) = await FindAsync(group, cancellationToken).ConfigureAwait(false);
        return replicas is { MasterBrokerId: not null } && replicas.InSync.Count == cluster.BrokersOf(group).Count;
    }

    private async Task<(string? Leader, GroupReplicas? Replicas)> FindAsync(string group, CancellationToken cancellationToken)
    {
        var addresses = await _controllers.FindAsync(cancellationToken).ConfigureAwait(false);
        foreach (var address in addresses)
        {
            try
            {
                var status = await _controllers.GetStatusAsync(address, cancellationToken).ConfigureAwait(false);
                if (status.LeaderAddress is not { } leader) continue;
                var groups = await _controllers.GetReplicasAsync(leader, [group], cancellationToken).ConfigureAwait(false);
                return (leader, groups.GetValueOrDefault(group));
            }
            catch (Exception e) when (NodeTrouble.Is(e) && address != addresses[^1])
            {
                // The next one may answer.
            }
        }

        return default;
    }
}
