using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Applications;

/// <summary>An application with a host, whose connection string <c>rocketmq</c> names the scenario's cluster.</summary>
internal sealed class Service(IHost host, Scenario scenario) : IAsyncDisposable
{
    public const string Connection = "rocketmq";

    private int _stopped;

    public IServiceProvider Services => host.Services;

    /// <summary>What the application's <see cref="Collector"/> has received.</summary>
    public Inbox Inbox => Services.GetRequiredService<Inbox>();

    public static async Task<Service> StartAsync(Scenario scenario, Action<HostApplicationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = Scenario.NewName() });
        var options = scenario.Cluster.Options;
        builder.Configuration.AddInMemoryCollection(
        [
            new($"ConnectionStrings:{Connection}", scenario.NameServers),
            new("Aspire:RocketMQ:Client:RequestTimeout", Cluster.RequestTimeout.ToString()),
            new("Aspire:RocketMQ:Client:SendTimeout", Scenario.Limit.ToString()),
            new("Aspire:RocketMQ:Client:AccessKey", options.Credentials?.AccessKey),
            new("Aspire:RocketMQ:Client:SecretKey", options.Credentials?.SecretKey),
            new("Aspire:RocketMQ:Client:UseTls", $"{options.Tls is not null}"),
            new("Aspire:RocketMQ:Client:TlsTrustAny", $"{options.Tls is not null}"),
        ]);
        builder.Logging.AddProvider(scenario.Log);
        builder.Services.AddSingleton(new Inbox(scenario));
        configure(builder);
        var host = builder.Build();
        var service = scenario.Keep(new Service(host, scenario));
        await host.StartAsync(scenario.Ct);
        return service;
    }

    public static void Subscribe(RocketMQConsumerSettings settings, string group, string topic)
    {
        settings.Group = group;
        settings.Subscriptions.Add(new() { Topic = topic });
    }

    public Task<HealthReport> HealthAsync() => Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(scenario.Ct);

    public Task<SendResult[]> SendAsync(int count, Func<int, RocketMQMessage> message) =>
        AtOnceAsync(count, i => Services.GetRequiredService<IRocketMQProducer>().SendAsync(message(i), scenario.Ct));

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _stopped, 1) != 0) return;
        await host.StopAsync(CancellationToken.None);
        await ((IAsyncDisposable)host).DisposeAsync();
    }
}

internal sealed class Collector(Inbox inbox) : IRocketMQMessageHandler
{
    public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
    {
        inbox.Add(message);
        return new(ConsumeResult.Success);
    }
}
