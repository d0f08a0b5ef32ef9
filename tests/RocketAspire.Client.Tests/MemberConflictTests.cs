using RocketAspire.Client.Tests.Popping;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Clients that bear one id.</summary>
public sealed class MemberConflictTests : OnEmbeddedCluster
{
    [Fact]
    public async Task Two_clients_with_one_instance_name_are_reported_as_an_error()
    {
        var topic = await Cluster.TopicAsync();
        var often = TimeSpan.FromMilliseconds(200);
        var options = Cluster.Consumer(topic) with { InstanceName = "worker", LoggerFactory = Logs, RebalanceInterval = often };
        await using var first = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("queues", () => first.Assignment.Count > 1);
        Assert.False(Logs.Contains("its own InstanceName"));

        await using var second = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);

        await Eventually.TrueAsync("an error", () => Logs.Contains("its own InstanceName"));
        Assert.Contains(first.Client.ClientId, (first.DuplicateId ?? second.DuplicateId)!);
    }

    [Fact]
    public async Task Members_that_pop_with_different_subscriptions_are_warned()
    {
        var topic = await Cluster.TopicAsync();
        var options = Cluster.Consumer(topic) with { LoggerFactory = Logs, Pop = true };
        await using var first = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);

        var other = options with { Subscriptions = [TopicSubscription.Tags(topic, "b")] };
        await using var second = await RocketMQConsumer.StartAsync(other, static (_, _) => new(ConsumeResult.Success), Ct);

        await Eventually.TrueAsync("a warning", () => Logs.Contains("different subscriptions"));
    }

    [Fact]
    public async Task A_member_with_queues_is_warned_of_the_retries_that_pops_have_left()
    {
        var topic = await Cluster.TopicAsync();
        var options = Cluster.Consumer(topic) with { LoggerFactory = Logs, PersistInterval = TimeSpan.FromMilliseconds(20) };
        await Producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        var receiving = Cluster.Receiving(topic) with { Group = options.Group, ConsumeFromWhere = ConsumeFromWhere.FirstOffset };
        await using (var receiver = await RocketMQReceiver.StartAsync(receiving, Ct))
        {
            await foreach (var message in receiver.ReadAllAsync(Ct))
            {
                await receiver.RetryAfterAsync(message, TimeSpan.FromSeconds(1), Ct);
                break;
            }
        }

        // Otherwise the member could take the message from its queue.
        await Eventually.TrueAsync("the retry", async () => (await Cluster.Admin.Topics.ListAsync(Ct)).Any(one =>
            one.Name.StartsWith("%RETRY%", StringComparison.Ordinal) && one.Name.EndsWith(topic, StringComparison.Ordinal)));
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);

        await Eventually.TrueAsync("a warning", () => Logs.Contains("has 1 unfinished messages of pop consumers"));
    }

    [Fact]
    public async Task A_group_without_retry_queues_is_warned_that_its_failed_messages_are_discarded()
    {
        var topic = await Cluster.TopicAsync();
        var options = Cluster.Consumer(topic) with { LoggerFactory = Logs, ConsumeFromWhere = ConsumeFromWhere.FirstOffset };
        await Cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = options.Group, RetryQueueNums = 0 }, cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => throw new IOException("no database"), Ct);

        await Producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);

        await Eventually.TrueAsync("a warning", () => Logs.Contains("discards failed messages"));
    }

    [Fact]
    public async Task Members_that_subscribe_differently_are_told_in_the_logs_of_both()
    {
        var topic = await Cluster.TopicAsync();
        using var firstLog = new CollectedLogs();
        using var secondLog = new CollectedLogs();
        var options = Cluster.Consumer(topic) with { Subscriptions = [TopicSubscription.Tags(topic, "b", "a")], LoggerFactory = firstLog };
        await using var first = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        var same = options with { Subscriptions = [TopicSubscription.Tags(topic, "a", "b")] };
        await using var agreeing = await RocketMQConsumer.StartAsync(same, static (_, _) => new(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("queues for both", () => first.Assignment.Count > 0 && agreeing.Assignment.Count > 0);
        Assert.False(firstLog.Contains("different subscriptions"));
        await agreeing.DisposeAsync();

        var other = options with { Subscriptions = [TopicSubscription.Tags(topic, "c")], LoggerFactory = secondLog };
        await using var second = await RocketMQConsumer.StartAsync(other, static (_, _) => new(ConsumeResult.Success), Ct);

        await Eventually.TrueAsync("a warning at the first", () => firstLog.Contains($"for {topic} the first subscribes to b || a and the "
            + $"second to c"));
        await Eventually.TrueAsync("a warning at the second", () =>
            secondLog.Contains($"for {topic} the first subscribes to c and the second to b || a")
        );
        Assert.True(firstLog.Contains(first.Client.ClientId) && firstLog.Contains(second.Client.ClientId));
    }
}
