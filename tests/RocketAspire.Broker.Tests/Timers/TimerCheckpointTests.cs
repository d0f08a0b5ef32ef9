using System.Buffers.Binary;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Timers;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;
using RocketAspire.Store.Devices;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Timers;

public sealed class TimerCheckpointTests
{
    private static long Now => MessageClock.OfTest.NowMs;

    /// <summary>A slave of Apache RocketMQ 5.3.3 asks each 3 s, and delivers from there on when it takes over.</summary>
    [Fact]
    public async Task A_slave_is_told_how_far_delivery_of_timed_messages_has_come()
    {
        await using var broker = await TestBroker.StartAsync();
        await broker.SentAsync("orders", "soon", properties: TestBroker.Properties(("TIMER_DELAY_MS", "100")));
        await broker.SentAsync("orders", "later", properties: TestBroker.Properties(("TIMER_DELAY_SEC", "3600")));
        await broker.AdvanceAsync(ms: 1000);
        Assert.Single(await broker.PulledAsync("orders"));

        var body = (await broker.InvokeAsync(RequestCode.GetTimerCheckPoint)).Body;
        Assert.Equal(56, body.Length);
        Assert.Equal(Now, Long(body, 0));
        Assert.Equal((0, 2, 2), (Long(body, 1), Long(body, 2), Long(body, 3)));
    }

    [Fact]
    public async Task A_broker_that_takes_no_writes_has_nothing_to_tell()
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { BrokerId = 1, Role = BrokerRole.Slave });
        var response = await broker.InvokeAsync(RequestCode.GetTimerCheckPoint);
        Assert.Equal((ResponseCode.SystemError, "this broker does not deliver timed messages"), response.Outcome());
    }

    [Fact]
    public async Task A_slave_of_Apache_RocketMQ_5_finds_the_versions_that_it_copies()
    {
        await using var broker = await TestBroker.StartAsync();
        var offsets = Encoding.UTF8.GetString((await broker.InvokeAsync(RequestCode.GetAllConsumerOffset)).Body.Span);
        Assert.StartsWith("""{"dataVersion":{"counter":0,"timestamp":0},"offsetTable":{""", offsets, StringComparison.Ordinal);
        var metrics = Encoding.UTF8.GetString((await broker.InvokeAsync(RequestCode.GetTimerMetrics)).Body.Span);
        Assert.Equal("""{"dataVersion":{"counter":0,"timestamp":0},"timingCount":{}}""", metrics);
    }

    /// <summary>
    /// As Apache RocketMQ 5.3.3 leaves a store: a queue's entry holds the tag's hash, and config/timercheck how far delivery had come.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task In_a_store_of_Apaches_what_waits_goes_on_waiting_and_what_was_delivered_does_not_come_again(bool delivered)
    {
        using var folder = new TemporaryFolder();
        await WriteAsync(folder, Timed("past", Now - 60_000), Timed("later", Now + 3_600_000));
        var queue = Assert.Single(Directory.GetFiles(Path.Combine(folder["store"], "consumequeue", TopicNames.Timer, "0")));
        await using (var file = File.Open(queue, FileMode.Open))
        {
            for (var entry = 0; entry < 2; entry++)
            {
                file.Position = (entry * 20) + 12;
                file.Write([0, 0, 0, 0, 0, 0, 0x0C, 0x68]);
            }
        }

        if (delivered)
        {
            var config = Directory.CreateDirectory(Path.Combine(folder["store"], "config")).FullName;
            await File.WriteAllBytesAsync(
                Path.Combine(config, "timercheck"),
                new TimerCheckpoint(Now / 1000 * 1000, 2).ToBytes(),
                Ct
            );
        }

        using var logs = new CollectedLogs();
        await using var broker = await TestBroker.StartAsync(folder: folder, loggerFactory: logs);
        await Eventually.TrueAsync("both to be looked at", () => broker.Node.Timers.Checkpoint?.QueueOffset == 2, TestBroker.Long);
        Assert.Equal(1, broker.Node.Timers.Waiting);
        Assert.False(logs.Contains("damaged"), logs.ToString());
        if (delivered) Assert.Equal(0, broker.Store.QueueBounds("orders", 0).Max);
        else Assert.Equal(["past"], broker.Store.ReadAll("orders").Select(TestBroker.Text));
    }

    private static async Task WriteAsync(TemporaryFolder folder, params MessageRecord[] records)
    {
        await using var store = await MessageStore.OpenAsync(
            TestBroker.StoreIn(folder["store"]),
            new FileSystemDevice(),
            MessageClock.OfTest,
            NullLoggerFactory.Instance,
            Ct
        );
        foreach (var record in records) Assert.True(store.Append(record).IsOk);
        store.WaitForDispatch();
    }

    private static MessageRecord Timed(string body, long deliverMs)
    {
        var properties = MessageProperties.Encode([
            new("UNIQ_KEY", body),
            new("TIMER_OUT_MS", $"{TimerProperties.OutMs(deliverMs)}"),
            new("REAL_TOPIC", "orders"),
            new("REAL_QID", "0"),
        ]);
        return TestBroker.Message(TopicNames.Timer, Encoding.UTF8.GetBytes(body), properties, bornMs: deliverMs);
    }

    private static long Long(ReadOnlyMemory<byte> body, int index) => BinaryPrimitives.ReadInt64BigEndian(body.Span[(index * 8)..]);
}
