using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;
using static RocketAspire.Broker.Tests.Popping.PopTests;

namespace RocketAspire.Broker.Tests.Popping;

/// <summary>A consumer still holds a message while an operator resets or deletes its group, or deletes its topic.</summary>
public sealed class StaleReceiptTests : TemporaryFolderCase
{
    [Theory]
    [InlineData(RequestCode.UpdateConsumerOffset)]
    [InlineData(RequestCode.DeleteTopicInBroker)]
    [InlineData(RequestCode.DeleteSubscriptiongroup)]
    public async Task A_renewal_with_an_old_receipt_makes_no_restart_skip_the_backlog(int operation)
    {
        await using (var broker = await StartAsync(folder: Folder))
        {
            await FillAsync(broker, 3);
            var held = (await broker.PoppedAsync(PopHeader("orders"), 3))[^1];
            await OperateAsync(broker, operation);
            await broker.ChangedAsync(held, 60_000);
        }

        await using var again = await StartAsync(folder: Folder);
        Assert.Equal(["m0", "m1", "m2"], (await again.PoppedAsync(PopHeader("orders"))).Select(static m => m.Text));
    }

    [Fact]
    public async Task A_receipt_of_a_deleted_topic_renews_no_message_that_is_yet_to_come()
    {
        await using var broker = await StartAsync();
        await FillAsync(broker, 1);
        var held = Assert.Single(await broker.PoppedAsync(PopHeader("orders"), 1));
        await broker.DeleteTopicAsync("orders");
        await broker.CreateTopicAsync("orders");

        Assert.Equal(ResponseCode.NoMessage, (await broker.ChangeAsync(held, 60_000)).Code);
    }

    [Theory]
    [InlineData(RequestCode.DeleteTopicInBroker)]
    [InlineData(RequestCode.DeleteSubscriptiongroup)]
    public async Task An_old_acknowledgement_of_an_ordered_group_skips_no_message(int operation)
    {
        await using var broker = await StartAsync();
        var inOrder = PopHeader("orders", queueId: 0) with { Order = true };
        await FillAsync(broker, 3);
        var held = (await broker.PoppedAsync(inOrder))[0];
        await OperateAsync(broker, operation);
        // A pop of the new topic, while it was empty.
        if (operation == RequestCode.DeleteTopicInBroker) broker.Node.Tables.ConsumerOffsets.Commit(Group, "orders", 0, 0);

        await broker.AckedAsync(held);

        Assert.Equal(["m0", "m1", "m2"], (await broker.PoppedAsync(inOrder)).Select(static m => m.Text));
    }

    [Fact]
    public async Task A_reset_before_the_first_pop_after_a_start_counts()
    {
        await using (var broker = await StartAsync(folder: Folder))
        {
            await FillAsync(broker, 3);
            await broker.PoppedAsync(PopHeader("orders"), 3);
        }

        // The timers stand still, so none loads the check points.
        await using var again = await TestBroker.StartAsync(folder: Folder, time: new ManualTimeProvider(MessageClock.OfTest.GetUtcNow()));
        await OperateAsync(again, RequestCode.UpdateConsumerOffset);
        var response = await again.PopAsync(PopHeader("orders"));
        Assert.Equal((ResponseCode.Success, "0 0 0,1,2"), (response.Code, response.ExtFields["msgOffsetInfo"]));
    }

    [Fact]
    public async Task A_deleted_group_stays_deleted_and_keeps_its_retries_with_its_offsets()
    {
        await using var broker = await StartAsync();
        await FillAsync(broker, 1);
        var held = Assert.Single(await broker.PoppedAsync(PopHeader("orders")));
        await broker.DeleteGroupAsync(Group, withOffsets: false);

        await broker.ChangedAsync(held, 1);
        var retry = PopTopics.Retry("orders", Group, v2: false);
        await broker.PassInvisibleTimeAsync();
        Assert.Equal(1, broker.Store.QueueBounds(retry, 0).Max);

        Assert.Null(broker.Node.Tables.Groups.Peek(Group));
        Assert.Equal("m0", Assert.Single(await broker.PoppedAsync(PopHeader("orders"), 1)).Text);
    }

    private static async Task OperateAsync(TestBroker broker, int code)
    {
        var request = code switch
        {
            RequestCode.UpdateConsumerOffset => broker.CommitAsync(Group, "orders", 0, 0),
            RequestCode.DeleteTopicInBroker => broker.DeleteTopicAsync("orders"),
            _ => broker.DeleteGroupAsync(Group),
        };
        Assert.Equal(ResponseCode.Success, (await request).Code);
        if (code != RequestCode.DeleteTopicInBroker) return;
        await broker.CreateTopicAsync("orders");
        await FillAsync(broker, 3);
    }
}
