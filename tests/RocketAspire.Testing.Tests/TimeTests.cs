using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

/// <summary>Advancing the clock takes the place of waiting. Each test would take minutes or hours otherwise.</summary>
public sealed class TimeTests
{
    private static readonly TimeSpan TwoHours = TimeSpan.FromHours(2);

    [Fact]
    public async Task A_message_delayed_by_level_comes_when_the_clock_has_passed_its_time()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "later") with { DelayLevel = 18 }, Ct);
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);

        server.Advance(TwoHours - TimeSpan.FromMinutes(1));
        Assert.Empty(await server.GetMessagesAsync("orders", Ct));
        server.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal("later", Clients.Text(Assert.Single(await server.WaitForMessagesAsync("orders", cancellationToken: Ct))));
        var none = await Assert.ThrowsAsync<TimeoutException>(
            () => server.WaitForDelayedAsync("orders", timeout: TimeSpan.Zero, cancellationToken: Ct));
        Assert.StartsWith("Waited 0 s for 1 delayed messages of topic orders: there are 0.", none.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Timed_messages_come_in_the_order_of_their_times()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "second") with { DeliverAfter = TwoHours }, Ct);
        await producer.SendAsync(
            Clients.Message("orders", "first") with { DeliverAt = server.Time.GetUtcNow() + TimeSpan.FromHours(1) }, Ct);
        await server.WaitForDelayedAsync("orders", 2, cancellationToken: Ct);

        server.Advance(TwoHours);

        Assert.Equal(["first", "second"], (await server.WaitForMessagesAsync("orders", 2, cancellationToken: Ct)).Select(Clients.Text));
    }

    [Fact]
    public async Task A_message_that_a_handler_fails_at_comes_again_without_waiting_until_it_is_a_dead_letter()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var attempts = new ConcurrentQueue<int>();
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(server, "orders", "workers") with { MaxReconsumeTimes = 3 },
            (message, _) =>
            {
                attempts.Enqueue(message.ReconsumeTimes);
                return ValueTask.FromResult(ConsumeResult.RetryLater);
            },
            Ct);
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "hopeless"), Ct);

        for (var retry = 1; retry <= 3; retry++)
        {
            await server.WaitForDelayedAsync("orders", cancellationToken: Ct);
            server.Advance(TimeSpan.FromMinutes(5));
            await TestSupport.Eventually.TrueAsync($"attempt {retry}", () => attempts.Count > retry);
        }

        Assert.Equal("hopeless", Clients.Text(Assert.Single(await server.WaitForDeadLettersAsync("workers", cancellationToken: Ct))));
        Assert.Equal([0, 1, 2, 3], attempts);
    }

    [Fact]
    public async Task A_timed_message_is_there_after_exactly_its_time()
    {
        await using var server = await Clients.ServerAsync();
        for (var round = 1; round <= 5; round++)
        {
            await server.SendAsync(Clients.Message("orders", "later") with { DeliverAfter = TwoHours }, Ct);
            server.Advance(TwoHours);
            Assert.Equal(round, (await server.GetMessagesAsync("orders", Ct)).Count);
        }
    }

    [Fact]
    public async Task One_call_runs_a_message_through_all_its_retries()
    {
        await using var server = await Clients.ServerAsync();
        var attempts = new ConcurrentQueue<int>();
        await using var consumer = await Clients.AnswerAsync(Clients.Consumer(server, "orders", "workers"), message =>
        {
            attempts.Enqueue(message.ReconsumeTimes);
            return ConsumeResult.RetryLater;
        });
        await Clients.SendAsync(server, "hopeless");

        Assert.Equal("hopeless", Clients.Text(Assert.Single(await server.RunRetriesAsync("orders", "workers", cancellationToken: Ct))));
        Assert.Equal(Enumerable.Range(0, 17), attempts);
    }

    [Fact]
    public async Task After_Advance_a_group_is_done_only_when_its_handler_has_run()
    {
        await using var server = await Clients.ServerAsync();
        var handled = 0;
        await using var consumer = await Clients.ConsumeAsync(server, "orders", "workers", _ => Interlocked.Increment(ref handled));
        for (var round = 1; round <= 20; round++)
        {
            await server.SendAsync(Clients.Message("orders", "later") with { DelayLevel = 18 }, Ct);
            server.Advance(TwoHours);
            await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
            Assert.Equal(round, handled);
        }
    }

    [Fact]
    public async Task A_group_has_not_caught_up_while_a_message_waits_for_its_retry()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(server, "orders", "workers"),
            static (message, _) => ValueTask.FromResult(message.ReconsumeTimes == 0 ? ConsumeResult.RetryLater : ConsumeResult.Success),
            Ct);
        await using var producer = await Clients.ProducerAsync(server);
        await producer.SendAsync(Clients.Message("orders", "twice"), Ct);
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);

        // The first attempt counts too, until the consumer has committed it.
        await Eventually.TrueAsync("only the retry to be left", async () =>
        {
            var early = await Assert.ThrowsAsync<TimeoutException>(
                () => server.WaitUntilConsumedAsync("orders", "workers", TimeSpan.FromMilliseconds(100), Ct));
            return early.Message.StartsWith(
                "Waited 0.1 s for group workers to consume topic orders: 1 messages are left.", StringComparison.Ordinal);
        });
        server.Advance(TimeSpan.FromMinutes(1));
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
    }

    [Fact]
    public async Task The_clock_goes_neither_back_nor_beyond_the_calendar()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        Assert.Throws<ArgumentOutOfRangeException>(() => server.Advance(TimeSpan.FromTicks(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => server.Advance(TimeSpan.MaxValue));
    }
}
