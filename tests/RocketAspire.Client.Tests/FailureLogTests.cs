using RocketAspire.Client.Common;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class FailureLogTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Run", "Long")]
    public async Task Each_outage_of_a_cluster_logs_one_warning_and_its_end()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var (topic, relay) = (await cluster.TopicAsync(), cluster.StartRelay());
        using var logs = new CollectedLogs();
        var options = cluster.Consumer(topic) with { NameServers = relay.NameServers, Orderly = true, LoggerFactory = logs };
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        await consumer.WaitUntilAssignedAsync(Ct);

        for (var outage = 0; outage < 2; outage++)
        {
            logs.Clear();
            relay.Refuse();
            await Eventually.TrueAsync("the warning", () => logs.Warnings.Count > 0);
            relay.Restore();
            await Eventually.TrueAsync("the end", () => logs.Contains("has ended"));
            Assert.Single(logs.Warnings);
        }
    }

    [Fact]
    public void A_short_failure_is_not_reported_and_an_outage_hides_neither_a_refusal_nor_a_later_failure()
    {
        using var logs = new CollectedLogs();
        var time = new ManualTimeProvider();
        var failures = new FailureLog(time, logs);
        Fail("short", seconds: 1);
        failures.Ended("short");
        Fail("first", seconds: 5);
        Fail("same outage", seconds: 60);
        for (var i = 0; i < 3; i++) failures.Failed("refused", new RocketMQResponseException("a", 11, ResponseCode.NoPermission, "no"));
        Fail("later", seconds: 5);

        Assert.Equal(["first", "refused", "later"], logs.Warnings.Select(static line => line.Split(' ')[4]));
        failures.Ended("first");
        Assert.False(logs.Contains("has ended"));
        failures.Ended("same outage");
        Assert.True(logs.Contains("The failure at first has ended after 70 s"));

        void Fail(string work, int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                failures.Failed(work, "no answer");
                time.Advance(TimeSpan.FromSeconds(1));
            }
        }
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task A_broker_that_leaves_the_routes_is_reported_once_and_so_is_its_return()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        using var logs = new CollectedLogs();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { LoggerFactory = logs }, Ct);
        for (var i = 0; i < 2; i++) await producer.GetQueuesAsync(await cluster.TopicAsync(), Ct);

        await cluster.StopBrokerAsync("broker-b");
        await Eventually.TrueAsync("the warning", () => logs.Warnings.Count > 0);
        await cluster.StartBrokerAsync("broker-b");
        await Eventually.TrueAsync("the end", () => logs.Contains("has ended"));
        Assert.Single(logs.Warnings);
    }
}
