using System.Globalization;
using System.Text.RegularExpressions;
using RocketAspire.Clusters.Waits;

namespace RocketAspire.Hosting.Messages;

/// <summary>The entries that a report leaves out: those that match, and the older ones.</summary>
internal sealed record IgnoredErrors(Regex Texts, DateTimeOffset Before);

/// <summary>Picks the errors and warnings out of a service's console output, whichever logger wrote it.</summary>
internal static partial class LogErrors
{
    private const int MostEntries = 6;
    private const int MaxLineLength = 400;
    private const int MostLines = 5;

    /// <summary>
    /// Returns the last entry of each kind, in one line with the first frame of its stack. An outage makes a client repeat its warnings,
    /// which must not push a handler's error out, so entries with a stack are kept first.
    /// </summary>
    public static List<string> Last(IEnumerable<string> output, IgnoredErrors? ignored = null)
    {
        var recent = output.SkipWhile(line => TimeOf(line) < ignored?.Before);
        var kinds = Entries(recent).Where(static entry => Problem().IsMatch(entry[0]))
            .Where(entry => ignored?.Texts.IsMatch(string.Join(' ', entry)) != true)
            .Select(static (entry, index) => (Index: index, Text: Summary(entry), HasStack: entry.Exists(IsFrame)))
            .GroupBy(static entry => WordWithDigit().Replace(entry.Text, ""))
            .Select(static same => (Entry: same.Last(), Count: same.Count())).ToList();
        var lines = kinds.OrderBy(static kind => (kind.Entry.HasStack, kind.Entry.Index)).TakeLast(MostEntries)
            .OrderBy(static kind => kind.Entry.Index)
            .Select(static kind => kind.Entry.Text + (kind.Count > 1 ? $" ({kind.Count} like this)" : "")).ToList();
        if (kinds.Count > MostEntries) lines.Add($"This report leaves out {kinds.Count - MostEntries} more.");
        return lines;
    }

    /// <summary>An indented line belongs to the entry above it.</summary>
    private static List<List<string>> Entries(IEnumerable<string> output)
    {
        List<List<string>> entries = [];
        foreach (var line in output.Select(static line => TimeAndColors().Replace(line, "")))
        {
            if (string.IsNullOrWhiteSpace(line)) continue;
            if (entries.Count == 0 || !char.IsWhiteSpace(line[0])) entries.Add([]);
            entries[^1].Add(line.Trim());
        }

        return entries;
    }

    private static string Summary(List<string> entry)
    {
        var lines = entry.TakeWhile(static line => !IsFrame(line)).Take(MostLines).Concat(entry.Where(IsFrame).Take(1));
        return string.Join(" | ", lines.Select(static line => MessageLine.Shorten(line, MaxLineLength)));
    }

    /// <summary>Aspire begins each line with its time.</summary>
    private static DateTimeOffset? TimeOf(string line) =>
        DateTimeOffset.TryParse(line.Split(' ', 2)[0], CultureInfo.InvariantCulture, out var time) ? time : null;

    private static bool IsFrame(string line) => line.StartsWith("at ", StringComparison.Ordinal);

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT[\d:.]+Z |\e\[[\d;]*m")]
    private static partial Regex TimeAndColors();

    [GeneratedRegex(
        @"^(?!info:|dbug:|trce:).*(\b(fail|crit|critical|warn|warning|wrn|err|ftl|fatal|panic)|error|exception)\b",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Problem();

    [GeneratedRegex(@"\b\w*\d\w*")]
    private static partial Regex WordWithDigit();
}
