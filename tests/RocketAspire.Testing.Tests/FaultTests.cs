using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

public sealed class FaultTests
{
    [Fact]
    public async Task A_broker_comes_back_at_its_address_with_its_messages()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "before"), Ct);
        var address = server.Broker.Address;

        await server.Broker.StopAsync();
        Assert.False(server.Broker.IsRunning);
        Assert.False(server.Broker.IsMaster);
        await server.Broker.StartAsync(Ct);
        await producer.SendAsync(Clients.Message("orders", "after"), Ct);

        Assert.Equal(address, server.Broker.Address);
        Assert.Equal(["before", "after"], (await server.GetMessagesAsync("orders", Ct)).Select(Clients.Text));
    }

    [Fact]
    public async Task A_cancelled_start_leaves_a_running_broker_running()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => server.Broker.StartAsync(new CancellationToken(canceled: true)));

        Assert.True(server.Broker.IsRunning);
    }

    [Fact]
    public async Task A_full_disk_refuses_sends_until_there_is_room()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerWithoutRetries(server);
        server.Broker.Disk.IsFull = true;
        await Assert.ThrowsAnyAsync<RocketMQException>(() => producer.SendAsync(Clients.Message("orders", "no room"), Ct).AsTask());

        server.Broker.Disk.IsFull = false;
        await producer.SendAsync(Clients.Message("orders", "room"), Ct);

        Assert.Equal("room", Clients.Text(Assert.Single(await server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_broker_with_a_broken_disk_takes_messages_again_after_a_restart()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerWithoutRetries(server);
        server.Broker.Disk.IsBroken = true;
        await NotStoredAsync(producer, "lost");
        server.Broker.Disk.IsBroken = false;
        await NotStoredAsync(producer, "too early");

        await server.Broker.StopAsync();
        await server.Broker.StartAsync(Ct);

        Assert.True((await producer.SendAsync(Clients.Message("orders", "stored"), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task Requests_are_refused_with_the_code_that_the_test_gives()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerWithoutRetries(server);
        server.Broker.Requests.Refuse(ResponseCode.NoPermission);

        var refused = await Assert.ThrowsAnyAsync<RocketMQException>(
            () => producer.SendAsync(Clients.Message("orders", "refused"), Ct).AsTask());
        Assert.Contains("the test has this broker refuse the request", refused.Message, StringComparison.Ordinal);
        server.Broker.Requests.Heal();
        await producer.SendAsync(Clients.Message("orders", "taken"), Ct);

        Assert.Equal("taken", Clients.Text(Assert.Single(await server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_producer_gets_over_as_many_refusals_as_it_retries()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var producer = await Clients.ProducerAsync(server);
        server.Broker.Requests.Refuse(ResponseCode.SystemBusy, times: 2);

        Assert.True((await producer.SendAsync(Clients.Message("orders", "at last"), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task A_message_whose_answer_was_lost_is_sent_and_stored_twice()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var producer = await Clients.ProducerAsync(server);
        server.Broker.Requests.DropAnswers();

        var sent = await producer.SendAsync(Clients.Message("orders", "one"), Ct);

        var stored = await server.WaitForMessagesAsync("orders", 2, cancellationToken: Ct);
        Assert.Equal([sent.MessageId, sent.MessageId], stored.Select(static message => message.MessageId));
    }

    private static ValueTask<RocketMQProducer> ProducerWithoutRetries(RocketMQTestServer server) =>
        RocketMQProducer.StartAsync(Clients.Producer(server) with { MaxRetries = 0 }, Ct);

    private static async Task NotStoredAsync(RocketMQProducer producer, string text)
    {
        try
        {
            Assert.False((await producer.SendAsync(Clients.Message("orders", text), Ct)).IsAcknowledged);
        }
        catch (RocketMQException)
        {
            // Refused, which is as good.
        }
    }
}
