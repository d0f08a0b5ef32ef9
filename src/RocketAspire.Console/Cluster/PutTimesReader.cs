using RocketAspire.Operations;

namespace RocketAspire.Console.Cluster;

/// <summary>
/// Computes how long brokers took to store messages between two polls, from the counts per time range that all releases report
/// (<c>putMessageDistributeTime</c>).
/// </summary>
/// <remarks>
/// Source of the ranges:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/StoreStatsService.java
/// </remarks>
public sealed class PutTimesReader
{
    // Upper bounds in ms. The last range, above ten seconds, counts as ten seconds.
    private static readonly double[] Bounds = [0, 10, 50, 100, 200, 500, 1000, 2000, 3000, 4000, 5000, 10_000, 10_000];

    private readonly Dictionary<string, long[]> _last = new(StringComparer.Ordinal);

    /// <param name="sinceStart">The broker counts since its start; with false it reports the last whole minute.</param>
    /// <returns>The mean and the 99th percentile in ms; null when nothing was stored, or after the first of two needed polls.</returns>
    public (double Mean, double Slow)? Read(string broker, string? distribution, bool sinceStart)
    {
        if (Parse(distribution) is not { } counts) return null;
        var delta = counts;
        if (sinceStart)
        {
            var hadLast = _last.TryGetValue(broker, out var last);
            _last[broker] = counts;
            if (!hadLast) return null;
            delta = counts.Zip(last!, static (now, before) => now - before).ToArray();
            // The broker has restarted and counts from zero.
            if (delta.Any(static count => count < 0)) delta = counts;
        }

        var total = delta.Sum();
        if (total == 0) return null;
        double sum = 0;
        for (var i = 0; i < delta.Length; i++) sum += delta[i] * (i == 0 ? 0 : (Bounds[i - 1] + Bounds[i]) / 2);
        return (sum / total, Within(delta, total));
    }

    public void Clear() => _last.Clear();

    private static double Within(long[] delta, long total)
    {
        long counted = 0;
        for (var i = 0; i < delta.Length; i++)
        {
            counted += delta[i];
            if (counted >= total * 0.99) return Bounds[i];
        }

        return Bounds[^1];
    }

    /// <summary>Parses "[&lt;=0ms]:5 [0~10ms]:1 ..." with thirteen ranges.</summary>
    private static long[]? Parse(string? text)
    {
        var parts = (text ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length != Bounds.Length) return null;
        var counts = new long[parts.Length];
        for (var i = 0; i < parts.Length; i++)
        {
            if (WaitingQueues.Number(parts[i].Split(':')[^1]) is not { } count) return null;
            counts[i] = count;
        }
        return counts;
    }
}
