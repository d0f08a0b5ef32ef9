using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Standalone;
using RocketAspire.Hosting.Workarounds;

namespace RocketAspire.Hosting.Reporting;

/// <summary>
/// Prints the table of nodes, a line for each later change, and why a node has failed. Each row repeats one of Aspire's events, so the
/// terminal also shows a fault that is over by the time that the reporter gets to it.
/// </summary>
internal sealed class NodeReporter(IServiceProvider services, ClusterView view)
{
    private const int LastLines = 10;

    private readonly IHostApplicationLifetime _lifetime = services.GetRequiredService<IHostApplicationLifetime>();
    private readonly List<IRocketMQNode> _order =
        [.. services.GetRequiredService<DistributedApplicationModel>().Resources.OfType<IRocketMQNode>()];

    private readonly Dictionary<IRocketMQNode, NodeRow> _rows = [];
    private readonly HashSet<RocketMQClusterResource> _readyClusters = [];
    private readonly HashSet<(RocketMQClusterResource Cluster, string Reason)> _refusals = [];

    public bool WasReady(RocketMQClusterResource cluster) => _readyClusters.Contains(cluster);

    public async Task ShowAsync(IRocketMQNode node, ResourceEvent e)
    {
        var snapshot = NodeEnd.Correct(e.Snapshot);
        var report = ControlPlaneFeed.Read(snapshot);
        if (report.Phase == NodePhase.Unreported || snapshot.State == AddedStates.Checking) return;
        var before = _rows.GetValueOrDefault(node);
        var row = RowOf(node, snapshot, report, before);
        if (before == row) return;
        _rows[node] = row;

        // One line reports a node that a command has killed.
        var isKilled = row.IsBad && WasReady(node.Cluster) && node.State.WasKilled;
        var endsWithHost = report.Phase.HasEnded && _lifetime.ApplicationStopping.IsCancellationRequested;
        if (!isKilled && !endsWithHost) Print(row);
        if (!report.Phase.HasEnded || endsWithHost) return;

        // A restarted container shows only by its exit code that a command has stopped it.
        var hasExitedCleanly = report.ExitCode == 0 && WasReady(node.Cluster);
        var wasStopped = before?.Condition == NodeCondition.Stopping || hasExitedCleanly;
        if (!wasStopped) await ShowEndAsync(node, e.ResourceId, report, row).ConfigureAwait(false);
    }

    /// <summary>Marks the cluster's nodes as ready, because their checks report later. The last cluster closes the table.</summary>
    public async Task ShowReadyAsync(RocketMQClusterResource cluster)
    {
        _readyClusters.Add(cluster);
        foreach (var node in cluster.Nodes)
        {
            if (!_rows.TryGetValue(node, out var row)) continue;
            if (row.Condition == NodeCondition.Ready || row.IsBad) continue;
            _rows[node] = RowOf(node, NodeCondition.Ready);
            Print(_rows[node]);
        }

        if (_order.TrueForAll(node => WasReady(node.Cluster))) await view.CloseAsync().ConfigureAwait(false);
    }

    private static NodeRow RowOf(IRocketMQNode node, CustomResourceSnapshot snapshot, NodeReport report, NodeRow? before)
    {
        var state = snapshot.State!.Text;
        if (report.Phase.HasEnded)
        {
            var code = report.ExitCode is null ? "" : string.Create(CultureInfo.InvariantCulture, $" (code {report.ExitCode})");
            return RowOf(node, NodeCondition.Ended, state + code);
        }

        if (report.Phase == NodePhase.Stopping) return RowOf(node, NodeCondition.Stopping);
        if (report.Phase != NodePhase.Running) return RowOf(node, NodeCondition.Pending, state);
        if (report.IsPaused == true || snapshot.State == AddedStates.Paused) return RowOf(node, NodeCondition.Paused);
        if (snapshot.State == AddedStates.Isolated) return RowOf(node, NodeCondition.Isolated);
        if (snapshot.HealthStatus == HealthStatus.Healthy) return RowOf(node, NodeCondition.Ready);
        // A node counts as unhealthy only after it was healthy once. Before that it is starting.
        if (before?.WasUp == true) return RowOf(node, HealthOf(node, snapshot));
        return RowOf(node, NodeCondition.Pending, KnownResourceStates.Running);
    }

    private static NodeRow RowOf(IRocketMQNode node, NodeCondition condition, string? text = null) =>
        new(node.Name, node.Role, node.Address, text ?? condition.ToString(), condition);

    /// <summary>Reads the node's state, because an event can be older than the readiness of the cluster.</summary>
    private static NodeCondition HealthOf(IRocketMQNode node, CustomResourceSnapshot snapshot)
    {
        var usersChecks = snapshot.HealthReports.Where(report => report.Name != OwnHealthChecks.KeyOf(node));
        if (usersChecks.Any(static report => report.Status != HealthStatus.Healthy)) return NodeCondition.Unhealthy;
        return ClusterReadiness.Of(node.Cluster).HealthOf(node).Status switch
        {
            HealthStatus.Healthy => NodeCondition.Ready,
            HealthStatus.Degraded => NodeCondition.Degraded,
            _ => NodeCondition.Unhealthy,
        };
    }

    private void Print(NodeRow changed) => view.Show([.. _order.Where(_rows.ContainsKey).Select(node => _rows[node])], changed);

    private async Task ShowEndAsync(IRocketMQNode node, string resourceId, NodeReport report, NodeRow row)
    {
        var state = node.State;
        var wasReady = WasReady(node.Cluster);
        if (state.Refusal is not null)
        {
            ShowRefusal(node, state.Refusal);
            return;
        }

        if (wasReady && state.WasKilled)
        {
            node.Cluster.Notices.Say($"{node.Name} is {NodeState.KilledByCommand}");
            return;
        }

        // A killed process logs no cause. Its last lines on standard error are only the JVM's warnings.
        var tellsCause = report.ExitCode is null or <= SignalCodes.Base;
        var log = await NodeLog.ReadAsync(services.GetRequiredService<ResourceLoggerService>(), resourceId, tellsCause)
            .ConfigureAwait(false);
        if (!wasReady) await view.CloseAsync().ConfigureAwait(false);

        var failure = $"{node.Name} failed: {row.State}";
        if (!wasReady) failure += " before the cluster was ready";
        if (tellsCause && log.FindLast(NodeLog.IsCause).Content is { } cause) failure += ": " + cause;
        node.Cluster.Notices.Outage(node, failure);
        foreach (var line in log.TakeLast(LastLines)) view.Line($"  {node.Name} | {line.Content}");
        if (!wasReady) await FailStartAsync(node).ConfigureAwait(false);
    }

    private void ShowRefusal(IRocketMQNode node, string refusal)
    {
        var cluster = node.Cluster;
        var isNews = _refusals.Add((cluster, refusal));
        // The cluster prints a problem of all its nodes itself, once.
        var isOfCluster = ClusterBuilder.Of(cluster).Problem is not null || ClusterParts.Of(services, cluster).Life.HasFailed;
        if (isNews && !isOfCluster) cluster.Notices.Outage(node, $"{node.Name} can't start: {refusal}");
    }

    /// <summary>Prints what the doctor suspects, and ends an AppHost that exists for its clusters.</summary>
    private async Task FailStartAsync(IRocketMQNode node)
    {
        foreach (var line in ClusterDoctor.Suspect(node)) view.Line(line);
        var outcome = services.GetRequiredService<ClusterOutcome>();
        if (!outcome.EndsHost) return;
        outcome.Fail();
        // Aspire takes an application that is stopped during its start for one that failed to start, and logs a stack.
        using var started = CancellationTokenSource.CreateLinkedTokenSource(_lifetime.ApplicationStarted, _lifetime.ApplicationStopping);
        await Task.Delay(Timeout.InfiniteTimeSpan, started.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _lifetime.StopApplication();
    }
}
