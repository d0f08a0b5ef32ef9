using RocketAspire.AppHost.Tests;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The template's cluster: the imitation of 5.5.0 with the offsets repair.</summary>
public sealed class RepairedImitationTests
{
    [Fact]
    public async Task A_group_keeps_its_offset_in_the_drill()
    {
        var token = TestContext.Current.CancellationToken;
        var builder = DistributedApplicationTestingBuilder.Create("--port-offset", "auto");
        builder.AddRocketMQ("rocketmq").WithTopology("2m-2s-sync").WithoutAutoCreation().WithRelease("5.5.0").BehaveLike("5.5");
        var built = await builder.BuildAsync(token);
        await using var app = new RunningApplication(builder, built);
        await built.StartAsync(token);
        await app.RocketMQ.WaitUntilHealthyAsync(token);

        var verdict = (await app.RunAsync("rocketmq", "drill"))!;

        TestContext.Current.TestOutputHelper!.WriteLine(verdict.ToJsonString());
        Assert.Equal((0, true, true), ((int?)verdict["lost"], (bool?)verdict["offsetKept"], (bool?)verdict["offsetsRepair"]));
    }
}
