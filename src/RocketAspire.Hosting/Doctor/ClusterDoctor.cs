using System.Globalization;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Checks;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Engines;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Standalone;

namespace RocketAspire.Hosting.Doctor;

/// <summary>
/// Examines the clusters of an AppHost. With <c>--doctor</c> it examines each cluster when that is ready or its time is up, and then
/// stops the application. Otherwise it examines only a cluster that isn't ready in time, once.
/// </summary>
internal sealed class ClusterDoctor(IServiceProvider services, bool isAsked)
{
    private const string Readiness = "ready";

    private static readonly TimeSpan ControlPlaneLimit = TimeSpan.FromMinutes(2);

    private readonly TimeProvider _time = TimeProvider.System;

    /// <param name="isAsked">Whether the user wants the examination and nothing else.</param>
    public static void Start(DistributedApplicationModel model, IServiceProvider services, bool isAsked)
    {
        // Only this thread may read the model now: the next subscribers add resources, such as Aspire's dashboard.
        RocketMQClusterResource[] clusters = [.. model.Resources.OfType<RocketMQClusterResource>().Where(StartsHere)];
        HostTask.Start(services, "the doctor", stopping => new ClusterDoctor(services, isAsked).RunAsync(clusters, stopping));

        static bool StartsHere(RocketMQClusterResource cluster) =>
            cluster.Existing is null && !cluster.HasAnnotationOfType<ExplicitStartupAnnotation>();
    }

    /// <summary>
    /// Lists problems of this machine that may have kept a node from starting. It asks no node, because others may still be starting.
    /// </summary>
    public static IEnumerable<string> Suspect(IRocketMQNode node)
    {
        var engine = ClusterBuilder.Of(node.Cluster).Engine;
        var topology = node.Cluster.Topology!;
        var broker = engine.StoresAreHere ? topology.Brokers.FirstOrDefault(b => b.Address == node.Address) : null;
        var facts = new ClusterFacts
        {
            NameServers = [],
            Brokers = broker is null ? [] : [new BrokerFacts(broker) { Store = StoreProbe.LookWhereItWouldBe(broker.StoreDirectory) }],
            Machine = MachineOf(topology, engine),
        };
        return StoreCheck
            .Examine(facts)
            .Concat(MemoryCheck.Examine(facts))
            .Where(static f => f.Severity != DoctorSeverity.Ok)
            .SelectMany(DoctorReport.Lines);
    }

    private async Task RunAsync(IReadOnlyList<RocketMQClusterResource> clusters, CancellationToken stopping)
    {
        var failed = await Task.WhenAll(clusters.Select(c => WatchAsync(c, stopping))).ConfigureAwait(false);
        if (!isAsked) return;
        if (failed.Any(static f => f)) services.GetRequiredService<ClusterOutcome>().Fail();
        services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
    }

    private async Task<bool> WatchAsync(RocketMQClusterResource cluster, CancellationToken stopping)
    {
        var engine = ClusterBuilder.Of(cluster).Engine;
        var ready = await ReadyAsync(cluster, ClusterBuilder.Of(cluster).ReadyLimit, stopping).ConfigureAwait(false);
        // A node that wasn't started has told its reason, and the checks would only find what follows from it.
        var isExplained = cluster.Nodes.Any(static node => node.State.Refusal is not null);
        var needsExamination = ready.Severity != DoctorSeverity.Ok && !isExplained;
        if (!isAsked && !needsExamination) return false;
        var findings = await Examination
            .RunAsync(ready, token => ExamineAsync(cluster, engine, ready, token), _time, stopping)
            .ConfigureAwait(false);
        // On a busy machine the cluster may have become ready during the examination.
        if (!isAsked && ClusterReadiness.Of(cluster).WasReady) return false;
        // One write keeps the report together while other threads print.
        cluster.Notices.Say(string.Join(Environment.NewLine, DoctorReport.Lines(findings, showsOk: isAsked).Select(l => l.TrimEnd())));
        return DoctorReport.HasFailed(findings);
    }

    private async Task<DoctorFinding> ReadyAsync(RocketMQClusterResource cluster, TimeSpan limit, CancellationToken stopping)
    {
        var notifications = services.GetRequiredService<ResourceNotificationService>();
        try
        {
            await StartedAsync(cluster, notifications, stopping).ConfigureAwait(false);
            await notifications
                .WaitForResourceAsync(cluster.Name, static e => e.Snapshot.HealthStatus == HealthStatus.Healthy, stopping)
                .WaitAsync(limit, _time, stopping)
                .ConfigureAwait(false);
            return DoctorFinding.Ok(Readiness, $"{cluster.Name}: a message went through each master");
        }
        catch (TimeoutException)
        {
            var missing = notifications.TryGetCurrentState(cluster.Name, out var e)
                ? e.Snapshot.HealthReports.FirstOrDefault(static r => r.Description is { Length: > 0 })?.Description
                : null;
            return DoctorFinding.Fail(
                Readiness,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{cluster.Name} is not ready after {limit.TotalSeconds:0} s: {missing ?? "its nodes have not answered yet"}"
                ),
                "look at what fails below, or at what those nodes log"
            );
        }
    }

    /// <summary>
    /// Waits for the first node's start. The cluster's time limit counts from there, because the control plane starts first.
    /// </summary>
    private async Task StartedAsync(RocketMQClusterResource cluster, ResourceNotificationService notifications, CancellationToken stopping)
    {
        var nodes = cluster.Nodes.Select(static n => n.Name).ToHashSet(StringComparer.Ordinal);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        // What the cluster itself waits for may take any time.
        if (!cluster.HasAnnotationOfType<WaitAnnotation>()) limit.CancelAfter(ControlPlaneLimit);
        try
        {
            await foreach (var e in notifications.WatchAsync(limit.Token).ConfigureAwait(false))
                if (nodes.Contains(e.Resource.Name) && ControlPlaneFeed.Read(e.Snapshot).Phase.WasStarted) return;
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            // The examination reports that no node was started.
        }
    }

    private async Task<IReadOnlyList<DoctorFinding>> ExamineAsync(
        RocketMQClusterResource cluster,
        NodeEngine engine,
        DoctorFinding ready,
        CancellationToken stopping
    )
    {
        var topology = cluster.Topology!;
        if (!cluster.Nodes.Any(static node => node.State.Phase.WasStarted))
        {
            const string NextStep = "see above what the AppHost waits for; the machine may be too busy for it";
            return [ready, DoctorFinding.Fail("start", "none of its nodes has been started yet", NextStep)];
        }
        if (cluster.Nodes.Any(static n => n is RocketMQContainerResource && !LocalNetwork.Has(n.Address)))
        {
            const string NextStep = "look at what the container engine says, and at the nodes' logs";
            var down = DoctorFinding.Fail("network", "the containers' network is not up: none of them runs", NextStep);
            return [ready, down, .. await engine.ExamineAsync(topology, stopping).ConfigureAwait(false)];
        }
        var connection = ProbeConnection.To(topology, ProbeAccount.Of(topology, cluster.DataPath)?.Credentials, _time);
        await using (connection.ConfigureAwait(false))
        {
            var facts = await new FactsCollector(connection, _time, cluster.Notices.Say)
                .CollectAsync(topology, engine.StoresAreHere, stopping)
                .ConfigureAwait(false);
            facts = facts with { Machine = MachineOf(topology, engine) };
            return [ready, .. DoctorChecks.Examine(facts), .. await engine.ExamineAsync(topology, stopping).ConfigureAwait(false)];
        }
    }

    private static MachineFacts MachineOf(ClusterTopology topology, NodeEngine engine)
    {
        var memory = new MachineMemory();
        var heaps = topology.NameServers.Select(_ => engine.HeapBytes(isDLedger: false))
            .Concat(topology.Brokers.Select(broker => engine.HeapBytes(broker.IsDLedger))).ToList();
        return new MachineFacts(memory.Total(), memory.Limit(), (long?)heaps.Average(), heaps.Count);
    }
}
