using System.Collections.Concurrent;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Hosting.Topology;

namespace RocketAspire.Hosting.Readiness;

/// <summary>A master or leader that takes messages.</summary>
/// <param name="Epoch">See <see cref="NodeStatus.Epoch"/>.</param>
internal sealed record LiveMaster(string Group, string Node, string Address, int Epoch);

/// <summary>Runs the <see cref="ClusterProbes"/> for as long as the AppHost runs, and derives health and roles from them.</summary>
internal sealed class ClusterReadiness : IResourceAnnotation
{
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(2);

    /// <summary>The pause between the checks of a node whose role can change.</summary>
    private static readonly TimeSpan SteadyWithElections = TimeSpan.FromMilliseconds(500);

    private readonly RocketMQClusterResource _cluster;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly Dictionary<string, NodeReadiness> _nodes = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _firstReady = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<IRocketMQNode, string> _impaired = [];
    private readonly ConcurrentDictionary<string, CurrentHealth> _checks = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<IRocketMQNode, bool> _fullDisks = [];
    private readonly ReplicaWatch _replicas;
    private ExistingProbe? _existing;

    private ClusterReadiness(RocketMQClusterResource cluster)
    {
        _cluster = cluster;
        _replicas = new(group => Masters.FirstOrDefault(master => master.Group == group)?.Node, _time);
    }

    /// <summary>Raised when the status of a node has changed.</summary>
    public event Action? Changed;

    /// <summary>Completes when the control plane starts the first node.</summary>
    public Task Started => _started.Task;

    public bool IsReady => _existing is null
        ? _cluster.Nodes.Count > 0 && _impaired.IsEmpty
            && _cluster.Nodes.All(node => StatusOf(node).Whole is null && WhyBehind(node) is null)
        : _existing.Problem is null;

    /// <summary>Completes when all nodes are ready at the same time, or when a master of an existing cluster answers.</summary>
    public Task FirstReady => _firstReady.Task;

    public bool WasReady => FirstReady.IsCompleted;

    /// <summary>Whether Aspire has called the cluster ready, which it does up to a second after the probes.</summary>
    public bool WasAnnounced { get; private set; }

    /// <summary>Whether clients find a broker that takes messages.</summary>
    public bool CanStore => Masters.Any() && (_existing is not null || NameServers.Any());

    public bool HasAllMasters => _existing is null
        ? Masters.Count() == _cluster.Topology?.Brokers.DistinctBy(static broker => broker.BrokerName).Count()
        : IsReady;

    /// <summary>The addresses of the name servers that answer.</summary>
    public IEnumerable<string> NameServers =>
        _cluster.Nodes.Where(node => node.IsNameServer && StatusOf(node).Own is null).Select(static node => node.Address);

    public IEnumerable<LiveMaster> Masters => _existing?.Masters ?? (
        from node in _cluster.Nodes
        let broker = BrokerOf(node)
        let status = StatusOf(node)
        where broker is not null && status.Own is null && (broker.IsMaster || status.Leads)
        select new LiveMaster(broker.BrokerName, node.Name, node.Address, status.Epoch));

    public static string KeyOf(IResource resource) => resource.Name + "_ready";

    public static ClusterReadiness Of(RocketMQClusterResource cluster) => cluster.Annotations.OfType<ClusterReadiness>().Single();

    public static void Attach(IResourceBuilder<RocketMQClusterResource> cluster)
    {
        var readiness = new ClusterReadiness(cluster.Resource);
        var app = cluster.ApplicationBuilder;
        app.Services.AddHealthChecks();
        // Read when the application is built: the nodes are known by then.
        app.Services.Configure<HealthCheckServiceOptions>(readiness.Register);
        cluster.WithAnnotation(readiness).WithHealthCheck(KeyOf(cluster.Resource));
        app.Eventing.Subscribe<BeforeStartEvent>(readiness.StartAsync);
        app.Eventing.Subscribe<BeforeResourceStartedEvent>(readiness.BeginAsync);
        app.Eventing.Subscribe<ResourceReadyEvent>(cluster.Resource, (_, _) => Task.FromResult(readiness.WasAnnounced = true));
    }

    /// <summary>Null for a check that the AppHost has added.</summary>
    public CurrentHealth? CheckOf(string key) => _checks.GetValueOrDefault(key);

    public void AddCheck(HealthCheckServiceOptions options, IResource resource, CurrentHealth check) =>
        options.Registrations.Add(new(KeyOf(resource), _checks[KeyOf(resource)] = check, failureStatus: null, ["rocketmq"]));

    public NodeStatus StatusOf(IRocketMQNode node) => Of(node).Status;

    /// <summary>The bytes of its leader's log that a replica lacks; 0 for the leader, and null while it is unknown.</summary>
    public long? LagOf(IRocketMQNode node) => StatusOf(node).Answers ? _replicas.LagOf(node.Name) : null;

    /// <summary>Null for a name server.</summary>
    public BrokerNode? BrokerOf(IRocketMQNode node) => _cluster.Topology?.Brokers.FirstOrDefault(b => b.Address == node.Address);

    /// <summary>Whether a replica of a group without a leader is isolated, or was away when its group last lost a node.</summary>
    public bool MayLackMessages(IRocketMQNode replica)
    {
        var lost = _cluster.Nodes.Where(node => BrokerOf(node)?.BrokerName == BrokerOf(replica)!.BrokerName && !StatusOf(node).Answers);
        return _impaired.ContainsKey(replica) || Of(replica).WentOrCameAt > lost.Select(node => Of(node).WentOrCameAt).Append(0).Max();
    }

    /// <summary>Connects with the account and the TLS mode of the probes.</summary>
    public RocketMQConnection Connect(TimeSpan? requestTimeout = null)
    {
        var options = _existing?.Options
            ?? ProbeConnection.Options(_cluster.Topology!, ProbeAccount.Of(_cluster.Topology!, _cluster.DataPath)?.Credentials, _time);
        return new(options with { RequestTimeout = requestTimeout ?? options.RequestTimeout });
    }

    /// <inheritdoc cref="NodeReadiness.SetDown"/>
    public void SetDown(IRocketMQNode node, string? reason)
    {
        if (!Of(node).SetDown(reason)) return;
        _replicas.Forget(node.Name);
        AskNameServersAgain();
    }

    /// <summary>Records the injected fault, which the node itself notices only at its next write.</summary>
    public void SetFullDisk(IRocketMQNode node, bool isFull) => _fullDisks[node] = isFull;

    /// <summary>Records a fault under which the node may go on working. It counts for health, but not for the node's role.</summary>
    public void SetImpaired(IRocketMQNode node, string? reason)
    {
        if (reason is not null) _impaired[node] = reason;
        else if (_impaired.TryRemove(node, out _)) OnChanged();
    }

    /// <summary>The fault of <see cref="SetImpaired"/>; null without one.</summary>
    public string? ImpairmentOf(IRocketMQNode node) => _impaired.GetValueOrDefault(node);

    /// <inheritdoc cref="NodeReadiness.AskAgainAsync"/>
    public Task AskAgainAsync(IRocketMQNode node, CancellationToken cancellationToken) => Of(node).AskAgainAsync(cancellationToken);

    /// <summary>A cluster that has been ready and still stores messages is degraded while a node is missing.</summary>
    public HealthCheckResult Health()
    {
        if (ProblemsOf(_cluster.Nodes) is not { } problems) return HealthCheckResult.Healthy();
        return WasReady && CanStore ? HealthCheckResult.Degraded(problems) : HealthCheckResult.Unhealthy(problems);
    }

    /// <summary>For a topic or group that is in place. Aspire adds the health of the cluster to its own. Null while all is well.</summary>
    public string? StillWorks() => Health().Status == HealthStatus.Degraded
        ? $"still works on {string.Join(", ", Masters.Select(static master => master.Node))}"
        : null;

    /// <summary>What is wrong with these nodes, in one line; null when nothing is.</summary>
    public string? ProblemsOf(IEnumerable<IRocketMQNode> nodes)
    {
        if (_existing is not null) return _existing.Problem;
        if (_cluster.Nodes.Count == 0) return "has no nodes";
        var all = nodes.Select(node => (Node: node, Status: StatusOf(node))).ToList();
        var broken = all.Select(n => (n.Node.Name, Text: Reason(n.Node, n.Status))).Where(static n => n.Text is not null).ToList();
        // The name servers miss each broken node, which would only repeat it.
        var problems = broken.Count > 0 ? broken : [.. all.Select(static n => (n.Node.Name, Text: n.Status.Whole))];
        var lines = problems.Where(static p => p.Text is not null).GroupBy(static p => p.Text, static p => p.Name)
            .Select(static same => $"{string.Join(", ", same)}: {same.Key}").ToList();
        return lines.Count == 0 ? null : string.Join("; ", lines);
    }

    private void Register(HealthCheckServiceOptions options)
    {
        foreach (var node in _cluster.Nodes) AddCheck(options, node, new(() => HealthOf(node), () => !StatusOf(node).WasReady));
        AddCheck(options, _cluster, new(Health, () => !WasReady));
    }

    /// <summary>A replica that answers and doesn't keep up is degraded.</summary>
    public HealthCheckResult HealthOf(IRocketMQNode node)
    {
        if (Reason(node, StatusOf(node)) is not { } reason) return HealthCheckResult.Healthy();
        var isOnlyBehind = WhyBehind(node) is not null && !_impaired.ContainsKey(node);
        return new(isOnlyBehind ? HealthStatus.Degraded : HealthStatus.Unhealthy, $"{node.Name}: {reason}");
    }

    /// <summary>Null during the first start, because services needn't wait until a replica has copied kept data.</summary>
    private string? WhyBehind(IRocketMQNode node)
    {
        var status = StatusOf(node);
        if (!WasAnnounced || !status.Answers || status is { Leads: true, Own: null }) return null;
        var isFull = _fullDisks.GetValueOrDefault(node) && BrokerOf(node) is { IsMaster: false };
        return isFull ? "stores nothing: " + _cluster.Faults.GetValueOrDefault(node.Name) : _replicas.WhyBehind(node.Name);
    }

    private string? Reason(IRocketMQNode node, NodeStatus status) =>
        status.Own is null ? ImpairmentOf(node) ?? WhyBehind(node)
        // A probe may miss the node before the control plane reports its end.
        : _cluster.KilledByCommand.ContainsKey(node.Name) ? NodeStates.KilledByCommand
        : _cluster.Refusals.GetValueOrDefault(node.Name) ?? _cluster.Faults.GetValueOrDefault(node.Name, status.Own);

    private NodeReadiness Of(IRocketMQNode node)
    {
        lock (_nodes)
        {
            if (_nodes.TryGetValue(node.Name, out var readiness)) return readiness;
            return _nodes[node.Name] = new(BrokerOf(node) is { HasElectedMaster: true } ? SteadyWithElections : Steady, OnChanged, _time);
        }
    }

    private void OnChanged()
    {
        if (!WasReady && (_existing is null ? IsReady : CanStore)) _firstReady.TrySetResult();
        Changed?.Invoke();
    }

    private void AskNameServersAgain()
    {
        foreach (var node in _cluster.Nodes.Where(static n => n.IsNameServer)) Of(node).Forget(isItself: false);
    }

    /// <summary>
    /// A node starts: it is not ready because its last process was, nor do name servers know it because they knew that one.
    /// </summary>
    private Task BeginAsync(BeforeResourceStartedEvent e, CancellationToken cancellationToken)
    {
        if (e.Resource is not IRocketMQNode node || node.Cluster != _cluster) return Task.CompletedTask;
        _started.TrySetResult();
        Of(node).Forget();
        AskNameServersAgain();
        return Task.CompletedTask;
    }

    private Task StartAsync(BeforeStartEvent e, CancellationToken cancellationToken)
    {
        // The nodes of such a cluster don't start.
        if (ClusterBuilder.Of(_cluster).Problem is not null) return Task.CompletedTask;
        if (_cluster.Existing is { } existing)
        {
            _existing = new(existing, OnChanged);
            _started.SetResult();
        }

        HostTask.Start(e.Services, "the check of the nodes", _existing is null ? RunAsync : _existing.RunAsync);
        return Task.CompletedTask;
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        var topology = _cluster.Topology!;
        // Until the control plane starts the first node no node could answer.
        await Started.WaitAsync(stopping).ConfigureAwait(false);
        var connection = Connect();
        var probes = new ClusterProbes(topology, connection, ProbeAccount.Of(topology, _cluster.DataPath));
        await using (probes.ConfigureAwait(false))
            await Task.WhenAll(_cluster.Nodes.Select(WatchAsync)).ConfigureAwait(false);

        // The cluster's resources are in the order of the topology: name servers, then brokers.
        Task WatchAsync(IRocketMQNode node, int index)
        {
            Func<bool>? hasNetwork = node is RocketMQContainerResource ? () => LocalNetwork.Has(node.Address) : null;
            if (BrokerOf(node) is not { } broker) return Of(node).RunAsync(probes.Of(topology.NameServers[index], hasNetwork), stopping);
            var hasReplicas = topology.Brokers.Count(other => other.BrokerName == broker.BrokerName) > 1;
            if (!hasReplicas) return Of(node).RunAsync(probes.Of(broker, hasNetwork), stopping);
            var check = new MessageCheck(connection, broker.BrokerName, (runtime, at) => _replicas.Note(node.Name, broker, runtime, at));
            return Task.WhenAll(
                Of(node).RunAsync(probes.Of(broker, hasNetwork, check), stopping),
                _replicas.PollAsync(node.Name, broker, connection, MayAsk, stopping));

            bool MayAsk() => WasAnnounced && StatusOf(node).Answers && hasNetwork?.Invoke() != false;
        }
    }
}
