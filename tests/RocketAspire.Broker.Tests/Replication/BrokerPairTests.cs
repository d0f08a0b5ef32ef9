using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.NameServer;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;

namespace RocketAspire.Broker.Tests.Replication;

public sealed class BrokerPairTests : IAsyncDisposable
{
    private readonly List<TestBroker> _brokers = [];
    private string? _nameServer;

    [Fact]
    public async Task Sends_are_answered_0_with_a_slave_and_11_without_and_WAIT_false_skips_it()
    {
        var (master, slave) = await StartPairAsync(FlushMode.Sync);
        await SentAsync(master);
        Assert.Equal(ResponseCode.Success, (await master.SendAsync("T", "with a slave")).Code);

        await slave.DisposeAsync();
        await Eventually.TrueAsync("11", async () => (await master.SendAsync("T", "alone")).Code == ResponseCode.SlaveNotAvailable);
        Assert.Equal(
            ResponseCode.Success,
            (await master.SendAsync("T", "doesn't wait", properties: TestBroker.Properties(("WAIT", "false")))).Code
        );
    }

    [Fact]
    public async Task A_slave_serves_reads_and_refuses_writes_and_knows_a_topic_at_once()
    {
        var (master, slave) = await StartPairAsync(FlushMode.Async);
        await SentAsync(master);
        await master.SentAsync("Orders", "one");
        await Eventually.TrueAsync("the slave to know the topic", () => slave.Node.Tables.Topics.Find("Orders") is not null);
        await Eventually.TrueAsync("the slave to hold the message", () => slave.Store.QueueBounds("Orders", 0).Max == 1);
        var stored = slave
            .Store.Queues.Where(static queue => queue.Topic is "T" or "Orders")
            .Sum(queue => slave.Store.QueueBounds(queue.Topic, queue.QueueId).Max);
        await Eventually.TrueAsync("the slave to count its messages", async () =>
            await slave.TroubleAsync("msgPutTotalTodayNow") == stored.ToString(CultureInfo.InvariantCulture));
        await master.DisposeAsync();
        Assert.Equal("one", TestBroker.Text(Assert.Single(await slave.PulledAsync("Orders"))));
        Assert.NotEqual(ResponseCode.Success, (await slave.SendAsync("Orders", "two")).Code);
    }

    [Fact]
    public async Task A_topic_that_is_deleted_on_the_master_leaves_no_queue_on_the_slave()
    {
        var (master, slave) = await StartPairAsync(FlushMode.Async);
        await SentAsync(master);
        for (var i = 0; i < 3; i++) await master.SentAsync("Orders", $"old {i}");
        await Eventually.TrueAsync("the slave to hold the messages", () => slave.Store.QueueBounds("Orders", 0).Max == 3);
        Assert.Equal(ResponseCode.Success, (await master.DeleteTopicAsync("Orders")).Code);
        await Eventually.TrueAsync("the slave to drop the queue", () =>
            slave.Store.Queues.All(static queue => queue.Topic != "Orders")
        );
        Assert.Equal(ResponseCode.Success, (await slave.DeleteTopicAsync("T")).Code);

        await master.SentAsync("Orders", "new");
        await Eventually.TrueAsync("the slave to hold the new message", () => slave.Store.QueueBounds("Orders", 0).Max == 1);
    }

    [Fact]
    public async Task A_master_that_lost_the_deletion_of_a_topic_names_no_offsets_until_its_slave_has_sent_it_back()
    {
        var device = new PowerLossDevice();
        using var folder = new TemporaryFolder();
        var master = await StartAsync(FlushMode.Sync, BrokerRole.SyncMaster, null, folder, device);
        var slave = await StartAsync(FlushMode.Sync, BrokerRole.Slave, master);
        await SentAsync(master);
        for (var i = 0; i < 3; i++) await master.SentAsync("Orders", $"old {i}");
        var lostFrom = master.Node.Store.MaxPhysicalOffset;
        await master.DeleteTopicAsync("Orders");
        await master.SentAsync("Orders", "new");
        var lostBytes = master.Node.Store.MaxPhysicalOffset - lostFrom;
        await master.DisposeAsync();
        using (var log = device.Open(Path.Combine(folder["store"], "commitlog", $"{0:D20}"), create: false))
            log.Write(lostFrom, new byte[lostBytes]);

        // The second start finds a log that looks whole.
        for (var start = 0; start < 2; start++)
        {
            await master.DisposeAsync();
            master = await StartAsync(FlushMode.Sync, BrokerRole.SyncMaster, null, folder, device);
            var commit = new UpdateConsumerOffsetRequestHeader("billing", "Orders", 0, 3).ToExtFields();
            RemotingCommand[] answers =
            [
                await master.PullAsync(TestBroker.PullHeader("Orders")),
                await master.InvokeAsync(RequestCode.GetMaxOffset, new ExtFields { ["topic"] = "Orders", ["queueId"] = "0" }),
                await master.InvokeAsync(RequestCode.UpdateConsumerOffset, commit),
            ];
            Assert.All(answers, static answer => Assert.Equal(ResponseCode.ServiceNotAvailable, answer.Code));
        }

        slave.Follow(master);
        await SentAsync(master);
        Assert.Equal("new", TestBroker.Text(Assert.Single(await master.PulledAsync("Orders"))));
    }

    [Fact]
    public async Task A_master_that_only_lost_its_power_serves_pulls_without_its_slave()
    {
        var device = new PowerLossDevice();
        using var folder = new TemporaryFolder();
        var master = await StartAsync(FlushMode.Sync, BrokerRole.SyncMaster, null, folder, device);
        await StartAsync(FlushMode.Sync, BrokerRole.Slave, master);
        await SentAsync(master);
        await master.CreateTopicAsync("Orders");
        await master.SentAsync("Orders", "one");

        master = await StartAsync(FlushMode.Sync, BrokerRole.SyncMaster, null, folder, device.PowerCycle(), "another boot");

        Assert.Equal(ResponseCode.ServiceNotAvailable, (await master.SendAsync("Orders", "two")).Code);
        Assert.Equal("one", TestBroker.Text(Assert.Single(await master.PulledAsync("Orders"))));
    }

    [Fact]
    public async Task Master_and_slave_tell_how_replication_stands()
    {
        var (master, slave) = await StartPairAsync(FlushMode.Async);
        await SentAsync(master);
        await Eventually.TrueAsync("the slave to have acknowledged everything", async () =>
        {
            List<long> behind = [];
            foreach (var connection in (await StatusAsync(master))["haConnectionInfo"].Items) behind.Add(connection["diff"].AsInt64());
            return behind is [0];
        });
        var status = await StatusAsync(master);
        Assert.True(status["master"].AsBoolean());
        Assert.Equal(
            (1, master.Node.Store.MaxPhysicalOffset),
            (status["inSyncSlaveNums"].AsInt32(), status["masterCommitLogMaxOffset"].AsInt64())
        );
        var client = (await StatusAsync(slave))["haClientRuntimeInfo"];
        Assert.Equal(
            (master.Node.MasterSlave!.HaServerAddress, slave.Node.Store.MaxPhysicalOffset),
            (client["masterAddr"].AsString(), client["maxOffset"].AsInt64())
        );
        Assert.InRange(
            client["lastReadTimestamp"].AsInt64(),
            slave.NowMs - 60_000,
            slave.NowMs + 1000
        );

        static async Task<FastJsonElement> StatusAsync(TestBroker broker) =>
            FastJson.Parse((await broker.InvokeAsync(RequestCode.GetBrokerHaStatus)).Body.Span);
    }

    [Fact]
    public async Task A_new_synchronous_master_without_its_slave_answers_14_with_the_reason()
    {
        var master = await StartAsync(FlushMode.Sync, BrokerRole.SyncMaster, null);
        var answer = await master.SendAsync("T", "too early");
        Assert.Equal(ResponseCode.ServiceNotAvailable, answer.Code);
        Assert.Contains("slave", answer.Remark, StringComparison.Ordinal);

        // The slave's tables would bring the group back.
        var deletion = new DeleteSubscriptionGroupRequestHeader("billing", true).ToExtFields();
        Assert.Equal(ResponseCode.ServiceNotAvailable, (await master.InvokeAsync(RequestCode.DeleteSubscriptiongroup, deletion)).Code);
    }

    [Fact]
    public async Task A_master_and_a_slave_find_each_other_by_their_name_server_in_either_order_of_start()
    {
        await using var nameServer = await EmbeddedNameServer.StartAsync(
            new NameServerOptions { Listen = [new(IPAddress.Loopback, 0)] },
            NullLoggerFactory.Instance,
            TestClock.Current,
            Ct
        );
        _nameServer = nameServer.Endpoint.ToString();
        var slave = await StartAsync(FlushMode.Sync, BrokerRole.Slave, null);
        await Task.WhenAny(slave.Node.Registered, Task.Delay(TestBroker.Long, Ct));
        Assert.True(slave.Node.MasterSlave!.WantsMaster);

        var master = await StartAsync(FlushMode.Sync, BrokerRole.SyncMaster, null);
        await SentAsync(master);
    }

    private static Task SentAsync(TestBroker master) =>
        Eventually.TrueAsync("the first send to be answered 0", async () =>
            (await master.SendAsync("T", "first")).Code == ResponseCode.Success
        );

    private async Task<(TestBroker Master, TestBroker Slave)> StartPairAsync(FlushMode flush)
    {
        var master = await StartAsync(flush, BrokerRole.SyncMaster, null);
        return (master, await StartAsync(flush, BrokerRole.Slave, master));
    }

    private async Task<TestBroker> StartAsync(
        FlushMode flush, BrokerRole role, TestBroker? master, TemporaryFolder? folder = null, PowerLossDevice? device = null,
        string bootId = "boot")
    {
        var (port, haPort) = (FreePorts.Next(), FreePorts.Next());
        var broker = await TestBroker.StartAsync(options => options with
        {
            ListenPort = port,
            NameServers = _nameServer is null ? [] : [_nameServer],
            HaListenPort = haPort,
            Role = role,
            BrokerId = role == BrokerRole.Slave ? 1 : 0,
            TotalReplicas = 2,
            InSyncReplicas = 2,
            Store = options.Store with { Flush = flush, BootId = () => bootId },
        }, folder, device);
        _brokers.Add(broker);
        if (master is not null) broker.Follow(master);
        return broker;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var broker in Enumerable.Reverse(_brokers)) await broker.DisposeAsync();
    }
}
