using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RocketAspire.TestSupport;

/// <summary>Keeps a line in the test's own format for each entry from a level on.</summary>
public sealed class LineLog(LogLevel least, Func<LogLevel, string, Exception?, string> format) : ILoggerFactory, ILoggerProvider, ILogger
{
    public ConcurrentQueue<string> Lines { get; } = [];

    public Predicate<string> SkipsCategory { get; init; } = static _ => false;

    public static LineLog OfWarnings() => new(LogLevel.Warning, static (_, text, error) => $"{text} {error?.Message}".TrimEnd());

    public ILogger CreateLogger(string categoryName) => SkipsCategory(categoryName) ? NullLogger.Instance : this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel)) Lines.Enqueue(format(logLevel, formatter(state, exception), exception));
    }

    public void Dispose()
    {
    }
}
