using RocketAspire.Chaos.Check;

namespace RocketAspire.Chaos.Tests;

public sealed class EffortTests
{
    [Theory]
    [InlineData(35, 10, 12, 0)]
    [InlineData(35, 24, 12, 1)]
    [InlineData(35, 10, 124, 1)]
    public void A_run_with_few_faults_or_a_long_silence_is_inconclusive(int planned, int leftOut, int gapSeconds, int violations) =>
        Assert.Equal(violations, EffortCheck.Check(planned, leftOut, TimeSpan.FromSeconds(gapSeconds)).Count());
}
