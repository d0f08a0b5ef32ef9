using RocketAspire.Clusters.Settings;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Lint;

internal static class LintCommand
{
    public const string Switch = "--lint";

    private static readonly string[] Endings = [".properties", ".conf"];

    /// <returns>0 clean or only advice, 1 remarks, 2 the arguments or files can't be used; null when it wasn't asked for.</returns>
    public static int? Run(IReadOnlyList<string> args, Func<string, string> resolve, TextWriter output, TextWriter errors)
    {
        if (args.Count == 0 || !args.Contains(Switch)) return null;
        if (args[0] != Switch || args.Count < 2 || args.Skip(1).Any(a => a.StartsWith("--", StringComparison.Ordinal)))
        {
            errors.WriteLine($"{Switch}: write {Switch} FILE… or {Switch} DIR, and nothing else");
            return 2;
        }
        IReadOnlyList<LintRemark> remarks;
        int files;
        try
        {
            (remarks, files) = Check(args.Skip(1), resolve);
        }
        catch (RocketMQSettingException e)
        {
            errors.WriteLine($"{Switch}: {e.Message}");
            return e.ExitCode;
        }
        return Report(remarks, files, output);
    }

    internal static int Report(IReadOnlyList<LintRemark> remarks, int files, TextWriter output)
    {
        foreach (var remark in remarks) output.WriteLine(remark);
        output.WriteLine(
            remarks.Count == 0
                ? $"{files} files, no problems found"
                : $"{files} files, {remarks.Count(r => r.Severity == ConfSeverity.Error)} errors, "
                    + $"{remarks.Count(r => r.Severity == ConfSeverity.Warning)} warnings"
        );
        return HasFailed(remarks) ? 1 : 0;
    }

    internal static bool HasFailed(IEnumerable<LintRemark> remarks) => remarks.Any(static remark => !remark.IsAdvice);

    /// <param name="paths">As the user gave them.</param>
    /// <returns>The remarks and the number of files.</returns>
    public static (IReadOnlyList<LintRemark> Remarks, int Files) Check(IEnumerable<string> paths, Func<string, string> resolve)
    {
        var files = new List<(string Name, byte[] Content)>();
        foreach (var path in paths)
        {
            try
            {
                var place = resolve(path);
                foreach (var file in Files(place)) files.Add((path + file[place.Length..], ReadStart(file)));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new RocketMQSettingException(e.Message.ReplaceLineEndings(" "));
            }
        }

        if (files.Count == 0) throw new RocketMQSettingException($"no file that ends in {string.Join(" or ", Endings)}");
        var remarks = RocketMQLint.Check([.. files.DistinctBy(f => f.Name)]);
        return ([.. remarks.Where(Applies)], files.Count);

        // Publishing adds the setting with the upgrade to a release that reads it.
        bool Applies(LintRemark remark) => remark.Message != BrokerRules.WaitsForNoSlave
            || RecordedRelease.Of(resolve(remark.File))?.Reads(BrokerConf.InSyncReplicas) != false;
    }

    /// <summary>Of a file that is too large, as much as shows it.</summary>
    private static byte[] ReadStart(string path)
    {
        using var file = File.OpenRead(path);
        var content = new byte[Math.Min(file.Length, SettingsFile.MaxBytes + 1)];
        return content[..file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false)];
    }

    private static IEnumerable<string> Files(string path) =>
        Directory.Exists(path)
            ? FolderFiles.Below(path).Where(f => Endings.Contains(Path.GetExtension(f)))
            : [path];
}
