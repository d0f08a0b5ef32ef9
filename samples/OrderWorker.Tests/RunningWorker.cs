using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Samples.Tests;

/// <summary>The worker with a RocketMQ of its own, and a shop that sends it orders.</summary>
internal sealed class RunningWorker : IAsyncDisposable
{
    private readonly IHost _host;
    private readonly RocketMQProducer _shop;

    private RunningWorker(RocketMQTestServer rocketmq, IHost host, RocketMQProducer shop)
    {
        RocketMQ = rocketmq;
        _host = host;
        _shop = shop;
    }

    public RocketMQTestServer RocketMQ { get; }

    public OrderBook Book => _host.Services.GetRequiredService<OrderBook>();

    public WorkerCounters Counters => _host.Services.GetRequiredService<WorkerCounters>();

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public static async Task<RunningWorker> StartAsync()
    {
        var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await rocketmq.CreateTopicAsync(OrderTopics.Orders, cancellationToken: Ct);
        await rocketmq.CreateTopicAsync(OrderTopics.Notices, cancellationToken: Ct);
        var host = Builder(rocketmq.ConnectionString).Build();
        await host.StartAsync(Ct);
        return new RunningWorker(rocketmq, host, await RocketMQProducer.StartAsync(
            new RocketMQProducerOptions { NameServers = rocketmq.ConnectionString, Group = "shop" }, Ct));
    }

    public static HostApplicationBuilder Builder(string connectionString)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ConnectionStrings:notices"] = connectionString,
            ["ConnectionStrings:workers"] =
                $"NameServers={connectionString};Group={OrderWork.Group};Subscriptions={OrderTopics.Orders};Ordered=true",
            ["Orders:FailurePercent"] = "0",
        });
        builder.AddOrderWork();
        return builder;
    }

    public async Task SendAsync(params ReadOnlyMemory<byte>[] bodies)
    {
        foreach (var body in bodies) await _shop.SendAsync(new RocketMQMessage(OrderTopics.Orders, body) { ShardingKey = "ann" }, Ct);
    }

    /// <summary>Returns when the worker is done with all that was sent.</summary>
    public Task DoneAsync() => RocketMQ.WaitUntilConsumedAsync(OrderTopics.Orders, OrderWork.Group, cancellationToken: Ct);

    public async ValueTask DisposeAsync()
    {
        await _shop.DisposeAsync();
        await _host.StopAsync(CancellationToken.None);
        _host.Dispose();
        await RocketMQ.DisposeAsync();
    }
}
