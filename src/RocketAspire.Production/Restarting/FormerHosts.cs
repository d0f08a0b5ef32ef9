using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Restarting;

/// <summary>The addresses that <c>--replace-host</c> has taken out of the record.</summary>
internal static class FormerHosts
{
    /// <summary>Two nodes with one identity would both take messages, or both vote.</summary>
    /// <exception cref="ToolException">A node that doesn't run at its new address still answers at its former one.</exception>
    public static async Task DemandGoneAsync(RunningCluster cluster, ClusterRecord record, CancellationToken token)
    {
        var moved = (
            from one in cluster.Nodes
            where one.Failure is not null
            from host in record.ReplacedHosts.Keys
            where record.ReplacedHosts[host] == one.Node.Host
            select one.Node.At(host, one.Node.Settings)).ToList();
        var answers = await Task.WhenAll(moved.Select(node => AnswersAsync(cluster, node, token)));
        var running = moved.Where((_, index) => answers[index]).ToList();
        if (running.Count == 0) return;
        throw new ToolException(ToolExit.Failed, $"the replaced host {running[0].Host} still answers for {RecordedNode.Names(running)}; "
            + $"let the replicas catch up, and then end its nodes for good: {HostReplacement.EndNodes}");
    }

    /// <summary>The address may belong to another cluster by now, so the node must be of the same group, or list one of ours.</summary>
    private static async Task<bool> AnswersAsync(RunningCluster cluster, RecordedNode former, CancellationToken token)
    {
        var admin = cluster.Admin;
        try
        {
            if (former.IsNameServer)
            {
                var view = await admin.GetClusterInfoAsync(former.Address, token);
                var listed = view.BrokerAddrTable.Values.SelectMany(static group => group.BrokerAddrs.Values).ToList();
                return cluster.Nodes.Any(one => one.Knows(former) || listed.Contains(one.Node.Address));
            }

            var settings = await admin.Brokers.GetConfigAsync(former.Address, token);
            string[] identity = [BrokerConf.BrokerName.Name, BrokerConf.BrokerClusterName.Name];
            return identity.All(key => settings.GetValueOrDefault(key) == BoundSettings.ValueOf(former.Settings, key));
        }
        catch (Exception e) when (NodeAnswer.IsMissing(e))
        {
            return e is RocketMQResponseException;
        }
    }
}
