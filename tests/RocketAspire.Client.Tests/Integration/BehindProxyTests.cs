using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>An application that reaches its brokers only through the remoting port of a proxy.</summary>
public sealed class BehindProxyTests
{
    [Fact]
    public async Task Sends_avoid_a_stopped_broker_behind_the_proxy_and_the_health_check_names_it()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.3", "broker-a", "broker-b");
        var topic = await cluster.TopicAsync(queues: 1, type: "NORMAL");
        await using var app = new TestApplication($"{(await cluster.StartProxyAsync()).RemotingEndpoint}");
        app.Builder.AddRocketMQProducer("rocketmq");
        app.AddConsumer("parcels", topic);
        await app.StartAsync();
        for (var i = 0; i < 4; i++) await app.Producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        await Eventually.TrueAsync("the messages of both brokers", () => app.Seen.Count == 4);
        await app.BecomesAsync(HealthStatus.Healthy);

        await cluster.StopBrokerAsync("broker-a");

        Assert.Contains("broker-a", await app.BecomesAsync(HealthStatus.Degraded));
        for (var i = 0; i < 4; i++)
            Assert.Equal("broker-b", (await app.Producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct)).Queue.BrokerName);
        await cluster.StopBrokerAsync("broker-b");
        Assert.Contains("no broker group has a master", await app.BecomesAsync(HealthStatus.Unhealthy));
    }

    [Fact]
    public async Task What_a_proxy_does_not_serve_fails_with_the_cause()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.3\nenablePropertyFilter=false");
        var topic = await cluster.TopicAsync(type: "NORMAL");
        var proxy = $"{(await cluster.StartProxyAsync()).RemotingEndpoint}";
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { NameServers = proxy }, Ct);
        var admin = new RocketMQAdmin(producer.Client.Connection);
        var message = new RocketMQMessage(topic, "x"u8.ToArray());
        Func<Task>[] calls =
        [
            () => admin.GetTopicsAsync(Ct), () => admin.Topics.DeleteAsync(topic, Ct), () => admin.GetMaxOffsetAsync(proxy, topic, 0, Ct),
            () => admin.Brokers.GetHaStatusAsync(proxy, Ct),
        ];

        foreach (var call in calls)
            Assert.Contains("this node is a proxy", (await Assert.ThrowsAsync<RocketMQResponseException>(call)).Message);
        await Assert.ThrowsAsync<RocketMQNotSupportedException>(
            () => producer.RequestAsync(message, TimeSpan.FromSeconds(30), Ct).AsTask());
        await Assert.ThrowsAsync<RocketMQTopicNotFoundException>(() => producer.SendAsync(message with { Topic = "Missing" }, Ct).AsTask());
        var type =
            await Assert.ThrowsAsync<RocketMQResponseException>(() => producer.SendAsync(message with { DelayLevel = 1 }, Ct).AsTask());
        Assert.Contains("message.type", type.Advice);
        var filtered = cluster.Consumer(topic) with { NameServers = proxy, Subscriptions = [TopicSubscription.Sql(topic, "a = 1")] };
        var filter = await Assert.ThrowsAsync<RocketMQResponseException>(
            () => RocketMQConsumer.StartAsync(filtered, new Received().HandleAsync, Ct).AsTask());
        Assert.Contains("enablePropertyFilter", filter.Advice);
        var typo = filtered with { Subscriptions = [TopicSubscription.Sql(topic, "a == 1")] };
        await Assert.ThrowsAsync<RocketMQNotSupportedException>(
            () => RocketMQConsumer.StartAsync(typo, new Received().HandleAsync, Ct).AsTask());
    }

    [Fact]
    public async Task A_checker_without_topics_degrades_the_health_behind_a_proxy()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var app = new TestApplication($"{(await cluster.StartProxyAsync()).RemotingEndpoint}");
        app.Builder.AddRocketMQProducer("rocketmq", configureOptions: static (_, options) =>
            options with { TransactionChecker = static (_, _) => new(TransactionState.Commit) });

        await app.StartAsync();

        Assert.Contains("TransactionTopics", await app.BecomesAsync(HealthStatus.Degraded));
    }
}
