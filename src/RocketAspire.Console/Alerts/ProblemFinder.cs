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

    private bool _isFirst = true;

    /// <summary>Since when each broker group has a master; null while one has none.</summary>
    private DateTimeOffset? _mastersSince;

    public LostNodeFinder Lost { get; } = new(memory);

    /// <summary>Whether the figures of consumer groups are from all masters. Slaves add nothing to them.</summary>
    private bool IsWhole { get; set; }

    /// <summary>Whether a snapshot tells the end of a problem: a lost broker takes its disk out of sight, a master its backlog.</summary>
    public bool Knows(Problem problem, ClusterSnapshot now) => now.Problem is null && problem.Kind switch
    {
        // While a group has no master, one of its lost brokers counts as that problem.
        ProblemKind.LostNode => !now.Groups.Any(group => group.Name == problem.Group && group.Master is null)
            || now.Nodes.Any(node => node.Name == problem.Subject && node.Answers),
        ProblemKind.Disk => SeesDisk(problem, now),
        ProblemKind.DeadLetters => IsWhole && now.DeadLetters is not null,
        _ => SeesBacklog(problem.Subject, now),
    };

    public IReadOnlyList<Problem> Find(ClusterSnapshot now, AlertRules rules)
    {
        List<Problem> problems = rules.LostNodes ? [.. Lost.FindNameServers(now)] : [];
        // After a failed poll the snapshot has old values.
        if (now.Problem is not null) return problems;
        Lost.Remember(now, rules.LostNodes);
        var lost = Lost.FindBrokers(now).ToList();
        var lacksMaster = lost.Exists(static problem => problem.Group is null);
        _mastersSince = lacksMaster ? null : _mastersSince ?? now.At;
        IsWhole = now.ProgressAt >= _mastersSince && !now.IsPartial;
        if (rules.LostNodes) problems.AddRange([.. lost, .. LostNodeFinder.FindRefusal(now)]);
        if (rules.DiskPercent > 0) problems.AddRange(now.Groups.Select(group => FindFullDisk(group, rules)).OfType<Problem>());
        FindBacklog(now, rules, problems);
        FindDeadLetters(now, rules, problems);
        _isFirst &= now.ProgressAt == default;
        return problems;
    }

    /// <summary>The broker with the disk reports it, or all of its group do, one of which may be that broker at a new address.</summary>
    private bool SeesDisk(Problem problem, ClusterSnapshot now)
    {
        var up = now.Nodes.Where(node => node.Group == problem.Subject && node is { Health: BrokerHealth.Up, DiskUsed: not null }).ToList();
        return up.Count >= memory.Brokers.GetValueOrDefault(problem.Subject)
            || up.Exists(node => problem.Values.Any(value => value.Value == node.Address));
    }

    /// <summary>Only the row of a shortened group has all its queues, and only after brokers have answered about the group.</summary>
    private bool SeesBacklog(string group, ClusterSnapshot now) =>
        IsWhole && (!now.Shortened.Contains(group) || now.GroupRows.GetValueOrDefault(group) is { Clients: not null, IsPartial: false });

    private static Problem? FindFullDisk(BrokerGroupState group, AlertRules rules)
    {
        var full = group.Nodes.Where(static node => node.Health == BrokerHealth.Up)
            .Where(node => node.StoreProblem is not null || node.DiskUsed * 100 >= rules.DiskPercent)
            .ToList();
        if (full.MaxBy(static node => node.StoreProblem is null ? node.DiskUsed : 2) is not { } worst) return null;
        var (text, detail) = worst.StoreProblem is { } trouble
            ? ("A broker stores no messages", new ProblemValue("", trouble))
            : ("A broker's disk is nearly full", new ProblemValue("used", Format.Percent(worst.DiskUsed)));
        ProblemValue[] name = worst.KnownName is { } own && own != group.Name ? [new("", own)] : [];
        return new(ProblemKind.Disk, group.Name, text, [.. name, new("", worst.Address), detail])
        {
            // The mute of one broker must not hide the full disk of another.
            Node = full.Count == 1 ? [worst.Name, worst.Address] : null,
        };
    }

    private void FindBacklog(ClusterSnapshot now, AlertRules rules, List<Problem> problems)
    {
        // Apache's table of all groups omits read-only queues, which only the row of such a group counts.
        var backlogs = now.Backlog.ToDictionary();
        foreach (var group in now.Shortened)
            backlogs[group] = Math.Max(backlogs.GetValueOrDefault(group), now.GroupRows.GetValueOrDefault(group)?.Backlog ?? 0);
        var behindSince = memory.BehindSince;
        foreach (var group in behindSince.Keys.Where(group => backlogs.GetValueOrDefault(group) == 0 && SeesBacklog(group, now)).ToList())
            behindSince.Remove(group);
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
            behindSince.TryAdd(group, _isFirst && waitsSince != default ? waitsSince : now.ProgressAt);
            var delay = now.ProgressAt - (waitsSince > behindSince[group] ? waitsSince : behindSince[group]);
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
            if (count <= letters.Count) continue;
            letters.New += count - letters.Count;
            (letters.Count, letters.LastAt) = (count, now.At);
        }

        // The counts lack a group while the broker with its dead letters is away.
        foreach (var (group, letters) in memory.Letters)
        {
            if (now.At - letters.LastAt > LettersQuiet) letters.New = 0;
            if (rules.DeadLetters == 0 || letters.New < rules.DeadLetters || IsIgnored(group, rules)) continue;
            ProblemValue[] values = [new("Dead letters", Format.Count(letters.New))];
            problems.Add(new(ProblemKind.DeadLetters, group, "A consumer group has new dead letters", values));
        }
    }

    private static bool IsIgnored(string group, AlertRules rules) => NamePatterns.Match(rules.IgnoredGroups, group);
}
