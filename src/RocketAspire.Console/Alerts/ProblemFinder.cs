using System.Globalization;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.Console.Text;

namespace RocketAspire.Console.Alerts;

/// <summary>Finds the problems of a cluster in its last snapshot. Not thread-safe.</summary>
/// <remarks>
/// A problem ends only when a snapshot shows that it is gone. A lost master reports no backlog, so its loss would otherwise end the backlog
/// alerts.
/// </remarks>
internal sealed class ProblemFinder(ClusterMemory memory)
{
    /// <summary>A problem with dead letters ends when no more have come for this time.</summary>
    public static readonly TimeSpan LettersQuiet = TimeSpan.FromMinutes(10);

    private const string NoMaster = "A broker group has no master and takes no messages";

    private readonly Dictionary<string, DateTimeOffset> _behindSince = new(StringComparer.Ordinal);
    private bool _isFirst = true;

    /// <summary>Since when each broker group has a master; null while one has none.</summary>
    private DateTimeOffset? _mastersSince;

    private bool IsReached { get; set; }

    /// <summary>Whether the figures of consumer groups are from all masters. Slaves add nothing to them.</summary>
    private bool IsWhole { get; set; }

    /// <summary>Whether a snapshot tells the end of a problem: a lost broker takes its disk out of sight, a master its backlog.</summary>
    public bool Knows(Problem problem, ClusterSnapshot now) => IsReached && problem.Kind switch
    {
        ProblemKind.LostNode => true,
        ProblemKind.Disk => SeesDisk(problem, now),
        _ => IsWhole,
    };

    public IReadOnlyList<Problem> Find(ClusterSnapshot now, AlertRules rules)
    {
        (IsReached, IsWhole) = (now.Problem is null, false);
        var problems = new List<Problem>();
        if (rules.LostNodes)
        {
            problems.AddRange(
                now.NameServers.Where(static server => !server.Answers)
                    .Select(static server => new Problem(
                        ProblemKind.LostNode,
                        server.Address,
                        "A name server doesn't answer",
                        [new("", server.Problem!.ReplaceLineEndings(" "))]
                    ))
            );
        }
        // After a failed poll the snapshot has old values.
        if (!IsReached) return problems;
        CountBrokers(now, rules);
        var lost = memory.Brokers.Where(static group => group.Value > 0)
            .SelectMany(group => FindLost(now, group.Key, group.Value)).ToList();
        _mastersSince = lost.Exists(static problem => problem.Text == NoMaster) ? null : _mastersSince ?? now.At;
        IsWhole = now.ProgressAt >= _mastersSince;
        if (rules.LostNodes) problems.AddRange(lost);
        FindFullDisks(now, rules, problems);
        FindBacklog(now, rules, problems);
        FindDeadLetters(now, rules, problems);
        _isFirst &= now.ProgressAt == default;
        return problems;
    }

    /// <summary>Remembers numbers and not addresses, because a broker in Kubernetes comes back with another address.</summary>
    private void CountBrokers(ClusterSnapshot now, AlertRules rules)
    {
        // Without an alert about a removed group, users couldn't forget it, and it would keep all other problems open.
        var present = now.Groups.Where(static group => group.Nodes.Count > 0).Select(static group => group.Name);
        foreach (var name in memory.Brokers.Keys.Except(present).ToList())
            if (!rules.LostNodes) memory.Brokers.Remove(name);
        foreach (var group in now.Groups)
        {
            memory.Brokers[group.Name] = Math.Max(
                memory.Brokers.GetValueOrDefault(group.Name),
                group.Nodes.Count(static node => node.Health != BrokerHealth.Gone || node.IsExpected)
            );
        }
    }

    /// <summary>Each lost broker is a problem. The master has the group's name, and the others a number from 2 behind it.</summary>
    private static IEnumerable<Problem> FindLost(ClusterSnapshot now, string name, int expected)
    {
        var group = now.Groups.FirstOrDefault(group => group.Name == name);
        var nodes = group?.Nodes ?? [];
        var silent = nodes.Where(IsLost).ToList();
        var up = nodes.Count - silent.Count;
        ProblemValue[] values =
        [
            new("brokers up", string.Create(CultureInfo.InvariantCulture, $"{up} / {expected}")),
            .. silent.Select(static node => new ProblemValue("", node.KnownName is { } own ? $"{own} ({node.Address})" : node.Address)),
        ];
        if (group?.Master is null) yield return new(ProblemKind.LostNode, name, NoMaster, values);
        var text = nodes.Any(static node => node.IsElected) ? "A follower doesn't answer" : "A slave doesn't answer";
        for (var i = 2; i <= expected - up + (group?.Master is null ? 0 : 1); i++)
            yield return new(ProblemKind.LostNode, $"{name} ({i})", text, values);
    }

    private static bool IsLost(BrokerState node) => node.Health is BrokerHealth.Silent or BrokerHealth.Gone;

    /// <summary>The broker with the disk answers, or all of its group do, one of which may be that broker at a new address.</summary>
    private bool SeesDisk(Problem problem, ClusterSnapshot now)
    {
        var up = now.Nodes.Where(node => node.Group == problem.Subject && node is { Health: BrokerHealth.Up, Runtime.Count: > 0 })
            .ToList();
        return up.Count >= memory.Brokers.GetValueOrDefault(problem.Subject)
            || up.Exists(node => problem.Values.Any(value => value.Value == node.Address));
    }

    private static void FindFullDisks(ClusterSnapshot now, AlertRules rules, List<Problem> problems)
    {
        if (rules.DiskPercent == 0) return;
        foreach (var group in now.Groups)
        {
            var node = group.Nodes.Where(static node => node.Health == BrokerHealth.Up)
                .MaxBy(static node => node.StoreProblem is null ? node.DiskUsed ?? 0 : 2);
            if (node is null) continue;
            if (node.StoreProblem is { } trouble)
            {
                problems.Add(new(ProblemKind.Disk, group.Name, "A broker stores no messages", [new("", node.Address), new("", trouble)]));
            }
            else if (node.DiskUsed * 100 >= rules.DiskPercent)
            {
                problems.Add(
                    new(
                        ProblemKind.Disk,
                        group.Name,
                        "A broker's disk is nearly full",
                        [new("", node.Address), new("used", Format.Percent(node.DiskUsed))]
                    )
                );
            }
        }
    }

    private void FindBacklog(ClusterSnapshot now, AlertRules rules, List<Problem> problems)
    {
        // Apache's table of all groups omits read-only queues, which only the row of such a group counts.
        var backlogs = now.Backlog.ToDictionary();
        foreach (var group in now.Shortened)
            backlogs[group] = Math.Max(backlogs.GetValueOrDefault(group), now.GroupRows.GetValueOrDefault(group)?.Backlog ?? 0);
        foreach (var group in _behindSince.Keys.Where(group => backlogs.GetValueOrDefault(group) == 0).ToList())
            _behindSince.Remove(group);
        var lastConsumed = now.Progress.Where(static row => row.LastConsumed is not null)
            .GroupBy(static row => row.Group, StringComparer.Ordinal)
            .ToDictionary(static rows => rows.Key, static rows => rows.Min(static row => row.LastConsumed!.Value), StringComparer.Ordinal);
        foreach (var (group, backlog) in backlogs)
        {
            if (backlog == 0 || ClusterSnapshot.IsSystemGroup(group) || IsIgnored(group, rules)) continue;
            // The age of the last consumed message stands in while that of the next one is unknown.
            var waitsSince = now.ProgressAt - now.GroupRows.GetValueOrDefault(group)?.Delay ?? lastConsumed.GetValueOrDefault(group);
            // A replay of old messages is not late from its first moment. What was behind when the console started may have been so for
            // long.
            _behindSince.TryAdd(group, _isFirst && waitsSince != default ? waitsSince : now.ProgressAt);
            var delay = now.ProgressAt - (waitsSince > _behindSince[group] ? waitsSince : _behindSince[group]);
            var isLate = rules.BacklogMinutes > 0 && delay >= TimeSpan.FromMinutes(rules.BacklogMinutes);
            if (!isLate && (rules.BacklogMessages == 0 || backlog < rules.BacklogMessages)) continue;
            var values = new List<ProblemValue> { new("messages in backlog", Format.Count(backlog)) };
            if (delay > TimeSpan.Zero) values.Add(new("behind", Format.Span(delay)));
            problems.Add(new(ProblemKind.Backlog, group, "A consumer group falls behind", values));
        }
    }

    private void FindDeadLetters(ClusterSnapshot now, AlertRules rules, List<Problem> problems)
    {
        if (now.DeadLetters is not { } counts) return;
        var isFirst = memory.Letters is null;
        memory.Letters ??= new(StringComparer.Ordinal);
        foreach (var (group, count) in counts)
        {
            if (!memory.Letters.TryGetValue(group, out var letters))
                memory.Letters[group] = letters = new LetterMemory { Count = isFirst ? count : 0 };
            // Without one of its brokers, a group has fewer dead letters. They would be news when the broker comes back.
            if (IsWhole && count < letters.Count) letters.Count = count;
            if (count > letters.Count)
            {
                letters.New += count - letters.Count;
                (letters.Count, letters.LastAt) = (count, now.At);
            }
            else if (now.At - letters.LastAt > LettersQuiet)
            {
                letters.New = 0;
            }

            if (rules.DeadLetters > 0 && letters.New >= rules.DeadLetters && !IsIgnored(group, rules))
            {
                problems.Add(
                    new(
                        ProblemKind.DeadLetters,
                        group,
                        "A consumer group has new dead letters",
                        [new("Dead letters", Format.Count(letters.New))]
                    )
                );
            }
        }
    }

    private static bool IsIgnored(string group, AlertRules rules) => NamePatterns.Match(rules.IgnoredGroups, group);
}
