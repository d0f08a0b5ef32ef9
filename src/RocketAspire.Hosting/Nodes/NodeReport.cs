namespace RocketAspire.Hosting.Nodes;

/// <param name="IsPaused">Whether the control plane sees a paused container; null when the report doesn't tell.</param>
internal readonly record struct NodeReport(NodePhase Phase, NodeRun Run = default, int? ExitCode = null, bool? IsPaused = null);

/// <summary>Identifies one start of a node: a process by its id, and a container by its start time. Faults end with their run.</summary>
internal readonly record struct NodeRun(int? ProcessId, DateTime? StartedAt);

internal enum NodePhase
{
    Unreported,

    /// <summary>The node starts only by a command.</summary>
    NotStarted,

    /// <summary>The node starts, or waits for another resource.</summary>
    Starting,

    Running,

    Stopping,

    Finished,

    Exited,

    FailedToStart,

    /// <summary>Any other state, such as that of a container whose engine doesn't answer.</summary>
    Unknown,
}

internal static class NodePhases
{
    extension(NodePhase phase)
    {
        public bool HasEnded => phase is NodePhase.Finished or NodePhase.Exited or NodePhase.FailedToStart;

        public bool WasStarted => phase is not (NodePhase.Unreported or NodePhase.NotStarted or NodePhase.Starting);
    }
}

internal static class SignalCodes
{
    /// <summary>Shells report an end by a signal as this number plus the signal's.</summary>
    public const int Base = 128;

    public const int Killed = Base + 9;

    public const int Terminated = Base + 15;
}
