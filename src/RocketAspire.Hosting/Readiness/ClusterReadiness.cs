using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Client;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Hosting.Nodes;

namespace RocketAspire.Hosting.Readiness;

internal sealed record LiveMaster(string Group, string Node, string Address, int Epoch);

/// <summary>
/// Derives the health of a cluster and its nodes from each node's <see cref="NodeState"/>. These results are the health reports that
/// Aspire shows.
/// </summary>
/// <remarks>A name server stays healthy when it lacks a broker; the cluster doesn't.</remarks>
internal sealed class ClusterReadiness : IResourceAnnotation
{
    private readonly RocketMQClusterResource _cluster;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _firstReady = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ExistingProbe? _existing;
    private volatile string? _awaited = "the declared topics and groups don't exist yet";

    public ClusterReadiness(RocketMQClusterResource cluster)
    {
        _cluster = cluster;
        cluster.NodeStates.Changed += OnChanged;
    }

    /// <summary>Raised when the state of a node, or the answer of an existing cluster, has changed.</summary>
    public event Action? Changed;

    /// <summary>Completes when the control plane starts the first node.</summary>
    public Task Started => _started.Task;

    /// <summary>Completes when all nodes are ready at the same time, or when a master of an existing cluster answers.</summary>
    public Task FirstReady => _firstReady.Task;

    public bool WasReady => FirstReady.IsCompleted;

    /// <summary>
    /// Whether the masters have yet to get the declared topics and groups for the first time. The AppHost creates nothing on an existing
    /// cluster.
    /// </summary>
    public bool AwaitsDeclarations => _awaited is not null && _cluster.Declared.Count > 0 && _cluster.Existing is null;

    public bool WasReadyWithDeclarations => WasReady && !AwaitsDeclarations;

    /// <summary>Whether Aspire has called the cluster ready, which it does up to a second after the probes.</summary>
    public bool WasAnnounced { get; private set; }

    public bool IsReady
    {
        get
        {
            if (_existing is not null) return _existing.Problem is null;
            return _cluster.Nodes.Count > 0 && _cluster.Nodes.All(IsNodeReady);
        }
    }

    /// <summary>Whether clients find a broker that takes messages.</summary>
    public bool CanStore => Masters.Any() && (_existing is not null || NameServers.Any());

    public bool HasAllMasters => _existing is null ? AreOfAllGroups(Masters) : IsReady;

    public IEnumerable<string> NameServers =>
        _cluster.Nodes.Where(static node => node.IsNameServer && node.State.IsWell).Select(static node => node.Address);

    public IEnumerable<LiveMaster> Masters => _existing?.Masters ?? OwnMasters();

    public static ClusterReadiness Of(RocketMQClusterResource cluster) => cluster.Annotations.OfType<ClusterReadiness>().Single();

    /// <summary>Whether a replica of a group without a leader is isolated, or was away when its group last lost a node.</summary>
    public static bool MayLackMessages(IRocketMQNode replica)
    {
        if (replica.State.IsIsolated) return true;
        var lastLoss = 0L;
        foreach (var node in new GroupNodes(replica.Cluster, replica.Broker!.BrokerName).All)
        {
            var state = node.State;
            if (!state.Probe.Answers) lastLoss = Math.Max(lastLoss, state.WentOrCameAt);
        }

        return replica.State.WentOrCameAt > lastLoss;
    }

    public bool AreOfAllGroups(IEnumerable<LiveMaster> masters) =>
        masters.Count() == _cluster.Topology?.Brokers.DistinctBy(static broker => broker.BrokerName).Count();

    /// <summary>Call it when the nodes are known.</summary>
    public void AddHealthChecks(HealthCheckServiceOptions options)
    {
        foreach (var node in _cluster.Nodes)
            _cluster.HealthChecks.Add(options, node, new(() => HealthOf(node), isStarting: () => !node.State.Probe.WasWell));
        _cluster.HealthChecks.Add(options, _cluster, new(Health, isStarting: () => !WasReadyWithDeclarations));
    }

    /// <summary>A paused, ended or isolated node is unhealthy. A replica that answers and doesn't keep up is degraded.</summary>
    public HealthCheckResult HealthOf(IRocketMQNode node)
    {
        var state = node.State;
        if (ProblemOf(node, state) is not { } problem) return HealthCheckResult.Healthy();
        var isOnlyBehind = WhyBehind(node, state) is not null && !state.IsIsolated;
        return new(isOnlyBehind ? HealthStatus.Degraded : HealthStatus.Unhealthy, $"{node.Name}: {problem}");
    }

    /// <summary>A cluster that has been ready and still stores messages is degraded while a node is missing.</summary>
    public HealthCheckResult Health()
    {
        var problems = ProblemsOf(_cluster.Nodes);
        if (AwaitsDeclarations) return HealthCheckResult.Unhealthy(problems ?? _awaited);
        if (problems is null) return HealthCheckResult.Healthy();
        return WasReady && CanStore ? HealthCheckResult.Degraded(problems) : HealthCheckResult.Unhealthy(problems);
    }

    /// <summary>For a topic or group that is in place. Aspire adds the health of the cluster to its own. Null while all is well.</summary>
    public string? StillWorks()
    {
        if (Health().Status != HealthStatus.Degraded) return null;
        return $"still works on {string.Join(", ", Masters.Select(static master => master.Node))}";
    }

    /// <summary>What is wrong with these nodes, in one line; null when nothing is.</summary>
    public string? ProblemsOf(IEnumerable<IRocketMQNode> nodes)
    {
        if (_existing is not null) return _existing.Problem;
        if (_cluster.Nodes.Count == 0) return "has no nodes";
        var states = nodes.Select(static node => (node, node.State)).ToList();
        // The name servers miss each broken node, which would only repeat it.
        return Describe(states, ProblemOf) ?? Describe(states, static (_, state) => state.Probe.ClusterProblem);
    }

    /// <summary>Connects with the account and the TLS mode of the probes.</summary>
    public RocketMQConnection Connect(TimeSpan? requestTimeout = null)
    {
        var options = _existing?.Options ?? OwnOptions();
        return new(options with { RequestTimeout = requestTimeout ?? options.RequestTimeout });
    }

    public void NoteNodeStart() => _started.TrySetResult();

    /// <param name="awaited">Why a declared topic or group isn't in place yet; null when none is left to create.</param>
    public void NoteDeclarations(string? awaited)
    {
        _awaited = awaited;
        if (awaited is null) Changed?.Invoke();
    }

    public void NoteReadyEvent() => WasAnnounced = true;

    /// <summary>Takes the health from the returned probe, because such a cluster has no nodes here.</summary>
    public ExistingProbe Follow(ExistingCluster existing)
    {
        _existing = new(existing, OnChanged);
        _started.SetResult();
        return _existing;
    }

    /// <summary>Names nodes with the same problem together.</summary>
    private static string? Describe(List<(IRocketMQNode Node, NodeState State)> nodes, Func<IRocketMQNode, NodeState, string?> problemOf)
    {
        List<string> lines = [];
        foreach (var same in nodes.GroupBy(one => problemOf(one.Node, one.State), static one => one.Node.Name))
        {
            if (same.Key is not null) lines.Add($"{string.Join(", ", same)}: {same.Key}");
        }

        return lines.Count == 0 ? null : string.Join("; ", lines);
    }

    private string? ProblemOf(IRocketMQNode node, NodeState state) => state.Problem ?? state.Isolation ?? WhyBehind(node, state);

    private string? WhyBehind(IRocketMQNode node, NodeState state)
    {
        // Services needn't wait during the first start until a replica has copied kept data.
        if (!WasAnnounced || !state.Probe.Answers) return null;
        if (state.Probe.Leads && state.IsWell) return null;
        // The replica itself notices the fault only at its next write.
        var isFullReplica = state.Faults.HasFullDisk && node.Broker?.IsMaster == false;
        return isFullReplica ? "stores nothing: " + state.Fault : state.Lag?.WhyBehind;
    }

    private bool IsNodeReady(IRocketMQNode node)
    {
        var state = node.State;
        return state.Probe.ClusterProblem is null && !state.IsIsolated && WhyBehind(node, state) is null;
    }

    private IEnumerable<LiveMaster> OwnMasters()
    {
        foreach (var node in _cluster.Nodes)
        {
            var (state, broker) = (node.State, node.Broker);
            if (broker is null || !state.TakesMessages(broker)) continue;
            yield return new(broker.BrokerName, node.Name, node.Address, state.Epoch);
        }
    }

    private RocketMQClientOptions OwnOptions()
    {
        var topology = _cluster.Topology!;
        return ProbeConnection.Options(topology, ProbeAccount.Of(topology, _cluster.DataPath)?.Credentials, TimeProvider.System);
    }

    private void OnChanged()
    {
        if (!WasReady && CountsAsStarted()) _firstReady.TrySetResult();
        Changed?.Invoke();

        bool CountsAsStarted() => _existing is null ? IsReady : CanStore;
    }
}
