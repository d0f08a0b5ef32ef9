using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Waiting;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>
/// Raises Aspire's events for a cluster, which has no process of its own. It starts when one of its nodes does, and each node first waits
/// for what precedes the cluster's start: its own waits, and the AppHost's handlers.
/// </summary>
internal sealed class ClusterLife(RocketMQClusterResource cluster, IDistributedApplicationEventing eventing) : IResourceAnnotation
{
    private readonly Lock _gate = new();

    // The nodes that the current start has served. When it has failed, the second request of a node begins the next start.
    private readonly HashSet<IResource> _served = [];
    private Task? _start;
    private volatile bool _hasConnectionStrings;

    /// <summary>Whether a wait or a handler has failed the last start.</summary>
    public bool HasFailed => _start is { IsFaulted: true };

    public static ClusterLife Of(RocketMQClusterResource cluster) => cluster.Annotations.OfType<ClusterLife>().Single();

    public static void Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var (resource, eventing) = (cluster.Resource, cluster.ApplicationBuilder.Eventing);
        var life = new ClusterLife(resource, eventing);
        ClusterStates.Attach(
            cluster.WithAnnotation(life), () => life is { _hasConnectionStrings: true, _start.IsCompletedSuccessfully: true });
        eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            // The cluster's health includes its nodes, and they would wait for themselves.
            foreach (var wait in resource.Annotations.OfType<WaitAnnotation>().Where(w => resource.Nodes.Contains(w.Resource)).ToList())
                resource.Annotations.Remove(wait);
            if (!resource.HasAnnotationOfType<ExplicitStartupAnnotation>()) return Task.CompletedTask;
            foreach (var node in resource.Nodes) node.Annotations.Add(new ExplicitStartupAnnotation());
            return Task.CompletedTask;
        });
        eventing.Subscribe<InitializeResourceEvent>(resource, life.InitializeAsync);
        eventing.Subscribe<BeforeResourceStartedEvent>((e, token) => e.Resource is IRocketMQNode node && node.Cluster == resource
            ? life.AdmitAsync(node, e.Services, token)
            : Task.CompletedTask);
    }

    /// <summary>Publishes that all nodes have stopped. The next node that starts begins a new start.</summary>
    public async Task FinishAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var notifications = services.GetRequiredService<ResourceNotificationService>();
        lock (_gate) _start = null;
        await notifications
            .PublishUpdateAsync(cluster, static s => s with { State = KnownResourceStates.Finished, StopTimeStamp = DateTime.UtcNow })
            .ConfigureAwait(false);
        await ClusterStates.Of(cluster).UpdateAsync(CancellationToken.None).ConfigureAwait(false);
        foreach (var one in cluster.Declared.Prepend(cluster))
        {
            if (notifications.TryGetCurrentState(one.Name, out var end))
                await eventing.PublishAsync(new ResourceStoppedEvent(one, services, end), cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task InitializeAsync(InitializeResourceEvent e, CancellationToken cancellationToken)
    {
        // An existing cluster has no node that a command could start.
        if (cluster.Existing is null && cluster.HasAnnotationOfType<ExplicitStartupAnnotation>())
        {
            await e.Notifications.PublishUpdateAsync(cluster, static s => s with { State = s.State ?? KnownResourceStates.NotStarted })
                .ConfigureAwait(false);
        }
        else
        {
            _ = StartFor(cluster, e.Services, cancellationToken);
        }

        try
        {
            foreach (var one in cluster.Declared.Prepend(cluster))
                await eventing.PublishAsync(new ConnectionStringAvailableEvent(one, e.Services), cancellationToken).ConfigureAwait(false);
            _hasConnectionStrings = true;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            await FailAsync(e.Notifications, failure).ConfigureAwait(false);
        }
    }

    private async Task AdmitAsync(IRocketMQNode node, IServiceProvider services, CancellationToken cancellationToken)
    {
        cluster.Refusals.TryRemove(node.Name, out _);
        try
        {
            // The start serves all nodes, so the end of one node's command doesn't cancel it.
            await StartFor(node, services, HostTask.StoppingOf(services)).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RocketMQSettingException(cluster.Refusals[node.Name] = e.Message);
        }
    }

    private Task StartFor(IResource asking, IServiceProvider services, CancellationToken cancellationToken)
    {
        if (ClusterBuilder.Of(cluster).Problem is not null) return Task.CompletedTask;
        lock (_gate)
        {
            if (_start is null || (HasFailed && _served.Contains(asking)))
            {
                _served.Clear();
                _start = StartAsync(services, cancellationToken);
            }

            _served.Add(asking);
            return _start;
        }
    }

    private async Task StartAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var notifications = services.GetRequiredService<ResourceNotificationService>();
        // The caller holds the lock, which the AppHost's handlers must not run under.
        await notifications.PublishUpdateAsync(cluster, Starting).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            // Aspire's own handler of this event carries out the cluster's waits.
            await eventing.PublishAsync(new BeforeResourceStartedEvent(cluster, services), cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            await FailAsync(notifications, e).ConfigureAwait(false);
            throw new RocketMQSettingException(e.Message);
        }

        await notifications.PublishUpdateAsync(cluster, static s => s.State?.Text == KnownResourceStates.Waiting ? Starting(s) : s)
            .ConfigureAwait(false);
    }

    private Task FailAsync(ResourceNotificationService notifications, Exception reason)
    {
        cluster.Notices.Outage(cluster, $"{cluster.Name} can't start: {reason.Message}");
        var failed = new ResourceStateSnapshot(KnownResourceStates.FailedToStart, KnownResourceStateStyles.Error);
        return notifications.PublishUpdateAsync(cluster, s => s with { State = failed });
    }

    private static CustomResourceSnapshot Starting(CustomResourceSnapshot snapshot) =>
        snapshot with { State = KnownResourceStates.Starting, StartTimeStamp = DateTime.UtcNow, StopTimeStamp = null };
}
