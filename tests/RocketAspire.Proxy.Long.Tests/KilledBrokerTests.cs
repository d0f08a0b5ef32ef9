using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Long.Tests;

/// <summary>Brokers are killed behind a proxy, and proxies before brokers, while clients send and receive.</summary>
[Collection(nameof(KilledBrokerTests))]
public sealed class KilledBrokerTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_killed_master_stops_no_client_and_loses_no_message()
    {
        await using var cluster = await KillableCluster.TwoMastersTwoSlavesAsync();
        var (topic, group) = (await cluster.TopicAsync(queues: 2), await cluster.GroupAsync());
        await using var load = new Load([cluster.Proxy]);
        for (var i = 0; i < 4; i++) load.StartSender(topic, $"s{i}");
        for (var i = 0; i < 3; i++) load.StartReceiver(topic, group);
        await SentAsync(load, 200);
        await cluster.KillAsync("broker-a");
        await SentAsync(load, 300);
        cluster.Start("broker-a");
        await SentAsync(load, 300);
        await load.FinishAsync();
        Tell(load);
    }

    [Fact]
    public async Task A_topic_for_ordered_messages_is_made_while_one_master_is_away()
    {
        await using var cluster = await KillableCluster.TwoMastersTwoSlavesAsync();
        using var caller = new Caller(cluster.Proxy);
        await cluster.KillAsync("broker-a");
        await Eventually.TrueAsync("the name server to miss it", async () =>
            (await cluster.Admin.GetClusterInfoAsync(Ct)).BrokerAddrTable["broker-a"].MasterAddress is null);

        await caller.SentAsync(
            Caller.Text("Born", "1", static system => (system.MessageType, system.MessageGroup) = (MessageType.Fifo, "g"))
        );

        var configs = (await cluster.Admin.Topics.ListAsync(Ct)).Single(static topic => topic.Name == "Born").Configs;
        Assert.Equal("FIFO", configs["broker-b"].Attributes!["message.type"]);
    }

    [Fact]
    public async Task A_killed_leader_loses_no_message_and_order_is_kept()
    {
        await using var cluster = await KillableCluster.DLedgerAsync();
        var topic = await cluster.TopicAsync("FIFO", queues: 2);
        var group = await cluster.GroupAsync(static group => group with { ConsumeMessageOrderly = true });
        await using var load = new Load([cluster.Proxy]);
        for (var i = 0; i < 3; i++) load.StartSender(topic, $"g{i}", group: $"g{i}");
        for (var i = 0; i < 2; i++) load.StartReceiver(topic, group);
        await SentAsync(load, 150);
        var leader = await cluster.MasterOfAsync("broker-a");
        await cluster.KillAsync(leader);
        await SentAsync(load, 150);
        cluster.Start(leader);
        await SentAsync(load, 100);
        await load.FinishAsync();
        Tell(load);
        for (var i = 0; i < 3; i++) load.AssertOrdered($"g{i}");
    }

    [Fact]
    public async Task Proxies_die_one_by_one_and_the_last_one_serves_all()
    {
        await using var cluster = await KillableCluster.TwoMastersTwoSlavesAsync();
        var proxies = new List<EmbeddedProxy> { cluster.Proxy, await cluster.StartProxyAsync(), await cluster.StartProxyAsync() };
        var (topic, group) = (await cluster.TopicAsync(queues: 2), await cluster.GroupAsync());
        await using var load = new Load(proxies);
        for (var i = 0; i < 4; i++) load.StartSender(topic, $"s{i}");
        for (var i = 0; i < 3; i++) load.StartReceiver(topic, group);
        foreach (var proxy in proxies.Take(2))
        {
            await SentAsync(load, 200);
            await proxy.DisposeAsync();
        }

        await SentAsync(load, 200);
        await load.FinishAsync();
        Tell(load);
    }

    private static async Task SentAsync(Load load, int more)
    {
        var goal = load.Sent.Count + more;
        await Eventually.TrueAsync($"{goal} messages to be sent", () => load.Sent.Count >= goal, TimeSpan.FromSeconds(40));
    }

    private void Tell(Load load) =>
        output.WriteLine(
            $"{load.Sent.Count} sent, longest gap {load.LongestGap.TotalMilliseconds:0} ms, {load.Received.Count} received, "
                + $"{load.Received.Count(static got => got.Attempt > 1)} of them again; failures: {string.Join("; ", load.Failures)}"
        );
}
