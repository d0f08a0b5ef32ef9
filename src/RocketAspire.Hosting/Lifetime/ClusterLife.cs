using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;

namespace RocketAspire.Hosting.Lifetime;

/// <summary>
/// Raises Aspire's events for a cluster, which has no process of its own. It starts when one of its nodes does, and each node first waits
/// for what precedes the cluster's start: its own waits, and the AppHost's handlers.
/// </summary>
/// <remarks>
/// Aspire carries out the waits of a resource in its <c>BeforeResourceStartedEvent</c>, so each node waits for the cluster's.
/// </remarks>
internal sealed class ClusterLife(RocketMQClusterResource cluster, IServiceProvider services)
{
    private readonly IDistributedApplicationEventing _eventing = services.GetRequiredService<IDistributedApplicationEventing>();
    private readonly ResourceNotificationService _notifications = services.GetRequiredService<ResourceNotificationService>();
    private readonly Lock _gate = new();

    // The nodes that the current start has served. When it has failed, the second request of a node begins the next start.
    private readonly HashSet<IResource> _served = [];
    private Task? _start;
    private volatile bool _hasConnectionStrings;

    /// <summary>Whether a wait or a handler has failed the last start.</summary>
    public bool HasFailed => _start is { IsFaulted: true };

    /// <summary>Whether the waits and handlers that precede the cluster's start have ended.</summary>
    public bool MayRun => _hasConnectionStrings && _start is { IsCompletedSuccessfully: true };

    /// <summary>Applies the cluster's waits and its explicit start to its nodes.</summary>
    public void AdaptModel()
    {
        // The cluster's health includes its nodes, and they would wait for themselves.
        var waitsForNodes = cluster.Annotations.OfType<WaitAnnotation>().Where(wait => cluster.Nodes.Contains(wait.Resource)).ToList();
        foreach (var wait in waitsForNodes) cluster.Annotations.Remove(wait);

        if (!cluster.HasAnnotationOfType<ExplicitStartupAnnotation>()) return;
        foreach (var node in cluster.Nodes) node.Annotations.Add(new ExplicitStartupAnnotation());
    }

    /// <summary>Begins the first start, and announces the connection strings.</summary>
    public async Task InitializeAsync(CancellationToken cancellationToken)
    {
        // An existing cluster has no node that a command could start.
        var waitsForCommand = cluster.Existing is null && cluster.HasAnnotationOfType<ExplicitStartupAnnotation>();
        if (waitsForCommand)
            await PublishAsync(static s => s with { State = s.State ?? KnownResourceStates.NotStarted }).ConfigureAwait(false);
        else
            _ = StartFor(cluster, cancellationToken);

        try
        {
            foreach (var one in cluster.Declared.Prepend(cluster))
                await _eventing.PublishAsync(new ConnectionStringAvailableEvent(one, services), cancellationToken).ConfigureAwait(false);
            _hasConnectionStrings = true;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            await FailAsync(failure).ConfigureAwait(false);
        }
    }

    /// <summary>Returns when the cluster may start.</summary>
    public async Task AdmitAsync(IRocketMQNode node, CancellationToken cancellationToken)
    {
        try
        {
            // The start serves all nodes, so the end of one node's command doesn't cancel it.
            await StartFor(node, HostTask.StoppingOf(services)).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new RocketMQSettingException(e.Message);
        }
    }

    /// <summary>Publishes that the cluster as a whole can't start. Its nodes say so too when they are refused.</summary>
    public Task FailAsync(Exception reason)
    {
        cluster.Notices.Outage(cluster, $"{cluster.Name} can't start: {reason.Message}");
        var failed = new ResourceStateSnapshot(KnownResourceStates.FailedToStart, KnownResourceStateStyles.Error);
        return PublishAsync(s => s with { State = failed });
    }

    /// <summary>Publishes that all nodes have stopped. The next node that starts begins a new start.</summary>
    public Task FinishAsync()
    {
        lock (_gate) _start = null;
        return PublishAsync(static s => s with { State = KnownResourceStates.Finished, StopTimeStamp = DateTime.UtcNow });
    }

    public async Task RaiseStoppedEventsAsync(CancellationToken cancellationToken)
    {
        foreach (var one in cluster.Declared.Prepend(cluster))
        {
            if (_notifications.TryGetCurrentState(one.Name, out var end))
                await _eventing.PublishAsync(new ResourceStoppedEvent(one, services, end), cancellationToken).ConfigureAwait(false);
        }
    }

    private Task StartFor(IResource asking, CancellationToken cancellationToken)
    {
        if (ClusterBuilder.Of(cluster).Problem is not null) return Task.CompletedTask;
        lock (_gate)
        {
            var triesAgain = HasFailed && _served.Contains(asking);
            if (_start is null || triesAgain)
            {
                _served.Clear();
                _start = StartAsync(cancellationToken);
            }

            _served.Add(asking);
            return _start;
        }
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        // The caller holds the lock, which the AppHost's handlers must not run under.
        await PublishAsync(Starting).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            // Aspire's own handler of this event carries out the cluster's waits.
            await _eventing.PublishAsync(new BeforeResourceStartedEvent(cluster, services), cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            await FailAsync(e).ConfigureAwait(false);
            throw new RocketMQSettingException(e.Message);
        }

        await PublishAsync(static s => s.State?.Text == KnownResourceStates.Waiting ? Starting(s) : s).ConfigureAwait(false);
    }

    private Task PublishAsync(Func<CustomResourceSnapshot, CustomResourceSnapshot> change) =>
        _notifications.PublishUpdateAsync(cluster, change);

    private static CustomResourceSnapshot Starting(CustomResourceSnapshot snapshot) =>
        snapshot with { State = KnownResourceStates.Starting, StartTimeStamp = DateTime.UtcNow, StopTimeStamp = null };
}
