using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Alerts;

/// <summary>Holds back the notifications of new problems for a while. The state file contains it.</summary>
/// <remarks>
/// A muted problem stays unreported instead of losing its notification. So one that outlasts the mute is still reported, and each reported
/// problem is followed by its end. The audit log records each mute.
/// </remarks>
/// <param name="Subjects">Consumer groups, broker groups and nodes, separated by commas; a * at the end stands for any rest.</param>
/// <param name="Until">When it ends. The console then reports the problems that are still open.</param>
public sealed record AlertMute(string Cluster, string Subjects, DateTimeOffset Until)
{
    /// <summary>The subjects of a mute for a whole cluster.</summary>
    public const string Everything = "*";

    public bool Covers(OpenProblem open) => open.Cluster == Cluster && open.Problem.Names.Any(name => NamePatterns.Match(Subjects, name));

    /// <summary>The subjects that would mute nothing, as after a typing error. A pattern may be meant for names that come later.</summary>
    /// <param name="now">The state of the mute's cluster. While it is unknown, any name may be right.</param>
    internal IEnumerable<string> UnknownSubjects(ClusterSnapshot now, IEnumerable<OpenProblem> problems)
    {
        if (!now.IsCurrent) return [];
        string?[] known =
        [
            .. now.NameServers.SelectMany(static server => (string?[])[server.Name, server.Address]),
            .. now.Groups.Select(static group => group.Name),
            .. now.Nodes.SelectMany(static node => (string[])[node.Name, node.Address]),
            .. now.ConsumerGroups.Select(static group => group.Name),
            .. problems.Where(open => open.Cluster == Cluster).SelectMany(static open => open.Problem.Names),
        ];
        return NamePatterns.Split(Subjects).Where(subject => !subject.EndsWith('*') && !known.Contains(subject));
    }
}
