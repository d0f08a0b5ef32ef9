using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

/// <param name="Line">From 1; 1 when the remark is about something that isn't there.</param>
/// <param name="Severity">Whether a node can start with it.</param>
internal sealed record LintRemark(string File, int Line, ConfSeverity Severity, string Key, string Message)
{
    /// <summary>Whether the file is right for some releases, or with further files. Such a warning doesn't change the exit code.</summary>
    internal bool IsAdvice { get; init; }

    /// <summary><c>file:line: severity key: message</c>.</summary>
    public override string ToString() => $"{File}:{Line}: {(Severity == ConfSeverity.Error ? "error" : "warning")} {Key}: {Message}";
}

/// <summary>Reads RocketMQ's properties files, generated or written by hand, and reports what their authors probably didn't mean.</summary>
/// <remarks>It warns about each file that it doesn't check, such as plain_acl.yml.</remarks>
internal static class RocketMQLint
{
    /// <param name="files">Names and contents. Files count as one cluster when they lie in one folder or name the same address, and as
    /// one machine when they have the same <c>brokerIP1</c> or the same host among their peers.</param>
    /// <returns>The remarks in the files' and lines' order.</returns>
    public static IReadOnlyList<LintRemark> Check(IReadOnlyList<(string Name, PropertiesFile Content)> files)
    {
        var known = files.Select(static file => new LintFile(file.Name, file.Content)).ToList();
        var remarks = known.SelectMany(static file => Remarks(file.Name, CheckAlone(file)))
            .Concat(known.Where(static file => file.Kind == LintFileKind.Broker).SelectMany(Advice))
            .Concat(FileClusters.Of(known).SelectMany(ClusterRules.Check));
        return Sort(remarks, files.Select(static file => file.Name));
    }

    /// <summary>Parses files as nodes do and checks them. It also reports lines that Apache's nodes would parse differently.</summary>
    /// <param name="files">Names and bytes.</param>
    public static IReadOnlyList<LintRemark> Check(IReadOnlyList<(string Name, byte[] Content)> files)
    {
        var remarks = new List<LintRemark>();
        var readable = new List<(string, PropertiesFile)>();
        foreach (var (name, content) in files)
        {
            if (LintFile.IsOtherFormat(name))
            {
                remarks.Add(NotChecked(name, "the linter reads only the properties files of brokers, name servers and controllers"));
                continue;
            }

            var file = SettingsFile.Read(content, SettingsCatalogue.NameServer);
            if (!new LintFile(name, file.Pairs).HasNameServerKeys) file = SettingsFile.Read(content, SettingsCatalogue.Broker);
            if (file.Failure is null)
            {
                remarks.AddRange(Remarks(name, file.Remarks));
                readable.Add((name, file.Pairs));
            }
            else if (file.Pairs.Lines.Any() && LintFile.MayBeOtherProgram(name))
            {
                remarks.Add(NotChecked(name, "it has no setting of a broker, and no broker would start with it"));
            }
            else
            {
                remarks.AddRange(Remarks(name, [file.Failure]));
            }
        }

        return Sort(remarks.Concat(Check(readable)), files.Select(static file => file.Name));
    }

    private static IEnumerable<ConfProblem> CheckAlone(LintFile file) =>
    [
        .. KeyRules.Check(file.Content, file.HasNameServerKeys).Where(static problem => problem.Key != LintFile.ContainerKey),
        .. file.HasNameServerKeys ? NameServerRules.Check(file) : new BrokerRules(file.Content).Check(),
        .. AddressRules.Check(file),
    ];

    private static IEnumerable<LintRemark> Advice(LintFile file) =>
        Remarks(file.Name, new BrokerRules(file.Content).Advice()).Select(static remark => remark with { IsAdvice = true });

    private static LintRemark NotChecked(string name, string why) => new(name, 1, ConfSeverity.Warning, "file", $"is not checked: {why}");

    private static IEnumerable<LintRemark> Remarks(string name, IEnumerable<ConfProblem> problems) =>
        problems.Select(problem => new LintRemark(name, Math.Max(1, problem.Line), problem.Severity, problem.Key, problem.Message));

    private static List<LintRemark> Sort(IEnumerable<LintRemark> remarks, IEnumerable<string> names)
    {
        var order = names.Index().ToDictionary(static name => name.Item, static name => name.Index, StringComparer.Ordinal);
        return [.. remarks.OrderBy(remark => order[remark.File]).ThenBy(static remark => remark.Line)];
    }
}
