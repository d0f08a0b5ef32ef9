namespace RocketAspire.Console.Cluster;

/// <summary>
/// Chooses the series that a full history gives up during one poll. Brokers keep their series, and so do the topics and groups that lead a
/// chart in any period. Values of different charts can't be compared, so the charts share the rest equally.
/// </summary>
/// <remarks>An incident can begin in any topic or group, so a full history must still take new series.</remarks>
internal sealed class SpareSeries
{
    private static readonly string[] Ranked = [SeriesPrefix.Topic, SeriesPrefix.TopicOut, SeriesPrefix.Backlog, SeriesPrefix.Delay];

    // By prefix, with the smallest last value first.
    private readonly Dictionary<string, PriorityQueue<string, double>> _spare = new(StringComparer.Ordinal);

    public SpareSeries(IReadOnlyDictionary<string, HistorySeries> all, DateTimeOffset at)
    {
        At = at;
        foreach (var prefix in Ranked)
        {
            var chart = all.Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal)).ToList();
            var leading = Enum.GetValues<HistorySpan>()
                .SelectMany(span => chart.OrderByDescending(one => one.Value.Peak(span)).Take(RateHistory.MaxLines));
            _spare[prefix] = new(chart.Except(leading).Select(static one => (one.Key, one.Value.Last)));
        }
    }

    public DateTimeOffset At { get; }

    /// <summary>Returns the series that the new one replaces; null when the new one is too small.</summary>
    public string? Exchange(string series, double value)
    {
        var own = _spare.GetValueOrDefault(series[..(series.IndexOf('/') + 1)]);
        var longest = _spare.Values.MaxBy(static queue => queue.Count)!;
        var giver = own is null || longest.Count > own.Count + 1 ? longest : own;
        if (!giver.TryPeek(out var smallest, out var last) || (giver == own && value <= last)) return null;
        giver.Dequeue();
        own?.Enqueue(series, value);
        return smallest;
    }
}
