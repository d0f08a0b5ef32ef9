using System.Text;
using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Tables;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests.Replication;

public sealed class TableChangesToSlaveTests
{
    [Fact]
    public async Task One_changed_offset_travels_alone()
    {
        await using var master = await TestBroker.StartAsync();
        for (var i = 0; i < 100; i++) master.Node.Tables.ConsumerOffsets.Commit("readers", "Orders", i, 1);
        var current = new ExtFields();
        Assert.Equal(4, (await AskAsync(master, current)).Count);

        master.Node.Tables.ConsumerOffsets.Commit("readers", "Orders", 7, 2);

        var changes = (await AskAsync(master, current)).Select(static copy => TableDeltaCodec.Decode(copy.Content.Span));
        var entry = Assert.Single(changes.SelectMany(static delta => delta.Entries), static entry => entry.Key.Contains("readers"));
        Assert.Equal(("Orders@readers@7", "2"), (entry.Key, Encoding.ASCII.GetString(entry.Json!)));
    }

    [Fact]
    public async Task A_slave_follows_new_changed_and_removed_entries_of_all_tables()
    {
        await using var master = await StartMasterAsync();
        await using var slave = await StartSlaveAsync(master);
        var tables = master.Node.Tables;
        for (var round = 1; round <= 6; round++)
        {
            tables.Topics.Put(new TopicConfig { TopicName = $"topic-{round % 3}", ReadQueueNums = round });
            tables.Groups.Put(new SubscriptionGroupConfig { GroupName = $"group-{round % 3}", RetryMaxTimes = round });
            tables.ConsumerOffsets.Commit($"group-{round % 3}", "Orders", round % 2, round);
            tables.DelayOffsets.Set(1, round);
            tables.Topics.Remove($"topic-{(round + 1) % 3}");
            tables.Groups.Remove($"group-{(round + 1) % 3}");
            tables.ConsumerOffsets.RemoveGroup($"group-{(round + 1) % 3}");
            await Eventually.TrueAsync($"equal tables in round {round}", () =>
                tables.All.Zip(slave.Node.Tables.All).All(static pair => pair.First.ToJson().SequenceEqual(pair.Second.ToJson())));
        }
    }

    [Fact]
    public async Task A_slave_whose_log_lags_follows_the_topics_and_takes_progress_only_with_the_log()
    {
        var disk = new PowerLossDevice();
        await using var master = await StartAsync(BrokerRole.AsyncMaster);
        await using var slave = await StartSlaveAsync(master, disk);
        var (tables, copies) = (master.Node.Tables, slave.Node.Tables);
        await Eventually.TrueAsync("an open master", async () => (await master.SendAsync("Orders", "first")).Code == ResponseCode.Success);
        tables.ConsumerOffsets.Commit("readers", "Orders", 0, 1);
        await Eventually.TrueAsync("the first offset", () => copies.ConsumerOffsets.Query("readers", "Orders", 0) == 1);

        disk.IsFullFor = static path => path.Contains("commitlog", StringComparison.Ordinal);
        await master.SentAsync("Orders", "second");
        tables.ConsumerOffsets.Commit("readers", "Orders", 0, 2);
        tables.DelayOffsets.Set(1, 1);
        foreach (var topic in (string[])["Later", "Last"])
        {
            tables.Topics.Put(new TopicConfig { TopicName = topic });
            await Eventually.TrueAsync($"topic {topic}", () => copies.Topics.Find(topic) is not null);
        }

        Assert.Equal((1, 0), ProgressAtSlave());
        disk.IsFullFor = null;
        await Eventually.TrueAsync("the new progress", () => ProgressAtSlave() == (2, 1));

        (long, long) ProgressAtSlave() => (copies.ConsumerOffsets.Query("readers", "Orders", 0), copies.DelayOffsets.Get(1) ?? 0);
    }

    [Fact]
    public void A_slave_gets_each_entry_once_and_the_whole_table_when_the_history_has_a_gap()
    {
        var (time, table) = (new ManualTimeProvider(), new ConsumerOffsetTable());
        var history = new TableHistory(table, time);
        Assert.Null(history.Since(-1, out var first));
        table.Commit("readers", "Orders", 0, 1);
        history.Collect();
        table.Commit("readers", "Orders", 0, 2);
        Assert.Equal("2"u8, Assert.Single(history.Since(first, out var second)!.Entries).Json!);

        time.Advance(TableHistory.KeepFor * 2);
        table.Commit("readers", "Orders", 1, 1);
        Assert.Null(history.Since(first, out var third));
        Assert.Equal("Orders@readers@1", Assert.Single(history.Since(second, out _)!.Entries).Key);

        for (var i = 0; i <= TableHistory.MaxEntries; i++) table.Commit("readers", "Orders", i, 3);
        Assert.Null(history.Since(third, out var fourth));
        Assert.NotEqual(third, fourth);
    }

    [Fact]
    public async Task A_piece_of_an_unknown_transfer_and_pieces_out_of_order_are_refused()
    {
        await using var master = await TestBroker.StartAsync();
        var fields = new ExtFields();
        await AskAsync(master, fields);
        fields.Add("transfer", 1);
        fields.Add("from", 0);
        Assert.Equal(ResponseCode.SystemError, (await master.InvokeAsync(RequestCode.ReplicationMetadataPush, fields)).Code);

        Assert.Throws<FormatException>(static () => new TablePieces(long.MaxValue));
        Assert.Throws<FormatException>(static () => new TablePieces(4).Add(1, [1]));
        Assert.Throws<FormatException>(static () => new TablePieces(4).Add(0, []));
        Assert.Throws<FormatException>(static () => new TablePieces(1).Add(0, [1, 2]));
    }

    /// <summary>Asks as a slave does, and notes the answer's versions in the fields.</summary>
    private static async Task<List<TableCopy>> AskAsync(TestBroker master, ExtFields fields)
    {
        var answer = await master.InvokeAsync(RequestCode.ReplicationMetadataPush, fields).SucceedsAsync();
        var copies = TableBundle.Decode(answer.Body);
        fields.Add("instance", answer.ExtFields["instance"]);
        foreach (var copy in copies) fields.Add(copy.Name, copy.Version);
        return copies;
    }

    internal static Task<TestBroker> StartMasterAsync() => StartAsync(BrokerRole.SyncMaster);

    internal static async Task<TestBroker> StartSlaveAsync(TestBroker master, PowerLossDevice? disk = null)
    {
        var slave = await StartAsync(BrokerRole.Slave, disk);
        slave.Follow(master);
        return slave;
    }

    private static Task<TestBroker> StartAsync(BrokerRole role, PowerLossDevice? disk = null) => TestBroker.StartAsync(
        options => options with
        {
            ListenPort = FreePorts.Next(),
            HaListenPort = FreePorts.Next(),
            Role = role,
            BrokerId = role == BrokerRole.Slave ? 1 : 0,
            TotalReplicas = 2,
            InSyncReplicas = 2,
        },
        device: disk);
}
