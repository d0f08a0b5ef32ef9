using RocketAspire.Client.Consuming;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class OrderedRetryTests
{
    private static readonly RocketMQConsumerOptions Default = new() { Group = "g" };

    [Fact]
    public void The_pause_doubles_from_one_second_to_thirty()
    {
        int[] retries = [0, 1, 2, 3, 4, 5, 6, int.MaxValue];

        var pauses = retries.Select(static count => OrderedRetries.PauseAfter(count, ConsumeResult.Suspend, Default).TotalSeconds);

        Assert.Equal([1, 2, 4, 8, 16, 30, 30, 30], pauses);
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(3, 100)]
    [InlineData(16, 17_140)]
    [InlineData(18, 31_540)]
    public async Task A_limit_lasts_as_long_as_in_a_plain_group_unless_the_application_chooses_the_pause(int limit, int seconds)
    {
        var clock = new ManualTimeProvider();
        await using var client = new RocketMQClient(new RocketMQClientOptions { NameServers = ["127.0.0.1:1"], Time = clock });
        var (options, since) = (Default with { MaxReconsumeTimes = limit }, clock.GetTimestamp());
        var order = new GroupOrder(client, new(client, "g"), true, static () => { }, new CollectedLogs());

        Assert.True(await AreUsedUpAsync(options with { SuspendTime = TimeSpan.FromSeconds(1) }, ConsumeResult.Suspend));
        Assert.True(await AreUsedUpAsync(options, ConsumeResult.RetryAfter(TimeSpan.FromSeconds(1))));
        clock.Advance(TimeSpan.FromSeconds(seconds - 1));
        Assert.False(await AreUsedUpAsync(options, ConsumeResult.Suspend));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await AreUsedUpAsync(options, ConsumeResult.Suspend));

        ValueTask<bool> AreUsedUpAsync(RocketMQConsumerOptions own, ConsumeResult result) =>
            new OrderedRetries(client, own, "g", order).AreUsedUpAsync(new("Orders", "broker-a", 0), limit, since, result);
    }

    /// <summary>The broker's first retry would come after 3 s, which the pauses of 1 and 2 s only cover together.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_is_retried_beyond_its_limit_until_the_brokers_delays_have_passed(bool pops)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("messageDelayLevel=1s 1s 3s");
        var (topic, received) = (await cluster.TopicAsync(1), new Received());
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await producer.SendAsync(new RocketMQMessage(topic, "bad"u8.ToArray()), Ct);
        var options = cluster.Consumer(topic, "g") with { Orderly = true, Pop = pops, MaxReconsumeTimes = 1 };

        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            received.Add(message);
            return new(ConsumeResult.RetryLater);
        }, Ct);

        Assert.Single(await cluster.ReadAsync(TopicNames.Dlq("g"), 1));
        Assert.InRange(received.Count, 3, 4);
    }
}
