using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations.Replicas;

namespace RocketAspire.Tool.Deployments;

/// <summary>Removes each <see cref="SendFence"/> that an unfinished handover has left.</summary>
/// <param name="say">Receives the progress.</param>
internal sealed class LeftFences(Deployment deployment, Action<string> say)
{
    /// <returns>Null when no node that answers has a fence any more; otherwise a warning with the next step.</returns>
    public async Task<string?> WhyNotRemovedAsync(RunningCluster cluster, CancellationToken token)
    {
        string? problem = null;
        var call = cluster.Context(token);
        foreach (var node in cluster.Nodes.Where(static one => one.Node.Broker?.IsControlled == true))
        {
            if (SendFence.Find(node.Address, node.Settings.GetValueOrDefault(SendFence.Key)) is not { } fence) continue;
            var isReplaced = await IsReplacedMasterAsync(cluster, node, token).ConfigureAwait(false);
            var why = isReplaced ? await fence.WhyNotDemotedAsync(call).ConfigureAwait(false) : null;
            why ??= await fence.WhyNotRestoredAsync(call).ConfigureAwait(false);
            if (why is null) say($"{node.Name} has {SendFence.Key}={fence.Original} again, which an unfinished handover had raised");
            problem ??= why;
        }

        return problem;
    }

    /// <summary>Whether the node still acts as the master, although the controllers have elected another one.</summary>
    private async Task<bool> IsReplacedMasterAsync(RunningCluster cluster, RunningNode node, CancellationToken token)
    {
        if (!SendFence.IsMaster(node.Settings)) return false;
        var leading = await new RunningControllers(deployment, cluster, token).LeaderAsync().ConfigureAwait(false);
        if (leading is not var (_, controller)) return false;
        var group = node.Node.Group!;
        var known = await NodeAnswer.OfAsync(cluster.Session.Admin.Controllers.GetReplicasAsync(controller, [group], token))
            .ConfigureAwait(false);
        return known.Value?.GetValueOrDefault(group)?.MasterAddress is { Length: > 0 } master && master != node.Registered;
    }
}
