using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Stores;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Recovery;

/// <summary>Gives each step of a recovery a new look at the cluster, and waits for its nodes.</summary>
internal sealed record ClusterWatch(
    Deployment Deployment, RocketMQClientOptions Options, LimitedWait Wait, Action<string> Say, CancellationToken Token)
{
    private bool HasPods => Deployment.Record.Target == PublishTarget.Kubernetes;

    public Task<RunningCluster> LookAsync() => RunningCluster.LookAsync(Deployment, Options, Token);

    public Task UntilAsync(string subject, Func<RunningCluster, Task<string?>> whyNot) =>
        Wait.UntilAsync(() => AskAsync(whyNot), subject, Token);

    public async Task StartAsync(RecordedNode node)
    {
        Say($"starting {node.Name}");
        await Deployment.StartAsync(node, Token);
        await AwaitAnswerAsync(node);
    }

    /// <summary>Kubernetes starts a deleted pod again at once, so there a marker keeps its broker from starting.</summary>
    public async Task StopAsync(NodeStore store)
    {
        if (!HasPods)
        {
            await Deployment.StopAsync(store.Node, Token);
            return;
        }

        try
        {
            await store.RunAsync("hold");
            await Deployment.StopAsync(store.Node, Token);
            await Wait.UntilAsync(() => store.WhyNotRunAsync("demand_closed"), store.Name, Token);
        }
        catch
        {
            var why = await WhyNotReleasedAsync(store.Node);
            if (why is not null) Say($"warning: {store.Name} may not start again until a recovery has finished: {why}");
            throw;
        }
    }

    /// <summary>Removes the marker of <see cref="StopAsync"/> from a pod's unchanged store, also after Ctrl+C.</summary>
    public Task<string?> WhyNotReleasedAsync(RecordedNode node) =>
        HasPods ? NodeStore.Of(Deployment, node, isRunning: true, default).WhyNotRunAsync("release") : Task.FromResult<string?>(null);

    /// <summary>Restarts a survivor. Ctrl+C doesn't leave it stopped.</summary>
    public async Task RestartAsync(RecordedNode node, string reason)
    {
        Token.ThrowIfCancellationRequested();
        Say($"restarting {node.Name}, {reason}");
        try
        {
            await Deployment.RestartAsync(node, Token);
        }
        catch (Exception e) when (Token.IsCancellationRequested && e is OperationCanceledException or ToolException)
        {
            await Wait.TryAsync(() => Deployment.WhyNotStartedAsync(node, default), node.Name, default);
            throw;
        }

        await AwaitAnswerAsync(node);
    }

    /// <summary>Waits until a broker leads its group or has its leader's log. The time limit counts from its last progress.</summary>
    public async Task AwaitSyncAsync(RecordedNode node)
    {
        var shortestLag = long.MaxValue;
        while (true)
        {
            var before = shortestLag;
            var why = await Wait.TryAsync(() => AskAsync(WhyNotInSyncAsync), node.Name, Token);
            if (why is null) return;
            if (shortestLag < before) continue;
            var isStalledFollower = node.Broker!.IsDLedger && shortestLag < long.MaxValue;
            var advice = new RecoveryAdvice(node.Name, Deployment.Folder.Path);
            throw Wait.Expired(node.Name, isStalledFollower ? $"{why}; restart it with {advice.Restart}" : why);
        }

        async Task<string?> WhyNotInSyncAsync(RunningCluster cluster)
        {
            if (cluster.ReplicasOf(node.Group!) is not { } group) return NoMaster(node);
            if (group.Leader.Name == node.Name) return null;
            var copy = group.Copies.FirstOrDefault(one => one.Name == node.Name);
            if (copy is null) return "it doesn't answer";
            shortestLag = Math.Min(shortestLag, group.Leader.LogEnd - copy.LogEnd ?? long.MaxValue);
            var faults = await new LogCheck(cluster.Connection, Token).RunAsync(group with { Copies = [copy] });
            return faults.FirstOrDefault()?.Finding.Message;
        }
    }

    private static string NoMaster(RecordedNode node)
    {
        const string Unclean = "; if rocketmq controller replicas shows only lost nodes as in sync, let a survivor lead with "
            + "rocketmq controller set enableElectUncleanMaster=true, and set it back afterwards";
        return $"the name servers know no running master of {node.Group}{(node.Broker!.IsControlled ? Unclean : "")}";
    }

    /// <summary>A node that misses a request only causes another look.</summary>
    private async Task<string?> AskAsync(Func<RunningCluster, Task<string?>> whyNot)
    {
        await using var cluster = await LookAsync();
        return await Reasons.AskAsync(() => whyNot(cluster), NodeAnswer.IsMissing);
    }

    private Task AwaitAnswerAsync(RecordedNode node) =>
        UntilAsync(node.Name, cluster => Task.FromResult(cluster[node].Failure?.Message));
}
