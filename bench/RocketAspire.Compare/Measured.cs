namespace RocketAspire.Compare;

/// <summary>What one run of a cluster gave.</summary>
/// <param name="Sends">Messages a second.</param>
/// <param name="P99">Milliseconds from a send to its answer.</param>
/// <param name="Processor">Microseconds that all brokers together used for a message.</param>
/// <param name="Reads">Messages a second of a backlog that one consumer read.</param>
internal sealed record Measured(double Sends, double P99, double Processor, double Reads)
{
    /// <summary>Of each figure the median.</summary>
    public static Measured Median(IReadOnlyList<Measured> runs) => new(
        runs.Median(static run => run.Sends), runs.Median(static run => run.P99), runs.Median(static run => run.Processor),
        runs.Median(static run => run.Reads));
}

internal static class Medians
{
    public static double Median<T>(this IEnumerable<T> runs, Func<T, double> figure)
    {
        var sorted = runs.Select(figure).Order().ToList();
        return (sorted[(sorted.Count - 1) / 2] + sorted[sorted.Count / 2]) / 2;
    }
}
