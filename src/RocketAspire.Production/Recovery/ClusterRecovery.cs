using RocketAspire.Client;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Production.Stores;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Recovery;

/// <summary>
/// Carries out a <see cref="RecoveryPlan"/>. It stores nothing but a marker in each partial copy or unchecked repair, so a second run plans
/// anew and finds what is left.
/// </summary>
/// <remarks>
/// A second run deletes only what a recovery has copied. It doesn't resume a copy, because files that weren't flushed may have holes after
/// a power failure.
/// </remarks>
internal sealed class ClusterRecovery(
    Deployment deployment, RocketMQClientOptions options, RestartSettings settings, Action<string> say, CancellationToken token)
{
    /// <summary>Apache's clients send a heartbeat this often, and a master knows them only from then on.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(30);

    private readonly ClusterWatch _watch = new(deployment, options, new(settings.Limit, options.Time, say), say, token);
    private readonly RestartSteps _steps = new(deployment, options, settings, say);

    public RecoveryOutcome Outcome { get; } = new(deployment.Record);

    private Survivors Survivors => new(_watch, _steps.Stop);

    public async Task RunAsync(RecoveryPlan plan)
    {
        try
        {
            await BringBackAsync(plan);
        }
        finally
        {
            await _steps.CleanUpAsync(restarting: null, token.IsCancellationRequested);
        }

        await RenewOthersAsync(plan);
        if (Outcome.Failures.Count > 0) throw new ToolException(ToolExit.Failed, string.Join("; ", Outcome.Failures));
    }

    private async Task BringBackAsync(RecoveryPlan plan)
    {
        Outcome.NoteNewAddresses(plan.Targets);
        await new NameServerRecovery(_watch).RunAsync([.. plan.Targets.Where(static node => node.IsNameServer)]);
        await Survivors.ReconnectAsync(plan.Rebuilds.Select(static one => one.Target));

        foreach (var node in plan.Starts)
        {
            await NodeStore.Of(deployment, node, isRunning: false, token).RunAsync("release");
            await _watch.StartAsync(node);
        }

        await QueueRebuildCheck.ResumeAsync(plan, _watch, Outcome);
        foreach (var node in plan.QueueRebuilds)
        {
            var hasMaster = !plan.Rebuilds.Any(one => one.Target.Group == node.Group && one.Target.Broker!.IsMaster);
            if (hasMaster) await PrepareClientsAsync(node);
            await new QueueRebuild(_watch, node, Outcome).RunAsync();
        }

        // Masters come first: they end the outage, and are then the sources of their slaves.
        var ofMasters = plan.Rebuilds.ToLookup(static one => one.Target.Broker!.IsMaster);
        foreach (var rebuild in ofMasters[true])
            await new NodeRebuild(rebuild, _watch, Survivors, Outcome).RunAsync();
        await MoveConsumersBackAsync();
        foreach (var rebuild in ofMasters[false])
        {
            await PrepareClientsAsync(rebuild.Target);
            await new NodeRebuild(rebuild, _watch, Survivors, Outcome).RunAsync();
        }

        // An interrupted run may have started a node without these steps.
        foreach (var broker in plan.Targets.Where(static node => !node.IsNameServer)) await CompleteAsync(broker);
    }

    private async Task MoveConsumersBackAsync()
    {
        if (Outcome.Unmoved.Count == 0) return;
        var pause = _steps.Polls.Wait + Heartbeat;
        say($"waiting {pause.TotalSeconds:0} s, until the consumers that are beyond a queue's end have found their master");
        await Task.Delay(pause, options.Time, token);
        foreach (var (master, ahead) in Outcome.Unmoved.ToList())
        {
            await _watch.UntilAsync(master.Name, async cluster =>
            {
                await ahead.MoveBackAsync(cluster.Admin, cluster[master].Address, say, token);
                return null;
            });
            Outcome.Unmoved.Remove(master);
        }
    }

    /// <summary>The stop of a replica that still runs can pause its group, as in a rolling restart.</summary>
    private async Task PrepareClientsAsync(RecordedNode node)
    {
        var remaining = TimeSpan.Zero;
        await _watch.UntilAsync(node.Name, async cluster =>
        {
            if (cluster[node].Failure is not null) return null;
            var routes = await _steps.Routes.PrepareAsync(cluster, cluster[node], token);
            remaining = routes.Remaining;
            return routes.WhyNot;
        });
        if (remaining > TimeSpan.Zero) await _steps.Routes.AwaitPollsAsync(node.Name, remaining, token);
        _steps.Routes.NoteRestart(node);
    }

    private async Task CompleteAsync(RecordedNode node)
    {
        await _watch.Wait.UntilAsync(() => _watch.WhyNotReleasedAsync(node), node.Name, token);
        if (node.Broker!.IsDLedger) await Survivors.PrepareElectedAsync(node);
        await _watch.AwaitSyncAsync(node);
        var hasRestarted = await new QueueRepair(_watch, node).RunAsync();
        if (hasRestarted) await _watch.AwaitSyncAsync(node);
        if (node.Broker.IsControlled) await new FormerIds(_watch, node).ForgetAsync();
        await using var cluster = await _watch.LookAsync();
        Outcome.Failures.AddRange(await new AccountCopy(cluster, cluster[node], token).RunAsync(say));
        var asReplica = cluster.ReplicasOf(node.Group!)?.Copies.Where(copy => copy.Name == node.Name) ?? [];
        await new TimerCatchUp(cluster.Connection, _watch.Wait, token).AwaitAsync(asReplica);
        say($"{node.Name} runs, and has caught up");
    }

    /// <summary>A rolling restart would also start each other silent node, which may have lost its disk too.</summary>
    private async Task RenewOthersAsync(RecoveryPlan plan)
    {
        await using var cluster = await _watch.LookAsync();
        var silent = cluster.Nodes.Where(static one => one.Failure is not null).Select(static one => one.Node).ToList();
        if (silent.Count == 0)
        {
            var restart = new RollingRestart(deployment, options, settings, say) { Before = [.. plan.Before] };
            await restart.RunAsync(token);
            await _watch.UntilAsync("the cluster", WhyNotReplicatingAsync);
            Outcome.Failures.AddRange(restart.Unrepaired);
            return;
        }

        foreach (var proxy in deployment.Record.Proxies.Where(proxy => plan.Targets.Any(node => node.Host == proxy.Split(':')[0])))
            await deployment.RenewProxyAsync(proxy, always: false, token);
        Outcome.Note($"verify fails until these other nodes are back too: {RecordedNode.Names(silent)}");
        if (cluster.Groups.Any(RetryRepair.Concerns))
            Outcome.Note("run rocketmq restart if they have their stores, and otherwise recover; both repeat the dropped retries of pops");
    }

    /// <summary>A slave has the log of its rebuilt master before it has connected to it.</summary>
    private async Task<string?> WhyNotReplicatingAsync(RunningCluster cluster)
    {
        foreach (var group in cluster.Groups)
        {
            if (cluster.LeaderOf(group.Key) is not { } leader) return $"{group.Key} has no master";
            var why = await TestMessage.WhyNotCopiedAsync(cluster, leader, token);
            if (why is not null) return why;
        }

        return null;
    }
}
