using System.Diagnostics;
using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.FailoverCheck.Long.Tests;

public sealed class CheckTests
{
    [Fact]
    public async Task Kept_data_is_refused_before_an_order_is_placed()
    {
        using var folder = new TemporaryFolder();
        await using var shop = await Shops.StartAsync(Design.Answers503, "single", "--data-path", folder.Path);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.CheckAsync());

        Assert.Contains("--temporary-data=true", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancelled_call_leaves_the_application_running_and_a_second_one_passes()
    {
        await using var shop = await Shops.StartAsync(Design.Outbox, "2m-2s-sync");
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        await Assert.ThrowsAsync<ArgumentException>(() => shop.CheckAsync(new() { SparedServices = ["wroker"] }));

        var first = shop.RocketMQ.AssertSurvivesFailoverAsync(CancelInOutageAsync, shop.CountAsync, cancellationToken: cancel.Token);
        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.CheckAsync());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        await shop.AssertRunsAsync(id: 1);
        var report = await shop.CheckAsync(new() { SparedServices = ["worker"] });
        Assert.Equal(FailoverRounds.All, report.Rounds);
        Assert.Contains(report.Covered, static line => line.StartsWith("Crash: api died", StringComparison.Ordinal));
        Assert.DoesNotContain(report.Covered, static line => line.StartsWith("Crash: worker", StringComparison.Ordinal));
        Assert.Contains(report.Notes, static note => note.StartsWith("worker didn't crash", StringComparison.Ordinal));

        async Task<bool> CancelInOutageAsync(int id, CancellationToken token)
        {
            if (shop.HasEnded("broker-a")) await cancel.CancelAsync();
            return await shop.PlaceAsync(id, token);
        }
    }

    [Theory]
    [InlineData(Design.WorkerRestartsSlowly)]
    [InlineData(Design.ApiRestartsSlowly)]
    public async Task A_service_that_restarts_slowly_passes(Design design)
    {
        await using var shop = await Shops.StartAsync(design, "single");

        var report = await shop.CheckAsync(new() { Rounds = FailoverRounds.Outage, EffectTimeout = TimeSpan.FromSeconds(80) });

        Assert.Equal(FailoverRounds.Healthy | FailoverRounds.Outage, report.Rounds);
    }

    [Fact]
    public async Task A_group_that_no_service_runs_is_noted_without_the_whole_wait()
    {
        await using var shop = await Shops.StartAsync(Design.RefersToUnusedGroup, "single");
        await shop.AssertRunsAsync(id: 1);
        var began = Stopwatch.GetTimestamp();

        var report = await shop.CheckAsync(new() { Rounds = FailoverRounds.None });

        Assert.Contains("The rounds began although no broker lists a consumer of group unused.", report.Notes);
        Assert.InRange(Stopwatch.GetElapsedTime(began), TimeSpan.Zero, TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_send_of_the_test_is_not_taken_for_that_of_a_service(bool hasOwnIds)
    {
        await using var shop = await Shops.StartAsync(Design.Answers503, Shops.SyncPair);
        await shop.AssertRunsAsync(id: 1);
        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = await shop.NameServersAsync(), Group = "test" }, Ct);

        var report = await shop.RocketMQ.AssertSurvivesFailoverAsync(
            PlaceAsync, shop.CountAsync, new() { Rounds = FailoverRounds.Crash }, Ct);

        Assert.Contains("No crash followed a send to topic Orders, because no service of the AppHost sends to it.", report.Notes);
        Assert.DoesNotContain(report.Covered, static line => line.Contains("send to topic Orders", StringComparison.Ordinal));
        Assert.Contains(report.Covered, static line => line.Contains("its send to topic Parcels", StringComparison.Ordinal));

        async Task<bool> PlaceAsync(int id, CancellationToken token)
        {
            var message = RocketMQMessage.Of("Orders", new { id }) with { MessageId = hasOwnIds ? $"order-{id}" : null };
            return (await producer.SendAsync(message, token)).IsAcknowledged;
        }
    }

    [Fact]
    public async Task A_group_that_reads_no_retries_gets_its_dead_letter_only_through_the_topic()
    {
        await using var shop = await Shops.StartAsync(Design.RefersToUnusedGroup, "single");
        await shop.AssertRunsAsync(id: 1);
        RocketMQConsumerOptions options = new()
        {
            NameServers = await shop.NameServersAsync(),
            Group = "unused",
            Subscriptions = ["Orders"],
            Orderly = true,
            MaxReconsumeTimes = 0,
        };
        var calls = 0;
        await using var consumer = await RocketMQConsumer.StartAsync(options, (_, _) =>
        {
            var isFirst = Interlocked.Increment(ref calls) == 1;
            return ValueTask.FromResult(isFirst ? ConsumeResult.RetryLater : ConsumeResult.Success);
        }, Ct);
        await shop.RocketMQ.WaitForDeadLettersAsync("unused", cancellationToken: Ct);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RocketMQ.ResendDeadLettersAsync("unused", Ct));

        Assert.EndsWith("pass toTopic: true", refusal.Message, StringComparison.Ordinal);
        Assert.Single(await shop.RocketMQ.GetMessagesAsync("Orders", Ct));
        Assert.Equal(1, await shop.RocketMQ.ResendDeadLettersAsync("unused", toTopic: true, Ct));
        await shop.RocketMQ.WaitUntilConsumedAsync("Orders", "unused", cancellationToken: Ct);
        Assert.Equal(2, Volatile.Read(ref calls));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dead_letters_are_told_from_lost_orders_and_can_be_resent(bool toTopic)
    {
        await using var shop = await Shops.StartAsync(Design.GivesUp, Shops.SyncPair);
        await shop.CheckAsync(new() { Rounds = FailoverRounds.None });

        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(
            () => shop.CheckAsync(ShopApplication.ExpectingLoss(FailoverRounds.Outage)));

        Assert.True(failure.Cause == FailoverCause.DeadLetters, failure.Message);
        Assert.Contains("is a dead letter of group packers of api", failure.Message, StringComparison.Ordinal);
        Assert.Contains("the order is too old", failure.Message, StringComparison.Ordinal);

        var letters = await shop.RocketMQ.GetDeadLettersAsync("packers", Ct);
        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RocketMQ.ResendDeadLettersAsync("pakcers", Ct));
        await using (await shop.RocketMQ.StartOutageAsync(Ct))
            await Assert.ThrowsAsync<InvalidOperationException>(() => shop.RocketMQ.ResendDeadLettersAsync("packers", Ct));
        Assert.Equal(0, await shop.RocketMQ.ResendDeadLettersAsync("notifiers", Ct));
        await shop.AssertRunsAsync(id: 1);
        Assert.Equal(letters.Count, await shop.RocketMQ.ResendDeadLettersAsync("packers", toTopic, Ct));
        var orders = await shop.RocketMQ.GetMessagesAsync("Orders", Ct);
        Assert.Equal(toTopic ? 2 : 1, orders.Count(order => order.MessageId == letters[0].MessageId));
        await Eventually.TrueAsync("the effect", async () => await shop.CountAsync(failure.LostIds[0], Ct) == 1, shop.RocketMQ.WaitTimeout);
    }
}
