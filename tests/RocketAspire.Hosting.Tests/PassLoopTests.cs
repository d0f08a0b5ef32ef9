using RocketAspire.Hosting.Readiness;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests;

public sealed class PassLoopTests
{
    [Fact]
    public async Task A_loop_goes_on_after_passes_that_fail()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create();
        var cluster = builder.AddRocketMQ("rocketmq").Resource;
        await using var app = await builder.BuildAsync(TestContext.Current.CancellationToken);
        var passes = 0;
        var loop = new PassLoop(app.Services, "the test's loop", () =>
            Interlocked.Increment(ref passes) < 4 ? throw new InvalidOperationException("Collection was modified") : Task.CompletedTask);

        await loop.PassAsync(TestContext.Current.CancellationToken);
        Assert.Equal(1, passes);
        loop.Start(cluster);

        await Eventually.TrueAsync("a pass after the failures", () =>
        {
            loop.Wake();
            return Volatile.Read(ref passes) > 4;
        });
    }
}
