using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Waiting;

/// <summary>Publishes the states on which waits depend: those of a cluster, its topics, its groups and their gates.</summary>
internal sealed class ClusterStates : IResourceAnnotation
{
    /// <summary>A cluster that takes longer is shown as running, so that its health tells what is missing.</summary>
    private static readonly TimeSpan UsualStartTime = TimeSpan.FromSeconds(5);

    private readonly RocketMQClusterResource _cluster;
    private ResourceNotificationService _notifications = null!;
    private PassLoop _loop = null!;
    private List<WaitGate> _gates = [];
    private long? _startingSince;

    private ClusterStates(RocketMQClusterResource cluster) => _cluster = cluster;

    /// <summary>Whether the handlers that precede the cluster's start have ended.</summary>
    public Func<bool> MayRun { get; set; } = static () => true;

    public static ClusterStates Of(RocketMQClusterResource cluster) => cluster.Annotations.OfType<ClusterStates>().Single();

    public static ClusterStates Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var (states, eventing) = (new ClusterStates(cluster.Resource), cluster.ApplicationBuilder.Eventing);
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
            return states._gates.Find(gate => gate == e.Resource)?.Readiness?.Outcome ?? Task.CompletedTask;
        });
        return states;
    }

    /// <summary>Returns when the states show all that is known of the cluster.</summary>
    public Task UpdateAsync(CancellationToken cancellationToken) => _loop.PassAsync(cancellationToken);

    private async Task PublishAsync()
    {
        var readiness = ClusterReadiness.Of(_cluster);
        if (Snapshot(_cluster) is not { State.Text: { } state }) return;
        if (state != KnownResourceStates.Starting || !readiness.Started.IsCompleted || !MayRun())
        {
            _startingSince = null;
        }
        else if (readiness.IsReady || Stopwatch.GetElapsedTime(_startingSince ??= Stopwatch.GetTimestamp()) > UsualStartTime)
        {
            // Aspire asks for a resource's health as soon as it runs, and then rarely: so the cluster runs once it is ready.
            await _notifications
                .PublishUpdateAsync(_cluster, s => s.State?.Text == state ? s with { State = KnownResourceStates.Running } : s)
                .ConfigureAwait(false);
        }

        // A topic or group has the state of its cluster, but runs only after the cluster has been ready.
        state = Snapshot(_cluster)!.State!.Text;
        if (state is NodeStates.Checking || state == KnownResourceStates.Running)
            state = readiness.WasReady ? KnownResourceStates.Running : KnownResourceStates.Starting;
        foreach (var child in _cluster.Declared) await SetAsync(child, (state, null)).ConfigureAwait(false);
        var nodes = _cluster.Nodes.Select(node => Snapshot(node) ?? new() { ResourceType = "", Properties = [] }).ToList();
        foreach (var gate in _gates)
            await SetAsync(gate, gate.StateFor(Snapshot(gate.Target)!, nodes, readiness.WasReady)).ConfigureAwait(false);
    }

    private Task SetAsync(IResource resource, (string State, int? ExitCode) next) =>
        Snapshot(resource) is { } shown && (shown.State?.Text, shown.ExitCode) == next
            ? Task.CompletedTask
            : _notifications.PublishUpdateAsync(resource, s => s with { State = next.State, ExitCode = next.ExitCode });

    private CustomResourceSnapshot? Snapshot(IResource resource) =>
        _notifications.TryGetCurrentState(resource.Name, out var current) ? current.Snapshot : null;
}
