using RocketAspire.Hosting.Doctor;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>A finding that is not ok. The doctor only warns of some, and <c>verify</c> fails for each.</summary>
/// <param name="Suspects">The names of the nodes whose restart may cure it.</param>
internal sealed record ReplicationFault(DoctorFinding Finding, params IReadOnlyList<string> Suspects)
{
    public const string Check = "replication";

    /// <summary>How many of the suspects are sound, where a master tells only that number.</summary>
    public int Sound { get; init; }

    public static ReplicationFault Broken(string message, string nextStep, params IReadOnlyList<string> suspects) =>
        new(DoctorFinding.Fail(Check, message, nextStep), suspects);

    /// <param name="question">Begins with "whether".</param>
    public static ReplicationFault Unknown(string question, string why, params IReadOnlyList<string> suspects) =>
        new(DoctorFinding.Warn(Check, $"it is unknown {question}: {why}", "ask again, with an administrator's account"), suspects);
}
