using Microsoft.Extensions.Logging;

namespace RocketAspire.Broker.Simulation.Cluster;

internal sealed class History(SimClock clock, bool isDetailed)
{
    private const int LongestLine = 260;

    private readonly long _began = clock.Elapsed;
    private readonly List<string> _lines = [];
    private readonly List<(long From, long To)> _namedPlaces = [];
    private readonly HashSet<string> _told = [];

    public void Add(string line)
    {
        var text = line[..Math.Min(line.Length, LongestLine)].ReplaceLineEndings(" ");
        lock (_lines) _lines.Add($"{(clock.Elapsed - _began) / 1000.0,9:0.000} s  {text}");
    }

    public IReadOnlyList<string> Lines()
    {
        lock (_lines) return [.. _lines];
    }

    /// <summary>Whether a warning has named a place in these bytes of the log.</summary>
    public bool HasNamed(long from, long to)
    {
        lock (_lines) return _namedPlaces.Exists(place => place.From < to && place.To >= from);
    }

    public ILoggerFactory LogOf(string node) => new NodeLog(this, node);

    private bool IsEnabled(LogLevel level) => level >= (isDetailed ? LogLevel.Information : LogLevel.Warning);

    private void Add(string node, EventId kind, string line, Dictionary<string, long> numbers)
    {
        lock (_lines)
        {
            if (numbers.TryGetValue("Position", out var position)) _namedPlaces.Add((position, position));
            if (numbers.TryGetValue("From", out var from) && numbers.TryGetValue("To", out var to)) _namedPlaces.Add((from, to));
            // The log is cut there.
            if (numbers.TryGetValue("End", out var end)) _namedPlaces.Add((end, numbers.GetValueOrDefault("Known", end)));
            // A node repeats the same complaint for as long as a fault lasts.
            if (_told.Add(isDetailed ? node + line : node + kind.Name)) Add($"    {node} | {line}");
        }
    }

    private sealed class NodeLog(History history, string node) : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => history.IsEnabled(logLevel);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel)) return;
            var fields = logLevel >= LogLevel.Warning ? state as IEnumerable<KeyValuePair<string, object?>> : null;
            var numbers = (fields ?? []).Where(static field => field.Value is long)
                .ToDictionary(static field => field.Key, static field => (long)field.Value!);
            history.Add(node, eventId, formatter(state, exception) + (exception is null ? "" : $" ({exception.Message})"), numbers);
        }

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
