using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery.Masters;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Production.Stores;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Recovery;

/// <summary>Makes each check of a recovery before its first change.</summary>
internal sealed class RecoveryPlanner(Deployment deployment, RunningCluster cluster, Action<string> say, CancellationToken token)
{
    private readonly List<Rebuild> _rebuilds = [];
    private readonly List<RecordedNode> _starts = [];
    private readonly List<RecordedNode> _queueRebuilds = [];
    private readonly List<string> _warnings = [];
    private readonly List<string> _lines = [];
    private readonly DiskSpace _space = new();

    /// <exception cref="ToolException">The recovery could lose messages, or could not finish.</exception>
    public async Task<RecoveryPlan> PlanAsync(RecoveryTargets targets)
    {
        RollingRestart.CheckNodes(cluster);
        await FormerHosts.DemandGoneAsync(cluster, deployment.Record, token);
        NameServerRecovery.CheckControllers(cluster, targets);
        var outdated = cluster.Nodes.Where(static one => one is { Failure: null, IsOutdated: true }).Select(static one => one.Node)
            .ToList();
        await deployment.PrepareAsync(targets.Nodes.Union(outdated), token);

        foreach (var node in cluster.Nodes.Where(one => one.Node.IsNameServer && targets.Has(one.Name)))
            _lines.Add(node.Failure is null ? $"{node.Name} runs already" : $"start {node.Name}");
        foreach (var group in cluster.Groups.Where(group => group.Any(one => targets.Has(one.Name))))
            await PlanGroupAsync(group, targets);
        if (outdated.Count > 0) _lines.Add($"restart {RecordedNode.Names(outdated)} with the files of this publish, one at a time");
        var silent = cluster.Nodes.Where(one => one.Failure is not null && !targets.Has(one.Name)).Select(static one => one.Node).ToList();
        if (silent.Count > 0) _lines.Add($"leave {RecordedNode.Names(silent)} down, which you haven't named");
        return new(targets.Nodes, _rebuilds, _lines)
        {
            Starts = _starts,
            QueueRebuilds = _queueRebuilds,
            Before = cluster.Nodes,
            Warnings = [.. _warnings.Distinct()],
        };
    }

    private async Task PlanGroupAsync(IGrouping<string, RunningNode> group, RecoveryTargets targets)
    {
        var choice = new SourceChoice(cluster, group, token);
        var damaged = await choice.DamagedAsync(targets);
        var nodes = damaged.ConvertAll(static one => one.Node);
        var kept = group.Where(one => targets.Has(one.Name)).Except(nodes).ToList();
        foreach (var node in kept)
        {
            var accounts = await new AccountCopy(cluster, node, token).MissingAsync();
            var gets = accounts.Count == 0 ? "" : $"; it gets the accounts {string.Join(", ", accounts.Keys)}";
            _lines.Add($"{node.Name} runs, and keeps its store{gets}");
        }

        var source = damaged.Count > 0 ? await choice.SourceForAsync(nodes) : choice.Leader ?? kept[0];
        var firstLine = _lines.Count;
        // A node that still runs stops only after the others are back.
        foreach (var (node, why) in damaged.OrderBy(static one => one.Node.Failure is null))
            await PlanRebuildAsync(node, why, source, targets.MayDiffer.Contains(node.Name));

        var rebuildsMaster = _rebuilds.Exists(one => one.Target.Group == group.Key && one.Target.Broker!.IsMaster);
        var queueChoice = new QueueRebuildChoice(cluster, source, rebuildsMaster, token);
        var withNewQueues = await queueChoice.ChooseAsync(kept, targets.RebuildsQueues);
        foreach (var (node, _) in withNewQueues) PlanQueueRebuild(node, isMastersSource: rebuildsMaster && node == source);
        _lines.InsertRange(firstLine, withNewQueues.Select(static one => $"restart {one.Node.Name} with queues from its log: {one.Why}"));
        // The ends of queues that will be rebuilt tell nothing yet.
        if (rebuildsMaster && !_queueRebuilds.Contains(source.Node)) await PlanOffsetsAsync(source);
    }

    private void PlanQueueRebuild(RunningNode node, bool isMastersSource)
    {
        StoreRules.DemandNoRocksDb(node);
        StoreRules.DemandWholeLogIsRead(node.Node, node, deployment.Record.Release);
        _queueRebuilds.Add(node.Node);
        if (!node.Node.Broker!.IsMaster && !isMastersSource) return;
        _warnings.Add($"{node.Node.Group} can deliver the timed and delayed messages and the retries in its log again, and the deleted "
            + "messages of a topic that was created again, because nothing tells which of them its queues have hidden");
    }

    private async Task PlanRebuildAsync(RunningNode node, string why, RunningNode survivor, bool mayDiffer)
    {
        StoreRules.DemandSameLayout(node.Node, survivor.Node);
        var logEnd = survivor.Runtime.LogEnd
            ?? throw new ToolException(ToolExit.Unreachable, $"{survivor.Name} didn't tell where its log ends");
        var source = NodeStore.Of(deployment, survivor.Node, isRunning: true, token);
        var target = NodeStore.Of(deployment, node.Node, isRunning: node.Failure is null, token);
        var ofSource = await source.InspectAsync();
        var ofTarget = await target.InspectAsync();
        StoreCopy.FilesUpTo(logEnd, ofSource, source);
        if (!mayDiffer) await OwnMessages.DemandNoneAsync(target, ofTarget, node.Runtime.LogEnd, source, node.Folder, say);
        // A replica that its platform has started may have opened its store during the comparison.
        if (!node.Node.Broker!.IsMaster) ofTarget = await target.InspectAsync();
        var mayStart = !mayDiffer && node.Failure is not null && ofTarget.IsWhole;
        if (mayStart && await KeepsStoreAsync(target, ofTarget, source, ofSource))
        {
            _starts.Add(node.Node);
            _lines.Add($"start {node.Name}, which has its store; if that is damaged, --set-aside {node.Name} replaces it");
            return;
        }

        StoreRules.DemandNoRocksDb(survivor);
        StoreRules.DemandNoRocksDb(node);
        // A master gets its queues, and a node of an elected group builds them while it runs.
        var buildsQueuesAtStart = !node.Node.Broker.IsMaster && !node.Node.Broker.HasElectedMaster;
        if (buildsQueuesAtStart) StoreRules.DemandWholeLogIsRead(node.Node, survivor, deployment.Record.Release);
        _space.Reserve(target, ofTarget, ofSource, logEnd);
        await WarnOfGapsAsync(node.Node, survivor);
        _rebuilds.Add(new(node.Node, survivor.Node, mayDiffer));
        var hasStore = !ofTarget.IsPartialCopy && (ofTarget.Log.Count > 0 || ofTarget.OtherBytes > 0);
        var first = hasStore ? $"stop {node.Name}, set its store aside, and rebuild it" : $"rebuild {node.Name}";
        if (!hasStore) why += ofTarget.IsPartialCopy ? ", and its store is a partial copy" : ", and its store is empty";
        _lines.Add($"{first} from {survivor.Name} ({StoreCopy.Size(StoreCopy.LogBytes(ofSource, logEnd))} of messages): {why}");
    }

    /// <summary>A master with all messages has newer tables than its slave, and a replica with an open store is still starting.</summary>
    private async Task<bool> KeepsStoreAsync(NodeStore target, StoreState ofTarget, NodeStore source, StoreState ofSource)
    {
        if (!target.Node.Broker!.IsMaster) return ofTarget.IsOpen;
        if (ofTarget.Queues.Count == 0 && ofSource.Queues.Count > 0) return false;
        return await new ByteComparison(source, target, say).FirstOwnByteAsync(ofSource, end: null) is null;
    }

    private async Task WarnOfGapsAsync(RecordedNode node, RunningNode survivor)
    {
        var members = cluster.Groups.First(group => group.Key == node.Group);
        if (node.Broker!.HasElectedMaster && !RunningNode.MostAnswer(members))
            _warnings.Add($"most nodes of {node.Group} are lost, so its last messages are missing if {survivor.Name} hadn't copied them");
        if (!node.Broker.IsMaster || survivor.Runtime.LogStart is not (> 0 and var start)) return;

        var first = await cluster.Admin.Messages.GetAtAsync(survivor.Address, start, token);
        if (first is null || survivor.Replica.MayHaveDeleted(first.StoreTimestamp, cluster.Connection.Options.Time)) return;
        _warnings.Add($"the log of {survivor.Name} begins at {DateTimeOffset.FromUnixTimeMilliseconds(first.StoreTimestamp):u}, within "
            + $"its retention, so older messages of {node.Group} don't come back");
    }

    private async Task PlanOffsetsAsync(RunningNode slave)
    {
        var log = await SurvivingLog.ReadAsync(cluster.Connection, slave.Address, token);
        var ahead = await ConsumersAhead.FindAsync(cluster.Connection, slave, log, [], token);
        if (ahead.Ends.Count == 0) return;
        _lines.Add($"lower {OffsetKey.Describe([.. ahead.Ends.Keys])} to the ends of the queues of {slave.Name}");
        _lines.AddRange(ahead.Warnings());
    }
}
