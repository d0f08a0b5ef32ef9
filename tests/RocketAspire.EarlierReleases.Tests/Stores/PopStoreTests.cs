using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.EarlierReleases.Tests.Stores;

/// <summary>The checks of each store, and those of <see cref="PopContents"/>.</summary>
public abstract class PopStoreTests(ReleasedStore store) : StoreTests(store)
{
    private protected static PopMessageRequestHeader Pop(string topic) =>
        new() { ConsumerGroup = Contents.Poppers, Topic = topic, InvisibleTime = 10_000 };

    [Fact]
    public async Task Recalled_messages_stay_away_and_a_waiting_one_can_still_be_recalled()
    {
        await using var producer = await RocketMQProducer.StartAsync(Producer with { Group = "writers" }, Ct);
        foreach (var master in await MastersAsync())
        {
            // The recalled message was due before this one.
            await Eventually.TrueAsync(
                "what is due is delivered", async () => (await master.TextsAsync(PopContents.Timers)).Contains(Contents.DueMeanwhile));
            Assert.Equal([Contents.DueMeanwhile], (await master.TextsAsync(PopContents.Timers)).Distinct());

            // One message of this topic waits for 2080, and one of the reminders. The broker may count the recalled one too.
            Assert.InRange(await master.WaitingTimersAsync(), 2, int.MaxValue);
            var handle = await Cluster.Admin.NameServers.GetValueAsync(PopContents.HandleSpace, master.Group, Ct);
            var recalled = await ClusterNodes.AskAsync(() => producer.RecallAsync(PopContents.Timers, handle!, Ct).AsTask());
            Assert.Equal(Contents.NotDue, Log(master).First(record => record.Id == recalled).Text);
        }
    }

    [Fact]
    public async Task Retried_messages_keep_their_count_and_an_invisible_one_stays_invisible()
    {
        foreach (var master in await MastersAsync())
        {
            var popped = await new PopConsumer(master).PopAsync(Pop(PopContents.Retries), 2);

            var tries = popped.ToDictionary(static one => one.Record.Text, static one => one.Record.Message.ReconsumeTimes);
            Assert.Equal([PopContents.TriedOnce, PopContents.TriedTwice], tries.Keys.Order());
            // A pop whose answer is lost counts too.
            Assert.InRange(tries[PopContents.TriedOnce], 1, int.MaxValue);
            Assert.InRange(tries[PopContents.TriedTwice], 2, int.MaxValue);
        }
    }

    [Fact]
    public async Task An_ordered_group_goes_on_with_the_first_message_that_it_did_not_acknowledge()
    {
        foreach (var master in await MastersAsync())
        {
            var popped = await new PopConsumer(master).PopAsync(Pop(PopContents.Steps) with { QueueId = 0, Order = true }, 4);

            Assert.Equal(["step 2", "step 3", "step 4", "step 5"], popped.Select(static one => one.Record.Text));
        }
    }

    [Fact]
    public async Task Messages_that_were_left_come_by_their_priority()
    {
        foreach (var master in await MastersAsync())
        {
            var popped = await new PopConsumer(master).PopAsync(Pop(PopContents.Tickets), 5);

            string[] expected =
            [
                "ticket 4 of priority 3", "ticket 3 of priority 2", "ticket 0 of priority 1", "ticket 5 of priority 1",
                "ticket 2 of priority 0",
            ];
            // A message whose answer was lost returns after its invisible time, and so behind the others.
            var byRetry = popped.ToLookup(static one => one.Record.Message.ReconsumeTimes > 0, static one => one.Record.Text);
            Assert.Equal(expected.Order(), popped.Select(static one => one.Record.Text).Order());
            Assert.Equal(expected.Except(byRetry[true]), byRetry[false]);
            Assert.NotEmpty(byRetry[false]);
        }
    }

    [Fact]
    public async Task A_group_goes_on_in_each_lite_topic_where_it_stood()
    {
        foreach (var master in await MastersAsync())
        {
            var popped = await new PopConsumer(master).PopLiteAsync(["anna", "ben"], 4);

            var texts = popped.ToLookup(static one => one.Record.LiteTopic, static one => one.Record.Text);
            Assert.Equal(["line 2", "line 3"], texts["anna"]);
            Assert.Equal(["line 1", "line 4"], texts["ben"]);
        }
    }
}

public sealed class SecondMasterSlaveStore() : ReleasedStore(Releases.Second, "master-slave", "2m-2s-sync");

public sealed class ControllerStore() : ReleasedStore(Releases.Second, "controller", "controller");

public sealed class SecondMasterSlaveStoreTests(SecondMasterSlaveStore store) : PopStoreTests(store), IClassFixture<SecondMasterSlaveStore>
{
    /// <summary>Only the node that handed the message out knows this, so a group that elects its master can't promise it.</summary>
    [Fact]
    public async Task An_ordered_queue_stays_blocked_while_its_first_message_is_invisible()
    {
        var pop = Pop(PopContents.Steps) with { QueueId = PopContents.BlockedQueue, Order = true };
        foreach (var master in await MastersAsync())
        {
            // A broker that has just started refuses pops until it has read its check points.
            var code = ResponseCode.SystemBusy;
            await Eventually.TrueAsync("the broker takes pops", async () =>
                (code = (await master.AskAsync(RequestCode.PopMessage, pop.ToExtFields())).Code) != ResponseCode.SystemBusy);

            Assert.Equal(ResponseCode.PollingTimeout, code);
        }
    }
}

public sealed class ControllerStoreTests(ControllerStore store) : PopStoreTests(store), IClassFixture<ControllerStore>
{
    [Fact]
    public async Task The_node_that_was_killed_gets_in_sync_again()
    {
        var group = Assert.Single(await MastersAsync()).Group;
        var controller = Assert.Single(await Cluster.Admin.Controllers.FindAsync(Ct));

        await Eventually.TrueAsync("the controller knows three replicas in sync", async () =>
        {
            var groups = await ClusterNodes.AskAsync(() => Cluster.Admin.Controllers.GetReplicasAsync(controller, [group], Ct));
            return groups.GetValueOrDefault(group)?.InSync.Count == 3;
        }, TimeSpan.FromSeconds(60));
    }
}
