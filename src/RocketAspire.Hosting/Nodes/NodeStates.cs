using System.Collections.Concurrent;
using RocketAspire.Clusters.Readiness;

namespace RocketAspire.Hosting.Nodes;

/// <summary>
/// Owns the <see cref="NodeState"/> of each node of one cluster. Aspire's events, the start, commands and probes report here what has
/// happened. A report that names a run or a round is dropped when that is over, so a late answer never replaces a newer state.
/// </summary>
/// <remarks>
/// The control plane doesn't report a pause. So a process that another program pauses counts as silent, and the pause of a command lasts
/// also when another program resumes the node.
/// </remarks>
internal sealed class NodeStates(RocketMQClusterResource cluster)
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, NodeState> _states = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TaskCompletionSource> _roundEnds = new(StringComparer.Ordinal);

    /// <summary>Raised after each change, except that of a lag, which changes with each probe.</summary>
    public event Action? Changed;

    public NodeState Of(IRocketMQNode node) => Of(node.Name);

    /// <param name="name">The name of the node's resource.</param>
    public NodeState Of(string name) => _states.GetValueOrDefault(name, NodeState.Initial);

    /// <summary>Completes when the node's <see cref="NodeState.ProbeRound"/> is no longer this one.</summary>
    public Task WhenRoundEnds(IRocketMQNode node, int round)
    {
        lock (_gate)
        {
            if (Of(node).ProbeRound != round) return Task.CompletedTask;
            _roundEnds.TryAdd(node.Name, new(TaskCreationOptions.RunContinuationsAsynchronously));
            return _roundEnds[node.Name].Task;
        }
    }

    // Aspire's events
    public void NoteReport(IRocketMQNode node, NodeReport report) => Write(node, state =>
    {
        var isRunOver = report.Phase.HasEnded || report.Run != state.Run;
        if (isRunOver) state = WithoutFaults(state);
        // Aspire reports a new attempt before the start's handler runs. The last attempt's refusal must not count for it.
        var triesAgain = state.HasEnded && report.Phase == NodePhase.Starting;
        if (triesAgain) state = state with { Refusal = null };
        return state with { Phase = report.Phase, Run = report.Run, ExitCode = report.ExitCode, Pause = PauseAfter(report, state.Pause) };
    });

    // The start
    /// <param name="reason">Null when the node tries again.</param>
    public void NoteRefusal(IRocketMQNode node, string? reason) => Write(node, state => state with { Refusal = reason });

    /// <summary>A node that starts isn't ready because its last process was.</summary>
    public void NoteStart(IRocketMQNode node) => Write(node, static state => WithoutProbe(WithoutFaults(state)) with { WasKilled = false });

    // Commands
    public void NoteKilled(IRocketMQNode node, bool wasKilled) => Write(node, state => state with { WasKilled = wasKilled });

    public void NotePaused(IRocketMQNode node, NodeRun run) => WriteInRun(node, run, static s => s with { Pause = NodePause.ByCommand });

    public void NoteResumed(IRocketMQNode node, NodeRun run) => WriteInRun(node, run, static s => s with { Pause = NodePause.None });

    public void NoteDisconnected(IRocketMQNode node, NodeRun run, bool isDisconnected) =>
        WriteInRun(node, run, state => state with { IsDisconnected = isDisconnected });

    // Probes
    public void NoteFaults(IRocketMQNode node, NodeRun run, FaultsInForce faults) =>
        WriteInRun(node, run, state => state with { Faults = faults });

    /// <param name="round">The node's <see cref="NodeState.ProbeRound"/> when the probe began.</param>
    public void NoteProbe(IRocketMQNode node, int round, ProbeResult result) => Write(node, state =>
    {
        if (state.ProbeRound != round) return state;
        var ownProblem = result.IsAboutOthers ? null : result.Problem;
        var probe = new ProbeStatus(ownProblem, result.Problem)
        {
            Answers = result.IsReachable,
            Leads = result.Leads ?? state.Probe.Leads,
            WasWell = state.Probe.WasWell || ownProblem is null,
            Takeover = result.Takeover,
        };
        var hasNewRole = probe.Leads != state.Probe.Leads;
        return state with { Probe = probe, Epoch = hasNewRole ? state.Epoch + 1 : state.Epoch };
    });

    public void NoteLag(IRocketMQNode node, ReplicaLag lag)
    {
        lock (_gate)
        {
            var state = Of(node);
            if (!state.IsDown) Store(node, state with { Lag = lag });
        }
    }

    /// <summary>Only <c>resume</c> ends the pause of a command, because the control plane doesn't see a paused process.</summary>
    private static NodePause PauseAfter(NodeReport report, NodePause pause)
    {
        if (pause == NodePause.ByCommand || report.IsPaused is null) return pause;
        return report.IsPaused.Value ? NodePause.FromOutside : NodePause.None;
    }

    private static NodeState WithoutFaults(NodeState state) =>
        state with { Pause = NodePause.None, IsDisconnected = false, Faults = FaultsInForce.None };

    private static NodeState WithoutProbe(NodeState state) =>
        state with { Probe = ProbeStatus.NotAsked, Lag = null, ProbeRound = state.ProbeRound + 1, Epoch = state.Epoch + 1 };

    private void WriteInRun(IRocketMQNode node, NodeRun run, Func<NodeState, NodeState> change) => Write(node, state =>
    {
        var isCurrent = state.Run == run && !state.HasEnded;
        return isCurrent ? change(state) : state;
    });

    /// <summary>The one place where a node goes down or comes back, whatever the cause.</summary>
    private void Write(IRocketMQNode node, Func<NodeState, NodeState> change)
    {
        lock (_gate)
        {
            var before = Of(node);
            var after = change(before);
            if (after == before) return;

            var wentOrCame = after.IsDown != before.IsDown;
            if (wentOrCame) after = WithoutProbe(after) with { WentOrCameAt = TimeProvider.System.GetTimestamp() };
            Store(node, after);
            if (after.ProbeRound != before.ProbeRound) AskNameServersAgain();
        }

        Changed?.Invoke();
    }

    /// <summary>A name server that has listed all brokers may not list one that has gone, come back or restarted.</summary>
    private void AskNameServersAgain()
    {
        foreach (var nameServer in cluster.Nodes.Where(static node => node.IsNameServer))
        {
            var state = Of(nameServer);
            var probe = state.Probe with { ClusterProblem = ProbeStatus.NoAnswer };
            Store(nameServer, state with { Probe = probe, ProbeRound = state.ProbeRound + 1 });
        }
    }

    private void Store(IRocketMQNode node, NodeState state)
    {
        var isNewRound = state.ProbeRound != Of(node).ProbeRound;
        _states[node.Name] = state;
        if (!isNewRound) return;
        _roundEnds.Remove(node.Name, out var end);
        end?.SetResult();
    }
}
