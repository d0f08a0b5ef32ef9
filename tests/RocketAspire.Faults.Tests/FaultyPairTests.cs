using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker;
using RocketAspire.Broker.Settings;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;

namespace RocketAspire.Faults.Tests;

/// <summary>A synchronous master and its slave, whole brokers, each with faults of its own.</summary>
public sealed class FaultyPairTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FaultSeams _atMaster = new(new FileSystemDevice(), TimeProvider.System);
    private readonly FaultSeams _atSlave = new(new FileSystemDevice(), TimeProvider.System);
    private readonly RemotingClient _client = new(new RemotingClientOptions(), NullLoggerFactory.Instance);
    private readonly List<EmbeddedBroker> _nodes = [];

    private EmbeddedBroker Master => _nodes[0];

    [Theory]
    [InlineData(PeerDirection.In)]
    [InlineData(PeerDirection.Out)]
    [InlineData(PeerDirection.Both)]
    internal async Task A_master_cut_off_from_its_slave_acknowledges_nothing_and_goes_on_when_it_is_healed(PeerDirection direction)
    {
        await StartPairAsync();
        _atMaster.Network.Change("1", faults => faults with { Isolated = direction });
        Assert.Equal(ResponseCode.FlushSlaveTimeout, await SendAsync());
        _atMaster.Network.Heal();
        await AcknowledgesAsync();
    }

    [Fact]
    public async Task A_send_to_a_held_topic_is_stored_on_both_nodes_and_answered_only_after_the_hold()
    {
        await StartPairAsync();
        var commands = new FaultCommands(_atMaster);
        commands.Execute("""{"answers":{"holdTopic":"other"}}""");
        await AcknowledgesAsync();
        commands.Execute("""{"answers":{"holdTopic":"T"}}""");
        var before = _nodes[1].Store.MaxPhysicalOffset;

        var send = SendAsync();

        await Eventually.TrueAsync(
            "a held answer", () => commands.Execute(FaultCommands.Question).Contains("\"unanswered\":\"7F", StringComparison.Ordinal));
        Assert.True(_nodes[1].Store.MaxPhysicalOffset > before);
        Assert.False(send.IsCompleted);
        commands.Execute("""{"answers":{}}""");
        Assert.Equal(ResponseCode.Success, await send);
    }

    [Fact]
    public async Task A_slave_cut_off_from_its_master_comes_back_when_it_is_healed()
    {
        await StartPairAsync();
        _atSlave.Network.Change("0", faults => faults with { Isolated = PeerDirection.Both });
        Assert.Equal(ResponseCode.FlushSlaveTimeout, await SendAsync());
        _atSlave.Network.Heal();
        await AcknowledgesAsync();
    }

    [Fact]
    public async Task A_refused_slave_is_no_slave_and_comes_back_when_it_is_healed()
    {
        await StartPairAsync();
        _atMaster.Network.Change("1", faults => faults with { IsRefused = true });
        await Eventually.TrueAsync("11", async () => await SendAsync() == ResponseCode.SlaveNotAvailable);
        _atMaster.Network.Heal();
        await AcknowledgesAsync();
    }

    [Fact]
    public async Task Lost_and_repeated_pieces_break_the_connection_at_worst()
    {
        await StartPairAsync();
        _atMaster.Network.Seed(1);
        _atMaster.Network.Change("1", faults => faults with { DropPercent = 20, DuplicatePercent = 20 });
        for (var i = 0; i < 50; i++) await SendAsync();
        _atMaster.Network.Heal();
        await AcknowledgesAsync();
        await Eventually.TrueAsync("both logs to be equal", () => Raw(_nodes[0]).SequenceEqual(Raw(_nodes[1])));
    }

    [Fact]
    public async Task A_full_disk_refuses_for_certain_and_takes_messages_again_when_there_is_room()
    {
        await StartPairAsync();
        _atMaster.Disk.IsFull = true;
        Assert.Equal(ResponseCode.ServiceNotAvailable, await SendAsync());
        _atMaster.Disk.IsFull = false;
        await AcknowledgesAsync();
    }

    [Fact]
    public async Task A_slave_with_a_full_disk_is_not_waited_for_and_comes_back()
    {
        await StartPairAsync();
        _atSlave.Disk.IsFull = true;
        Assert.NotEqual(ResponseCode.Success, await SendAsync());
        _atSlave.Disk.IsFull = false;
        await AcknowledgesAsync();
    }

    [Fact]
    public async Task After_a_failed_flush_nothing_is_acknowledged_any_more()
    {
        await StartPairAsync();
        _atMaster.Disk.FailsFlush = true;
        // It is in the log: not stored for sure, and not refused either.
        Assert.Equal(ResponseCode.SystemError, await SendAsync());
        _atMaster.Disk.FailsFlush = false;
        Assert.Equal(ResponseCode.ServiceNotAvailable, await SendAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        _atMaster.Disk.SlowMs = 0;
        foreach (var node in Enumerable.Reverse(_nodes)) await node.DisposeAsync();
        _folder.Dispose();
    }

    private static byte[] Raw(EmbeddedBroker node)
    {
        var bytes = new byte[node.Store.MaxPhysicalOffset];
        for (var at = 0; at < bytes.Length;)
        {
            var read = node.Store.ReadRaw(at, bytes.AsSpan(at));
            if (read == 0) break;
            at += read;
        }

        return bytes;
    }

    private Task AcknowledgesAsync() =>
        Eventually.TrueAsync("a send to be answered 0", async () => await SendAsync() == ResponseCode.Success);

    private async Task<int> SendAsync()
    {
        var header = new SendMessageRequestHeader { ProducerGroup = "producers", Topic = "T", QueueId = 0, BornTimestamp = 1 };
        var request = RemotingCommand.CreateRequest(RequestCode.SendMessageV2, header.ToExtFieldsV2(), Encoding.UTF8.GetBytes("hello"));
        return (await _client.InvokeAsync(Master.Address.Text, request, TimeSpan.FromSeconds(10), Ct)).Code;
    }

    private async Task StartPairAsync(TimeSpan? slaveTimeout = null)
    {
        await StartAsync(BrokerRole.SyncMaster, _atMaster, slaveTimeout);
        await StartAsync(BrokerRole.Slave, _atSlave, slaveTimeout);
        _nodes[1].MasterSlave!.OnRegistered(Master.Address.Text, Master.MasterSlave!.HaServerAddress);
        await AcknowledgesAsync();
    }

    private async Task StartAsync(BrokerRole role, FaultSeams seams, TimeSpan? slaveTimeout)
    {
        var isSlave = role == BrokerRole.Slave;
        var port = FreePorts.Next();
        var options = new BrokerOptions
        {
            BrokerName = "broker-a",
            BrokerId = isSlave ? 1 : 0,
            Role = role,
            ListenPort = port,
            HaListenPort = port + 1,
            TotalReplicas = 2,
            InSyncReplicas = 2,
            SlaveTimeout = slaveTimeout ?? TimeSpan.FromSeconds(1),
            Store = new StoreOptions
            {
                RootDirectory = _folder[isSlave ? "slave" : "master"],
                CommitLogFileSizeBytes = 16 * 1024 * 1024,
                IndexSlots = 1000,
                IndexEntries = 4000,
                Flush = isSlave ? FlushMode.Async : FlushMode.Sync,
            },
        };
        _nodes.Add(await seams.StartBrokerAsync(options, NullLoggerFactory.Instance, Ct));
    }
}
