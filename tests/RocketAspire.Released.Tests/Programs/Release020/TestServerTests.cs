using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release020;

public sealed class TestServerTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_test_runs_a_failing_message_through_its_retries()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            new() { NameServers = rocketmq.ConnectionString, Group = "parcels", Subscriptions = ["Orders"], MaxReconsumeTimes = 2 },
            static (_, _) => throw new InvalidOperationException("no database"), Ct);
        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", 7), Ct);

        var letter = Assert.Single(await rocketmq.RunRetriesAsync("Orders", "parcels", cancellationToken: Ct));

        Assert.Equal(("Orders", 7), (letter.OriginalTopic, letter.Read<int>()));
    }

    [Fact]
    public async Task A_delayed_message_survives_a_restart_and_arrives_when_the_test_moves_the_clock()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", 7) with { DeliverAfter = TimeSpan.FromHours(1) }, Ct);
        await rocketmq.Broker.StopAsync();
        await rocketmq.Broker.StartAsync(Ct);
        await rocketmq.WaitForDelayedAsync("Orders", cancellationToken: Ct);
        Assert.Empty(await rocketmq.GetMessagesAsync("Orders", Ct));

        await rocketmq.AdvanceAsync(TimeSpan.FromHours(2), Ct);

        Assert.Single(await rocketmq.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct));
    }

    [Fact]
    public async Task A_misspelt_topic_and_a_missing_message_fail_the_test()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);

        await Assert.ThrowsAnyAsync<RocketMQTestServerException>(() => rocketmq.GetMessagesAsync("Order", Ct));
        await Assert.ThrowsAnyAsync<TimeoutException>(() => rocketmq.WaitForMessagesAsync("Orders", 1, TimeSpan.FromMilliseconds(100), Ct));
    }
}
