using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

/// <summary>Advancing the clock takes the place of waiting. Each test would take minutes or hours otherwise.</summary>
public sealed class TimeTests : OnTestServer
{
    private static readonly TimeSpan TwoHours = TimeSpan.FromHours(2);

    [Fact]
    public async Task A_message_delayed_by_level_comes_when_the_clock_has_passed_its_time()
    {
        await Producer.SendAsync(Clients.Message("orders", "later") with { DelayLevel = 18 }, Ct);
        await Server.WaitForDelayedAsync("orders", cancellationToken: Ct);

        Server.Advance(TwoHours - TimeSpan.FromMinutes(1));
        Assert.Empty(await Server.GetMessagesAsync("orders", Ct));
        Server.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal("later", Clients.Text(Assert.Single(await Server.WaitForMessagesAsync("orders", cancellationToken: Ct))));
        var none = await Assert.ThrowsAsync<TimeoutException>(
            () => Server.WaitForDelayedAsync("orders", timeout: TimeSpan.Zero, cancellationToken: Ct));
        Assert.StartsWith("Waited 0 s for 1 delayed messages of topic orders: there are 0.", none.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Timed_messages_come_in_the_order_of_their_times()
    {
        await Producer.SendAsync(Clients.Message("orders", "second") with { DeliverAfter = TwoHours }, Ct);
        await Producer.SendAsync(
            Clients.Message("orders", "first") with { DeliverAt = Server.Time.GetUtcNow() + TimeSpan.FromHours(1) }, Ct);
        await Server.WaitForDelayedAsync("orders", 2, cancellationToken: Ct);

        Server.Advance(TwoHours);

        Assert.Equal(["first", "second"], (await Server.WaitForMessagesAsync("orders", 2, cancellationToken: Ct)).Select(Clients.Text));
    }

    [Fact]
    public async Task A_message_that_a_handler_fails_at_comes_again_without_waiting_until_it_is_a_dead_letter()
    {
        var attempts = new ConcurrentQueue<int>();
        var options = Clients.Consumer(Server, "orders", "workers") with { MaxReconsumeTimes = 3 };
        await using var consumer = await Clients.AnswerAsync(options, message =>
        {
            attempts.Enqueue(message.ReconsumeTimes);
            return ConsumeResult.RetryLater;
        });
        await Producer.SendAsync(Clients.Message("orders", "hopeless"), Ct);

        for (var retry = 1; retry <= 3; retry++)
        {
            await Server.WaitForDelayedAsync("orders", cancellationToken: Ct);
            Server.Advance(TimeSpan.FromMinutes(5));
            await TestSupport.Eventually.TrueAsync($"attempt {retry}", () => attempts.Count > retry);
        }

        Assert.Equal("hopeless", Clients.Text(Assert.Single(await Server.WaitForDeadLettersAsync("workers", cancellationToken: Ct))));
        Assert.Equal([0, 1, 2, 3], attempts);
    }

    [Fact]
    public async Task A_timed_message_is_there_after_exactly_its_time()
    {
        await Server.CreateTopicAsync("orders", 1, Ct);
        for (var round = 1; round <= 5; round++)
        {
            await Server.SendAsync(Clients.Message("orders", "later") with { DeliverAfter = TwoHours }, Ct);
            Server.Advance(TwoHours);
            Assert.Equal(round, (await Server.GetMessagesAsync("orders", Ct)).Count);
        }
    }

    [Fact]
    public async Task One_call_runs_a_message_through_all_its_retries()
    {
        await Server.CreateTopicAsync("orders", 1, Ct);
        var attempts = new ConcurrentQueue<int>();
        await using var consumer = await Clients.AnswerAsync(Clients.Consumer(Server, "orders", "workers"), message =>
        {
            attempts.Enqueue(message.ReconsumeTimes);
            return ConsumeResult.RetryLater;
        });
        await Clients.SendAsync(Server, "hopeless");

        Assert.Equal("hopeless", Clients.Text(Assert.Single(await Server.RunRetriesAsync("orders", "workers", cancellationToken: Ct))));
        Assert.Equal(Enumerable.Range(0, 17), attempts);
    }

    [Fact]
    public async Task After_Advance_a_group_is_done_only_when_its_handler_has_run()
    {
        await Server.CreateTopicAsync("orders", 1, Ct);
        var handled = 0;
        await using var consumer = await Clients.ConsumeAsync(Server, "orders", "workers", _ => Interlocked.Increment(ref handled));
        for (var round = 1; round <= 20; round++)
        {
            await Server.SendAsync(Clients.Message("orders", "later") with { DelayLevel = 18 }, Ct);
            Server.Advance(TwoHours);
            await Server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
            Assert.Equal(round, handled);
        }
    }

    [Fact]
    public async Task A_group_has_not_caught_up_while_a_message_waits_for_its_retry()
    {
        await using var consumer = await RocketMQConsumer.StartAsync(
            Clients.Consumer(Server, "orders", "workers"),
            static (message, _) => ValueTask.FromResult(message.ReconsumeTimes == 0 ? ConsumeResult.RetryLater : ConsumeResult.Success),
            Ct);
        await Producer.SendAsync(Clients.Message("orders", "twice"), Ct);
        await Server.WaitForDelayedAsync("orders", cancellationToken: Ct);

        // The first attempt counts too, until the consumer has committed it.
        await Eventually.TrueAsync("only the retry to be left", async () =>
        {
            var early = await Assert.ThrowsAsync<TimeoutException>(
                () => Server.WaitUntilConsumedAsync("orders", "workers", TimeSpan.FromMilliseconds(100), Ct));
            return early.Message.StartsWith(
                "Waited 0.1 s for group workers to consume topic orders: 1 messages are left.", StringComparison.Ordinal);
        });
        Server.Advance(TimeSpan.FromMinutes(1));
        await Server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
    }

    [Fact]
    public async Task The_clock_goes_neither_back_nor_beyond_the_calendar()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => Server.Advance(TimeSpan.FromTicks(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => Server.Advance(TimeSpan.MaxValue));
    }
}
