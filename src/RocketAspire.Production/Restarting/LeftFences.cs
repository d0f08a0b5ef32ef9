using RocketAspire.Operations;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;

namespace RocketAspire.Production.Restarting;

/// <summary>Removes each <see cref="SendFence"/> and <see cref="RetryPause"/> that a handover has left.</summary>
internal sealed class LeftFences(Deployment deployment, Action<string> say)
{
    /// <summary>The pauses that the last call has left at masters without enough replicas.</summary>
    public List<RetryPause> Kept { get; } = [];

    /// <returns>Null when no node that answers has a fence any more; otherwise a warning with the next step.</returns>
    public async Task<string?> WhyNotRemovedAsync(RunningCluster cluster, CancellationToken token)
    {
        Kept.Clear();
        string? problem = null;
        var call = cluster.Context(token);
        foreach (var node in cluster.Nodes.Where(static one => one.Node.Broker?.HasElectedMaster == true))
        {
            var why = await WhyStillFencedAsync(cluster, node, call);
            why ??= await WhyStillPausedAsync(node, call);
            problem ??= why;
        }

        return problem;
    }

    private async Task<string?> WhyStillFencedAsync(RunningCluster cluster, RunningNode node, OperationContext call)
    {
        if (SendFence.Find(node.Address, node.Settings.GetValueOrDefault) is not { } fence) return null;
        var isReplaced = await IsReplacedMasterAsync(cluster, node, call.Token);
        var why = isReplaced ? await fence.WhyNotDemotedAsync(call) : null;
        return why ?? await WhyNotRestoredAsync(node, fence, call);
    }

    private async Task<string?> WhyStillPausedAsync(RunningNode node, OperationContext call)
    {
        if (RetryPause.Find(node.Address, node.Settings.GetValueOrDefault) is not { } pause) return null;
        var mayEnd = await pause.MayEndAsync(call);
        if (mayEnd) return await WhyNotRestoredAsync(node, pause, call);

        // The command goes on, because it may bring the master's replicas back, and a later look then ends the pause.
        Kept.Add(pause);
        return null;
    }

    private async Task<string?> WhyNotRestoredAsync(RunningNode node, TemporarySetting setting, OperationContext call)
    {
        var why = await setting.WhyNotRestoredAsync(call);
        if (why is null) say($"{node.Name} has {setting.Original} again, which a handover had changed");
        return why;
    }

    /// <summary>Whether the node still acts as the master, although the controllers have elected another one.</summary>
    private async Task<bool> IsReplacedMasterAsync(RunningCluster cluster, RunningNode node, CancellationToken token)
    {
        if (!SendFence.IsMaster(node.Settings)) return false;
        var replicas = await new RunningControllers(deployment, cluster, token).ReplicasAsync(node.Node.Group!);
        return replicas?.MasterAddress is { Length: > 0 } master && master != node.Registered;
    }
}
