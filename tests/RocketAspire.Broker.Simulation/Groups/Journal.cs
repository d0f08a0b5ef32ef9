using Microsoft.Extensions.Logging;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>The clock of an episode, with what the episode did and what its members and nodes logged meanwhile.</summary>
internal sealed class Journal
{
    private const int LongestLine = 300;

    private readonly TimeProvider _clock = TestClock.Current;
    private readonly long _began = TestClock.Current.GetTimestamp();
    private readonly List<string> _lines = [];

    // What was logged since the last line of the episode itself. A node repeats its complaint for as long as a fault lasts.
    private readonly HashSet<string> _told = [];

    public TimeSpan Now => _clock.GetElapsedTime(_began);

    public void Add(string line)
    {
        lock (_lines)
        {
            _told.Clear();
            Append(line);
        }
    }

    public IReadOnlyList<string> Lines()
    {
        lock (_lines) return [.. _lines];
    }

    /// <param name="name">Stands before each line; null: the last part of the logger's category.</param>
    public ILoggerFactory LogOf(string? name, LogLevel least) => new NamedLog(this, name, least);

    private void AddOnce(string line)
    {
        lock (_lines)
        {
            var isNew = _told.Add(line);
            if (isNew) Append(line);
        }
    }

    private void Append(string line)
    {
        var text = line[..Math.Min(line.Length, LongestLine)].ReplaceLineEndings(" ");
        _lines.Add($"{Now.TotalSeconds,8:0.000} s  {text}");
    }

    private sealed class NamedLog(Journal journal, string? name, LogLevel least) : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => new NamedLog(journal, name ?? categoryName.Split('.')[^1], least);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) journal.AddOnce($"    {name} | {formatter(state, exception)} {exception?.Message}");
        }

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
