using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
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
        Assert.Equal((0, null), await CommitAsync(broker, "consumers", "orders", 1000));
        await DeleteAsync(broker, "orders");

        Assert.Equal((ResponseCode.TopicNotExist, "Topic orders not exist!"), await CommitAsync(broker, "consumers", "orders", 1000));

        await broker.CreateTopicAsync("orders");
        await broker.SentAsync("orders", "new");
        await broker.ArrivedAsync("orders", 1);
        var offset = await broker.InvokeAsync(
            RequestCode.QueryConsumerOffset,
            new QueryConsumerOffsetRequestHeader("consumers", "orders", 0).ToExtFields()
        );
        Assert.Equal("0", offset.ExtFields["offset"]);
    }

    [Fact]
    public async Task Progress_of_a_deleted_group_is_refused()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        await broker.CreateGroupAsync("consumers");
        Assert.Equal((0, null), await CommitAsync(broker, "consumers", "orders", 7));
        await broker.InvokeAsync(
            RequestCode.DeleteSubscriptiongroup,
            new DeleteSubscriptionGroupRequestHeader("consumers", true).ToExtFields()
        );

        Assert.Equal(
            (ResponseCode.SubscriptionGroupNotExist, "Group consumers not exist!"),
            await CommitAsync(broker, "consumers", "orders", 7)
        );

        Assert.Equal(-1, broker.OffsetOf("orders", group: "consumers"));
    }

    [Fact]
    public async Task A_group_with_the_longest_name_keeps_its_progress_in_its_retry_topic()
    {
        await using var broker = await TestBroker.StartAsync();
        var group = new string('g', TopicNames.MaxGroupLength);
        await broker.HeartbeatAsync(broker.Client, "c1", group, new SubscriptionData { Topic = "orders", SubVersion = 1 });

        Assert.Equal((0, null), await CommitAsync(broker, group, TopicNames.Retry(group), 5));

        Assert.Equal(5, broker.OffsetOf(TopicNames.Retry(group), group: group));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Run", "Long")]
    public async Task What_a_popping_group_still_had_to_try_again_goes_with_its_topic(bool v2)
    {
        await using var broker = await PopTests.StartAsync(options => options with { EnableRetryTopicV2 = v2 });
        await broker.SentAsync("orders", "old");
        await broker.PoppedAsync(PopHeader("orders", invisibleMs: Soon), 1);
        var retry = PopTopics.Retry("orders", Group, v2);
        await broker.ArrivedAsync(retry, 1);

        await DeleteAsync(broker, "orders");

        Assert.Null(broker.Node.Tables.Topics.Find(retry));
        Assert.DoesNotContain(broker.Node.Store.Queues, queue => queue.Topic == retry);
        await broker.CreateTopicAsync("orders");
        await broker.SentAsync("orders", "new");
        Assert.Equal(["new"], (await broker.PoppedAsync(PopHeader("orders"), 1)).Select(static message => message.Text));
    }

    private static async Task DeleteAsync(TestBroker broker, string topic)
    {
        var response = await broker.InvokeAsync(RequestCode.DeleteTopicInBroker, new TopicRequestHeader(topic).ToExtFields());
        Assert.Equal((0, null), (response.Code, response.Remark));
    }

    private static async Task<(int, string?)> CommitAsync(TestBroker broker, string group, string topic, long offset)
    {
        var response = await broker.InvokeAsync(
            RequestCode.UpdateConsumerOffset,
            new UpdateConsumerOffsetRequestHeader(group, topic, 0, offset).ToExtFields()
        );
        return (response.Code, response.Remark);
    }
}
