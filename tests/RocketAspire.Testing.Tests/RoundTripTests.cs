using System.Collections.Concurrent;
using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

public sealed class RoundTripTests : OnTestServer
{
    [Fact]
    public async Task A_message_goes_from_a_producer_through_the_server_to_a_consumer()
    {
        var received = new ConcurrentQueue<string>();
        await using var consumer = await Clients.ConsumeAsync(
            Server, "orders", "workers", message => received.Enqueue(Clients.Text(message)));

        await Producer.SendAsync(Clients.Message("orders", "one"), Ct);
        await Server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);

        Assert.Equal(["one"], received);
    }

    [Fact]
    public async Task Messages_can_be_read_without_a_consumer_in_the_order_in_which_they_came()
    {
        await Server.CreateTopicAsync("orders", queues: 3, Ct);
        string[] texts = [.. Enumerable.Range(0, 20).Select(static number => $"order {number}")];
        foreach (var text in texts) await Producer.SendAsync(Clients.Message("orders", text), Ct);

        Assert.Equal(texts, (await Server.GetMessagesAsync("orders", Ct)).Select(Clients.Text));
        Assert.Equal(texts, (await Server.WaitForMessagesAsync("orders", 20, cancellationToken: Ct)).Select(Clients.Text));
    }

    [Fact]
    public async Task What_a_group_gives_up_is_among_its_dead_letters()
    {
        await Server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(Server, "orders", "workers"), static (_, _) => ValueTask.FromResult(ConsumeResult.DeadLetter), Ct);
        Assert.Empty(await Server.GetDeadLettersAsync("workers", Ct));

        await Producer.SendAsync(Clients.Message("orders", "no order"), Ct);

        Assert.Equal("no order", Clients.Text(Assert.Single(await Server.WaitForDeadLettersAsync("workers", cancellationToken: Ct))));
    }

    [Fact]
    public async Task A_group_has_its_consumers_as_long_as_they_run()
    {
        await Server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var first = await Clients.ConsumeAsync(Server, "orders", "workers", static _ => { });
        await using var second = await Clients.ConsumeAsync(Server, "orders", "workers", static _ => { });

        await Server.WaitForConsumersAsync("workers", 2, cancellationToken: Ct);
        var refused = await Assert.ThrowsAsync<TimeoutException>(
            () => Server.WaitForConsumersAsync("workers", 3, TimeSpan.FromMilliseconds(50), Ct));

        Assert.StartsWith("Waited 0.05 s for 3 consumers in group workers: there are 2.", refused.Message, StringComparison.Ordinal);
    }
}
