using RocketAspire.Client;
using RocketAspire.TestSupport;
using static RocketAspire.Testing.Tests.Clients;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>Nodes that end without order, or freeze.</summary>
public sealed class CrashTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    [Theory]
    [InlineData("SYNC_FLUSH", false, 1)]
    [InlineData("SYNC_FLUSH", true, 1)]
    [InlineData("ASYNC_FLUSH", false, 1)]
    [InlineData("ASYNC_FLUSH", true, 0)]
    public async Task Only_a_loss_of_power_takes_a_message_that_was_not_flushed(string flush, bool losesPower, int kept)
    {
        var settings = new Dictionary<string, string> { ["flushDiskType"] = flush, ["flushIntervalCommitLog"] = "600000" };
        await using var server = await ServerAsync(new() { BrokerSettings = settings });
        await SendAsync(server, "acknowledged");

        await (losesPower ? server.Broker.CutPowerAsync() : server.Broker.KillAsync());

        Assert.False(server.Broker.IsRunning);
        Assert.Single(Directory.GetFiles(server.Folder, "abort", SearchOption.AllDirectories));
        await server.Broker.StartAsync(Ct);
        Assert.Equal(kept, (await server.GetMessagesAsync("orders", Ct)).Count);
        await SendAsync(server, "after");
        Assert.Equal(kept + 1, (await server.GetMessagesAsync("orders", Ct)).Count);
    }

    [Fact]
    public async Task A_master_that_has_lost_power_gets_its_unflushed_messages_back_from_its_slave()
    {
        var settings = new Dictionary<string, string> { ["flushDiskType"] = "ASYNC_FLUSH", ["flushIntervalCommitLog"] = "600000" };
        await using var server = await ServerAsync(new() { SlavesPerMaster = 1, BrokerSettings = settings });
        await SendAsync(server, "acknowledged");

        await server.Broker.CutPowerAsync();
        await server.Broker.StartAsync(Ct);

        await Eventually.TrueAsync("the master to take messages", () => server.Broker.IsMaster);
        Assert.Single(await server.GetMessagesAsync("orders", Ct));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_node_leads_after_the_leader_is_killed_or_frozen(bool freezes)
    {
        await using var server = await ServerAsync(new() { DLedgerNodes = 3 });
        await SendAsync(server, "before");
        var first = await server.WaitForLeaderAsync(cancellationToken: Ct);

        if (freezes) first.Pause();
        else await first.KillAsync();

        Assert.NotSame(first, await server.WaitForLeaderAsync(first, cancellationToken: Ct));
        await using var producer = await ProducerAsync(server);
        await producer.SendAsync(Message("orders", "after"), Ct);
        Assert.Equal(["before", "after"], (await server.GetMessagesAsync("orders", Ct)).Select(Text));
    }

    [Fact]
    public async Task A_paused_broker_answers_when_it_resumes()
    {
        await using var server = await ServerAsync();
        await SendAsync(server, "before");
        server.Broker.Pause();

        var sending = SendAsync(server, "held");

        await Assert.ThrowsAsync<TimeoutException>(() => sending.WaitAsync(Short, Ct));
        server.Broker.Resume();
        await sending;
        Assert.Equal(["before", "held"], (await server.GetMessagesAsync("orders", Ct)).Select(Text));
    }

    [Fact]
    public async Task A_paused_broker_keeps_a_message_that_becomes_due()
    {
        await using var server = await ServerAsync();
        var received = new TaskCompletionSource();
        await using var consumer = await ConsumeAsync(server, "orders", "workers", _ => received.TrySetResult());
        await server.SendAsync(Message("orders", "later") with { DelayLevel = 2 }, Ct);
        server.Broker.Pause();

        await Assert.ThrowsAsync<TimeoutException>(() => received.Task.WaitAsync(TimeSpan.FromSeconds(5.5), Ct));

        server.Broker.Resume();
        await server.WaitUntilConsumedAsync("orders", "workers", TimeSpan.FromSeconds(30), Ct);
        Assert.True(received.Task.IsCompleted);
    }

    [Fact]
    public async Task Without_the_name_server_only_clients_that_know_their_routes_go_on()
    {
        await using var server = await ServerAsync();
        await SendAsync(server, "before");

        await server.NameServer.StopAsync();

        await SendAsync(server, "without");
        await Assert.ThrowsAnyAsync<RocketMQException>(() => SendOnceAsync("new client", TimeSpan.FromSeconds(2)));
        await server.NameServer.StartAsync(Ct);
        await SendOnceAsync("after", Eventually.Limit);
        Assert.Equal(["before", "without", "after"], (await server.GetMessagesAsync("orders", Ct)).Select(Text));

        async Task SendOnceAsync(string text, TimeSpan timeout)
        {
            await using var producer = await RocketMQProducer.StartAsync(Producer(server) with { SendTimeout = timeout }, Ct);
            await producer.SendAsync(Message("orders", text), Ct);
        }
    }
}
