using RocketAspire.Broker.Replication;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Replication;

public sealed class MasterSlaveTests : PairOfNodes
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slave_becomes_byte_identical_and_writers_wait_for_it(bool syncFlush)
    {
        var (master, slave) = await StartPairAsync(syncFlush: syncFlush);
        for (var i = 0; i < 500; i++) Assert.Equal(ReplicationAck.Ok, await master.SendAsync($"message {i} {new string('x', 300)}"));
        Assert.Equal(master.Store.MaxPhysicalOffset, slave.Store.MaxPhysicalOffset);
        Assert.Equal(master.LogBytes(), slave.LogBytes());
        await Eventually.TrueAsync("the slave's queue to hold all messages", () => slave.Messages().Count == 500);
        Assert.Equal(master.Store.Terms.Entries, slave.Store.Terms.Entries);
    }

    [Fact]
    public async Task A_new_synchronous_master_writes_nothing_until_its_equally_new_slave_has_asked()
    {
        var (master, slave) = Pair();
        await master.StartAsync();
        Assert.False(master.Replication.Writes.AcceptsWrites(out var reason));
        Assert.Contains("slave", reason, StringComparison.Ordinal);
        await slave.StartAsync();
        await WritableAsync(master);
    }

    [Fact]
    public async Task An_asynchronous_master_that_expects_no_replicas_never_waits()
    {
        var (master, _) = Pair();
        master.Configure = static options => options;
        await master.StartAsync();
        Assert.True(master.Replication.Writes.AcceptsWrites(out _));
        await master.LosePowerAsync();
        await master.StartAsync();
        Assert.True(master.Replication.Writes.AcceptsWrites(out _));
        Assert.Equal(2, master.Store.Terms.Last);
    }

    [Fact]
    public async Task An_empty_master_whose_slave_is_known_to_a_name_server_waits_for_it()
    {
        var (master, _) = Pair();
        master.Configure = static options => options with { SlaveIsRegistered = static _ => new(true) };
        await master.StartAsync();
        Assert.False(master.Replication.Writes.AcceptsWrites(out _));
    }

    [Fact]
    public async Task A_master_remembers_that_it_has_a_slave_and_waits_for_it_after_a_power_loss()
    {
        var (master, slave) = Pair();
        master.Configure = static options => options;
        await master.StartAsync();
        await slave.StartAsync();
        master.Append("hello");
        await CaughtUpAsync(master, slave);
        await slave.StopAsync();
        await master.LosePowerAsync();
        await master.StartAsync();
        Assert.False(master.Replication.Writes.AcceptsWrites(out _));
        await slave.StartAsync();
        await WritableAsync(master);
        await Eventually.TrueAsync("the message to be readable", () => master.Messages().Contains("hello"));
    }

    [Fact]
    public async Task A_wiped_master_gets_its_messages_and_tables_back_before_it_writes()
    {
        var (master, slave) = await StartPairAsync();
        master.Topics.Text = "the topics";
        master.Offsets.Text = "the offsets";
        await SendManyAsync(master, 1000);
        await Eventually.TrueAsync("the slave to have the tables", () =>
            slave.Topics.Text == "the topics" && slave.Offsets.Text == "the offsets"
        );

        await master.StopAsync();
        master.Wipe();
        await master.StartAsync();
        await WritableAsync(master);

        await HoldsManyAsync(master, 1000);
        Assert.Equal("the topics", master.Topics.Text);
        Assert.Equal("the offsets", master.Offsets.Text);
        Assert.Equal(2, master.Store.Terms.Last);
        await OkAsync(master);
        Assert.Equal(master.LogBytes(), slave.LogBytes());
    }

    [Fact]
    public async Task A_wiped_master_continues_a_queue_whose_messages_only_its_slave_has_deleted()
    {
        var (master, slave) = await StartPairAsync();
        var idle = ReplicaNode.Message("rare", "Idle");
        for (var i = 0; i < 3; i++) Assert.True(master.Store.Append(idle).IsOk);
        for (var i = 0; i < 3; i++) master.Append(new string('y', 30_000));
        await CaughtUpAsync(master, slave);
        await Eventually.TrueAsync("the slave's oldest file to be gone", async () =>
            await slave.Store.DeleteBeforeAsync(ReplicaNode.LogFileBytes) == ReplicaNode.LogFileBytes
        );

        await master.StopAsync();
        master.Wipe();
        await master.StartAsync();
        await WritableAsync(master);

        Assert.Equal(3, master.Store.Append(idle).QueueOffset);
        await Eventually.TrueAsync("the slave to hold the message", () => slave.Store.QueueBounds("Idle", 0).Max == 4);
    }

    [Fact]
    public async Task A_wiped_master_that_is_killed_while_copying_still_waits_for_the_rest()
    {
        var (master, slave) = await StartPairAsync();
        await SendManyAsync(master, 300);
        await slave.StopAsync();
        await master.StopAsync();

        // It began to wait, and then the first part came back before it was killed.
        master.Wipe();
        await master.StartAsync();
        await master.StopAsync();
        await using (var source = await slave.OpenStoreAsync())
        await using (var half = await master.OpenStoreAsync())
        {
            var piece = new byte[20_000];
            half.AppendRaw(0, piece.AsSpan(0, source.ReadRaw(0, piece)));
        }
        await master.StartAsync();
        Assert.False(master.Replication.Writes.AcceptsWrites(out _));

        await slave.StartAsync();
        await WritableAsync(master);
        await HoldsManyAsync(master, 300);
    }

    [Fact]
    public async Task A_slave_behind_the_masters_oldest_file_begins_anew()
    {
        var (master, slave) = await StartPairAsync();
        await SendManyAsync(master, 50);
        await slave.StopAsync();
        for (var i = 0; i < 1000; i++) master.Append(new string('y', 300));
        await Eventually.TrueAsync("the oldest files to be gone", async () =>
            await master.Store.DeleteBeforeAsync(3 * ReplicaNode.LogFileBytes) == 3 * ReplicaNode.LogFileBytes
        );
        await slave.StartAsync();
        await OkAsync(master);
        Assert.Equal(master.Store.MinPhysicalOffset, slave.Store.MinPhysicalOffset);
        Assert.Equal(master.LogBytes(), slave.LogBytes());

        // It comes back to that, whichever log begins later.
        await slave.StopAsync();
        await Eventually.TrueAsync("another file to be gone", async () =>
            await master.Store.DeleteBeforeAsync(4 * ReplicaNode.LogFileBytes) == 4 * ReplicaNode.LogFileBytes
        );
        await slave.StartAsync();
        await OkAsync(master);
        Assert.Equal(3 * ReplicaNode.LogFileBytes, slave.Store.MinPhysicalOffset);
        await slave.StopAsync();
        await using (var store = await slave.OpenStoreAsync())
        {
            await store.DeleteBeforeAsync(store.MaxPhysicalOffset);
            Assert.True(store.MinPhysicalOffset > 4 * ReplicaNode.LogFileBytes);
        }
        await slave.StartAsync();
        await OkAsync(master);

        // And such a slave, wiped, begins there again.
        await slave.StopAsync();
        slave.Wipe();
        await slave.StartAsync();
        await OkAsync(master);
        Assert.Equal(master.LogBytes(), slave.LogBytes());

        // As does a wiped master that gets back a log whose beginning has expired.
        await master.StopAsync();
        master.Wipe();
        await master.StartAsync();
        await OkAsync(master);
        Assert.Equal(4 * ReplicaNode.LogFileBytes, master.Store.MinPhysicalOffset);
        Assert.Equal(master.LogBytes(), slave.LogBytes());
    }

    [Fact]
    public async Task A_slave_far_behind_catches_up_while_the_master_serves()
    {
        var (master, slave) = await StartPairAsync();
        await slave.StopAsync();
        for (var i = 0; i < 5000; i++) master.Append(new string('y', 1000));
        await slave.StartAsync();
        for (var i = 0; i < 1000; i++) master.Append($"meanwhile {i}");
        await OkAsync(master);
        Assert.Equal(master.LogBytes(), slave.LogBytes());
    }

    [Fact]
    public async Task Nodes_that_do_not_belong_together_are_kept_apart()
    {
        var (master, _) = Pair();
        using var logs = new CollectedLogs();
        await using var stranger = new ReplicaNode
        {
            Role = ReplicationRole.Slave,
            MasterPort = master.Port,
            MasterHaPort = master.HaPort,
            Configure = static options => options with { BrokerName = "broker-b" },
            Logs = logs,
        };
        await master.StartAsync();
        await stranger.StartAsync();
        await Eventually.TrueAsync("the refusal to be told", () => logs.Contains("brokerName is broker-b"));
        Assert.False(master.Replication.Writes.AcceptsWrites(out _));
    }

    [Fact]
    public async Task Tables_arrive_at_once()
    {
        var (master, slave) = await StartPairAsync();
        for (var i = 0; i < 20; i++)
        {
            master.Topics.Text = $"topics {i}";
            await Eventually.TrueAsync("the topics", () => slave.Topics.Text == $"topics {i}", TimeSpan.FromSeconds(2));
            master.Offsets.Text = $"offsets {i}";
            await Eventually.TrueAsync("the offsets", () => slave.Offsets.Text == $"offsets {i}", TimeSpan.FromSeconds(2));
        }
    }

    private static async Task SendManyAsync(ReplicaNode master, int count)
    {
        for (var i = 0; i < count; i++) Assert.Equal(ReplicationAck.Ok, await master.SendAsync(Text(i)));
    }

    private static string Text(int number) => $"message {number} {new string('x', 200)}";

    /// <summary>Queues follow the log a moment later.</summary>
    private static Task HoldsManyAsync(ReplicaNode node, int count) =>
        Eventually.TrueAsync($"all {count} messages to be readable in order", () =>
            node.Messages().Take(count).SequenceEqual(Enumerable.Range(0, count).Select(Text))
        );

    private static Task CaughtUpAsync(ReplicaNode master, ReplicaNode slave) =>
        Eventually.TrueAsync("the slave to have caught up", () => slave.Store.MaxPhysicalOffset == master.Store.MaxPhysicalOffset);
}
