using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery.Masters;
using RocketAspire.Production.Running;
using RocketAspire.Production.Stores;

namespace RocketAspire.Production.Recovery;

/// <summary>Stops one broker, replaces its store with a copy of a survivor's, and starts it.</summary>
internal sealed class NodeRebuild(Rebuild rebuild, ClusterWatch watch, Survivors survivors, RecoveryOutcome outcome)
{
    private readonly RecordedNode _node = rebuild.Target;
    private readonly NodeStore _target = NodeStore.Of(watch.Deployment, rebuild.Target, isRunning: false, watch.Token);

    public async Task RunAsync()
    {
        var broker = _node.Broker!;
        if (broker.HasElectedMaster) await survivors.PrepareElectedAsync(_node);
        await watch.StopAsync(_target);
        try
        {
            if (broker.IsMaster) await survivors.SettleSlavesAsync(_node.Group!);
            await ReplaceStoreAsync();
        }
        catch
        {
            outcome.Note($"{_node.Name} is stopped until a recovery has finished");
            throw;
        }

        await watch.StartAsync(_node);
        // Two empty nodes could elect each other.
        if (broker.HasElectedMaster) await watch.AwaitSyncAsync(_node);
    }

    private async Task ReplaceStoreAsync()
    {
        await using var cluster = await watch.LookAsync();
        if (cluster[_node].Failure is null)
            throw new ToolException(ToolExit.Failed, $"{_node.Name} still answers after its stop; if you have started it by hand, stop it");
        var master = cluster.Nodes.FirstOrDefault(one => one.Node.Group == _node.Group && one.Node.Broker!.IsMaster && one.Failure is null);
        var survivor = master ?? cluster[rebuild.Source];
        var logEnd = survivor.Runtime.LogEnd ?? throw new ToolException(ToolExit.Unreachable, $"{survivor.Name} no longer answers");
        var source = NodeStore.Of(watch.Deployment, survivor.Node, isRunning: true, watch.Token);
        await CompareAgainAsync(source);

        var isApache = !survivor.Runtime.DeclaresCapabilities;
        // Apache's DLedger leader remembers how far the lost node was, and would push all that without waiting for its answers.
        var copiesLog = !_node.Broker!.HasElectedMaster || (isApache && _node.Broker.IsDLedger);
        var copy = new StoreCopy(source, _target, watch.Options.Time, watch.Say) { CopiesLog = copiesLog };
        var aside = await _target.RunAsync("begin");
        if (aside.Length > 0) outcome.NoteSetAside(rebuild, aside);
        var state = await source.InspectAsync();
        await copy.RunAsync(state, logEnd);
        if (_node.Broker.IsMaster) await RepairTablesAsync(cluster, survivor, state);
        // Our engine keeps a part of its queues in memory.
        var isDispatched = survivor.Runtime.DispatchedEnd == logEnd && isApache;
        await copy.FinishAsync(hasAllQueues: _node.Broker.IsMaster && isDispatched);
    }

    /// <summary>A node that can lead may have taken messages since the plan, also one that this machine didn't reach.</summary>
    private async Task CompareAgainAsync(NodeStore source)
    {
        var canLead = _node.Broker!.IsMaster || _node.Broker.HasElectedMaster;
        if (rebuild.MayDiffer || !canLead) return;
        var state = await _target.InspectAsync();
        await OwnMessages.DemandNoneAsync(_target, state, end: null, source, watch.Deployment.Folder.Path, watch.Say);
    }

    private async Task RepairTablesAsync(RunningCluster cluster, RunningNode slave, StoreState state)
    {
        var connection = cluster.Connection;
        var log = await SurvivingLog.ReadAsync(connection, slave.Address, watch.Token);
        var repair = new TableRepair(_target, log, outcome.Note);
        await repair.RunAsync(state.Queues);
        var ahead = await ConsumersAhead.FindAsync(connection, slave, log, repair.Lowered, watch.Token);

        var latest = await new BrokerQueries(connection, watch.Token).RuntimeAsync(slave.Address);
        if (latest.LogEnd != slave.Runtime.LogEnd)
        {
            throw new ToolException(ToolExit.Failed,
                $"the log of {slave.Name} has changed during the copy, so another master of {_node.Group} still runs; stop that one");
        }

        // A killed command prints no notes.
        foreach (var command in ahead.Commands()) watch.Say(command);
        outcome.NoteMaster(_node, slave.Name, log.LastStoredAt, ahead);
    }
}
