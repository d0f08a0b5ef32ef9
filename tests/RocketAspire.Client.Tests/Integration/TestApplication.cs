using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>A host whose connection <c>rocketmq</c> leads to the given address, with its log and the messages of its consumers.</summary>
internal sealed class TestApplication : IAsyncDisposable
{
    private IHost? _host;

    public TestApplication(string address)
    {
        Builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:rocketmq", address)]);
        Builder.Services.AddSingleton<ILoggerFactory>(Logs).AddSingleton(Seen);
        // The host counts this in real time.
        Builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = Eventually.LongestHold);
    }

    public HostApplicationBuilder Builder { get; } = Host.CreateEmptyApplicationBuilder(null);

    public CollectedLogs Logs { get; } = new();

    public ConcurrentQueue<RocketMQReceivedMessage> Seen { get; } = [];

    public IServiceProvider Services => _host!.Services;

    public RocketMQProducer Producer => Services.GetRequiredService<RocketMQProducer>();

    public void AddConsumer(string group, string topic, string? sql = null) => Builder.AddRocketMQConsumer<Handler>("rocketmq", settings =>
    {
        (settings.Group, settings.ConsumeFromWhere) = (group, ConsumeFromWhere.FirstOffset);
        settings.Subscriptions.Add(new() { Topic = topic, Expression = sql ?? "*", ExpressionType = sql is null ? "TAG" : "SQL92" });
    });

    public Task StartAsync() => (_host = Builder.Build()).StartAsync(Ct);

    /// <summary>Waits until the health check has this status, and returns its description.</summary>
    public async Task<string> BecomesAsync(HealthStatus status)
    {
        HealthReportEntry last = default;
        var checks = Services.GetRequiredService<HealthCheckService>();
        await Eventually.TrueAsync($"the status {status}", async () =>
            (last = (await checks.CheckHealthAsync(Ct)).Entries.Single().Value).Status == status);
        return last.Description ?? "";
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is null) return;
        // A host that failed to create its services can't be stopped.
        if (Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested) await _host.StopAsync(Ct);
        await ((IAsyncDisposable)_host).DisposeAsync();
        _host = null;
    }

    private sealed class Handler(ConcurrentQueue<RocketMQReceivedMessage> seen) : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            seen.Enqueue(message);
            return new(ConsumeResult.Success);
        }
    }
}
