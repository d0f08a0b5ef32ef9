namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>The causes for which a recovery has a step of its own.</summary>
internal enum FaultCause
{
    Other,

    /// <summary>Each of two nodes may have messages that the other lacks.</summary>
    DifferentLogs,

    /// <summary>The suspect's queues may not list its own log.</summary>
    OwnQueues,
}

/// <summary>A finding that is not ok. The doctor only warns of some, and <c>verify</c> fails for each but a remark.</summary>
/// <param name="Suspects">The names of the nodes whose restart or rebuild may cure it.</param>
internal sealed record ReplicationFault(DoctorFinding Finding, params IReadOnlyList<string> Suspects)
{
    public const string Check = "replication";

    /// <summary>How many of the suspects are sound, where a master tells only that number.</summary>
    public int Sound { get; init; }

    public FaultCause Cause { get; init; }

    /// <summary>Whether a sound cluster can have it too, so that <c>verify</c> only warns.</summary>
    public bool IsRemark { get; private init; }

    public bool ConcernsQueuesOf(string node) => Cause == FaultCause.OwnQueues && Suspects.Contains(node);

    public static ReplicationFault Remark(string message, string nextStep) =>
        new(DoctorFinding.Warn(Check, message, nextStep)) { IsRemark = true };

    public static ReplicationFault Broken(string message, string nextStep, params IReadOnlyList<string> suspects) =>
        new(DoctorFinding.Fail(Check, message, nextStep), suspects);

    public static ReplicationFault DifferentLogs(ReplicaNode copy, ReplicaNode leader, string evidence)
    {
        var fault = Broken($"the logs of {copy.Name} and {leader.Name} differ: {evidence}", copy.Advice.OfDifferentLogs, copy.Name);
        return fault with { Cause = FaultCause.DifferentLogs };
    }

    /// <param name="question">Begins with "whether".</param>
    public static ReplicationFault Unknown(string question, string why, params IReadOnlyList<string> suspects) =>
        new(DoctorFinding.Warn(Check, $"it is unknown {question}: {why}", "ask again, with an administrator's account"), suspects);
}
