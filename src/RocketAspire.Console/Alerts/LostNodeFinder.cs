using System.Globalization;
using RocketAspire.Console.Cluster;

namespace RocketAspire.Console.Alerts;

/// <summary>Finds the nodes of a cluster that don't answer, under the names that the Overview shows. Not thread-safe.</summary>
/// <remarks>It remembers numbers and names, and no addresses, because a broker in Kubernetes comes back with another address.</remarks>
internal sealed class LostNodeFinder(ClusterMemory memory)
{
    private IEnumerable<OpenProblem> Open => memory.Problems.Where(static open => open.Problem.Kind == ProblemKind.LostNode);

    public IEnumerable<Problem> FindNameServers(ClusterSnapshot now)
    {
        foreach (var server in now.NameServers.Where(static server => !server.Answers))
        {
            // An open problem keeps its subject, because a new one would end it.
            var subject = Open.Any(open => open.Problem.Subject == server.Address) ? server.Address : server.Name ?? server.Address;
            ProblemValue[] values = [new("", server.Problem!.ReplaceLineEndings(" "))];
            yield return new(ProblemKind.LostNode, subject, "A name server doesn't answer", values)
            {
                Node = [server.Name ?? server.Address, server.Address],
            };
        }
    }

    public IEnumerable<Problem> FindBrokers(ClusterSnapshot now) =>
        memory.Brokers.Where(static group => group.Value > 0).SelectMany(group => FindLost(now, group.Key, group.Value));

    /// <summary>One problem for all brokers that refuse the console, because a changed secret concerns all at once.</summary>
    public static IEnumerable<Problem> FindRefusal(ClusterSnapshot now)
    {
        ProblemValue[] values =
        [
            .. now.Nodes.Where(static node => node.Health == BrokerHealth.Refusing)
                .Select(static node => new ProblemValue("", $"{node.Name}: {node.Refusal?.Text}")),
        ];
        if (values.Length > 0)
            yield return new(ProblemKind.LostNode, "console", "A broker refuses the console, which misses problems", values);
    }

    /// <summary>Notes the brokers that are expected from now on.</summary>
    /// <param name="missesGroups">Whether a group that the pages no longer show is a problem, which users can then forget.</param>
    public void Remember(ClusterSnapshot now, bool missesGroups)
    {
        foreach (var absent in memory.Brokers.Keys.Except(now.Groups.Select(static group => group.Name)).ToList())
        {
            if (missesGroups && !Open.Any(open => open.IsForgotten && open.Problem.Subject == absent)) continue;
            memory.Brokers.Remove(absent);
            memory.Names.Remove(absent);
        }

        foreach (var group in now.Groups)
        {
            var nodes = group.Nodes.Where(static node => node.Health != BrokerHealth.Gone || node.IsExpected).ToList();
            // A group that the console remembers from an earlier run has no nodes.
            var expected = Math.Max(memory.Brokers.GetValueOrDefault(group.Name), Math.Max(1, nodes.Count));
            var isComplete = nodes.Count(static node => node.Health == BrokerHealth.Up) >= expected;
            var earlier = isComplete ? [] : memory.Names.GetValueOrDefault(group.Name) ?? [];
            memory.Brokers[group.Name] = expected;
            memory.Names[group.Name] = [.. earlier.Union(nodes.Select(static node => node.KnownName).OfType<string>())];
        }
    }

    /// <summary>Expects one broker less in the group of a lost one.</summary>
    public void Forget(Problem lost)
    {
        if (memory.Brokers.GetValueOrDefault(lost.BrokerGroup) > 1) memory.Brokers[lost.BrokerGroup]--;
        memory.Names.GetValueOrDefault(lost.BrokerGroup)?.Remove(lost.Subject);
    }

    private IEnumerable<Problem> FindLost(ClusterSnapshot now, string name, int expected)
    {
        var nodes = now.Nodes.Where(node => node.Group == name).ToList();
        var (up, silent) = (nodes.FindAll(static node => node.Answers), nodes.FindAll(static node => !node.Answers));
        ProblemValue[] values =
        [
            new("brokers up", string.Create(CultureInfo.InvariantCulture, $"{up.Count} / {expected}")),
            .. silent.Select(static node => new ProblemValue("", node.KnownName is { } own ? $"{own} ({node.Address})" : node.Address)),
        ];
        var missing = expected - up.Count;
        var names = memory.Names.GetValueOrDefault(name) ?? [];
        if (!up.Exists(static node => node.IsMaster))
        {
            var master = silent.Find(static node => node is { IsMaster: true, IsElected: false });
            yield return new(ProblemKind.LostNode, name, "A broker group has no master and takes no messages", values)
            {
                Node = master is null ? null : [master.Name, master.Address],
            };
            // That problem stands for the lost master, unless each broker has a name of its own, as those of an electing group have.
            if (names.Count < expected || names.Contains(name)) missing--;
        }

        // An elected broker may have been the leader when it was lost.
        var hasSlaves = up.Exists(static node => node is { Health: BrokerHealth.Up, IsElected: false });
        var text = hasSlaves ? "A slave doesn't answer" : "A broker doesn't answer";
        foreach (var subject in SubjectsOf(name, names, expected).Except(up.Select(static node => node.Name)).Take(missing))
        {
            var candidates = silent.Where(node => node.KnownName == (names.Contains(subject) ? subject : null));
            yield return new(ProblemKind.LostNode, subject, text, values)
            {
                Group = name,
                Node = candidates.ToList() is [var only] ? [only.Name, only.Address] : null,
            };
        }
    }

    /// <summary>What the lost brokers of a group may be called, the best first. An open problem keeps its subject.</summary>
    private IEnumerable<string> SubjectsOf(string group, List<string> names, int expected)
    {
        var open = Open.Where(one => one.Problem.BrokerGroup == group).OrderBy(static one => one.IsForgotten);
        var numbered = Enumerable.Range(2, expected).Select(number => string.Create(CultureInfo.InvariantCulture, $"{group} ({number})"));
        return open.Select(static one => one.Problem.Subject).Concat(names).Concat(numbered).Where(subject => subject != group);
    }
}
