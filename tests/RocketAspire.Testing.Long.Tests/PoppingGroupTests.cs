using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using static RocketAspire.Testing.Tests.Clients;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>The waits and the clock with handlers that pop, and with receivers.</summary>
public sealed class PoppingGroupTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentQueue<int> _attempts = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failing_message_runs_through_its_retries_to_the_dead_letters(bool isOrdered)
    {
        await using var server = await ServerAsync();
        var options = Popping(server) with { Orderly = isOrdered, MaxReconsumeTimes = 3, SuspendTime = TimeSpan.FromMilliseconds(10) };
        await using var consumer = await AnswerAsync(options, message =>
        {
            if (Text(message) == "good") return ConsumeResult.Success;
            _attempts.Enqueue(message.ReconsumeTimes);
            return isOrdered ? ConsumeResult.Suspend : ConsumeResult.RetryLater;
        });
        await SendAsync(server, "bad", "good");

        Assert.Equal("bad", Text(Assert.Single(await server.RunRetriesAsync("orders", "workers", cancellationToken: Ct))));
        Assert.Equal([0, 1, 2, 3], _attempts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_clock_runs_through_retries_with_a_delay_of_their_own(bool pops)
    {
        await using var server = await ServerAsync();
        await using var consumer = await AnswerAsync(Popping(server) with { Pop = pops, MaxReconsumeTimes = 2 }, message =>
        {
            _attempts.Enqueue(message.ReconsumeTimes);
            return ConsumeResult.RetryAfter(TimeSpan.FromHours(3));
        });
        await SendAsync(server, "a");

        Assert.Single(await server.RunRetriesAsync("orders", "workers", cancellationToken: Ct));
        Assert.Equal([0, 1, 2], _attempts);
        Assert.InRange((server.Time.GetUtcNow() - DateTimeOffset.UtcNow).TotalHours, 5.9, 6.1);
    }

    [Fact]
    public async Task A_group_is_not_done_while_its_handler_has_a_retry()
    {
        await using var server = await ServerAsync();
        var end = new TaskCompletionSource<ConsumeResult>();
        await using var consumer = await RocketMQConsumer.StartAsync(Popping(server), (message, token) =>
        {
            _attempts.Enqueue(message.ReconsumeTimes);
            return message.ReconsumeTimes == 0 ? new(ConsumeResult.RetryLater) : new(end.Task.WaitAsync(token));
        }, Ct);
        await SendAsync(server, "a");
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);
        await server.AdvanceAsync(TimeSpan.FromSeconds(20), Ct);
        await Eventually.TrueAsync("the retry", () => _attempts.Count == 2);

        await Assert.ThrowsAsync<TimeoutException>(() => server.WaitUntilConsumedAsync("orders", "workers", Short, Ct));
        await Assert.ThrowsAsync<TimeoutException>(() => server.RunRetriesAsync("orders", "workers", Short, Ct));
        await Assert.ThrowsAsync<TimeoutException>(() => server.WaitForDelayedAsync("orders", 1, Short, Ct));
        Assert.Equal([0, 1], _attempts);

        end.SetResult(ConsumeResult.Success);
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_clock_stands_still_for_a_slow_handler_that_renews(bool isOrdered)
    {
        await using var server = await ServerAsync(new() { PopHandlerTime = TimeSpan.Zero });
        var end = new TaskCompletionSource<ConsumeResult>();
        var options = Popping(server) with { Orderly = isOrdered, InvisibleTime = TimeSpan.FromSeconds(4) };
        await using var consumer = await RocketMQConsumer.StartAsync(options, async (message, token) =>
        {
            var first = message.InvisibleUntil;
            await Eventually.TrueAsync("a renewal", () => message.InvisibleUntil > first + TimeSpan.FromSeconds(1));
            _attempts.Enqueue(message.ReconsumeTimes);
            return await end.Task.WaitAsync(token);
        }, Ct);
        await SendAsync(server, "a");
        await Eventually.TrueAsync("the handler", () => !_attempts.IsEmpty);

        await Assert.ThrowsAsync<TimeoutException>(() => server.RunRetriesAsync("orders", "workers", Short, Ct));
        await Assert.ThrowsAsync<TimeoutException>(() => server.WaitForDelayedAsync("orders", 1, Short, Ct));

        end.SetResult(ConsumeResult.Success);
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
        AssertNotMoved(server);
    }

    [Fact]
    public async Task Advance_brings_a_delayed_message_to_a_handler_that_pops()
    {
        await using var server = await ServerAsync();
        await using var consumer = await AnswerAsync(Popping(server), message =>
        {
            _attempts.Enqueue(message.ReconsumeTimes);
            return ConsumeResult.Success;
        });
        await server.SendAsync(Message("orders", "a") with { DeliverAfter = TimeSpan.FromHours(5) }, Ct);
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);
        Assert.Empty(_attempts);

        server.Advance(TimeSpan.FromHours(6));

        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
        Assert.Equal([0], _attempts);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task Advance_brings_back_what_a_receiver_has_retried_or_left_unsettled(bool isOrdered, bool retries)
    {
        await using var server = await ServerAsync(new() { PopHandlerTime = retries ? TimeSpan.FromHours(1) : TimeSpan.Zero });
        await using var receiver = await ReceiverAsync(server, isOrdered);
        await SendAsync(server, "a");
        var first = await OneAsync(receiver);
        if (retries) await receiver.RetryAfterAsync(first, TimeSpan.FromMinutes(7), Ct);
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);
        Assert.Empty(await receiver.ReceiveAsync(1, TimeSpan.Zero, Ct));

        await server.AdvanceAsync(TimeSpan.FromMinutes(11), Ct);

        var second = await OneAsync(receiver);
        Assert.Equal(("a", 1), (Text(second), second.ReconsumeTimes));
        await Assert.ThrowsAsync<TimeoutException>(() => server.WaitUntilConsumedAsync("orders", "workers", Short, Ct));
        await receiver.CompleteAsync(second, Ct);
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
    }

    [Fact]
    public async Task A_receiver_that_renews_has_not_failed_but_one_that_then_retries_has()
    {
        await using var server = await ServerAsync(new() { PopHandlerTime = TimeSpan.FromHours(1) });
        await using var receiver = await ReceiverAsync(server, isOrdered: false);
        await SendAsync(server, "a");
        var message = await OneAsync(receiver);

        await receiver.RenewAsync(message, cancellationToken: Ct);

        await Assert.ThrowsAsync<TimeoutException>(() => server.RunRetriesAsync("orders", "workers", Short, Ct));
        AssertNotMoved(server);
        await receiver.RetryAfterAsync(message, TimeSpan.FromMinutes(7), Ct);
        var retries = server.RunRetriesAsync("orders", "workers", cancellationToken: Ct);
        await receiver.DeadLetterAsync(await OneAsync(receiver), "no stock", Ct);
        Assert.Equal("no stock", Assert.Single(await retries).DeadLetterReason);
    }

    private static RocketMQConsumerOptions Popping(RocketMQTestServer server) => Consumer(server, "orders", "workers") with { Pop = true };

    private static ValueTask<RocketMQReceiver> ReceiverAsync(RocketMQTestServer server, bool isOrdered) => RocketMQReceiver.StartAsync(
        new()
        {
            NameServers = server.ConnectionString,
            Group = "workers",
            Subscriptions = ["orders"],
            Orderly = isOrdered,
            InvisibleTime = TimeSpan.FromMinutes(10),
        },
        Ct);

    private static async Task<RocketMQReceivedMessage> OneAsync(RocketMQReceiver receiver) =>
        Assert.Single(await receiver.ReceiveAsync(1, Eventually.Limit, Ct));

    private static void AssertNotMoved(RocketMQTestServer server) => Assert.True(server.Time.GetUtcNow() <= DateTimeOffset.UtcNow);
}
