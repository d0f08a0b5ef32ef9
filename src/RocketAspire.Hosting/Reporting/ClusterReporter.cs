using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Standalone;

namespace RocketAspire.Hosting.Reporting;

/// <param name="began">When the AppHost started.</param>
internal sealed class ClusterReporter(IServiceProvider services, ClusterView view, NodeReporter nodes, DateTime began)
{
    private static readonly TimeSpan HintInterval = TimeSpan.FromSeconds(10);

    private readonly Stopwatch _sinceHint = Stopwatch.StartNew();

    // Clusters that were ready and have been reported as not ready since.
    private readonly HashSet<RocketMQClusterResource> _lost = [];

    // The subject of the last reported problem, and the pause before the reporter repeats it.
    private (string Subject, TimeSpan Pause) _hint = ("", HintInterval);

    public async Task ShowAsync(RocketMQClusterResource cluster, CustomResourceSnapshot snapshot)
    {
        if (snapshot.HealthStatus != HealthStatus.Healthy)
        {
            await ShowProblemAsync(cluster, snapshot).ConfigureAwait(false);
            return;
        }

        if (ClusterReadiness.Of(cluster).IsReady) cluster.Notices.EndOutage();
        if (nodes.WasReady(cluster)) ShowReturn(cluster);
        else await ShowFirstReadyAsync(cluster).ConfigureAwait(false);
    }

    private static bool HasKilledNode(RocketMQClusterResource cluster) => cluster.Nodes.Any(static node => node.State.WasKilled);

    /// <summary>Whether the cluster works on without the nodes that the user has killed. The reporter has named each of them.</summary>
    private static bool LacksOnlyKilledNodes(RocketMQClusterResource cluster)
    {
        var others = cluster.Nodes.Where(static node => !node.State.WasKilled).ToList();
        var mayElect = others.Exists(static node => node.Broker?.HasElectedMaster == true);
        var mayWork = ClusterReadiness.Of(cluster).CanStore || mayElect;
        return mayWork && others.TrueForAll(static node => node.State.IsWell);
    }

    /// <summary>Empty when no node is late, as on an existing cluster.</summary>
    private static string LateNodesOf(RocketMQClusterResource cluster)
    {
        var late = cluster.Nodes.Where(static node => !node.State.IsWell).ToList();
        // The name servers miss each node that is late itself, so they count only when none is.
        if (late.Count == 0) late.AddRange(cluster.Nodes.Where(static node => node.State.Probe.ClusterProblem is not null));
        return string.Join(", ", late.Select(static node => node.Name));
    }

    /// <summary>A replica's lag is another number at each look, so such a problem is the same while it concerns the same nodes.</summary>
    private static string SubjectOf(RocketMQClusterResource cluster, string problem)
    {
        var lagging = cluster.Nodes.Where(static node => node.State.OnlyLags).ToList();
        if (lagging.Count == 0) return problem;
        var names = string.Join(", ", lagging.Select(static node => node.Name));
        return $"{names} behind; {ClusterReadiness.Of(cluster).ProblemsOf(cluster.Nodes.Except(lagging))}";
    }

    private async Task ShowFirstReadyAsync(RocketMQClusterResource cluster)
    {
        var elapsed = DateTime.Now - began;
        await nodes.ShowReadyAsync(cluster).ConfigureAwait(false);
        if (cluster.Existing is not null)
        {
            cluster.Notices.Say(ExistingCluster.FirstLine(cluster));
            return;
        }

        var nameServers = cluster.Topology!.NameServerList;
        var seconds = elapsed.TotalSeconds.ToString("0.00", CultureInfo.InvariantCulture);
        var kept = cluster.IsDataTemporary ? "removed at the end" : "kept";
        cluster.Notices.Say($"{cluster.Name} is ready in {seconds} s; name servers: {nameServers}; store: {cluster.DataPath} ({kept})");
        if (ClusterBuilder.Of(cluster).IsDisplaced)
            cluster.Notices.Say($"{cluster.Name} has moved to free ports, because another cluster on this machine has the usual ones");
        await new ClusterTimeline(cluster, services).StartAsync().ConfigureAwait(false);
        if (services.GetRequiredService<ClusterOutcome>().EndsHost) ShowNextStep(cluster, nameServers);
    }

    private void ShowNextStep(RocketMQClusterResource cluster, string nameServers)
    {
        // The sample has no account.
        var sample = cluster.Account is null ? NextStep.SampleOf(Assembly.GetEntryAssembly()) : null;
        view.Line(Environment.NewLine + NextStep.Text(nameServers, cluster.ConsoleUrl, sample) + Environment.NewLine);
    }

    private void ShowReturn(RocketMQClusterResource cluster)
    {
        if (HasKilledNode(cluster) || !_lost.Contains(cluster)) return;
        _lost.Remove(cluster);
        // The next outage is reported even when its cause is the same.
        _hint = ("", HintInterval);
        cluster.Notices.Say($"{cluster.Name} is ready again");
    }

    private async Task ShowProblemAsync(RocketMQClusterResource cluster, CustomResourceSnapshot snapshot)
    {
        if (snapshot.State?.Text != KnownResourceStates.Running) return;
        var problem = snapshot.HealthReports.FirstOrDefault(static report => !string.IsNullOrEmpty(report.Description))?.Description;
        if (problem is null) return;

        var wasReady = nodes.WasReady(cluster);
        var hasKilledNode = HasKilledNode(cluster);
        if (wasReady && hasKilledNode)
        {
            _lost.Add(cluster);
            if (LacksOnlyKilledNodes(cluster)) return;
        }

        var subject = SubjectOf(cluster, problem);
        if (!IsHintDue(subject)) return;
        NoteHint(subject);
        if (wasReady)
        {
            _lost.Add(cluster);
        }
        else
        {
            await view.CloseAsync().ConfigureAwait(false);
            // The answers of starting nodes recommend remedies that a slow start doesn't need. The doctor reports a start that fails.
            var late = LateNodesOf(cluster);
            if (late.Length > 0) problem = "waiting for " + late;
        }

        var state = snapshot.HealthStatus == HealthStatus.Degraded ? "is degraded" : "is not ready";
        var line = $"{cluster.Name} {state}: {problem}";
        // A user who has killed a node by a command needs no notification of it.
        if (hasKilledNode) cluster.Notices.Say(line);
        else cluster.Notices.Outage(cluster, line);
    }

    /// <summary>Allows a new problem every ten seconds. The pause doubles each time that the same problem repeats.</summary>
    private bool IsHintDue(string subject) => _sinceHint.Elapsed > PauseBefore(subject);

    private TimeSpan PauseBefore(string subject) => subject == _hint.Subject ? _hint.Pause : HintInterval;

    private void NoteHint(string subject)
    {
        _hint = (subject, 2 * PauseBefore(subject));
        _sinceHint.Restart();
    }
}
