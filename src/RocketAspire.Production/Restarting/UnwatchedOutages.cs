using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Running;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Lists the offsets that slaves lose when a restart starts their stopped master. It copies none: without a handover, a slave that is ahead
/// may also have missed a reset.
/// </summary>
internal sealed class UnwatchedOutages(Action<string> say)
{
    private readonly Dictionary<string, SlaveProgress> _groups = [];

    /// <summary>Reads the slaves of each master that doesn't answer.</summary>
    public async Task ReadSlavesAsync(RunningCluster cluster, CancellationToken token)
    {
        var queries = new BrokerQueries(cluster.Connection, token);
        foreach (var master in cluster.Nodes.Where(static one => one is { Failure: not null, Node.Broker.IsMaster: true }))
        {
            var progress = new SlaveProgress(new Dictionary<OffsetKey, long>(), []);
            foreach (var (index, slave) in cluster.Nodes.Where(one => one.Node.Group == master.Node.Group && one.Failure is null).Index())
            {
                var answer = await NodeAnswer.OfAsync(queries.OffsetsAsync(slave.Address));
                if (answer.Value is { } offsets) progress.NoteSlave(offsets, index);
            }

            if (progress.HasConsumers) _groups[master.Node.Group!] = progress;
        }
    }

    /// <summary>Compares the readings with each of these masters that is back.</summary>
    public async Task ReportAsync(RunningCluster cluster, CancellationToken token)
    {
        var queries = new BrokerQueries(cluster.Connection, token);
        foreach (var (group, progress) in _groups.ToList())
        {
            if (cluster.ReplicasOf(group) is not { Leader: var master }) continue;
            var answer = await NodeAnswer.OfAsync(queries.TablesAsync(master.Address));
            if (answer.Value is not { } tables) continue;
            progress.NoteMaster(tables.Offsets);
            var lacking = progress.Lacking.FindAll(offset => tables.Needs(offset.Key));
            SlaveOffset.List(lacking, master.Name, static _ => "this command didn't see the master stop", say);
            _groups.Remove(group);
        }
    }
}
