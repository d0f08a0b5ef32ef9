using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Running;

internal sealed class RunningControllers(Deployment deployment, RunningCluster cluster, CancellationToken token)
{
    public async Task<NodeAnswer<ControllerStatus>> StatusAsync(RecordedNode nameServer)
    {
        var port = ControllerRules.AddressOf(nameServer.Settings)!.Value.Port;
        var address = await deployment.ReachPeerPortAsync(nameServer, port, token);
        return await NodeAnswer.OfAsync(cluster.Admin.Controllers.GetStatusAsync(address, token));
    }

    /// <returns>Null when no controller leads, answers or knows the group.</returns>
    public async Task<GroupReplicas?> ReplicasAsync(string group)
    {
        if (await LeaderAsync() is not var (_, controller)) return null;
        var known = await NodeAnswer.OfAsync(cluster.Admin.Controllers.GetReplicasAsync(controller, [group], token));
        return known.Value?.GetValueOrDefault(group);
    }

    /// <returns>Its name server, and where this machine reaches it; null when none leads.</returns>
    public async Task<(RecordedNode Node, string Address)?> LeaderAsync()
    {
        foreach (var node in cluster.NameServers.Select(static one => one.Node).Where(static one => one.HasController))
        {
            var status = await StatusAsync(node);
            if (status.Value is { IsLeader: true }) return (node, status.Value.Address);
        }

        return null;
    }
}
