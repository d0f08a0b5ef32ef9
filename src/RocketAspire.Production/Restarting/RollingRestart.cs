using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Production.Targets;
using RocketAspire.Production.Verifying;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Restarts one node at a time, in the order of <see cref="NextNode"/>, and then the proxies. A node stops only while all others are in
/// sync. The command stores nothing: each node tells with which publish it runs, and a closed topic has a mark.
/// </summary>
internal sealed class RollingRestart(Deployment deployment, RocketMQClientOptions options, RestartSettings settings, Action<string> say)
{
    /// <summary>A node that starts or registers is out of step for a shorter time.</summary>
    private static readonly TimeSpan LongestSettling = TimeSpan.FromSeconds(45);

    private readonly RestartSteps _steps = new(deployment, options, settings, say);
    private readonly UnwatchedOutages _outages = new(say);
    private readonly StuckReplicas _stuck = new(deployment, settings.Limit, options.Time);
    private readonly HashSet<string> _keptLeaders = [];
    private readonly List<RecordedNode> _started = [];
    private readonly List<RecordedNode> _restarted = [];
    private bool _takesOnlyNamed;
    private bool _mayDropRetries;
    private long _began;

    /// <summary>The node that has restarted and has not caught up yet.</summary>
    private RecordedNode? _catchingUp;

    /// <summary>The node whose stop and start a program is running now.</summary>
    private RecordedNode? _restarting;

    /// <summary>The nodes that the user has named and that have not restarted and caught up yet.</summary>
    public List<string> Named { get; } = [];

    /// <summary>The nodes as they were at the beginning. A caller that has restarted some adds its earlier look.</summary>
    public List<RunningNode> Before { get; init; } = [];

    /// <summary>What is still wrong after the run has done all that was safe, each with its next step. The command must fail.</summary>
    public List<string> Unrepaired { get; } = [];

    /// <summary>How many nodes did not answer at the beginning.</summary>
    public int Started => _started.Count;

    /// <returns>The number of restarted name servers and brokers.</returns>
    /// <exception cref="ToolException">A step has failed; no later node was touched.</exception>
    public async Task<int> RunAsync(CancellationToken token)
    {
        _takesOnlyNamed = Named.Count > 0;
        try
        {
            await BeginAsync(token);
            await RestartNodesAsync(token);
            await _steps.Stop.AwaitConsumersAsync(token);
        }
        catch (Exception e) when (e is OperationCanceledException || FailureText.Of(e) is not null)
        {
            await _steps.CleanUpAsync(_restarting, token.IsCancellationRequested);
            // A program that the same Ctrl+C has ended is no failure.
            token.ThrowIfCancellationRequested();
            throw;
        }

        await _steps.Stop.FinishAsync(_steps.Wait);
        Unrepaired.AddRange(_steps.Unrepaired.Distinct());
        // A proxy may need the release or the secrets that a kept leader lacks.
        var areProxiesDue = _keptLeaders.Count == 0 && (!_takesOnlyNamed || Named.Contains(Deployment.ProxyName));
        if (areProxiesDue) await RenewProxiesAsync(token);
        Named.Clear();
        if (_mayDropRetries) await RepairRetriesAsync(token);
        return _restarted.Count;
    }

    /// <summary>What keeps the cluster from sparing a node. Missing offsets don't, because the restart copies them.</summary>
    private static async Task<List<ReplicationFault>> FaultsAsync(RunningCluster cluster, CancellationToken token)
    {
        var logs = await Task.WhenAll(cluster.ReplicaGroups.Select(new LogCheck(cluster.Connection, token).RunAsync));
        return [.. new NodeChecks(cluster).Faults, .. logs.SelectMany(static faults => faults)];
    }

    /// <summary>A node that refuses this command, or that would start with another store, ends the run before any node stops.</summary>
    public static void CheckNodes(RunningCluster cluster)
    {
        var failures = cluster.Nodes.Select(static one => one.Failure).OfType<ToolException>();
        var refusal = failures.FirstOrDefault(static failure => failure.ExitCode != ToolExit.Unreachable);
        if (refusal is not null) throw refusal;

        // Such a node runs, so it must not count as one that is down.
        if (cluster.Nodes.FirstOrDefault(static one => TlsTrust.IsRefusal(one.Failure?.Message ?? "")) is { } distrusted)
            throw new ToolException(ToolExit.Unreachable, $"{distrusted.Name}: {TlsTrust.Explain(distrusted.Failure!.Message)}");

        var otherStore = cluster.Nodes.Select(RecordChecks.WhyAnotherStore).OfType<string>().FirstOrDefault();
        if (otherStore is not null)
            throw new ToolException(ToolExit.Failed, otherStore + "; adopt the running cluster into a new folder with rocketmq adopt -n");
    }

    /// <summary>Reopens what a killed run has left, checks the deployment, and starts the silent nodes.</summary>
    private async Task BeginAsync(CancellationToken token)
    {
        var cluster = await RunningCluster.LookAsync(deployment, options, token);
        await using (cluster)
        {
            await _steps.Routes.WhyNotReopenedAsync(cluster, except: null, token);
            await deployment.PrepareAsync(token);
            CheckNodes(cluster);
            await FormerHosts.DemandGoneAsync(cluster, deployment.Record, token);
            await EmptyMasters.DemandNoneAsync(deployment, cluster, say, token);
            await _outages.ReadSlavesAsync(cluster, token);
            Before.AddRange(cluster.Nodes);

            // The nodes of a new group need each other, so all start before any is awaited.
            foreach (var node in cluster.Nodes.Where(static one => one.Failure is not null))
            {
                say($"{node.Name} doesn't answer, so it is started unless it runs");
                await deployment.StartAsync(node.Node, token);
                _started.Add(node.Node);
            }
        }

        _began = options.Time.GetTimestamp();
    }

    private async Task RestartNodesAsync(CancellationToken token)
    {
        while (true)
        {
            try
            {
                var node = await NextAsync(token);
                if (node is null) return;
                await RestartAsync(node, token);
                _catchingUp = node;
            }
            catch (KeptLeaderException e)
            {
                say(e.Message);
                _keptLeaders.Add(e.Leader);
                Unrepaired.Add($"{e.Message}; then run this command again");
            }
        }
    }

    private async Task RestartAsync(RecordedNode node, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        say($"restarting {node.Name}");
        _restarting = node;
        try
        {
            await deployment.RestartAsync(node, token);
        }
        catch (ToolException e) when (_steps.Routes.ClosedGroup is { } closed && closed == node.Group && HostsDeployment.IsStartedByHand(e))
        {
            // An exit would reopen the group, and the user would then stop the node while producers send to it.
            _restarting = null;
            say(e.Message);
            say($"{closed} stays closed; stop {node.Name} now, and this command starts it");
            await _steps.Wait.UntilAsync(() => deployment.WhyNotStartedAsync(node, token), node.Name, token);
        }
        catch (ToolException e) when (HostsDeployment.IsStartedByHand(e))
        {
            // The node still runs, so the cleanup has nothing to say about it.
            _restarting = null;
            throw;
        }

        _restarting = null;
        _steps.Routes.NoteRestart(node);
        _restarted.Add(node);
    }

    private async Task RepairRetriesAsync(CancellationToken token)
    {
        await using var cluster = await RunningCluster.LookAsync(deployment, options, token);
        Unrepaired.AddRange(await new RetryRepair(deployment, cluster, Before, say, token).RunAsync());
    }

    private async Task RenewProxiesAsync(CancellationToken token)
    {
        foreach (var proxy in deployment.Record.Proxies)
        {
            await deployment.RenewProxyAsync(proxy, _takesOnlyNamed, token);
            await _steps.Wait.UntilAsync(() => deployment.WhyNoProxyAsync(proxy, token), $"the proxy at {proxy}", token);
            say($"the proxy at {proxy} answers, with the files of this publish");
        }
    }

    /// <summary>Waits until the cluster and its clients can spare a node. The last look chooses it, because leaders change.</summary>
    /// <returns>Null when all nodes have restarted.</returns>
    private async Task<RecordedNode?> NextAsync(CancellationToken token)
    {
        while (true)
        {
            var look = await AwaitSyncAsync(token);
            if (look.State == LookState.Ready) return look.Next;
            if (look.State == LookState.Stuck)
            {
                say($"{look.Next!.Name} stays out of sync with its master, which only a restart ends");
                await RestartAsync(look.Next, token);
            }
            else
            {
                await _steps.Routes.AwaitPollsAsync(look.Next!.Name, look.ForClients, token);
            }
        }
    }

    /// <returns>The first look that isn't blocked.</returns>
    private async Task<Look> AwaitSyncAsync(CancellationToken token)
    {
        const string Subject = "the cluster";
        var rounds = _steps.Wait.Begin(Subject);
        while (true)
        {
            var look = await LookAndPrepareAsync(token);
            if (look.State != LookState.Blocked) return look;
            if (rounds.HasExpired) throw _steps.Wait.Expired(Subject, look.WhyNot);
            await rounds.PauseAsync(look.WhyNot, token);
        }
    }

    /// <summary>Confirms the last restart, chooses the next node, and prepares its stop. A blocked look is repeated as a whole.</summary>
    private async Task<Look> LookAndPrepareAsync(CancellationToken token)
    {
        await using var cluster = await RunningCluster.LookAsync(deployment, options, token);
        CheckRestarted(cluster);
        _mayDropRetries |= cluster.Groups.Any(RetryRepair.Concerns);
        foreach (var silent in cluster.Nodes.Where(static one => one is { Failure: not null, Node.IsNameServer: false }))
            await deployment.DemandNotRefusedAsync(silent.Node, token);
        await _outages.ReportAsync(cluster, token);
        await _steps.Stop.CheckStartAsync(cluster, token);

        var faults = await FaultsAsync(cluster, token);
        if (await _stuck.ChooseAsync(cluster, faults, token) is { } stuck) return Look.Stuck(stuck);
        var choice = NextNode.Choose(StateOf(cluster, faults));
        if (choice.Fault is { } index) return Look.Blocked(faults[index].Finding.Message);

        var notConnected = await TestMessage.WhyNotConnectedAsync(cluster, token);
        if (notConnected is not null) return Look.Blocked(notConnected);

        var notCaughtUp = await WhyNotCaughtUpAsync(cluster, token);
        if (notCaughtUp is not null) return Look.Blocked(notCaughtUp);
        NoteCaughtUp();

        var next = cluster.Nodes.FirstOrDefault(one => one.Name == choice.Node);
        return await PrepareStopAsync(cluster, next, token);
    }

    private void CheckRestarted(RunningCluster cluster)
    {
        var restarted = cluster.Nodes.FirstOrDefault(one => one.Name == _catchingUp?.Name);
        if (restarted is { Failure: null, IsOutdated: true })
            throw new ToolException(ToolExit.Failed, $"{restarted.Name} has restarted, but not with the files of this publish");
        // The next nodes would probably lack the repair too.
        if (restarted is not null && BrokerChecks.FailedRepairOf(restarted, deployment) is { } failed)
            throw new ToolException(ToolExit.Failed, LineOf(failed));
    }

    /// <returns>Null when the broker that has restarted last has its offsets, and its group acknowledges messages.</returns>
    private async Task<string?> WhyNotCaughtUpAsync(RunningCluster cluster, CancellationToken token)
    {
        var notKept = await _steps.Stop.WhyNotKeptAsync(cluster, token);
        if (notKept is not null) return notKept;
        var group = _catchingUp?.Group is { } name ? cluster.ReplicasOf(name) : null;
        return await TestMessage.WhyNotReplicatedAsync(cluster.Context(token), group);
    }

    private void NoteCaughtUp()
    {
        if (_catchingUp is null) return;
        say($"{_catchingUp.Name} has caught up");
        Named.Remove(_catchingUp.Name);
        _catchingUp = null;
    }

    /// <param name="next">Null when all nodes have restarted, so that only closed topics remain to be reopened.</param>
    private async Task<Look> PrepareStopAsync(RunningCluster cluster, RunningNode? next, CancellationToken token)
    {
        var routes = await _steps.Routes.PrepareAsync(cluster, next, token);
        if (routes.WhyNot is not null) return Look.Blocked(routes.WhyNot);
        if (next is null) return await ConcludeAsync(cluster, token);
        if (routes.Remaining > TimeSpan.Zero) return Look.AwaitingClients(next.Node, routes.Remaining);

        var isRunningBroker = !next.Node.IsNameServer && next.Failure is null;
        if (!isRunningBroker) return Look.Ready(next.Node);
        var notPrepared = await _steps.Stop.PrepareAsync(cluster, next, token);
        return notPrepared is null ? Look.Ready(next.Node) : Look.Blocked(notPrepared);
    }

    /// <summary>These checks come last, because a slave may need its restart to connect, and a new one copies its log first.</summary>
    private async Task<Look> ConcludeAsync(RunningCluster cluster, CancellationToken token)
    {
        var notReconnected = await TestMessage.WhyNotReconnectedAsync(cluster, _started, token);
        if (notReconnected is not null) return Look.Blocked(notReconnected);
        var partial = await PartialCopies.OfAsync(cluster.ReplicaGroups, cluster.Connection, token);
        if (partial.WhyUnknown is not null) return Look.Blocked(partial.WhyUnknown);
        NoteUnrepaired(partial.Faults.Select(static fault => fault.Finding));
        NoteUnrepaired(cluster.Nodes.Select(node => BrokerChecks.FailedRepairOf(node, deployment)).OfType<DoctorFinding>());
        NoteUnrepaired(await new NodeFileChecks(cluster, deployment, token).RunAsync());
        await NoteMissingAccountsAsync(cluster, token);
        return Look.Ready(null);
    }

    /// <summary>A node that this run has started may be new, and gets its accounts from the set-up that follows.</summary>
    private async Task NoteMissingAccountsAsync(RunningCluster cluster, CancellationToken token)
    {
        var comparable = cluster.ReplicaGroups.Where(static group => !AwaitsAccounts(group));
        var ofGroups = await Task.WhenAll(comparable.Select(new AccountCheck(cluster.Connection, token).RunAsync));
        foreach (var fault in ofGroups.SelectMany(static faults => faults))
        {
            var mayBeNew = _started.Exists(node => fault.Suspects.Contains(node.Name));
            if (mayBeNew) say(LineOf(fault.Finding));
            else NoteUnrepaired([fault.Finding]);
        }

        static bool AwaitsAccounts(ReplicaGroup group) => group.Copies.Append(group.Leader).Any(static node => node.AwaitsAccounts);
    }

    /// <summary>The line of a kept leader may name a finding already.</summary>
    private void NoteUnrepaired(IEnumerable<DoctorFinding> findings)
    {
        foreach (var finding in findings.Where(one => !Unrepaired.Exists(line => line.Contains(one.Message, StringComparison.Ordinal))))
            Unrepaired.Add(LineOf(finding));
    }

    private static string LineOf(DoctorFinding finding) => $"{finding.Message}; {finding.NextStep}";

    private bool IsPending(RunningNode node)
    {
        if (_keptLeaders.Contains(node.Name)) return false;
        if (_takesOnlyNamed) return Named.Contains(node.Name) && node.Name != _catchingUp?.Name;
        return node is { Failure: null, IsOutdated: true };
    }

    private RestartState StateOf(RunningCluster cluster, List<ReplicationFault> faults)
    {
        var leaders = cluster.ReplicaGroups.Select(static group => group.Leader.Name).ToList();
        var nodes = cluster.Nodes.Select(one => new RestartNode(one.Name, one.Node.Group)
        {
            IsPending = IsPending(one),
            Leads = leaders.Contains(one.Name),
            UsesControllers = one.Node.HasController || one.Node.Broker?.IsControlled == true,
        });
        var settling = _steps.Wait.AtMost(LongestSettling).Limit;
        return new([.. nodes], [.. faults.Select(static fault => fault.Suspects)])
        {
            CurrentGroup = _restarted.LastOrDefault()?.Group,
            LacksControllers = cluster.NameServers.Any(static one =>
                one.Node.HasController && one.Settings.GetValueOrDefault(NameServerConf.EnableControllerInNamesrv.Name) != "true"),
            AreFaultsOld = _restarted.Count == 0 && options.Time.GetElapsedTime(_began) >= settling,
        };
    }

    private enum LookState
    {
        /// <summary>No node can stop yet.</summary>
        Blocked,

        /// <summary>The cluster can spare the next node, but clients may still have former routes.</summary>
        AwaitingClients,

        /// <summary>The next node must restart before the cluster can get into sync.</summary>
        Stuck,

        /// <summary>The next node may stop, or none is left.</summary>
        Ready,
    }

    private sealed record Look(LookState State)
    {
        /// <summary>Empty unless the look is blocked.</summary>
        public string WhyNot { get; private init; } = "";

        /// <summary>Null when the look is blocked, and when all nodes have restarted.</summary>
        public RecordedNode? Next { get; private init; }

        /// <summary>How long clients still need to learn the routes before <see cref="Next"/> may stop.</summary>
        public TimeSpan ForClients { get; private init; }

        public static Look Blocked(string why) => new(LookState.Blocked) { WhyNot = why };

        public static Look AwaitingClients(RecordedNode next, TimeSpan remaining) =>
            new(LookState.AwaitingClients) { Next = next, ForClients = remaining };

        public static Look Stuck(RecordedNode replica) => new(LookState.Stuck) { Next = replica };

        public static Look Ready(RecordedNode? next) => new(LookState.Ready) { Next = next };
    }
}
