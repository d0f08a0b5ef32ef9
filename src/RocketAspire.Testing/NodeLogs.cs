using System.Globalization;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Testing;

internal sealed class NodeLogs(ILoggerFactory? target)
{
    private const int MaxLines = 40;

    private readonly Lock _gate = new();
    private readonly Queue<string> _lines = new();

    /// <summary>The last lines, oldest first.</summary>
    public string Tail
    {
        get
        {
            lock (_gate) return string.Join(Environment.NewLine, _lines);
        }
    }

    /// <summary>The last lines as the end of an exception's message.</summary>
    public string Excerpt() =>
        Tail is { Length: > 0 } tail ? $"{Environment.NewLine}The nodes' last log lines:{Environment.NewLine}{tail}" : "";

    /// <summary>What a node is started with: all its categories become one that names the node.</summary>
    public ILoggerFactory Of(string node) =>
        new NodeLoggerFactory(new NodeLogger(node, target?.CreateLogger($"RocketAspire.Testing.{node}"), this));

    private void Add(string line)
    {
        lock (_gate)
        {
            _lines.Enqueue(line);
            if (_lines.Count > MaxLines) _lines.Dequeue();
        }
    }

    private sealed class NodeLoggerFactory(ILogger logger) : ILoggerFactory
    {
        public ILogger CreateLogger(string categoryName) => logger;

        public void AddProvider(ILoggerProvider provider) =>
            throw new NotSupportedException("Add providers to RocketMQTestServerOptions.LoggerFactory.");

        public void Dispose()
        {
        }
    }

    private sealed class NodeLogger(string node, ILogger? target, NodeLogs logs) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => target?.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) =>
            logLevel is >= LogLevel.Information and < LogLevel.None || target?.IsEnabled(logLevel) is true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (logLevel >= LogLevel.Information)
            {
                var time = DateTime.Now.ToString("HH:mm:ss.fff", CultureInfo.InvariantCulture);
                logs.Add($"{time} {logLevel} {node}: {formatter(state, exception)}");
            }

            target?.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
