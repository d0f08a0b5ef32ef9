using System.Globalization;

namespace RocketAspire.Protocol.Messages;

/// <summary>
/// The field <c>orderCountInfo</c> of a pop of Lite topics: entries that semicolons join, one Lite topic after the other. A Lite topic with
/// repeated messages has <c>0 qo0%OFFSET COUNT</c> for these only, in any order. Any other has a bare count for each message.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/develop/broker/src/main/java/org/apache/rocketmq/broker/processor/PopLiteMessageProcessor.java
/// </remarks>
internal static class LiteCounts
{
    public static string Write(IEnumerable<(string LiteTopic, string? Offset, int Count)> messages) => string.Join(
        ';',
        messages.GroupBy(static one => one.LiteTopic).SelectMany(static run => run.Any(static one => one.Count > 0)
            ? run.Where(static one => one.Count > 0).Select(static one => FormattableString.Invariant($"0 qo0%{one.Offset} {one.Count}"))
            : run.Select(static _ => "0")));

    /// <summary>Returns how often each message was handed out before; all 0 when the text doesn't fit the messages.</summary>
    public static int[] Read(string? text, IReadOnlyList<(string? LiteTopic, long Offset)> messages)
    {
        var entries = Array.ConvertAll((text ?? "").Split(';'), Parse);
        var (counts, tried) = (new int[messages.Count], new HashSet<(int, int)>());
        return Fits(0, 0) ? counts : new int[messages.Count];

        // Entries don't name their Lite topic, and offsets repeat among Lite topics. So only the rest shows where one of them ends.
        bool Fits(int first, int next)
        {
            if (first == messages.Count || next == entries.Length) return first == messages.Count && next == entries.Length;
            if (!tried.Add((first, next))) return false;
            var run = messages.Skip(first).TakeWhile(one => one.LiteTopic == messages[first].LiteTopic)
                .Select(static one => (long?)one.Offset).ToList();
            var (isBare, seen) = (entries[next].Offset is null, new HashSet<int>());
            Array.Clear(counts, first, run.Count);
            foreach (var (offset, count) in entries.Skip(next).Take(run.Count))
            {
                var at = isBare ? seen.Count : run.IndexOf(offset);
                if (isBare != offset is null || at < 0 || !seen.Add(at)) break;
                counts[first + at] = count;
                if ((!isBare || seen.Count == run.Count) && Fits(first + run.Count, next + seen.Count)) return true;
            }

            return false;
        }
    }

    private static (long? Offset, int Count) Parse(string entry)
    {
        var parts = entry.Split(' ', '%');
        _ = int.TryParse(parts[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var count);
        return (parts.Length == 4 && long.TryParse(parts[2], CultureInfo.InvariantCulture, out var offset) ? offset : null, count);
    }
}
