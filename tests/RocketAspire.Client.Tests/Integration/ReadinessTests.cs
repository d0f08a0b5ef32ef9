using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Contract;
using RocketAspire.Client.Tests.Popping;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

public sealed class ReadinessTests
{
    [Fact]
    public async Task A_producer_is_ready_only_while_it_reaches_a_broker_also_before_its_first_send()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var (topic, relay) = (await cluster.TopicAsync(), cluster.StartRelay());
        relay.Refuse();
        relay.Restore(cluster.NameServers);
        await using var app = new TestApplication(relay.NameServers);
        app.Builder.AddRocketMQProducer("rocketmq");
        await app.StartAsync();

        Assert.Contains(relay.AddressOf(cluster.Address()), await app.BecomesAsync(HealthStatus.Unhealthy), StringComparison.Ordinal);
        var checks = app.Services.GetRequiredService<HealthCheckService>();
        Assert.Equal(HealthStatus.Healthy, (await checks.CheckHealthAsync(static check => check.Tags.Contains("live"), Ct)).Status);
        relay.Restore();
        await app.Producer.SendAsync(new RocketMQMessage(topic, "order"u8.ToArray()), Ct);
        await app.BecomesAsync(HealthStatus.Healthy);

        relay.Refuse(cluster.Address("broker-a"));
        Assert.Contains("broker-a is unreachable", await app.BecomesAsync(HealthStatus.Degraded), StringComparison.Ordinal);
        relay.Freeze(cluster.Address("broker-b"));
        await app.BecomesAsync(HealthStatus.Unhealthy);
        relay.Restore();
        await app.BecomesAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task Consumers_and_unused_receivers_are_not_ready_until_they_have_joined_and_warn_once()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, relay) = (await cluster.TopicAsync(), cluster.StartRelay());
        relay.Refuse();
        await using var app = new TestApplication(relay.NameServers);
        app.AddConsumer("parcels", topic);
        app.Builder.AddRocketMQReceiver("rocketmq", settings =>
        {
            settings.Group = "bills";
            settings.Subscriptions.Add(new() { Topic = topic });
        });
        await app.StartAsync();
        await Eventually.TrueAsync("both warnings", () => app.Logs.Warnings.Count == 2);

        var description = await app.BecomesAsync(HealthStatus.Unhealthy);
        Assert.Contains("parcels hasn't joined", description, StringComparison.Ordinal);
        Assert.Contains("bills hasn't joined", description, StringComparison.Ordinal);
        relay.Restore();

        await app.BecomesAsync(HealthStatus.Healthy);
        Assert.Equal(2, app.Logs.Warnings.Count(static line => line.Contains("fails at joining", StringComparison.Ordinal)));
        Assert.True(app.Logs.Contains("joining group parcels has ended"));
    }

    [Theory]
    [InlineData(RequestCode.LockBatchMq)]
    [InlineData(RequestCode.GetConsumerListByGroup)]
    public async Task A_consumer_that_gets_no_queues_from_a_reachable_broker_is_not_ready(int code)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        cluster["broker-a"].Script = (_, request, work) =>
            request.Code == code ? new(request.CreateResponse(ResponseCode.SystemBusy, "not now")) : work();
        await using var app = new TestApplication(cluster.NameServers);
        app.Builder.Configuration["Aspire:RocketMQ:Client:Orderly"] = "true";
        app.AddConsumer("consumers", ScriptedCluster.Topic);
        await app.StartAsync();

        await Eventually.TrueAsync("the reason", async () => (await app.BecomesAsync(HealthStatus.Unhealthy)).Contains("can't read from"));
        Assert.Single(app.Logs.Warnings, static line => !line.StartsWith("Health check", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(RequestCode.PullMessage)]
    [InlineData(RequestCode.PopMessage)]
    public async Task A_consumer_is_not_ready_while_its_reads_time_out_at_a_broker_that_answers_heartbeats(int code)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        await using var app = new TestApplication(cluster.NameServers);
        app.Builder.AddRocketMQConsumer<Handler<Paid>, Paid>(
            "rocketmq", "shop",
            one => (one.Orderly, one.Pop, one.RequestTimeout) = (true, code == RequestCode.PopMessage, TimeSpan.FromSeconds(1)),
            static (_, options) => options with { PollTimeout = TimeSpan.FromSeconds(1) });
        cluster["broker-a"].Script = (_, request, work) =>
            request.Code == code && request.ExtFields["queueId"] != $"{int.MaxValue}" ? default : work();
        await app.StartAsync();

        await Eventually.TrueAsync("the reason", async () => (await app.BecomesAsync(HealthStatus.Unhealthy)).Contains("did not answer"));
        Assert.True(app.Logs.Contains("The client fails at"));
        cluster["broker-a"].Script = null;
        await app.BecomesAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_producer_is_not_ready_while_its_broker_stores_nothing_and_recovers_without_a_send()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (topic, isFull) = (await cluster.TopicAsync(1), true);
        await using var app = new TestApplication(await cluster.RelayAsync((request, forward) =>
            request.Code == RequestCode.SendMessageV2 && Volatile.Read(ref isFull)
                ? Task.FromResult(request.CreateResponse(ResponseCode.ServiceNotAvailable, "the disk is full"))
                : forward()));
        app.Builder.AddRocketMQProducer("rocketmq", null, static (_, options) => options with { MaxRetries = 0 });
        await app.StartAsync();
        await Assert.ThrowsAsync<RocketMQSendException>(async () => await app.Producer.SendAsync(topic, "order"u8.ToArray(), Ct));

        Assert.Contains("the disk is full", await app.BecomesAsync(HealthStatus.Unhealthy));
        Assert.Single(app.Logs.Warnings, line => line.StartsWith($"The client fails at sending to {topic}", StringComparison.Ordinal));
        Volatile.Write(ref isFull, false);
        await app.BecomesAsync(HealthStatus.Healthy);
        Assert.True(app.Logs.Contains("at broker-a has ended"));
        Assert.Empty(await cluster.ReadAsync(topic));
    }

    [Fact]
    public async Task A_broker_that_leaves_the_route_degrades_the_service_until_it_returns()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await using var app = new TestApplication(cluster.NameServers);
        app.AddConsumer("shop", await cluster.TopicAsync());
        await app.StartAsync();
        await app.BecomesAsync(HealthStatus.Healthy);

        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the warning", () => app.Logs.Contains("The client fails at"));
        Assert.Contains("broker-b", await app.BecomesAsync(HealthStatus.Degraded), StringComparison.Ordinal);
        await cluster.StartBrokerAsync("broker-b");
        await app.BecomesAsync(HealthStatus.Healthy);
    }
}
