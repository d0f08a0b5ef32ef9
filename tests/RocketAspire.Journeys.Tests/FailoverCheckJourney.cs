using System.Collections.Concurrent;
using RocketAspire.AppHost.Tests;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;
using Count = System.Func<int, System.Threading.CancellationToken, System.Threading.Tasks.Task<int>>;
using Place = System.Func<int, System.Threading.CancellationToken, System.Threading.Tasks.Task<bool>>;

namespace RocketAspire.Journeys.Tests;

/// <summary><c>AssertSurvivesFailoverAsync</c> on a service with two bugs, with wrong callbacks and then with right ones.</summary>
public sealed class FailoverCheckJourney
{
    [Fact]
    public async Task The_check_reports_wrong_callbacks_a_doubled_order_and_a_lost_one()
    {
        await using var shop = await ShopApplication.StartAsync(Design.Careless, ShopApplication.MasterAndSlave);

        await ACountThatMissesTheHandlersFailsAsync(shop);
        await WrongCallbacksFailBeforeAnyKillAsync(shop);
        await TheCrashNamesTheHopWithIdsOfAnotherTypeAsync(shop);
        await TheRedeliveryFindsAHandlerThatIsNotIdempotentAsync(shop);
        await TheLostDiskFindsAnIgnoredAcknowledgementAsync(shop);
    }

    private static async Task ACountThatMissesTheHandlersFailsAsync(ShopApplication shop)
    {
        ConcurrentQueue<int> placed = [];

        var failure = await FailureAsync(shop, PlaceAsync, (id, _) => Task.FromResult(placed.Count(one => one == id)), new());

        Assert.Equal((FailoverRounds.Outage, FailoverCause.Callbacks), (failure.Round, failure.Cause));
        Assert.Contains("although no handler got a message", failure.Message, StringComparison.Ordinal);

        Task<bool> PlaceAsync(int id, CancellationToken token)
        {
            placed.Enqueue(id);
            return shop.PlaceAsync(id, token);
        }
    }

    private static async Task WrongCallbacksFailBeforeAnyKillAsync(ShopApplication shop)
    {
        // These callbacks fail however long the check waits.
        var impatient = new RocketMQFailoverOptions { EffectTimeout = TimeSpan.FromMilliseconds(100) };
        await FailsAsync(shop.PlaceAsync, static (_, _) => Task.FromResult(1), "which was never placed");
        await FailsAsync(shop.PlaceAsync, static (_, _) => Task.FromResult(0), "have no effect");
        await FailsAsync(shop.PlaceAsync, static (_, _) => throw new FormatException("no table"), "FormatException: no table");
        await FailsAsync(static (_, _) => Task.FromResult(false), shop.CountAsync, "The last place returned false");
        impatient = impatient with { CallTimeout = TimeSpan.FromMilliseconds(100) };
        await FailsAsync(static (_, _) => new TaskCompletionSource<bool>().Task, shop.CountAsync, "within the option CallTimeout");

        async Task FailsAsync(Place place, Count count, string text)
        {
            var failure = await FailureAsync(shop, place, count, impatient);
            Assert.Equal((FailoverRounds.Healthy, FailoverCause.Callbacks), (failure.Round, failure.Cause));
            Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        }
    }

    private static async Task TheCrashNamesTheHopWithIdsOfAnotherTypeAsync(ShopApplication shop)
    {
        var last = 5_000_000;
        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(() => shop.RocketMQ.AssertSurvivesFailoverAsync(
            () => new OrderNumber(++last), (id, token) => shop.PlaceAsync(id.Value, token), (id, token) => shop.CountAsync(id.Value, token),
            new() { Rounds = FailoverRounds.Crash }, Ct));

        var doubled = Assert.IsType<OrderNumber>(failure.DoubledOrders[0]);
        Assert.Equal(FailoverRounds.Crash, failure.Round);
        Assert.Contains($"Order {doubled} doubled in group packers of api", failure.Message, StringComparison.Ordinal);
    }

    private static async Task TheRedeliveryFindsAHandlerThatIsNotIdempotentAsync(ShopApplication shop)
    {
        var failure = await FailureAsync(shop, shop.PlaceAsync, shop.CountAsync, new() { Rounds = FailoverRounds.Redelivery });

        Assert.Equal((FailoverRounds.Redelivery, FailoverCause.Service), (failure.Round, failure.Cause));
        Assert.True(failure.DoubledIds.Count >= 5, failure.Message);
    }

    private static async Task TheLostDiskFindsAnIgnoredAcknowledgementAsync(ShopApplication shop)
    {
        // A doubled order would end the round before it has waited for the lost ones.
        var failure = await FailureAsync(
            shop, shop.PlaceAsync, async (id, token) => Math.Min(1, await shop.CountAsync(id, token)),
            ShopApplication.ExpectingLoss(FailoverRounds.LostDisk));

        Assert.Equal((FailoverRounds.LostDisk, FailoverCause.Service), (failure.Round, failure.Cause));
        Assert.Contains("were accepted while the slaves were down", failure.Message, StringComparison.Ordinal);
        await shop.AssertStaysLostAsync(failure);
    }

    private static async Task<RocketMQFailoverException> FailureAsync(
        ShopApplication shop, Place place, Count count, RocketMQFailoverOptions options)
    {
        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(
            () => shop.RocketMQ.AssertSurvivesFailoverAsync(place, count, options, Ct));
        TestContext.Current.TestOutputHelper!.WriteLine($"{DateTime.UtcNow:HH:mm:ss.f} {failure.Message}");
        return failure;
    }

    private sealed record OrderNumber(int Value);
}
