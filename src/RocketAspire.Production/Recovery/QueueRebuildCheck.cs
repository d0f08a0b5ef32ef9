using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Stores;

namespace RocketAspire.Production.Recovery;

/// <summary>Checks that a <see cref="QueueRebuild"/> has lost no messages, also one of an earlier run.</summary>
/// <remarks>
/// Apache cuts its log at the first damaged record that it reads. For a topic that was created again, it gives the offsets to the deleted
/// messages, and skips the new ones that have the same offsets.
/// </remarks>
internal sealed class QueueRebuildCheck(ClusterWatch watch, RecordedNode node, RecoveryOutcome outcome)
{
    /// <summary>Checks the nodes on whose stores a plan relies, because an earlier run may have failed or ended before that.</summary>
    public static async Task ResumeAsync(RecoveryPlan plan, ClusterWatch watch, RecoveryOutcome outcome)
    {
        var sources = plan.Rebuilds.Select(static one => one.Source);
        var kept = plan.Targets.Union(sources).Except(plan.Rebuilds.Select(static one => one.Target));
        foreach (var node in kept.Where(static one => one.Broker is { HasElectedMaster: false }))
        {
            var state = await NodeStore.Of(watch.Deployment, node, isRunning: true, watch.Token).InspectAsync();
            if (state.IsUnchecked) await new QueueRebuildCheck(watch, node, outcome).RunAsync();
        }
    }

    /// <exception cref="ToolException">The node has cut its log.</exception>
    public async Task RunAsync()
    {
        var start = await DemandWholeLogAsync();
        var changed = await AskAsync("changed_queues", start, "changed ");
        if (changed.Count > 0)
        {
            await PutBackAsync(changed);
            await DemandWholeLogAsync();
        }

        await Store(isRunning: true).RunAsync("accept_repair");
    }

    /// <returns>Where the log starts.</returns>
    private async Task<long> DemandWholeLogAsync()
    {
        var (start, end) = await LogBoundsAsync();
        var kept = await AskAsync("find_cut", end, "kept ");
        if (kept.Count == 0) return start;

        // A failure of the stop mustn't hide this.
        outcome.Note($"keep {string.Join(" and ", kept)} on {node.Host}, with the former log of {node.Name}");
        if (node.Broker!.IsMaster)
        {
            watch.Say($"stopping {node.Name}, whose new messages overwrite those behind a damaged record");
            await watch.StopAsync(Store(isRunning: false));
        }

        throw new ToolException(ToolExit.Failed, $"{node.Name} has cut its log at a damaged record; if another node of {node.Group} has "
            + $"the whole log, recover {node.Name} with --set-aside {node.Name}; otherwise follow \"If a repair cuts the log\" in "
            + "docs/recovery.md");
    }

    /// <summary>A broker that has just started answers before it tells them.</summary>
    private async Task<(long Start, long End)> LogBoundsAsync()
    {
        (long, long) bounds = default;
        await watch.UntilAsync(node.Name, cluster =>
        {
            var runtime = cluster[node].Runtime;
            bounds = (Math.Max(0, runtime.LogStart ?? 0), runtime.LogEnd ?? 0);
            return Task.FromResult(runtime.LogEnd is null ? "it doesn't tell where its log ends" : null);
        });
        return bounds;
    }

    private async Task PutBackAsync(List<string> queues)
    {
        var names = string.Join(", ", queues);
        outcome.Failures.Add($"the queues {names} of {node.Name} can't be repaired, because the log also has deleted messages with their "
            + "offsets; move back the groups that have read them during the repair, as docs/recovery.md shows");
        watch.Say($"stopping {node.Name}, which gets its former queues {names} back");
        var store = Store(isRunning: false);
        await watch.StopAsync(store);
        try
        {
            await store.RunAsync(["put_back_queues", .. queues]);
            await store.RunAsync("release");
            await watch.StartAsync(node);
        }
        catch
        {
            outcome.Note($"{node.Name} may be stopped; start it, and run this command again");
            throw;
        }
    }

    /// <returns>The rest of each line that begins with the label.</returns>
    private async Task<List<string>> AskAsync(string step, long position, string label)
    {
        var lines = await Store(isRunning: true).RunAsync(step, $"{position}");
        return [.. lines.Where(line => line.StartsWith(label, StringComparison.Ordinal)).Select(line => line[label.Length..])];
    }

    private NodeStore Store(bool isRunning) => NodeStore.Of(watch.Deployment, node, isRunning, watch.Token);
}
