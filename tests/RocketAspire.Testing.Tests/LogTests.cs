using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RocketAspire.Testing.Tests;

public sealed class LogTests
{
    [Fact]
    public async Task Each_node_logs_under_its_own_name()
    {
        using var logs = new Categories();
        await using var server = await RocketMQTestServer.StartAsync(new() { LoggerFactory = logs }, Ct);

        Assert.Contains(
            logs.Lines, line => line == ("RocketAspire.Testing.broker-a", $"Registered at name server {server.ConnectionString}"));
        Assert.Contains(logs.Lines, line => line == ("RocketAspire.Testing.namesrv", $"Name server is ready on {server.ConnectionString}"));
    }

    private sealed class Categories : ILoggerFactory
    {
        public ConcurrentQueue<(string Category, string Text)> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => new Category(categoryName, Lines);

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => Lines.Clear();

        private sealed class Category(string name, ConcurrentQueue<(string Category, string Text)> lines) : ILogger
        {
            public IDisposable? BeginScope<TState>(TState state)
                where TState : notnull => null;

            public bool IsEnabled(LogLevel logLevel) => true;

            public void Log<TState>(
                LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
                lines.Enqueue((name, formatter(state, exception)));
        }
    }
}
