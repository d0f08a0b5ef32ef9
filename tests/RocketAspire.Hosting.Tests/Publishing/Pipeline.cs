using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Publishing;

/// <summary>An AppHost whose pipeline runs as Aspire's command line tool runs it, in the test's own process.</summary>
internal static class Pipeline
{
    /// <returns>What the pipeline said.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(
        string folder,
        string step,
        string[] args,
        Action<IDistributedApplicationBuilder> compose
    )
    {
        var builder = DistributedApplication.CreateBuilder(["--operation", "publish", "--step", step, "--output-path", folder, .. args]);
        var said = new Lines();
        builder.Services.AddLogging(logging => logging.ClearProviders().AddProvider(said));
        compose(builder);
        await using var app = builder.Build();
        await app.RunAsync(TestContext.Current.CancellationToken);
        return [.. said.All];
    }

    private sealed class Lines : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> All { get; } = new();

        /// <summary>Aspire's channel to its command line tool needs Unix sockets, which Wine lacks.</summary>
        public ILogger CreateLogger(string categoryName) =>
            Wine.IsInUse && categoryName.Contains("Backchannel", StringComparison.Ordinal) ? NullLogger.Instance : this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? exception, Func<TState, Exception?, string> format) =>
            All.Enqueue($"{level}: {format(state, exception)}{(exception is null ? "" : " " + exception)}");

        public void Dispose()
        {
        }
    }
}
