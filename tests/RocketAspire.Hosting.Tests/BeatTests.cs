using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Tests;

public sealed class BeatTests
{
    [Theory]
    [InlineData(2000, 4000, 2000)]
    [InlineData(2000, 4003, 1997)]
    [InlineData(2000, 5999, 1)]
    [InlineData(500, 5999, 1)]
    public void A_pause_ends_at_the_next_multiple_of_its_interval(int intervalMs, int nowMs, int pauseMs) =>
        Assert.Equal(pauseMs, Beat.Next(TimeSpan.FromMilliseconds(intervalMs), TimeSpan.FromMilliseconds(nowMs)).TotalMilliseconds);
}
