using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>The log under a light, mixed load: 20 messages a second of 200 bytes, each popped and acknowledged.</summary>
public sealed class LogGrowthTests
{
    private const int PerSecond = 20;
    private const int Messages = 20 * PerSecond;
    private const int Limit = 256 * 1024;

    [Theory]
    [InlineData(3, 0)]
    [InlineData(0, 1)]
    public async Task Each_node_returns_below_its_limit_and_no_message_is_lost(int dLedgerNodes, int slaves)
    {
        using var logs = new CollectedLogs();
        var settings = new Dictionary<string, string>
        {
            ["mappedFileSizeCommitLog"] = $"{Limit / 2}",
            ["maxMessageSize"] = "4096",
            ["commitLogSizeLimit"] = $"{Limit}",
        };
        await using var server = await RocketMQTestServer.StartAsync(
            new() { DLedgerNodes = dLedgerNodes, SlavesPerMaster = slaves, LoggerFactory = logs, BrokerSettings = settings }, Ct);
        await server.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(
            new()
            {
                NameServers = server.ConnectionString,
                Group = "shop",
                TransactionChecker = static (_, _) => new(TransactionState.Commit),
            },
            Ct);
        await using var receiver = await RocketMQReceiver.StartAsync(
            new() { NameServers = server.ConnectionString, Group = "parcels", Subscriptions = ["Orders"] }, Ct);

        await Task.WhenAll(SendAsync(producer), ReceiveAsync(receiver)).WaitAsync(TimeSpan.FromMinutes(3), Ct);

        var stores = server.Brokers.Select(static broker => broker.Node!.Store).ToList();
        TestContext.Current.TestOutputHelper!.WriteLine($"bytes of a node's log per message: {stores[0].MaxPhysicalOffset / Messages}");
        await Eventually.TrueAsync("each log fits its limit", () =>
        {
            server.Advance(TimeSpan.FromSeconds(1));
            return stores.TrueForAll(
                static store => store.MinPhysicalOffset > 0 && store.MaxPhysicalOffset - store.MinPhysicalOffset <= Limit);
        }, TimeSpan.FromMinutes(3));
        Assert.False(logs.Contains("Unconsumed messages were deleted"), logs.ToString());
    }

    /// <summary>In turn a plain message, a delayed one, a timed one and a transaction.</summary>
    private static async Task SendAsync(RocketMQProducer producer)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / PerSecond));
        for (var i = 0; i < Messages && await pace.WaitForNextTickAsync(Ct); i++)
        {
            var (body, keys) = (new byte[200], (string[])[$"order-{i}"]);
            var message = (i % 4) switch
            {
                1 => new RocketMQMessage("Orders", body) { Keys = keys, DelayLevel = 1 },
                2 => new RocketMQMessage("Orders", body) { Keys = keys, DeliverAfter = TimeSpan.FromSeconds(2) },
                _ => new RocketMQMessage("Orders", body) { Keys = keys },
            };
            if (i % 4 == 3) await producer.SendInTransactionAsync(message, static (_, _) => new(TransactionState.Commit), Ct);
            else await producer.SendAsync(message, Ct);
        }
    }

    private static async Task ReceiveAsync(RocketMQReceiver receiver)
    {
        var received = new HashSet<string>();
        await foreach (var message in receiver.ReadAllAsync(Ct))
        {
            await receiver.CompleteAsync(message, Ct);
            if (received.Add(message.Keys[0]) && received.Count == Messages) return;
        }
    }
}
