using System.Collections.Concurrent;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

public sealed class TopologyTests
{
    [Fact]
    public async Task A_topic_has_queues_on_each_master_and_sends_go_on_at_the_one_that_is_left()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        Assert.Equal(["broker-a", "broker-b"], server.Brokers.Select(static broker => broker.Name));
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await Clients.ProducerAsync(server);
        for (var i = 0; i < 8; i++) await producer.SendAsync(Clients.Message("orders", $"{i}"), Ct);
        Assert.Equal(
            2, (await server.GetMessagesAsync("orders", Ct)).Select(static message => message.Queue.BrokerName).Distinct().Count());

        await server.Brokers[0].StopAsync();

        Assert.Equal("broker-b", (await producer.SendAsync(Clients.Message("orders", "after"), Ct)).Queue.BrokerName);
    }

    [Fact]
    public async Task Consumers_read_from_a_slave_what_its_stopped_master_had()
    {
        await using var server = await RocketMQTestServer.StartAsync(
            new() { SlavesPerMaster = 1, BrokerSettings = TestPlans.WithLongSlaveTimeout }, Ct);
        Assert.Equal(["broker-a", "broker-a-s"], server.Brokers.Select(static broker => broker.Name));
        Assert.Equal([true, false], server.Brokers.Select(static broker => broker.IsMaster));
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "safe"), Ct);
        // An answered message is in the slave's log; the new topic follows a moment later.
        await Eventually.TrueAsync("the slave knows the topic", () => server.Brokers[1].Node?.Tables.Topics.Find("orders") is not null);

        await server.Broker.StopAsync();
        var received = new ConcurrentQueue<string>();
        await using var consumer = await Clients.ConsumeAsync(
            server, "orders", "workers", message => received.Enqueue(Clients.Text(message)));

        await Eventually.TrueAsync("the message comes from the slave", () => !received.IsEmpty);
        Assert.Equal("safe", Clients.Text(Assert.Single(await server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_DLedger_group_elects_another_leader_and_keeps_what_it_answered_for()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { DLedgerNodes = 3 }, Ct);
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "before"), Ct);
        var first = server.Brokers.Single(static broker => broker.IsMaster);

        await first.StopAsync();
        await producer.SendAsync(Clients.Message("orders", "after"), Ct);

        Assert.NotEqual(first.Name, server.Brokers.Single(static broker => broker.IsMaster).Name);
        Assert.Equal(["before", "after"], (await server.WaitForMessagesAsync("orders", 2, cancellationToken: Ct)).Select(Clients.Text));
        await first.StartAsync(Ct);
        Assert.True(first.IsRunning);
    }

    [Theory]
    [InlineData(0, 0, 0, "at least one of Masters")]
    [InlineData(5, 1, 0, "asks for 10 brokers; a test server has at most 9")]
    [InlineData(1, 0, 2, "has 3, 5 or 7 nodes")]
    [InlineData(2, 0, 3, "set either a DLedger group or masters")]
    public async Task A_topology_that_is_none_is_refused(int masters, int slaves, int dledger, string reason)
    {
        var options = new RocketMQTestServerOptions { Masters = masters, SlavesPerMaster = slaves, DLedgerNodes = dledger };
        var refused = await Assert.ThrowsAsync<RocketMQTestServerException>(() => RocketMQTestServer.StartAsync(options, Ct));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }
}
