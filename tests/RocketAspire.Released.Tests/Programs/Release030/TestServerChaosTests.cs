using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release030;

public sealed class TestServerChaosTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    private static RocketMQChaosOptions FailedCommit =>
        new() { Replay = ["FailedCommit of call #1 in shop at before commit 1"], Server = Patient, CancellationToken = Ct };

    [Fact]
    public Task A_call_whose_commit_fails_is_repeated() => RocketMQChaos.RunAsync(FailedCommit, static async run =>
    {
        var (attempts, orders) = (0, 0);
        await CallAsync(run, () =>
        {
            attempts++;
            RocketMQCrashPoint.Mark("before commit");
            orders++;
        });

        Assert.Equal((run.Seed is null ? 1 : 2, 1), (attempts, orders));
    });

    [Fact]
    public async Task A_service_that_misses_the_recovery_time_of_its_test_fails()
    {
        var options = FailedCommit with { RecoveryTime = TimeSpan.FromMilliseconds(10) };

        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(options, static run =>
        {
            var attempts = 0;
            return CallAsync(run, () =>
            {
                attempts++;
                if (attempts is > 1 and < 50) throw new HttpRequestException("the circuit is open");
                RocketMQCrashPoint.Mark("before commit");
            });
        }));

        Assert.Equal(options.Replay, verdict.Replay);
    }

    private static async Task CallAsync(RocketMQChaosRun run, Action placeOrder)
    {
        var shop = await run.StartServiceAsync("shop", 1, static _ => Host.CreateEmptyApplicationBuilder(null).Build());
        await shop.CallAsync((_, _) =>
        {
            placeOrder();
            return Task.CompletedTask;
        });
        await run.SettleAsync();
    }
}
