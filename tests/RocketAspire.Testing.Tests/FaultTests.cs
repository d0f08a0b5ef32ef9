using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

public sealed class FaultTests : OnTestServer
{
    [Fact]
    public async Task A_broker_comes_back_at_its_address_with_its_messages()
    {
        await Producer.SendAsync(Clients.Message("orders", "before"), Ct);
        var address = Server.Broker.Address;

        await Server.Broker.StopAsync();
        Assert.False(Server.Broker.IsRunning);
        Assert.False(Server.Broker.IsMaster);
        await Server.Broker.StartAsync(Ct);
        await Producer.SendAsync(Clients.Message("orders", "after"), Ct);

        Assert.Equal(address, Server.Broker.Address);
        Assert.Equal(["before", "after"], (await Server.GetMessagesAsync("orders", Ct)).Select(Clients.Text));
    }

    [Fact]
    public async Task A_cancelled_start_leaves_a_running_broker_running()
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Server.Broker.StartAsync(new CancellationToken(canceled: true)));

        Assert.True(Server.Broker.IsRunning);
    }

    [Fact]
    public async Task A_full_disk_refuses_sends_until_there_is_room()
    {
        await Server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerWithoutRetries(Server);
        Server.Broker.Disk.IsFull = true;
        await Assert.ThrowsAnyAsync<RocketMQException>(() => producer.SendAsync(Clients.Message("orders", "no room"), Ct).AsTask());

        Server.Broker.Disk.IsFull = false;
        await producer.SendAsync(Clients.Message("orders", "room"), Ct);

        Assert.Equal("room", Clients.Text(Assert.Single(await Server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_broker_with_a_broken_disk_takes_messages_again_after_a_restart()
    {
        await Server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerWithoutRetries(Server);
        Server.Broker.Disk.IsBroken = true;
        await NotStoredAsync(producer, "lost");
        Server.Broker.Disk.IsBroken = false;
        await NotStoredAsync(producer, "too early");

        await Server.Broker.StopAsync();
        await Server.Broker.StartAsync(Ct);

        Assert.True((await producer.SendAsync(Clients.Message("orders", "stored"), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task Requests_are_refused_with_the_code_that_the_test_gives()
    {
        await Server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await ProducerWithoutRetries(Server);
        Server.Broker.Requests.Refuse(ResponseCode.NoPermission);

        var refused = await Assert.ThrowsAnyAsync<RocketMQException>(
            () => producer.SendAsync(Clients.Message("orders", "refused"), Ct).AsTask());
        Assert.Contains("the test has this broker refuse the request", refused.Message, StringComparison.Ordinal);
        Server.Broker.Requests.Heal();
        await producer.SendAsync(Clients.Message("orders", "taken"), Ct);

        Assert.Equal("taken", Clients.Text(Assert.Single(await Server.GetMessagesAsync("orders", Ct))));
    }

    [Fact]
    public async Task A_producer_gets_over_as_many_refusals_as_it_retries()
    {
        Server.Broker.Requests.Refuse(ResponseCode.SystemBusy, times: 2);

        Assert.True((await Producer.SendAsync(Clients.Message("orders", "at last"), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task A_message_whose_answer_was_lost_is_sent_and_stored_twice()
    {
        Server.Broker.Requests.DropAnswers();

        var sent = await Producer.SendAsync(Clients.Message("orders", "one"), Ct);

        var stored = await Server.WaitForMessagesAsync("orders", 2, cancellationToken: Ct);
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
