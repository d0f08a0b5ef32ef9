using static RocketAspire.Testing.Tests.VerdictTests;

namespace RocketAspire.Testing.Long.Tests;

/// <summary>What a chaos test blames for a failure that does not repeat.</summary>
public sealed class BlameTests
{
    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 2, false)]
    public async Task A_failure_that_repeats_wins_over_one_that_needs_luck(int seeds, int reported, bool needsRace)
    {
        var (failures, options) = (0, Two with { Seeds = seeds });

        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(options, async run =>
        {
            var hasDuplicates = (await RunShopAsync(run)).Count > 5;
            Assert.False(hasDuplicates && (run.Seed == 2 || failures++ == 0));
        }));

        Assert.Equal((reported, needsRace), (verdict.Seed, verdict.Message.Contains("only in some runs", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_value_that_differs_without_faults_is_not_blamed_on_them()
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(Two, static async run =>
        {
            await RunShopAsync(run);
            run.SameAsWithoutFaults(Guid.NewGuid());
        }));

        Assert.Equal(RocketMQFaults.None, verdict.Faults);
        Assert.StartsWith("The run without faults isn't repeatable.", verdict.Message, StringComparison.Ordinal);
        Assert.Contains("It also fails when no fault fires", verdict.Message, StringComparison.Ordinal);
    }
}
