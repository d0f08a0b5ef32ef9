using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RocketAspire.TestSupport;

/// <summary>Keeps what was logged, for tests of what a person is told.</summary>
public sealed class CollectedLogs : ILoggerFactory, ILogger
{
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly ConcurrentQueue<string> _warnings = new();

    public IReadOnlyList<string> Warnings => [.. _warnings];

    public bool Contains(string text) => _lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    public void Clear()
    {
        _lines.Clear();
        _warnings.Clear();
    }

    public void Note(string line) => _lines.Enqueue(line);

    public override string ToString() => string.Join('\n', _lines);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        var line = formatter(state, exception);
        if (logLevel >= LogLevel.Warning) _warnings.Enqueue(line);
        _lines.Enqueue(line);
    }

    public void Dispose()
    {
    }
}
