using RocketAspire.DesignShop;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.Designs.Tests;

/// <summary>Wrong callbacks, refusals, options and second calls of <c>AssertSurvivesFailoverAsync</c>.</summary>
public sealed class CheckTests
{
    private static readonly RocketMQFailoverOptions NoFault = new() { Rounds = FailoverRounds.None };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Wrong_callbacks_fail_before_any_kill_and_no_id_repeats()
    {
        await using var shop = await ShopApplication.StartAsync(Design.SingleProcess, "single");
        var impatient = new RocketMQFailoverOptions { EffectTimeout = TimeSpan.FromSeconds(3), CallTimeout = TimeSpan.FromSeconds(10) };
        List<int> ids = [];
        var report = await shop.RocketMQ.AssertSurvivesFailoverAsync(PlaceAsync, shop.CountAsync, NoFault, Ct);
        Assert.Equal(FailoverRounds.Healthy, report.Rounds);
        Assert.Contains("The options leave out the round Outage.", report.Notes);

        await FailsAsync(PlaceAsync, static (_, _) => Task.FromResult(1), "which was never placed");
        await FailsAsync(PlaceAsync, static (_, _) => Task.FromResult(0), "have no effect");
        await FailsAsync(PlaceAsync, static (_, _) => throw new FormatException("no table"), "FormatException: no table");
        await FailsAsync(static (_, _) => Task.FromResult(true), shop.CountAsync, "New messages in this round: none");
        await FailsAsync(static (_, _) => Task.FromResult(false), shop.CountAsync, "The last place returned false");
        await FailsAsync(static (_, _) => new TaskCompletionSource<bool>().Task, shop.CountAsync, "within the option CallTimeout");
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => shop.CheckAsync(new() { CallTimeout = TimeSpan.MaxValue }));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => shop.CheckAsync(new() { EffectTimeout = TimeSpan.MaxValue }));
        var early = await Assert.ThrowsAsync<RocketMQFailoverException>(
            () => shop.RocketMQ.AssertSurvivesFailoverAsync(PlaceAsync, CountPlacedAsync, cancellationToken: Ct));
        Assert.Equal(FailoverCause.Callbacks, early.Cause);
        Assert.Contains("although no handler got a message", early.Message, StringComparison.Ordinal);
        Assert.Distinct(ids);
        Assert.All(ids, static id => Assert.True(id > 0));

        Task<bool> PlaceAsync(int id, CancellationToken token)
        {
            lock (ids) ids.Add(id);
            return shop.PlaceAsync(id, token);
        }

        Task<int> CountPlacedAsync(int id, CancellationToken token)
        {
            lock (ids) return Task.FromResult(ids.Count(placed => placed == id));
        }

        async Task FailsAsync(Func<int, CancellationToken, Task<bool>> place, Func<int, CancellationToken, Task<int>> count, string text)
        {
            var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(
                () => shop.RocketMQ.AssertSurvivesFailoverAsync(place, count, impatient, Ct));
            Assert.Equal((FailoverRounds.Healthy, FailoverCause.Callbacks), (failure.Round, failure.Cause));
            Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Kept_data_is_refused_before_an_order_is_placed()
    {
        using var folder = new TemporaryFolder();
        await using var shop = await ShopApplication.StartAsync(Design.SingleProcess, "single", "--data-path", folder.Path);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.CheckAsync());

        Assert.Contains("--temporary-data=true", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_cancelled_call_leaves_the_application_running_and_a_second_one_passes()
    {
        await using var shop = await ShopApplication.StartAsync(Design.Outbox);
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        await Assert.ThrowsAsync<ArgumentException>(() => shop.CheckAsync(new() { SparedServices = ["wroker"] }));

        var first = shop.RocketMQ.AssertSurvivesFailoverAsync(CancelInOutageAsync, shop.CountAsync, cancellationToken: cancel.Token);
        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.CheckAsync());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        await shop.AssertRunsAsync(id: 1);
        var report = await shop.CheckAsync(new() { SparedServices = ["worker"] });
        Assert.Equal(FailoverRounds.All, report.Rounds);
        Assert.Contains(report.Notes, static note => note.StartsWith("worker didn't crash", StringComparison.Ordinal));

        async Task<bool> CancelInOutageAsync(int id, CancellationToken token)
        {
            if (shop.HasEnded("broker-a")) await cancel.CancelAsync();
            return await shop.PlaceAsync(id, token);
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task The_redelivery_alone_finds_a_handler_that_is_not_idempotent()
    {
        await using var shop = await ShopApplication.StartAsync(Design.NotIdempotent);

        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(
            () => shop.CheckAsync(new() { Rounds = FailoverRounds.Redelivery }));

        Assert.Equal(FailoverRounds.Redelivery, failure.Round);
        Assert.True(failure.DoubledIds.Count >= 5, failure.Message);
    }

    [Theory]
    [InlineData(Design.WorkerRestartsSlowly)]
    [InlineData(Design.ApiRestartsSlowly)]
    [Trait("Run", "Full")]
    public async Task A_service_that_restarts_slowly_passes(Design design)
    {
        await using var shop = await ShopApplication.StartAsync(design, "single");

        var report = await shop.CheckAsync(new() { Rounds = FailoverRounds.Outage, EffectTimeout = TimeSpan.FromSeconds(80) });

        Assert.Equal(FailoverRounds.Healthy | FailoverRounds.Outage, report.Rounds);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Dead_letters_are_told_from_lost_orders()
    {
        await using var shop = await ShopApplication.StartAsync(Design.GivesUp);

        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(() => shop.CheckAsync());

        Assert.True(failure.Cause == FailoverCause.DeadLetters, failure.Message);
        Assert.Contains("the order is too old", failure.Message, StringComparison.Ordinal);
    }
}
