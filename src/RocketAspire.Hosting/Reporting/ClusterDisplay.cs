using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Reporting;

/// <summary>
/// Publishes the roles, faults and health of a cluster's resources after each change. It only reads the nodes' states, and no start
/// depends on it.
/// </summary>
internal sealed class ClusterDisplay
{
    private readonly RocketMQClusterResource _cluster;
    private readonly ClusterReadiness _readiness;
    private readonly ResourceNotificationService _notifications;
    private readonly HealthDisplay _health;
    private readonly PassLoop _loop;

    public ClusterDisplay(RocketMQClusterResource cluster, IServiceProvider services)
    {
        _cluster = cluster;
        _readiness = ClusterReadiness.Of(cluster);
        _notifications = services.GetRequiredService<ResourceNotificationService>();
        _health = new(_notifications, cluster.HealthChecks);
        _loop = new(services, $"the display of {cluster.Name}", ShowAllAsync);
    }

    public void Start() => _loop.Start(_cluster);

    public Task UpdateAsync(CancellationToken cancellationToken) => _loop.PassAsync(cancellationToken);

    private async Task ShowAllAsync()
    {
        foreach (var node in _cluster.Nodes) await ShowNodeAsync(node).ConfigureAwait(false);
        IResource[] resources = [.. _cluster.Nodes, _cluster, .. _cluster.Declared];
        foreach (var resource in resources) await _health.ShowAsync(resource).ConfigureAwait(false);
        await ShowProblemsAsync().ConfigureAwait(false);
    }

    private Task ShowNodeAsync(IRocketMQNode node)
    {
        if (!_notifications.TryGetCurrentState(node.Name, out var current)) return Task.CompletedTask;
        var isShown = ReferenceEquals(Describe(current.Snapshot), current.Snapshot);
        return isShown ? Task.CompletedTask : _notifications.PublishUpdateAsync(node, current.ResourceId, Describe);

        CustomResourceSnapshot Describe(CustomResourceSnapshot shown) => NodeDisplay.Describe(NodeEnd.Correct(shown), node, node.State);
    }

    /// <summary>The dashboard's list shows the source, so the row of the cluster names there the nodes that it lacks.</summary>
    private Task ShowProblemsAsync()
    {
        if (!_notifications.TryGetCurrentState(_cluster.Name, out var current)) return Task.CompletedTask;
        var isInService = _readiness.WasReady && current.Snapshot.IsRunning;
        var problems = isInService ? _readiness.ProblemsOf(_cluster.Nodes) : null;
        var shown = current.Snapshot.Properties.FirstOrDefault(IsSource)?.Value as string;
        if (shown == problems) return Task.CompletedTask;

        ResourcePropertySnapshot[] source = problems is null ? [] : [new(CustomResourceKnownProperties.Source, problems)];
        return _notifications.PublishUpdateAsync(_cluster, s => s with { Properties = [.. s.Properties.RemoveAll(IsSource), .. source] });

        static bool IsSource(ResourcePropertySnapshot property) => property.Name == CustomResourceKnownProperties.Source;
    }
}
