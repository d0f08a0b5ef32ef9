using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Replication;

public sealed class ReturnedOffsetTests : TemporaryFolderCase
{
    private static readonly string[] Groups = ["ahead", "behind", "beyond", "reset", "recreated"];

    [Fact]
    public async Task A_returning_master_takes_the_progress_that_skips_no_message_and_undoes_no_reset()
    {
        await using var slave = await TestBroker.StartAsync(static options => options with { Role = BrokerRole.Slave, BrokerId = 1 });
        await using (var first = await TestBroker.StartAsync(folder: Folder))
        {
            slave.Follow(first);
            foreach (var topic in (string[])["Orders", "Again"]) await FillAsync(first, topic);
            foreach (var group in Groups) await first.CommittedAsync(group, TopicOf(group), 0, 2);
            await Eventually.TrueAsync("the slave to have all", () =>
                OffsetsAt(slave).All(static offset => offset == 2) && slave.Store.QueueBounds("Again", 0).Max == 5);
        }

        foreach (var (group, offset) in Groups.Zip([5, 1, 9, 5, 5])) await slave.CommittedAsync(group, TopicOf(group), 0, offset);
        await using var master = await TestBroker.StartAsync(folder: Folder);
        // A reset beyond the master's stale offset is still behind the slave's.
        await master.CommittedAsync("reset", "Orders", 0, 3);
        var deletion = await master.DeleteTopicAsync("Again");
        Assert.Equal(ResponseCode.Success, deletion.Code);
        await FillAsync(master, "Again");
        slave.Follow(master);

        await Eventually.TrueAsync("the slave to have the master's offsets", () => OffsetsAt(slave)[1] == 2);
        Assert.Equal([5, 2, 2, 3, -1], OffsetsAt(master));
        Assert.Equal([5, 2, 2, 3, -1], OffsetsAt(slave));

        // A client learns of the master only with its next route.
        await slave.CommittedAsync("behind", "Orders", 0, 4);
        await master.CreateTopicAsync("Waking");
        await Eventually.TrueAsync("the master to take a later commit", () => OffsetsAt(master)[1] == 4);
    }

    [Fact]
    public async Task A_slave_does_not_move_a_group_past_messages_that_replace_lost_ones()
    {
        await using var slave = await TestBroker.StartAsync(static options => options with { Role = BrokerRole.Slave, BrokerId = 1 });
        await using (var first = await TestBroker.StartAsync(folder: Folder))
        {
            slave.Follow(first);
            await FillAsync(first, "Orders");
            await first.CommittedAsync("ahead", "Orders", 0, 8);
            await Eventually.TrueAsync("the slave to have all", () =>
                OffsetsAt(slave)[0] == 8 && slave.Store.MaxPhysicalOffset == first.Store.MaxPhysicalOffset);
        }

        await slave.CommittedAsync("ahead", "Orders", 0, 9);
        await using (var second = await TestBroker.StartAsync(folder: Folder)) await FillAsync(second, "Orders");
        await using var master = await TestBroker.StartAsync(folder: Folder);
        slave.Follow(master);

        await Eventually.TrueAsync("the slave to have the master's offset", () => OffsetsAt(slave)[0] == 5);
        Assert.Equal(5, OffsetsAt(master)[0]);
    }

    [Fact]
    public async Task A_master_with_an_empty_disk_lowers_the_offsets_that_it_copies_from_its_slave()
    {
        await using var slave = await TestBroker.StartAsync(static options => options with { Role = BrokerRole.Slave, BrokerId = 1 });
        await using (var first = await TestBroker.StartAsync())
        {
            slave.Follow(first);
            await FillAsync(first, "Orders");
            await first.CommittedAsync("ahead", "Orders", 0, 8);
            await first.CommittedAsync("behind", "Orders", 0, 4);
            await Eventually.TrueAsync("the slave to have all", () =>
                OffsetsAt(slave) is [8, 4, ..] && slave.Store.MaxPhysicalOffset == first.Store.MaxPhysicalOffset);
        }

        await using var master = await TestBroker.StartAsync(static options => options with { TotalReplicas = 2 });
        slave.Follow(master);

        await Eventually.TrueAsync("the master to open", () => master.Node.Replication.Writes.AcceptsWrites(out _));
        Assert.Equal([5, 4], OffsetsAt(master)[..2]);
    }

    private static string TopicOf(string group) => group == "recreated" ? "Again" : "Orders";

    private static long[] OffsetsAt(TestBroker broker) =>
        [.. Groups.Select(group => broker.Node.Tables.ConsumerOffsets.Query(group, TopicOf(group), 0))];

    private static async Task FillAsync(TestBroker master, string topic)
    {
        await master.CreateTopicAsync(topic);
        for (var i = 0; i < 5; i++) await master.SentAsync(topic, "order");
    }
}
