using DotNetCore.CAP;
using DotNetCore.CAP.Internal;
using DotNetCore.CAP.Transport;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

internal sealed class Application : IAsyncDisposable
{
    private readonly IHost _host;
    private readonly LineLog _log;

    private Application(IHost host, MemoryStorage storage, LineLog log)
    {
        _host = host;
        Storage = storage;
        _log = log;
    }

    public string Log => string.Join(Environment.NewLine, _log.Lines);

    public MemoryStorage Storage { get; }

    public ICapPublisher Publisher => _host.Services.GetRequiredService<ICapPublisher>();

    public HealthCheckService Health => _host.Services.GetRequiredService<HealthCheckService>();

    public ITransport Transport => _host.Services.GetRequiredService<ITransport>();

    public IConsumerRegister Consumers => _host.Services.GetRequiredService<IConsumerRegister>();

    /// <summary>Starts an application whose connection string <c>rocketmq</c> contains the name servers.</summary>
    /// <param name="configure">Changes CAP's options; null: with <c>UseRocketMQ("rocketmq")</c> and a storage in memory.</param>
    public static async Task<Application> StartAsync(
        string nameServers, Action<CapOptions>? configure, params ICapSubscribe[] subscribers)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "shop" });
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:rocketmq", nameServers)]);
        var log = new LineLog(LogLevel.Information, static (level, text, error) => $"{DateTime.Now:HH:mm:ss.fff} {level}: {text} {error}");
        builder.Logging.AddProvider(log);
        foreach (var subscriber in subscribers) builder.Services.AddSingleton(subscriber.GetType(), _ => subscriber);
        var storage = new MemoryStorage();
        builder.Services.AddCap(cap =>
        {
            cap.DefaultGroupName = "cap.queue.shop";
            cap.FailedRetryInterval = 1;
            // The services that are added last count, so a test can bring another storage.
            cap.RegisterExtension(storage);
            if (configure is null) cap.UseRocketMQ("rocketmq");
            else configure(cap);
        });
        var application = new Application(builder.Build(), storage, log);
        try
        {
            await application._host.StartAsync(Ct);
            // It starts in the background, and nothing can be published before its tables exist.
            await Eventually.TrueAsync("CAP to start", () => application.Log.Contains("CAP started", StringComparison.Ordinal));
            return application;
        }
        catch
        {
            await application.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync(CancellationToken.None);
        if (_host is IAsyncDisposable host) await host.DisposeAsync();
    }
}
