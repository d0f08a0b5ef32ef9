using RocketAspire.Hosting.Doctor;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>A finding that is not ok. The doctor only warns of some, and <c>verify</c> fails for each but a remark.</summary>
/// <param name="Suspects">The names of the nodes whose restart or rebuild may cure it.</param>
internal sealed record ReplicationFault(DoctorFinding Finding, params IReadOnlyList<string> Suspects)
{
    public const string Check = "replication";

    /// <summary>How many of the suspects are sound, where a master tells only that number.</summary>
    public int Sound { get; init; }

    /// <summary>Whether a sound cluster can have it too, so that <c>verify</c> only warns.</summary>
    public bool IsRemark { get; private init; }

    public static ReplicationFault Remark(string message, string nextStep) =>
        new(DoctorFinding.Warn(Check, message, nextStep)) { IsRemark = true };

    public static ReplicationFault Broken(string message, string nextStep, params IReadOnlyList<string> suspects) =>
        new(DoctorFinding.Fail(Check, message, nextStep), suspects);

    /// <param name="question">Begins with "whether".</param>
    public static ReplicationFault Unknown(string question, string why, params IReadOnlyList<string> suspects) =>
        new(DoctorFinding.Warn(Check, $"it is unknown {question}: {why}", "ask again, with an administrator's account"), suspects);
}
