using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Docs.Tests;

/// <summary>Compiled, never run.</summary>
internal static class TestServerSnippets
{
    public static async Task TryAsync(byte[] order)
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync();
        // Start your service here, with rocketmq.ConnectionString; its group is "parcels".
        await using var shop = await RocketMQProducer.StartAsync(
            new RocketMQProducerOptions { NameServers = rocketmq.ConnectionString, Group = "shop" }
        );
        await shop.SendAsync(new RocketMQMessage("Orders", order));
        await rocketmq.WaitUntilConsumedAsync("Orders", group: "parcels");
        Assert.Empty(await rocketmq.GetDeadLettersAsync("parcels"));
    }

    public static async Task AdvanceAsync(RocketMQTestServer rocketmq)
    {
        await rocketmq.WaitForDelayedAsync("Orders"); // the handler failed, and the message waits for its retry
        rocketmq.Advance(TimeSpan.FromMinutes(5));
        await rocketmq.WaitUntilConsumedAsync("Orders", group: "parcels");
    }

    public static async Task BreakAsync(RocketMQTestServer rocketmq)
    {
        await rocketmq.Broker.StopAsync();
        await rocketmq.Broker.StartAsync();
        rocketmq.Broker.Disk.Delay = TimeSpan.FromSeconds(1); // or IsFull, IsBroken
        rocketmq.Broker.Requests.Refuse(ResponseCode.SystemBusy, times: 2);
        rocketmq.Broker.Requests.DropAnswers(); // stored, but the client never hears of it
    }

    public static async Task FailOverAsync()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3 });
        var leader = await rocketmq.WaitForLeaderAsync();
        await leader.KillAsync();
        var next = await rocketmq.WaitForLeaderAsync(otherThan: leader);
        _ = next;
    }

    public static async Task RetryAsync(RocketMQTestServer rocketmq)
    {
        var deadLetters = await rocketmq.RunRetriesAsync("Orders", group: "parcels");
        _ = deadLetters;
    }

    public static async Task RepeatAsync(RocketMQTestServer rocketmq, byte[] order)
    {
        var fault = rocketmq.AddFault(RocketMQFaults.Redelivery, "Orders");
        await rocketmq.SendAsync(new RocketMQMessage("Orders", order));
        await fault.WaitUntilFiredAsync();
        await rocketmq.WaitUntilConsumedAsync("Orders", group: "parcels");
    }

    public static async Task StrictAsync()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { AutoCreation = false });
        await rocketmq.CreateTopicAsync("Orders", TopicKind.Fifo);
        await rocketmq.CreateGroupAsync("parcels");
    }

    public static async Task SecureAsync()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new()
        {
            Accounts = [new("shop-service", "its-secret") { SendsTo = ["Orders"], Consumes = [] }],
            AclVersion = 2, // 1 is that of RocketMQ 4
            UseTls = true,
        });
        var options = new RocketMQProducerOptions
        {
            NameServers = rocketmq.ConnectionString,
            Group = "shop",
            Credentials = new AclCredentials("shop-service", "its-secret"),
            Tls = TlsClient.CheckingName(rocketmq.CertificatePath),
        };
        _ = options;
    }

    public static async Task ProxyAsync()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync();
        await using var proxy = await RocketMQTestProxy.StartAsync(rocketmq);
        Console.WriteLine(proxy.Endpoint);
    }

    public static async Task LikeReleaseAsync()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { BehaveLike = "5.3" }); // or "4.9", "5.5"
    }
}
