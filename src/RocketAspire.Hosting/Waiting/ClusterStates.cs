using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Waiting;

/// <remarks>Its loop runs apart from the display's, because a display that fails must not block a start.</remarks>
internal sealed class ClusterStates
{
    /// <summary>A cluster that takes longer is shown as running, so that its health tells what is missing.</summary>
    private static readonly TimeSpan UsualStartTime = TimeSpan.FromSeconds(5);

    private readonly RocketMQClusterResource _cluster;
    private readonly ClusterReadiness _readiness;
    private readonly ResourceNotificationService _notifications;
    private readonly Func<bool> _mayRun;
    private readonly PassLoop _loop;
    private List<WaitGate> _gates = [];
    private long? _startingSince;

    /// <param name="mayRun">Whether the handlers that precede the cluster's start have ended.</param>
    public ClusterStates(RocketMQClusterResource cluster, IServiceProvider services, Func<bool> mayRun)
    {
        _cluster = cluster;
        _readiness = ClusterReadiness.Of(cluster);
        _notifications = services.GetRequiredService<ResourceNotificationService>();
        _mayRun = mayRun;
        _loop = new(services, $"the update of the state of {cluster.Name}", PublishAsync);
    }

    /// <inheritdoc cref="WaitGate.Insert"/>
    public void InsertGates(BeforeStartEvent e) => _gates = WaitGate.Insert(e, _cluster, _loop.Wake);

    public void Start()
    {
        _loop.Start(_cluster);
        foreach (var gate in _gates) gate.Readiness?.Start();
    }

    /// <inheritdoc cref="TargetReadiness.NoteEvent"/>
    public void NoteReadyEvent(IResource resource)
    {
        foreach (var gate in _gates.Where(gate => gate.Target == resource)) gate.Readiness?.NoteEvent();
    }

    /// <summary>Returns when the states show all that is known of the cluster.</summary>
    public Task UpdateAsync(CancellationToken cancellationToken) => _loop.PassAsync(cancellationToken);

    /// <summary>Follows Aspire's waits of a resource: fails it after a failed ready handler, and waits for the proxy.</summary>
    public async Task AdmitAsync(IResource waiter, CancellationToken cancellationToken)
    {
        var awaited = waiter.Annotations.OfType<WaitAnnotation>().Select(static wait => wait.Resource).ToHashSet();
        foreach (var gate in _gates.Where(awaited.Contains))
        {
            var isForcedStart = Snapshot(gate)?.State?.Text != KnownResourceStates.Running;
            if (isForcedStart || gate.Readiness is null) continue;
            gate.Readiness.ThrowIfFailed();
            if (gate.Target == _cluster) await ProxyClients.WaitAsync(_cluster, _notifications, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task PublishAsync()
    {
        if (Snapshot(_cluster)?.State?.Text is not { } state) return;
        var nodes = _cluster.Nodes.Select(static node => node.State).ToList();
        if (NextOf(state, nodes) is { } next)
        {
            await _notifications.PublishUpdateAsync(_cluster, s => s.State?.Text == state ? s with { State = next } : s)
                .ConfigureAwait(false);
        }

        var ofChildren = StateOfChildren(Snapshot(_cluster)!);
        foreach (var child in _cluster.Declared) await SetAsync(child, (ofChildren, null)).ConfigureAwait(false);
        var wasReady = _readiness.WasReadyWithDeclarations;
        foreach (var gate in _gates) await SetAsync(gate, gate.StateFor(Snapshot(gate.Target)!, nodes, wasReady)).ConfigureAwait(false);
    }

    /// <summary>The next state of the cluster; null when it keeps this one.</summary>
    private string? NextOf(string state, List<NodeState> nodes)
    {
        var isStarting = state == KnownResourceStates.Starting && _readiness.Started.IsCompleted && _mayRun();
        if (isStarting) _startingSince ??= Stopwatch.GetTimestamp();
        else _startingSince = null;

        var haveAllEnded = nodes.Count > 0 && nodes.TrueForAll(static node => node.HasEnded);
        var isUnderWay = state == KnownResourceStates.Starting || state == KnownResourceStates.Running;
        if (haveAllEnded && isUnderWay && !_readiness.WasReadyWithDeclarations) return KnownResourceStates.FailedToStart;

        var triesAgain = state == KnownResourceStates.FailedToStart && !haveAllEnded && _mayRun();
        if (triesAgain) return KnownResourceStates.Starting;
        if (_startingSince is not { } since) return null;

        // Aspire asks for a resource's health as soon as it runs, and then rarely: so the cluster runs once it is ready.
        var isLate = Stopwatch.GetElapsedTime(since) > UsualStartTime;
        var isReady = _readiness.IsReady && !_readiness.AwaitsDeclarations;
        return isReady || isLate ? KnownResourceStates.Running : null;
    }

    /// <summary>A topic or group has the state of its cluster, but runs only after the cluster has been ready.</summary>
    private string StateOfChildren(CustomResourceSnapshot cluster)
    {
        if (!cluster.IsRunning) return cluster.State!.Text;
        return _readiness.WasReady ? KnownResourceStates.Running : KnownResourceStates.Starting;
    }

    private Task SetAsync(IResource resource, (string State, int? ExitCode) next)
    {
        var shown = Snapshot(resource);
        if ((shown?.State?.Text, shown?.ExitCode) == next) return Task.CompletedTask;
        return _notifications.PublishUpdateAsync(resource, s => s with { State = next.State, ExitCode = next.ExitCode });
    }

    private CustomResourceSnapshot? Snapshot(IResource resource) =>
        _notifications.TryGetCurrentState(resource.Name, out var current) ? current.Snapshot : null;
}
