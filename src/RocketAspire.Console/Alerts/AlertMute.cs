namespace RocketAspire.Console.Alerts;

/// <summary>Holds back the notifications of new problems for a while. The state file contains it.</summary>
/// <remarks>
/// A muted problem stays unreported instead of losing its notification. So one that outlasts the mute is still reported, and each reported
/// problem is followed by its end. The audit log records each mute.
/// </remarks>
/// <param name="Cluster">The name of the cluster in this console.</param>
/// <param name="Subjects">Consumer groups, brokers and name servers, separated by commas; a * at the end stands for any rest.</param>
/// <param name="Until">When it ends. The console then reports the problems that are still open.</param>
public sealed record AlertMute(string Cluster, string Subjects, DateTimeOffset Until)
{
    /// <summary>The subjects of a mute for a whole cluster.</summary>
    public const string Everything = "*";

    public bool Covers(OpenProblem open) => open.Cluster == Cluster && NamePatterns.Match(Subjects, open.Problem.Name);
}
