using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests;

/// <summary>Consumers outlive what they consume: they tell their progress every few seconds and once more when they end.</summary>
public sealed class DeletedTopicTests
{
    [Fact]
    public async Task Progress_in_a_deleted_topic_is_refused_so_that_a_new_one_is_read_from_its_start()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        await broker.HeartbeatAsync(broker.Client, "c1", "consumers", new SubscriptionData { Topic = "orders", SubVersion = 1 });
        await broker.CommitAsync("consumers", "orders", 0, 1000).SucceedsAsync();
        await broker.DeleteTopicAsync("orders").SucceedsAsync();

        var refused = await broker.CommitAsync("consumers", "orders", 0, 1000);
        Assert.Equal((ResponseCode.TopicNotExist, "Topic orders not exist!"), refused.Outcome());

        await broker.CreateTopicAsync("orders");
        await broker.SentAsync("orders", "new");
        var offset = await broker.InvokeAsync(
            RequestCode.QueryConsumerOffset,
            new QueryConsumerOffsetRequestHeader("consumers", "orders", 0)
        );
        Assert.Equal("0", offset.ExtFields["offset"]);
    }

    [Fact]
    public async Task A_consumer_that_keeps_its_offset_from_the_deleted_topic_reads_the_new_one_from_its_start()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.SentAsync("orders", "old");
        await broker.DeleteTopicAsync("orders").SucceedsAsync();
        await broker.SentAsync("orders", "new");
        await broker.PulledAsync("orders");
        var pull = TestBroker.PullHeader("orders") with { QueueOffset = 40, CommitOffset = 40 };

        var (code, _) = await broker.CommitAsync(pull.ConsumerGroup, "orders", 0, 40).OutcomeAsync();
        var moved = await broker.PullAsync(pull with { SysFlag = pull.SysFlag | PullSysFlag.CommitOffset });

        Assert.Equal(ResponseCode.SystemError, code);
        Assert.Equal((ResponseCode.PullOffsetMoved, "0"), (moved.Code, moved.ExtFields["nextBeginOffset"]));
        Assert.Equal(-1, broker.OffsetOf("orders", group: pull.ConsumerGroup));
        await broker.CommitAsync(pull.ConsumerGroup, "orders", 0, 1).SucceedsAsync();
    }

    [Fact]
    public async Task Progress_of_a_deleted_group_is_refused()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        await broker.CreateGroupAsync("consumers");
        await broker.CommitAsync("consumers", "orders", 0, 7).SucceedsAsync();
        await broker.DeleteGroupAsync("consumers");

        Assert.Equal(
            (ResponseCode.SubscriptionGroupNotExist, "Group consumers not exist!"),
            await broker.CommitAsync("consumers", "orders", 0, 7).OutcomeAsync()
        );

        Assert.Equal(-1, broker.OffsetOf("orders", group: "consumers"));
    }

    [Fact]
    public async Task A_group_with_the_longest_name_keeps_its_progress_in_its_retry_topic()
    {
        await using var broker = await TestBroker.StartAsync();
        var group = new string('g', TopicNames.MaxGroupLength);
        await broker.HeartbeatAsync(broker.Client, "c1", group, new SubscriptionData { Topic = "orders", SubVersion = 1 });

        await broker.CommitAsync(group, TopicNames.Retry(group), 0, 5).SucceedsAsync();

        Assert.Equal(5, broker.OffsetOf(TopicNames.Retry(group), group: group));
    }

    [Theory]
    [InlineData(123)]
    [InlineData(TopicNames.MaxGroupLength)]
    public async Task The_topics_of_a_group_with_a_long_name_can_be_deleted(int length)
    {
        await using var broker = await TestBroker.StartAsync();
        var group = new string('g', length);
        await broker.HeartbeatAsync(broker.Client, "c1", group, new SubscriptionData { Topic = "orders", SubVersion = 1 });

        await broker.DeleteTopicAsync(TopicNames.Retry(group)).SucceedsAsync();
        await broker.DeleteTopicAsync(TopicNames.Dlq(group)).SucceedsAsync();

        Assert.Null(broker.Node.Tables.Topics.Find(TopicNames.Retry(group)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_popping_group_still_had_to_try_again_goes_with_its_topic(bool v2)
    {
        await using var broker = await PopTests.StartAsync(options => options with { EnableRetryTopicV2 = v2 });
        await broker.SentAsync("orders", "old");
        await broker.PoppedAsync(PopHeader("orders", invisibleMs: Brief), 1);
        var retry = PopTopics.Retry("orders", Group, v2);
        await broker.PassInvisibleTimeAsync();
        Assert.Single(await broker.PulledAsync(retry));

        await broker.DeleteTopicAsync("orders").SucceedsAsync();

        Assert.Null(broker.Node.Tables.Topics.Find(retry));
        Assert.DoesNotContain(broker.Store.Queues, queue => queue.Topic == retry);
        await broker.CreateTopicAsync("orders");
        await broker.SentAsync("orders", "new");
        Assert.Equal(["new"], (await broker.PoppedAsync(PopHeader("orders"), 1)).Select(static message => message.Text));
    }

    [Fact]
    public async Task No_request_creates_a_topic_again_before_its_old_queues_are_gone()
    {
        var device = new GatedDevice();
        await using var broker = await TestBroker.StartAsync(TestBroker.WithSyncFlush, device: device);
        await broker.SentAsync("orders", "old");
        device.Block();
        var deleting = broker.DeleteTopicAsync("orders").SucceedsAsync();
        await Eventually.TrueAsync("the deletion waits for the disk", () => device.Waiting > 0);

        var send = await broker.SendAsync(TestBroker.Header("orders"), "early"u8.ToArray(), broker.NewClient());
        var creating = broker.CreateTopicAsync("orders");
        Assert.Null(broker.Node.Tables.Topics.Find("orders"));
        device.Release();
        await Task.WhenAll(deleting, creating);

        Assert.Equal(ResponseCode.TopicNotExist, send.Code);
        Assert.Contains("is being deleted", send.Remark, StringComparison.Ordinal);
        await broker.SentAsync("orders", "new");
        Assert.Equal(["new"], (await broker.PoppedAsync(PopHeader("orders"), 1)).Select(static message => message.Text));
    }

    [Fact]
    public async Task A_deletion_removes_the_progress_of_a_request_that_had_found_the_topic()
    {
        await using var broker = await PopTests.StartAsync();
        Task deleting;
        using (broker.Node.Tables.Topics.Uses.Begin())
        {
            deleting = broker.DeleteTopicAsync("orders").SucceedsAsync();
            await Eventually.TrueAsync("the topic is out of the table", () => broker.Node.Tables.Topics.Find("orders") is null);
            await broker.SentAsync("other", "takes as long as a deletion");
            Assert.False(deleting.IsCompleted);
            broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 0, 40);
        }

        await deleting;
        Assert.Equal(-1, broker.OffsetOf("orders"));
    }
}
