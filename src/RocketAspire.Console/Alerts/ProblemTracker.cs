using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

/// <summary>
/// Follows the problems of a cluster from poll to poll, and reports each beginning and each end once. Not thread-safe.
/// </summary>
internal sealed class ProblemTracker(string cluster, ClusterMemory memory)
{
    private readonly ProblemFinder _finder = new(memory);
    private DateTimeOffset _seenAt;

    public IReadOnlyList<OpenProblem> Problems => memory.Problems;

    /// <param name="mutes">They hold back only beginnings, because receivers wait for the end of a problem that they know.</param>
    /// <returns>What began or ended, in the order in which it did.</returns>
    public IReadOnlyList<ProblemReport> Update(ClusterSnapshot now, AlertRules rules, params IReadOnlyList<AlertMute> mutes)
    {
        if (now.At == _seenAt) return [];
        _seenAt = now.At;
        var reports = new List<ProblemReport>();
        var found = _finder.Find(now, rules);
        foreach (var problem in found)
        {
            if (Find(problem) is not { } open)
                memory.Problems.Add(open = new OpenProblem { Cluster = cluster, Problem = problem, Since = now.At });
            (open.Problem, open.GoneSince) = (problem, null);
            if (open.IsReported || now.At - open.Since < TimeSpan.FromSeconds(rules.AfterSeconds)) continue;
            if (mutes.Any(mute => mute.Covers(open))) continue;
            open.IsReported = true;
            reports.Add(new ProblemReport(cluster, problem, open.Since, null));
        }

        foreach (var open in memory.Problems.ToList())
        {
            if (found.Any(problem => IsSame(problem, open.Problem)) || !_finder.Knows(open.Problem, now)) continue;
            open.GoneSince ??= now.At;
            if (open.IsReported && now.At - open.GoneSince < TimeSpan.FromSeconds(rules.AfterSeconds)) continue;
            memory.Problems.Remove(open);
            if (open.IsReported) reports.Add(new ProblemReport(cluster, open.Problem, open.Since, open.GoneSince));
        }

        return reports;
    }

    /// <summary>Removes a problem without a report. A lost broker is no longer expected to come back.</summary>
    public void Forget(Problem problem)
    {
        memory.Problems.RemoveAll(open => IsSame(open.Problem, problem));
        if (problem.Kind == ProblemKind.LostNode) memory.Brokers.Remove(problem.Name);
    }

    private OpenProblem? Find(Problem problem) => memory.Problems.Find(open => IsSame(open.Problem, problem));

    private static bool IsSame(Problem one, Problem other) => one.Kind == other.Kind && one.Subject == other.Subject;
}
