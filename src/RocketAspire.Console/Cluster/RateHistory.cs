namespace RocketAspire.Console.Cluster;

public readonly record struct RatePoint(DateTimeOffset At, double Value);

public enum HistorySpan
{
    HalfHour,
    Day,
    TwoWeeks,
}

/// <summary>
/// Measurements by series: every 5 s for half an hour, every minute for a day, every 15 minutes for two weeks. Thread-safe.
/// </summary>
public sealed class RateHistory
{
    /// <summary>Limits memory, because the cluster sets the number of series. A new one replaces an inactive or smaller one.</summary>
    public const int MaxSeries = 400;

    /// <summary>A chart of topics or groups has so many colours.</summary>
    internal const int MaxLines = 8;

    /// <summary>The length and number of slots by <see cref="HistorySpan"/>.</summary>
    internal static readonly (TimeSpan Step, int Slots)[] Tiers =
    [
        (TimeSpan.FromSeconds(5), 360),
        (TimeSpan.FromMinutes(1), 1440),
        (TimeSpan.FromMinutes(15), 1344),
    ];

    private static readonly TimeSpan InactiveAfter = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private Dictionary<string, HistorySeries> _series = new(StringComparer.Ordinal);
    private SpareSeries? _spare;

    public void Add(string series, DateTimeOffset at, double value)
    {
        lock (_lock)
        {
            if (!_series.TryGetValue(series, out var kept))
            {
                if (_series.Count >= MaxSeries && !MakeRoom(series, at, value)) return;
                _series[series] = kept = new HistorySeries();
            }

            kept.Add(at, double.IsFinite(value) ? value : 0);
        }
    }

    /// <summary>Returns the points of a series, oldest first and without empty slots; empty for an unknown series.</summary>
    public IReadOnlyList<RatePoint> Get(string series, HistorySpan span = HistorySpan.HalfHour)
    {
        lock (_lock) return _series.TryGetValue(series, out var kept) ? kept.Points(span) : [];
    }

    /// <summary>Returns the names that begin with a prefix, without this prefix.</summary>
    public IReadOnlyList<string> Names(string prefix)
    {
        lock (_lock)
        {
            return
            [
                .. _series
                    .Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                    .Select(name => name[prefix.Length..])
                    .Order(StringComparer.Ordinal),
            ];
        }
    }

    public bool Has(string series)
    {
        lock (_lock) return _series.ContainsKey(series);
    }

    /// <summary>Removes series without a point since a time; their topic or broker no longer exists.</summary>
    public void DropOlderThan(DateTimeOffset time)
    {
        lock (_lock)
        {
            foreach (var name in _series.Where(pair => pair.Value.LastAt < time).Select(static pair => pair.Key).ToList())
                _series.Remove(name);
        }
    }

    public void Clear()
    {
        lock (_lock) _series.Clear();
    }

    internal void Replace(Dictionary<string, HistorySeries> series)
    {
        lock (_lock) _series = series;
    }

    internal void Write(BinaryWriter writer)
    {
        lock (_lock)
        {
            writer.Write(_series.Count);
            foreach (var (name, series) in _series)
            {
                writer.Write(name);
                series.Write(writer);
            }
        }
    }

    internal static Dictionary<string, HistorySeries> Read(BinaryReader reader)
    {
        var read = new Dictionary<string, HistorySeries>(StringComparer.Ordinal);
        var count = reader.ReadInt32();
        if (count is < 0 or > MaxSeries) throw new InvalidDataException($"{count} series");
        for (var i = 0; i < count; i++)
        {
            var name = reader.ReadString();
            read[name] = HistorySeries.Read(reader);
        }

        return read;
    }

    private bool MakeRoom(string series, DateTimeOffset now, double value)
    {
        var oldest = _series.MinBy(static pair => pair.Value.LastAt);
        if (now - oldest.Value.LastAt > InactiveAfter) return _series.Remove(oldest.Key);
        if (_spare?.At != now) _spare = new(_series, now);
        return _spare.Exchange(series, value) is { } smaller && _series.Remove(smaller);
    }
}
