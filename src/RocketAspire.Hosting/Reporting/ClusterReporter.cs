using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting.Connections;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Settings;
using RocketAspire.Hosting.Standalone;

namespace RocketAspire.Hosting.Reporting;

/// <summary>Prints the states of the nodes from Aspire's resource events.</summary>
internal sealed partial class ClusterReporter
{
    public const string ReadyState = "Ready";

    private const string Name = "the report of the nodes' states";
    private const int LastLines = 10;

    private static readonly TimeSpan QuietLog = TimeSpan.FromMilliseconds(150);

    // On a busy machine even lines that are already written arrive late.
    private static readonly TimeSpan FirstLog = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LateLog = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan HintInterval = TimeSpan.FromSeconds(10);

    private readonly IServiceProvider _services;
    private readonly ClusterOutcome _outcome;
    private readonly IHostApplicationLifetime _lifetime;
    private readonly ClusterView _view;
    private readonly List<IRocketMQNode> _order;
    private readonly Dictionary<IRocketMQNode, NodeRow> _rows = [];
    private readonly Dictionary<RocketMQClusterResource, bool> _clusters = [];
    private readonly Dictionary<IResource, string> _projects = [];
    private readonly Stopwatch _sinceHint = Stopwatch.StartNew();

    // Clusters that were ready and have been reported as not ready since.
    private readonly HashSet<RocketMQClusterResource> _lost = [];

    private readonly HashSet<(RocketMQClusterResource Cluster, string Reason)> _refusals = [];

    // The last reported problem, and the pause before the reporter repeats it.
    private (string Missing, TimeSpan Pause) _hint = ("", HintInterval);
    private readonly DateTime _began;

    private ClusterReporter(IServiceProvider services, DistributedApplicationModel model, bool isOwnProcess)
    {
        _began = isOwnProcess ? ProcessStart() : DateTime.Now;
        _services = services;
        _outcome = services.GetRequiredService<ClusterOutcome>();
        _view = ClusterView.Create(_outcome.EndsHost);
        _lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        _order = [.. model.Resources.OfType<IRocketMQNode>()];
    }

    /// <summary>Adds one reporter for all clusters of the AppHost.</summary>
    public static void Attach(IDistributedApplicationBuilder app)
    {
        if (app.Services.Any(s => s.ServiceType == typeof(ClusterOutcome))) return;
        app.Services.AddSingleton(new ClusterOutcome(HostKinds.Of(app)));
        app.Eventing.Subscribe<BeforeStartEvent>((e, _) =>
        {
            // A test's process is older than the AppHost in it.
            var reporter = new ClusterReporter(e.Services, e.Model, app.AppHostAssembly == Assembly.GetEntryAssembly());
            HostTask.Start(e.Services, Name, reporter.RunAsync);
            return Task.CompletedTask;
        });
    }

    private static DateTime ProcessStart()
    {
        using var process = Process.GetCurrentProcess();
        return process.StartTime;
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await foreach (var e in _services.GetRequiredService<ResourceNotificationService>().WatchAsync(stopping).ConfigureAwait(false))
                await HostTask.TryAsync(_services, Name, () => ShowAsync(e)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The application stops.
        }
        await _view.CloseAsync().ConfigureAwait(false);
        if (_outcome is { EndsHost: true, HasFailed: false }) _view.Line("Stopping.");
    }

    private async Task ShowAsync(ResourceEvent e)
    {
        if (ServiceConnections.IsDotnet(e.Resource)) ShowService(e.Resource, e.Snapshot);
        if (e.Resource is RocketMQClusterResource cluster) await ShowClusterAsync(cluster, e.Snapshot).ConfigureAwait(false);
        if (e.Resource is IRocketMQNode node) await ShowNodeAsync(node, e).ConfigureAwait(false);
    }

    private async Task ShowNodeAsync(IRocketMQNode node, ResourceEvent e)
    {
        if (e.Snapshot.State?.Text is not { Length: > 0 } text || text == NodeStates.Checking) return;
        if (NodeEnd.Correct(e.Snapshot) is not null)
        {
            // The corrected state arrives as the next event.
            await _services.GetRequiredService<ResourceNotificationService>()
                .PublishUpdateAsync(node, e.ResourceId, static s => NodeEnd.Correct(s) ?? s).ConfigureAwait(false);
            return;
        }

        var hasEnded = KnownResourceStates.TerminalStates.Contains(text);
        var state = hasEnded && e.Snapshot.ExitCode is { } code ? string.Create(CultureInfo.InvariantCulture, $"{text} (code {code})")
            : text == KnownResourceStates.Running && e.Snapshot.HealthStatus == HealthStatus.Healthy ? ReadyState
            // A node counts as unhealthy only after it was healthy once. Before that it is starting.
            : text == KnownResourceStates.Running && WasUp(_rows.GetValueOrDefault(node)) ? HealthOf(node, e.Snapshot)
            : text;
        var isBad = hasEnded || state is "Unhealthy" or NodeStates.Paused or NodeStates.Isolated;
        var row = new NodeRow(node.Name, node.Role, node.Address, state, isBad);
        var before = _rows.GetValueOrDefault(node);
        if (before == row) return;
        _rows[node] = row;
        // One line reports a node that a command has killed.
        var isKilled = isBad && _clusters.ContainsKey(node.Cluster) && node.Cluster.KilledByCommand.ContainsKey(node.Name);
        if (!isKilled && !(hasEnded && _lifetime.ApplicationStopping.IsCancellationRequested))
            _view.Show([.. _order.Where(_rows.ContainsKey).Select(n => _rows[n])], row);
        // A node that a command or the application stopped hasn't failed. A restarted container shows that only by exit code 0.
        var wasStopped =
            before?.State == KnownResourceStates.Stopping || (e.Snapshot.ExitCode == 0 && _clusters.GetValueOrDefault(node.Cluster));
        if (hasEnded && !wasStopped) await ShowEndAsync(node, e, state).ConfigureAwait(false);
    }

    /// <summary>Asks the probes, because an event can be older than the readiness of the cluster.</summary>
    private static string HealthOf(IRocketMQNode node, CustomResourceSnapshot snapshot)
    {
        var usersChecks = snapshot.HealthReports.Where(report => report.Name != ClusterReadiness.KeyOf(node));
        if (usersChecks.Any(static report => report.Status != HealthStatus.Healthy)) return nameof(HealthStatus.Unhealthy);
        var own = ClusterReadiness.Of(node.Cluster).HealthOf(node).Status;
        return own == HealthStatus.Healthy ? ReadyState : own.ToString();
    }

    private static bool WasUp(NodeRow? before) =>
        before?.State is ReadyState or "Unhealthy" or "Degraded" or NodeStates.Paused or NodeStates.Isolated;

    private async Task ShowEndAsync(IRocketMQNode node, ResourceEvent e, string state)
    {
        if (_lifetime.ApplicationStopping.IsCancellationRequested) return;
        if (node.Cluster.Refusals.TryGetValue(node.Name, out var refusal))
        {
            // A problem of the whole cluster is printed once, not for each node.
            var isOwn = ClusterBuilder.Of(node.Cluster).Problem is null && !ClusterLife.Of(node.Cluster).HasFailed;
            if (_refusals.Add((node.Cluster, refusal)) && isOwn)
                node.Cluster.Notices.Outage(node, $"{node.Name} can't start: {refusal}");
            return;
        }

        var wasReady = _clusters.GetValueOrDefault(node.Cluster);
        if (wasReady && node.Cluster.KilledByCommand.ContainsKey(node.Name))
        {
            node.Cluster.Notices.Say($"{node.Name} is {NodeStates.KilledByCommand}");
            return;
        }

        // A killed process logs no cause. Its last lines on standard error are only the JVM's warnings.
        var tellsCause = e.Snapshot.ExitCode is null or <= NodeEnd.ByASignal;
        var lines = await ReadLogAsync(e.ResourceId, tellsCause).ConfigureAwait(false);
        if (!wasReady) await _view.CloseAsync().ConfigureAwait(false);
        var cause = tellsCause ? lines.FindLast(IsCause).Content : null;
        var when = wasReady ? "" : " before the cluster was ready";
        node.Cluster.Notices.Outage(node, $"{node.Name} failed: {state}{when}{(cause is null ? "" : ": " + cause)}");
        foreach (var line in lines.TakeLast(LastLines)) _view.Line($"  {node.Name} | {line.Content}");
        if (wasReady) return;
        foreach (var line in ClusterDoctor.Suspect(node)) _view.Line(line);
        if (!_outcome.EndsHost) return;
        _outcome.Fail();
        // Aspire takes an application that is stopped during its start for one that failed to start, and logs a stack.
        using var started = CancellationTokenSource.CreateLinkedTokenSource(_lifetime.ApplicationStarted, _lifetime.ApplicationStopping);
        await Task.Delay(Timeout.InfiniteTimeSpan, started.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _lifetime.StopApplication();
    }

    private async Task ShowClusterAsync(RocketMQClusterResource cluster, CustomResourceSnapshot snapshot)
    {
        var isReady = snapshot.HealthStatus == HealthStatus.Healthy;
        if (isReady && ClusterReadiness.Of(cluster).IsReady) cluster.Notices.EndOutage();
        if (isReady && _clusters.TryAdd(cluster, true))
        {
            var elapsed = DateTime.Now - _began;
            CatchUp(cluster);
            if (_order.TrueForAll(node => _clusters.ContainsKey(node.Cluster))) await _view.CloseAsync().ConfigureAwait(false);
            var kept = cluster.IsDataTemporary ? "removed at the end" : "kept";
            cluster.Notices.Say(
                cluster.Existing is not null ? ExistingCluster.FirstLine(cluster) : string.Create(
                    CultureInfo.InvariantCulture,
                    $"{cluster.Name} is ready in {elapsed.TotalSeconds:0.00} s; name servers: {cluster.Topology?.NameServerList}; store: "
                        + $"{cluster.DataPath} ({kept})"
                )
            );
            if (cluster.Existing is null && ClusterBuilder.Of(cluster).IsDisplaced)
                cluster.Notices.Say($"{cluster.Name} has moved to free ports, because another cluster on this machine has the usual ones");
            if (cluster.Existing is null) await new ClusterTimeline(cluster, _services).StartAsync().ConfigureAwait(false);
            if (_outcome.EndsHost && cluster.Topology is { } topology) ShowNextStep(cluster, topology.NameServerList);
        }
        else if (isReady && cluster.KilledByCommand.IsEmpty && _lost.Contains(cluster))
        {
            _lost.Remove(cluster);
            // The next outage is reported even when its cause is the same.
            _hint = ("", HintInterval);
            cluster.Notices.Say($"{cluster.Name} is ready again");
        }
        else if (
            !isReady
            && snapshot.State?.Text == KnownResourceStates.Running
            && snapshot.HealthReports.FirstOrDefault(r => r.Description is { Length: > 0 })?.Description is { } missing
            && !IsOnlyKilled(cluster)
            && IsWorthALine(missing)
        )
        {
            var wasReady = _clusters.ContainsKey(cluster);
            if (wasReady) _lost.Add(cluster);
            else await _view.CloseAsync().ConfigureAwait(false);
            // The answers of starting nodes recommend remedies that a slow start doesn't need. The doctor reports a start that fails.
            var readiness = ClusterReadiness.Of(cluster);
            // The name servers miss each node that is late itself.
            var late = cluster.Nodes.Where(node => readiness.StatusOf(node).Own is not null).ToList();
            var waiting = (late.Count > 0 ? late : cluster.Nodes.Where(node => readiness.StatusOf(node).Whole is not null))
                .Select(static node => node.Name);
            var state = snapshot.HealthStatus == HealthStatus.Degraded ? "is degraded" : "is not ready";
            var reason = wasReady || !waiting.Any() ? missing : "waiting for " + string.Join(", ", waiting);
            // A user who has killed a node by a command needs no notification of it.
            if (cluster.KilledByCommand.IsEmpty) cluster.Notices.Outage(cluster, $"{cluster.Name} {state}: {reason}");
            else cluster.Notices.Say($"{cluster.Name} {state}: {reason}");
        }
    }

    /// <summary>Whether the cluster works on without the nodes that the user has killed. The reporter has named each of them.</summary>
    private bool IsOnlyKilled(RocketMQClusterResource cluster)
    {
        var others = cluster.Nodes.Where(node => !cluster.KilledByCommand.ContainsKey(node.Name));
        var readiness = ClusterReadiness.Of(cluster);
        if (cluster.KilledByCommand.IsEmpty || !_clusters.ContainsKey(cluster)) return false;
        _lost.Add(cluster);
        var mayWork = readiness.CanStore || others.Any(node => readiness.BrokerOf(node) is { HasElectedMaster: true });
        return mayWork && others.All(node => readiness.StatusOf(node).Own is null);
    }

    private void ShowNextStep(RocketMQClusterResource cluster, string nameServers)
    {
        // The sample has no account.
        var sample = cluster.Account is null ? NextStep.SampleOf(Assembly.GetEntryAssembly()) : null;
        _view.Line(Environment.NewLine + NextStep.Text(nameServers, cluster.ConsoleUrl, sample) + Environment.NewLine);
    }

    /// <summary>Allows a new problem every ten seconds. The pause doubles each time that the same problem repeats.</summary>
    private bool IsWorthALine(string missing)
    {
        // A replica's lag is another number at each look.
        missing = Bytes().Replace(missing, "");
        var isNews = missing != _hint.Missing;
        if (_sinceHint.Elapsed <= (isNews ? HintInterval : _hint.Pause)) return false;
        _hint = (missing, isNews ? HintInterval * 2 : _hint.Pause * 2);
        _sinceHint.Restart();
        return true;
    }

    /// <summary>Prints a line when a service becomes ready, and when it ends unexpectedly.</summary>
    private void ShowService(IResource project, CustomResourceSnapshot snapshot)
    {
        if (snapshot.State?.Text is not { Length: > 0 } text) return;
        var hasEnded = KnownResourceStates.TerminalStates.Contains(text);
        var before = _projects.GetValueOrDefault(project);
        // A service is reported ready once per start, because its health changes often while a test injects faults.
        var state =
            text == KnownResourceStates.Running && (before == ReadyState || snapshot.HealthStatus == HealthStatus.Healthy)
                ? ReadyState
                : text;
        if (state == before) return;
        _projects[project] = state;
        if (state == ReadyState)
        {
            // A worker has no address.
            var addresses = string.Join(' ', snapshot.Urls.Where(static u => !u.IsInternal).Select(static u => u.Url));
            _view.Line($"{project.Name} is ready{(addresses.Length > 0 ? ": " + addresses : "")}");
        }
        else if (hasEnded && before != KnownResourceStates.Stopping && !_lifetime.ApplicationStopping.IsCancellationRequested)
        {
            var code = snapshot.ExitCode is { } exitCode ? string.Create(CultureInfo.InvariantCulture, $" (code {exitCode})") : "";
            _view.Line($"{project.Name} ended: {text}{code}{(snapshot.ExitCode is null or 0 ? "" : "; see its log in the dashboard")}");
        }
    }

    /// <summary>Marks all nodes as ready. Their health checks report later than the cluster's, and the table closes now.</summary>
    private void CatchUp(RocketMQClusterResource cluster)
    {
        foreach (var node in cluster.Nodes)
        {
            if (_rows.GetValueOrDefault(node) is not { } row || row.State == ReadyState || row.IsBad) continue;
            _rows[node] = row with { State = ReadyState };
            _view.Show([.. _order.Where(_rows.ContainsKey).Select(n => _rows[n])], _rows[node]);
        }
    }

    /// <summary>Whether this is one of the general lines that a JVM prints after the real cause of a failed start.</summary>
    private static bool IsFarewell(string line) =>
        line.StartsWith("Error: Could not create the Java Virtual Machine", StringComparison.Ordinal)
        || line.StartsWith("Error: A fatal exception has occurred", StringComparison.Ordinal);

    /// <summary>Reads the node's log as far as Aspire has kept it.</summary>
    private async Task<List<LogLine>> ReadLogAsync(string resourceId, bool tellsCause)
    {
        var lines = new List<LogLine>();
        using var quiet = new CancellationTokenSource(FirstLog);
        try
        {
            await foreach (
                var batch in _services
                    .GetRequiredService<ResourceLoggerService>()
                    .WatchAsync(resourceId)
                    .WithCancellation(quiet.Token)
                    .ConfigureAwait(false)
            )
            {
                lines.AddRange(batch.Select(static line => line with { Content = TimeOfAspire().Replace(line.Content, "") }));
                // On a busy machine the control plane hands over the node's own lines long after its first one.
                quiet.CancelAfter(tellsCause && !lines.Exists(IsCause) ? LateLog : QuietLog);
            }
        }
        catch (OperationCanceledException)
        {
            // Nothing more comes.
        }
        return lines;
    }

    private static bool IsCause(LogLine line) => line.IsErrorMessage && !IsFarewell(line.Content);

    /// <summary>The timestamp that Aspire adds to each log line. The nodes print their own.</summary>
    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT[\d:.]+Z ")]
    private static partial Regex TimeOfAspire();

    [GeneratedRegex(@"\d+ bytes")]
    private static partial Regex Bytes();
}
