using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Alerts;

/// <summary>
/// Follows the problems of a cluster from poll to poll, and reports each beginning and each end once. Not thread-safe.
/// </summary>
internal sealed class ProblemTracker(string cluster, ClusterMemory memory)
{
    private readonly ProblemFinder _finder = new(memory);
    private ClusterSnapshot _seen = ClusterSnapshot.Empty;

    public IReadOnlyList<OpenProblem> Problems => memory.Problems.FindAll(static open => !open.IsForgotten);

    /// <param name="mutes">They hold back only beginnings, because receivers wait for the end of a problem that they know.</param>
    /// <returns>What began or ended, in the order in which it did.</returns>
    public IReadOnlyList<ProblemReport> Update(ClusterSnapshot now, AlertRules rules, params IReadOnlyList<AlertMute> mutes)
    {
        if (now.At == _seen.At) return [];
        _seen = now;
        var reports = new List<ProblemReport>();
        var found = _finder.Find(now, rules);
        foreach (var problem in found)
        {
            if (Find(problem) is not { } open)
                memory.Problems.Add(open = new OpenProblem { Cluster = cluster, Problem = problem, Since = now.At });
            (open.Problem, open.GoneSince, open.IsUnknown) = (problem, null, false);
            if (open.IsForgotten) continue;
            if (open.IsReported || now.At - open.Since < TimeSpan.FromSeconds(rules.AfterSeconds)) continue;
            if (mutes.Any(mute => mute.Covers(open))) continue;
            open.IsReported = true;
            reports.Add(new ProblemReport(cluster, problem, open.Since, null));
        }

        foreach (var open in memory.Problems.ToList())
        {
            if (found.Any(problem => IsSame(problem, open.Problem))) continue;
            open.IsUnknown = !_finder.Knows(open.Problem, now);
            if (open.IsUnknown) continue;
            open.GoneSince ??= now.At;
            if (open.IsReported && now.At - open.GoneSince < TimeSpan.FromSeconds(rules.AfterSeconds)) continue;
            memory.Problems.Remove(open);
            if (open.IsReported) reports.Add(new ProblemReport(cluster, open.Problem, open.Since, open.GoneSince));
        }

        return reports;
    }

    /// <summary>Ends a problem without a report. A lost node causes no new one until it has been back.</summary>
    public void Forget(Problem problem)
    {
        if (Find(problem) is not { IsForgotten: false, MayBeForgotten: true } open) return;
        if (problem.Kind != ProblemKind.LostNode)
        {
            memory.Problems.Remove(open);
            return;
        }

        Hide(open);
        if (problem.Subject != problem.BrokerGroup) _finder.Lost.Forget(problem);
        else if (!_seen.Nodes.Any(node => node.Group == problem.Subject && node.Answers)) ForgetGroup(problem.Subject);
    }

    /// <summary>Ends the problems of a broker group that was removed for good, without a report.</summary>
    public void ForgetGroup(string name)
    {
        memory.Problems.RemoveAll(open => open.Problem.Kind == ProblemKind.Disk && open.Problem.Subject == name);
        memory.Problems.FindAll(open => open.Problem.Kind == ProblemKind.LostNode && open.Problem.BrokerGroup == name).ForEach(Hide);
    }

    /// <summary>The problem stays in the list, because the next poll would find it again.</summary>
    private static void Hide(OpenProblem open) => (open.IsForgotten, open.IsReported) = (true, false);

    private OpenProblem? Find(Problem problem) => memory.Problems.Find(open => IsSame(open.Problem, problem));

    private static bool IsSame(Problem one, Problem other) => one.Kind == other.Kind && one.Subject == other.Subject;
}
