using System.Collections.Concurrent;
using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

public sealed class RoundTripTests
{
    [Fact]
    public async Task A_message_goes_from_a_producer_through_the_server_to_a_consumer()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var received = new ConcurrentQueue<string>();
        await using var consumer = await Clients.ConsumeAsync(
            server, "orders", "workers", message => received.Enqueue(Clients.Text(message)));
        await using var producer = await Clients.ProducerAsync(server);

        await producer.SendAsync(Clients.Message("orders", "one"), Ct);
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);

        Assert.Equal(["one"], received);
    }

    [Fact]
    public async Task Messages_can_be_read_without_a_consumer_in_the_order_in_which_they_came()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", queues: 3, Ct);
        await using var producer = await Clients.ProducerAsync(server);
        string[] texts = [.. Enumerable.Range(0, 20).Select(static number => $"order {number}")];
        foreach (var text in texts) await producer.SendAsync(Clients.Message("orders", text), Ct);

        Assert.Equal(texts, (await server.GetMessagesAsync("orders", Ct)).Select(Clients.Text));
        Assert.Equal(texts, (await server.WaitForMessagesAsync("orders", 20, cancellationToken: Ct)).Select(Clients.Text));
    }

    [Fact]
    public async Task What_a_group_gives_up_is_among_its_dead_letters()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(server, "orders", "workers"), static (_, _) => ValueTask.FromResult(ConsumeResult.DeadLetter), Ct);
        await using var producer = await Clients.ProducerAsync(server);
        Assert.Empty(await server.GetDeadLettersAsync("workers", Ct));

        await producer.SendAsync(Clients.Message("orders", "no order"), Ct);

        Assert.Equal("no order", Clients.Text(Assert.Single(await server.WaitForDeadLettersAsync("workers", cancellationToken: Ct))));
    }

    [Fact]
    public async Task A_group_has_its_consumers_as_long_as_they_run()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var first = await Clients.ConsumeAsync(server, "orders", "workers", static _ => { });
        await using var second = await Clients.ConsumeAsync(server, "orders", "workers", static _ => { });

        await server.WaitForConsumersAsync("workers", 2, cancellationToken: Ct);
        var refused = await Assert.ThrowsAsync<TimeoutException>(
            () => server.WaitForConsumersAsync("workers", 3, TimeSpan.FromMilliseconds(50), Ct));

        Assert.StartsWith("Waited 0.05 s for 3 consumers in group workers: there are 2.", refused.Message, StringComparison.Ordinal);
    }
}
