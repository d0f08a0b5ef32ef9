using Aspire.Hosting.ApplicationModel;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Reporting;

/// <summary>
/// Publishes the roles, faults and health of a cluster's resources after each change. It only reads the nodes' states, and no start
/// depends on it.
/// </summary>
internal sealed class ClusterDisplay(RocketMQClusterResource cluster, ResourceNotificationService notifications)
{
    private readonly ClusterReadiness _readiness = ClusterReadiness.Of(cluster);
    private readonly HealthDisplay _health = new(notifications, cluster.HealthChecks);

    public async Task ShowAllAsync()
    {
        foreach (var node in cluster.Nodes) await ShowNodeAsync(node).ConfigureAwait(false);
        IResource[] resources = [.. cluster.Nodes, cluster, .. cluster.Declared];
        foreach (var resource in resources) await _health.ShowAsync(resource).ConfigureAwait(false);
        await ShowProblemsAsync().ConfigureAwait(false);
    }

    private Task ShowNodeAsync(IRocketMQNode node)
    {
        if (!notifications.TryGetCurrentState(node.Name, out var current)) return Task.CompletedTask;
        var isShown = ReferenceEquals(Describe(current.Snapshot), current.Snapshot);
        return isShown ? Task.CompletedTask : notifications.PublishUpdateAsync(node, current.ResourceId, Describe);

        CustomResourceSnapshot Describe(CustomResourceSnapshot shown) => NodeDisplay.Describe(NodeEnd.Correct(shown), node, node.State);
    }

    /// <summary>The dashboard's list shows the source, so the row of the cluster names there the nodes that it lacks.</summary>
    private Task ShowProblemsAsync()
    {
        if (!notifications.TryGetCurrentState(cluster.Name, out var current)) return Task.CompletedTask;
        var isInService = _readiness.WasReady && current.Snapshot.IsRunning;
        var problems = isInService ? _readiness.ProblemsOf(cluster.Nodes) : null;
        var shown = current.Snapshot.Properties.FirstOrDefault(IsSource)?.Value as string;
        if (shown == problems) return Task.CompletedTask;

        ResourcePropertySnapshot[] source = problems is null ? [] : [new(CustomResourceKnownProperties.Source, problems)];
        return notifications.PublishUpdateAsync(cluster, s => s with { Properties = [.. s.Properties.RemoveAll(IsSource), .. source] });

        static bool IsSource(ResourcePropertySnapshot property) => property.Name == CustomResourceKnownProperties.Source;
    }
}
