using System.Collections.Concurrent;
using System.Diagnostics;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Waiting;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Shows the roles, faults and health of a cluster's resources after each change. No start depends on it.</summary>
internal sealed class ClusterDisplay : IClusterDisplay
{
    private const string Question = """{"status":true}""";

    /// <summary>Tests and users can use fault control directly, so this class polls each broker for its faults.</summary>
    private static readonly TimeSpan BetweenQuestions = TimeSpan.FromSeconds(2);

    private readonly RocketMQClusterResource _cluster;
    private readonly ClusterReadiness _readiness;
    private readonly ConcurrentDictionary<IRocketMQNode, (long Asked, FaultsInForce Faults)> _faults = [];
    private ResourceNotificationService _notifications = null!;
    private HealthDisplay _health = null!;
    private PassLoop _loop = null!;

    private ClusterDisplay(RocketMQClusterResource cluster) => (_cluster, _readiness) = (cluster, ClusterReadiness.Of(cluster));

    public static void Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var (display, eventing) = (new ClusterDisplay(cluster.Resource), cluster.ApplicationBuilder.Eventing);
        cluster.WithAnnotation(display);
        eventing.Subscribe<BeforeStartEvent>((e, _) =>
        {
            display._notifications = e.Services.GetRequiredService<ResourceNotificationService>();
            display._health = new(display._notifications, display._readiness);
            display._loop = new(e.Services, $"the display of {cluster.Resource.Name}", display.ShowAllAsync);
            return Task.CompletedTask;
        });
        // Until this event, other handlers may change the model.
        eventing.Subscribe<InitializeResourceEvent>(cluster.Resource, display.StartAsync);
    }

    public async Task ShowAsync(IRocketMQNode? changed, CancellationToken cancellationToken)
    {
        if (changed is not null)
        {
            await AskAsync(changed, cancellationToken).ConfigureAwait(false);
            // The first pass finds out whether the node is down. Only a node that isn't is asked how it is.
            await ShowAsync(null, cancellationToken).ConfigureAwait(false);
            await _readiness.AskAgainAsync(changed, cancellationToken).ConfigureAwait(false);
        }

        await ClusterStates.Of(_cluster).UpdateAsync(cancellationToken).ConfigureAwait(false);
        await _loop.PassAsync(cancellationToken).ConfigureAwait(false);
    }

    private Task StartAsync(InitializeResourceEvent e, CancellationToken cancellationToken)
    {
        const string Name = "the display of faults";
        _loop.Start(_cluster);
        HostTask.Start(e.Services, Name, async stopping =>
        {
            using var timer = new PeriodicTimer(BetweenQuestions);
            while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false))
            {
                await HostTask.TryAsync(e.Services, Name, () => Task.WhenAll(_cluster.Nodes.Select(node => AskAsync(node, stopping))))
                    .ConfigureAwait(false);
            }
        });
        return Task.CompletedTask;
    }

    private async Task ShowAllAsync()
    {
        foreach (var node in _cluster.Nodes) await ShowNodeAsync(node).ConfigureAwait(false);
        foreach (var resource in (IResource[])[.. _cluster.Nodes, _cluster, .. _cluster.Declared])
            await _health.ShowAsync(resource).ConfigureAwait(false);
        if (Snapshot(_cluster) is not { } shown) return;
        // The dashboard's list shows the source, so the row of the cluster names the nodes that it lacks.
        var problems = _readiness.WasReady && NodeStates.IsRunning(shown) ? _readiness.ProblemsOf(_cluster.Nodes) : null;
        if (shown.Properties.FirstOrDefault(IsSource)?.Value as string == problems) return;
        ResourcePropertySnapshot[] source = problems is null ? [] : [new(CustomResourceKnownProperties.Source, problems)];
        await _notifications.PublishUpdateAsync(_cluster, s => s with { Properties = [.. s.Properties.RemoveAll(IsSource), .. source] })
            .ConfigureAwait(false);

        static bool IsSource(ResourcePropertySnapshot property) => property.Name == CustomResourceKnownProperties.Source;
    }

    private async Task ShowNodeAsync(IRocketMQNode node)
    {
        if (!_notifications.TryGetCurrentState(node.Name, out var current)) return;
        // Faults end with the broker's process.
        if (!NodeStates.IsRunning(current.Snapshot)) _faults[node] = (Stopwatch.GetTimestamp(), FaultsInForce.None);
        var described = Describe(current.Snapshot);
        var fault = NodeDisplay.FaultOf(described);
        if (fault is null) _cluster.Faults.TryRemove(node.Name, out _);
        else _cluster.Faults[node.Name] = fault;
        var isIsolated = described.State?.Text == NodeStates.Isolated;
        var isDown = NodeStates.HasEnded(described) || described.State?.Text == NodeStates.Paused || (isIsolated && IsCutOff(node));
        _readiness.SetDown(node, isDown ? fault ?? described.State!.Text.ToLowerInvariant() : null);
        _readiness.SetImpaired(node, isIsolated ? fault : null);
        _readiness.SetFullDisk(node, FaultsOf(node).HasFullDisk);
        if (!ReferenceEquals(Describe(current.Snapshot), current.Snapshot))
            await _notifications.PublishUpdateAsync(node, current.ResourceId, Describe).ConfigureAwait(false);

        CustomResourceSnapshot Describe(CustomResourceSnapshot snapshot) => NodeDisplay.Describe(
            NodeEnd.Correct(snapshot) ?? snapshot, node, FaultsOf(node), DutyOf(node));
    }

    private FaultsInForce FaultsOf(IRocketMQNode node) => _faults.GetValueOrDefault(node).Faults ?? FaultsInForce.None;

    /// <summary>A leader that lacks one follower still stores messages, and so does a master that lacks only its slaves.</summary>
    private bool IsCutOff(IRocketMQNode node) => node.Faults is null
        || (FaultsOf(node) is { LacksGroup: true } faults && (faults.LacksNameServers || _readiness.BrokerOf(node)!.HasElectedMaster));

    /// <summary>Null for a node of an electing group that neither leads nor follows.</summary>
    private string? DutyOf(IRocketMQNode node) => (_readiness.BrokerOf(node), _readiness.StatusOf(node)) switch
    {
        (null, _) => "name server",
        ({ HasElectedMaster: false } broker, _) => broker.IsMaster ? "master" : "slave",
        (_, { Leads: true, Own: null }) => NodeDisplay.Leader,
        (_, { Own: null }) => "follower",
        _ => null,
    };

    private async Task AskAsync(IRocketMQNode node, CancellationToken cancellationToken)
    {
        // A paused process can't answer.
        if (node.Faults is not { } control || Snapshot(node) is not { } shown || !NodeStates.IsRunning(shown)) return;
        if (NodeDisplay.IsPaused(shown)) return;
        try
        {
            var asked = Stopwatch.GetTimestamp();
            var answer = await control.SendAsync(Question, cancellationToken).ConfigureAwait(false);
            var now = (Asked: asked, FaultsInForce.Read(answer, peer => NameOf(node, peer)));
            // The answer to an earlier question may arrive later.
            _faults.AddOrUpdate(node, now, (_, known) => known.Asked > asked ? known : now);
        }
        catch (InvalidOperationException)
        {
            // The broker is starting or stopping.
        }
    }

    private CustomResourceSnapshot? Snapshot(IResource resource) =>
        _notifications.TryGetCurrentState(resource.Name, out var current) ? current.Snapshot : null;

    /// <summary>Returns the node that has this peer name in the broker's group.</summary>
    private string NameOf(IRocketMQNode node, string peer)
    {
        var group = _readiness.BrokerOf(node)?.BrokerName;
        return _cluster.Topology?.Brokers.FirstOrDefault(b => b.BrokerName == group && b.PeerName == peer)?.Name ?? "peer " + peer;
    }
}
