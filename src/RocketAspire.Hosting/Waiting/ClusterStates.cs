using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Waiting;

/// <summary>Publishes the states on which waits depend: those of a cluster, its topics, its groups and their gates.</summary>
internal sealed class ClusterStates : IResourceAnnotation
{
    /// <summary>A cluster that takes longer is shown as running, so that its health tells what is missing.</summary>
    private static readonly TimeSpan UsualStartTime = TimeSpan.FromSeconds(5);

    private readonly RocketMQClusterResource _cluster;
    private readonly Func<bool> _mayRun;
    private ResourceNotificationService _notifications = null!;
    private PassLoop _loop = null!;
    private List<WaitGate> _gates = [];
    private long? _startingSince;

    private ClusterStates(RocketMQClusterResource cluster, Func<bool> mayRun) => (_cluster, _mayRun) = (cluster, mayRun);

    public static ClusterStates Of(RocketMQClusterResource cluster) => cluster.Annotations.OfType<ClusterStates>().Single();

    /// <param name="mayRun">Whether the handlers that precede the cluster's start have ended.</param>
    public static void Attach(IResourceBuilder<RocketMQClusterResource> cluster, Func<bool> mayRun)
    {
        var (states, eventing) = (new ClusterStates(cluster.Resource, mayRun), cluster.ApplicationBuilder.Eventing);
        cluster.WithAnnotation(states);
        eventing.Subscribe<BeforeStartEvent>((e, _) =>
        {
            states._notifications = e.Services.GetRequiredService<ResourceNotificationService>();
            states._loop = new(e.Services, $"the update of the state of {cluster.Resource.Name}", states.PublishAsync);
            states._gates = WaitGate.Insert(e, cluster.Resource, states._loop.Wake);
            return Task.CompletedTask;
        });
        // Until this event, other handlers may change the model.
        eventing.Subscribe<InitializeResourceEvent>(cluster.Resource, (_, _) =>
        {
            states._loop.Start(cluster.Resource);
            foreach (var gate in states._gates) gate.Readiness?.Start();
            return Task.CompletedTask;
        });
        eventing.Subscribe<ResourceReadyEvent>((e, _) =>
        {
            foreach (var gate in states._gates.Where(gate => gate.Target == e.Resource)) gate.Readiness?.NoteEvent();
            return Task.CompletedTask;
        });
        cluster.ApplicationBuilder.Services.AddSingleton<IHostedService>(
            new LateSubscriptions(() => eventing.Subscribe<BeforeResourceStartedEvent>(states.AdmitAsync)));
    }

    /// <summary>Returns when the states show all that is known of the cluster.</summary>
    public Task UpdateAsync(CancellationToken cancellationToken) => _loop.PassAsync(cancellationToken);

    /// <summary>Follows Aspire's waits of a resource. A gate that doesn't run shows that the user has forced the start.</summary>
    private async Task AdmitAsync(BeforeResourceStartedEvent e, CancellationToken cancellationToken)
    {
        foreach (var gate in _gates.IntersectBy(e.Resource.Annotations.OfType<WaitAnnotation>().Select(w => w.Resource), gate => gate))
        {
            if (gate.Readiness is { } readiness && Snapshot(gate)?.State?.Text == KnownResourceStates.Running)
                await readiness.AdmitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task PublishAsync()
    {
        var readiness = ClusterReadiness.Of(_cluster);
        if (Snapshot(_cluster) is not { State.Text: { } state }) return;
        var nodes = _cluster.Nodes.Select(node => Snapshot(node) ?? new() { ResourceType = "", Properties = [] }).ToList();
        if (NextOf(state, readiness, nodes.Count > 0 && nodes.TrueForAll(NodeStates.HasEnded)) is { } next)
        {
            await _notifications.PublishUpdateAsync(_cluster, s => s.State?.Text == state ? s with { State = next } : s)
                .ConfigureAwait(false);
        }

        // A topic or group has the state of its cluster, but runs only after the cluster has been ready.
        state = Snapshot(_cluster)!.State!.Text;
        if (state is NodeStates.Checking || state == KnownResourceStates.Running)
            state = readiness.WasReady ? KnownResourceStates.Running : KnownResourceStates.Starting;
        foreach (var child in _cluster.Declared) await SetAsync(child, (state, null)).ConfigureAwait(false);
        foreach (var gate in _gates)
            await SetAsync(gate, gate.StateFor(Snapshot(gate.Target)!, nodes, readiness.WasReady)).ConfigureAwait(false);
    }

    /// <summary>The next state of the cluster; null when it keeps this one.</summary>
    private string? NextOf(string state, ClusterReadiness readiness, bool haveAllEnded)
    {
        var isStarting = state == KnownResourceStates.Starting && readiness.Started.IsCompleted && _mayRun();
        _startingSince = isStarting ? _startingSince ?? Stopwatch.GetTimestamp() : null;
        if (haveAllEnded && !readiness.WasReady && (state == KnownResourceStates.Starting || state == KnownResourceStates.Running))
            return KnownResourceStates.FailedToStart;
        if (state == KnownResourceStates.FailedToStart && !haveAllEnded && _mayRun()) return KnownResourceStates.Starting;
        // Aspire asks for a resource's health as soon as it runs, and then rarely: so the cluster runs once it is ready.
        return isStarting && (readiness.IsReady || Stopwatch.GetElapsedTime(_startingSince!.Value) > UsualStartTime)
            ? KnownResourceStates.Running
            : null;
    }

    private Task SetAsync(IResource resource, (string State, int? ExitCode) next) =>
        Snapshot(resource) is { } shown && (shown.State?.Text, shown.ExitCode) == next
            ? Task.CompletedTask
            : _notifications.PublishUpdateAsync(resource, s => s with { State = next.State, ExitCode = next.ExitCode });

    private CustomResourceSnapshot? Snapshot(IResource resource) =>
        _notifications.TryGetCurrentState(resource.Name, out var current) ? current.Snapshot : null;
}
