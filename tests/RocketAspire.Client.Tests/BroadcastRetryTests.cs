using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class BroadcastRetryTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_message_whose_handler_throws_comes_again_while_the_queue_continues()
    {
        var options = await BroadcastAsync(messages: 2);

        await using var consumer = await RocketMQConsumer.StartAsync(options with { Concurrency = 1 }, (message, _) =>
            message is { QueueOffset: 0, ReconsumeTimes: 0 } ? throw new IOException("busy") : new(Received.Add(message)), Ct);

        await Received.HasAsync(2);
        Assert.Equal([(0, 1), (1, 0)], Received.Messages.Select(static one => ((int)one.QueueOffset, one.ReconsumeTimes)).Order());
    }

    [Theory]
    [InlineData(false, null, 17)]
    [InlineData(false, 2, 3)]
    [InlineData(true, 2, 3)]
    public async Task A_message_is_dropped_with_a_warning_when_its_retries_are_used_up(bool isOrderly, int? limit, int expected)
    {
        var options = await BroadcastAsync(messages: 1);
        options = options with { Orderly = isOrderly, MaxReconsumeTimes = limit, LoggerFactory = Logs };
        var calls = 0;

        await using var consumer = await RocketMQConsumer.StartAsync(options, (_, _) =>
        {
            Interlocked.Increment(ref calls);
            return new(ConsumeResult.RetryAfter(TimeSpan.Zero));
        }, Ct);

        await Eventually.TrueAsync("the end of the message", () => consumer.Queues.Any(static queue => queue.Progress == 1));
        Assert.Equal(expected, calls);
        Assert.True(Logs.Contains("no retry follows"));
    }

    [Fact]
    public async Task A_message_that_keeps_failing_holds_up_no_later_one()
    {
        const int Later = 2500; // More than PrefetchSpan.
        var options = await BroadcastAsync(messages: 1 + Later);

        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
            new(message.QueueOffset == 0 ? ConsumeResult.RetryLater : Received.Add(message)), Ct);

        await Received.HasAsync(Later);
        Assert.Equal(0, Assert.Single(consumer.Queues).Progress);
    }

    [Fact]
    public async Task A_member_of_an_ordered_group_drops_a_message_after_the_limit_of_the_group()
    {
        var options = await BroadcastAsync(messages: 2);
        await Cluster.Admin.Groups.CreateOrUpdateAsync(
            new() { GroupName = options.Group, ConsumeMessageOrderly = true, RetryMaxTimes = 2 }, cancellationToken: Ct);

        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            var success = Received.Add(message);
            return new(message.QueueOffset == 0 ? ConsumeResult.RetryAfter(TimeSpan.Zero) : success);
        }, Ct);

        await Received.HasAsync(4);
        Assert.Equal([0, 0, 0, 1], Received.Messages.Select(static one => one.QueueOffset));
    }

    private async Task<RocketMQConsumerOptions> BroadcastAsync(int messages)
    {
        var topic = await Cluster.TopicAsync(queues: 1);
        foreach (var batch in Enumerable.Range(0, messages).Select(i => RocketMQMessage.Of(topic, i)).Chunk(500))
            await Producer.SendBatchAsync(batch, Ct);
        return Cluster.Consumer(topic) with { MessageModel = MessageModel.Broadcasting, ConsumeFromWhere = ConsumeFromWhere.FirstOffset };
    }
}
