using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Readiness;

/// <summary>Writes what Aspire reports about the nodes' processes and containers into their <see cref="NodeState"/>.</summary>
internal sealed class ControlPlaneFeed(RocketMQClusterResource cluster, IServiceProvider services)
{
    private static readonly TimeSpan ReportLimit = TimeSpan.FromSeconds(15);

    private static readonly Dictionary<string, NodePhase> Phases = new(StringComparer.Ordinal)
    {
        [KnownResourceStates.NotStarted] = NodePhase.NotStarted,
        [KnownResourceStates.Waiting] = NodePhase.Starting,
        [KnownResourceStates.Starting] = NodePhase.Starting,
        [KnownResourceStates.Stopping] = NodePhase.Stopping,
        [KnownResourceStates.Finished] = NodePhase.Finished,
        [KnownResourceStates.Exited] = NodePhase.Exited,
        [KnownResourceStates.FailedToStart] = NodePhase.FailedToStart,
    };

    private readonly ResourceNotificationService _notifications = services.GetRequiredService<ResourceNotificationService>();
    private readonly Lock _gate = new();

    /// <summary>Translates a node's snapshot. A state that the display has added says only that the node runs.</summary>
    public static NodeReport Read(CustomResourceSnapshot snapshot)
    {
        snapshot = NodeEnd.Correct(snapshot);
        var processId = NodeProcessId.Of(snapshot);
        var run = new NodeRun(processId, processId is null ? snapshot.StartTimeStamp : null);
        bool? isPaused = snapshot.HasAddedState ? null : snapshot.State?.Text == AddedStates.PausedContainer;
        return new(PhaseOf(snapshot), run, snapshot.ExitCode, isPaused);
    }

    public void Start() => HostTask.Start(services, $"the watch of the nodes of {cluster.Name}", async stopping =>
    {
        await foreach (var e in _notifications.WatchAsync(stopping).ConfigureAwait(false))
        {
            if (e.Resource is IRocketMQNode node && node.Cluster == cluster) CatchUp(node);
        }
    });

    /// <summary>
    /// Writes Aspire's latest report now. A test may have seen it before its event arrives here, and must not act on an older state.
    /// </summary>
    public void CatchUp(IRocketMQNode node)
    {
        // The lock keeps one caller's older report from replacing the newer one of another.
        lock (_gate)
        {
            if (_notifications.TryGetCurrentState(node.Name, out var current)) cluster.NodeStates.NoteReport(node, Read(current.Snapshot));
        }
    }

    /// <inheritdoc cref="CatchUp(IRocketMQNode)"/>
    public void CatchUp()
    {
        foreach (var node in cluster.Nodes) CatchUp(node);
    }

    /// <summary>Waits until Aspire's report shows the effect of a command.</summary>
    public async Task WaitAsync(IRocketMQNode node, Func<NodeReport, bool> showsEffect, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ReportLimit);
        try
        {
            await _notifications.WaitForResourceAsync(node.Name, e => showsEffect(Read(e.Snapshot)), limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"Aspire hasn't shown the effect on {node.Name} within {ReportLimit.TotalSeconds} s; look at its state before you go on");
        }
    }

    private static NodePhase PhaseOf(CustomResourceSnapshot snapshot)
    {
        if (snapshot.IsRunning) return NodePhase.Running;
        if (string.IsNullOrEmpty(snapshot.State?.Text)) return NodePhase.Unreported;
        return Phases.GetValueOrDefault(snapshot.State.Text, NodePhase.Unknown);
    }
}
