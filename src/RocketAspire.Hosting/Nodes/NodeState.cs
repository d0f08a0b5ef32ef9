using System.Globalization;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Hosting.Nodes;

/// <summary>
/// All that the AppHost knows about one name server or broker. Only <see cref="NodeStates"/> changes it. Display, handles and the drill
/// read it as <c>node.State</c>, and <see cref="Readiness.ClusterReadiness.HealthOf"/> turns its <see cref="Problem"/> into the
/// health report.
/// </summary>
internal sealed record NodeState
{
    public const string KilledByCommand = "killed by the command Kill";

    public static NodeState Initial { get; } = new();

    /// <summary>The phase that Aspire has reported last.</summary>
    public NodePhase Phase { get; init; }

    public NodeRun Run { get; init; }

    public int? ExitCode { get; init; }

    /// <summary>Why the AppHost has refused the last start, in one line; null when it hasn't.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether the command <c>kill</c> has run since the last start.</summary>
    public bool WasKilled { get; init; }

    public NodePause Pause { get; init; }

    /// <summary>Whether the command <c>isolate</c> has taken the node's container off its network.</summary>
    public bool IsDisconnected { get; init; }

    /// <summary>What the fault control of an embedded broker reports.</summary>
    public FaultsInForce Faults { get; init; } = FaultsInForce.None;

    /// <summary>The result of the last probe. A node that is down has none.</summary>
    public ProbeStatus Probe { get; init; } = ProbeStatus.NotAsked;

    /// <summary>How a broker with replicas compares with its leader; null while that is unknown.</summary>
    public ReplicaLag? Lag { get; init; }

    /// <summary>Grows when the answer to a probe that is under way no longer counts.</summary>
    public int ProbeRound { get; init; }

    /// <summary>Grows when the node restarts, goes down or returns, and when it gains or loses the lead.</summary>
    public int Epoch { get; init; }

    /// <summary>The timestamp at which the node last went down or came back; 0 if it never did.</summary>
    public long WentOrCameAt { get; init; }

    /// <summary>Whether its process exists. A paused or isolated node runs too.</summary>
    public bool IsRunning => Phase == NodePhase.Running;

    public bool HasEnded => Phase.HasEnded;

    public bool IsPaused => IsRunning && Pause != NodePause.None;

    /// <summary>Whether its process runs and isn't paused.</summary>
    public bool IsActive => IsRunning && !IsPaused;

    /// <summary>Whether it lacks contact with at least one other node.</summary>
    public bool IsIsolated => IsRunning && (IsDisconnected || Faults.IsIsolated);

    /// <summary>Whether it counts as lost without a probe. A node that is cut off from its group may still answer one.</summary>
    public bool IsDown => HasEnded || IsPaused || IsCutOff;

    /// <summary>Whether the last probe has found nothing wrong with the node itself.</summary>
    public bool IsWell => Probe.OwnProblem is null;

    /// <summary>Why the node isn't well, by the most specific cause that is known; null when it is well.</summary>
    public string? Problem
    {
        get
        {
            if (IsWell) return null;
            // A probe may miss the node before Aspire reports its end.
            if (WasKilled) return KilledByCommand;
            if (Refusal is not null) return Refusal;
            if (Fault is not null) return Fault;
            if (IsPaused) return "paused";
            if (HasEnded) return Phase.ToString().ToLowerInvariant();
            return Probe.OwnProblem;
        }
    }

    /// <summary>What has ended the node, or its injected faults with the commands that end them; null when there is nothing.</summary>
    public string? Fault
    {
        get
        {
            if (HasEnded) return CauseOfEnd;
            if (!IsRunning) return null;
            if (Pause == NodePause.ByCommand) return "paused: its connections stay open and fall silent (Resume ends it)";
            if (IsDisconnected) return "isolated: its container is off its network (Heal ends it)";
            return Faults.Text;
        }
    }

    /// <summary>The <see cref="Fault"/> of an isolated node, which may go on working; null for another node.</summary>
    public string? Isolation => IsIsolated ? Fault : null;

    /// <summary>Whether it is the master or leader of its group, and has stored the message of its last probe.</summary>
    /// <param name="broker">Null for a name server.</param>
    public bool TakesMessages(BrokerNode? broker) => IsWell && (Probe.Leads || broker?.IsMaster == true);

    /// <summary>Whether a lag is all that is wrong with it.</summary>
    public bool OnlyLags => IsWell && !IsIsolated && !Faults.HasFullDisk && Lag is { WhyBehind: not null, StoresNothing: false };

    private bool IsCutOff => IsRunning && (IsDisconnected || Faults.IsCutOff);

    private string? CauseOfEnd
    {
        get
        {
            if (Refusal is not null) return "not started: " + Refusal;
            return ExitCode switch
            {
                null or 0 or SignalCodes.Terminated => null,
                SignalCodes.Killed when WasKilled => KilledByCommand,
                SignalCodes.Killed => "killed from outside, perhaps for lack of memory",
                > SignalCodes.Base => string.Create(
                    CultureInfo.InvariantCulture, $"ended by signal {ExitCode - SignalCodes.Base}; its console log may say why"),
                _ => string.Create(CultureInfo.InvariantCulture, $"ended with code {ExitCode}; its console log says why"),
            };
        }
    }
}

internal enum NodePause
{
    None,

    ByCommand,

    /// <summary>Aspire has reported a paused container, for example after <c>docker pause</c>.</summary>
    FromOutside,
}

/// <param name="OwnProblem">What is wrong with the node itself. A name server that misses a broker is well.</param>
/// <param name="ClusterProblem">What the cluster lacks at this node, which includes the node's own problem.</param>
internal sealed record ProbeStatus(string? OwnProblem, string? ClusterProblem)
{
    public const string NoAnswer = "has not answered yet";

    public static ProbeStatus NotAsked { get; } = new(NoAnswer, NoAnswer);

    public bool Answers { get; init; }

    public bool Leads { get; init; }

    /// <summary>Whether the node has been well since it started or returned.</summary>
    public bool WasWell { get; init; }

    /// <inheritdoc cref="ProbeResult.Takeover"/>
    public ReportedTakeover? Takeover { get; init; }
}

/// <param name="Bytes">The bytes of its leader's log that the broker lacks; 0 for the leader, and null while that is unknown.</param>
/// <param name="WhyBehind">Null while the broker keeps up.</param>
/// <param name="StoresNothing">Whether a fault of its store is the reason, and not the number of bytes.</param>
internal sealed record ReplicaLag(long? Bytes, string? WhyBehind = null, bool StoresNothing = false);
