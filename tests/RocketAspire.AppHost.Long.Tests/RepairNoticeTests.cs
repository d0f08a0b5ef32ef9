using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>What the start of RocketMQ 5.5.0 with replicas says about the offsets repair, on a <see cref="FakeDistribution"/>.</summary>
public sealed class RepairNoticeTests
{
    private const string Claim = "runs with the offsets repair for its replicas; production needs it too";
    private const string Warning = "slaves and followers copy no consumer offsets";

    [Theory]
    [InlineData(null, false, Warning, Claim)]
    [InlineData("false", true, Warning, Claim)]
    public async Task The_start_claims_the_repair_or_warns_of_the_defect(string? setting, bool compiles, string said, string unsaid)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "RocketMQ's shell scripts don't run on Windows");
        using var distribution = new FakeDistribution();
        distribution.BecomeRepairable(compiles);
        string[] choice = setting is null ? [] : ["--offsets-repair", setting];

        await using var host = AppHostProcess.StartNodes([.. distribution.Arguments, "--name-servers", "1", .. choice]);
        await host.ReadyAsync();

        await Eventually.TrueAsync(said, () => host.Output.Contains(said, StringComparison.Ordinal));
        Assert.Equal(0, await host.InterruptAsync());
        Assert.DoesNotContain(unsaid, host.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_that_restarts_without_the_repair_brings_the_warning_back()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "RocketMQ's shell scripts don't run on Windows");
        var token = TestContext.Current.CancellationToken;
        using var distribution = new FakeDistribution();
        distribution.BecomeRepairable(compiles: true);
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            [.. distribution.Arguments, "--name-servers", "1", "--console", "false", "--port-offset", "auto"], token);
        await using var app = await builder.StartAsync(token);
        await SaysAsync(Claim);

        distribution.BecomeRepairable(compiles: false);
        await app.ResourceCommands.ExecuteCommandAsync("broker-a", KnownResourceCommands.RestartCommand, token);

        await SaysAsync("broker-a didn't confirm the offsets repair");

        Task SaysAsync(string text) =>
            app.LogsAsync(builder.Resources.Single(static one => one.Name == "rocketmq"), text, Limited(TimeSpan.FromMinutes(2)));
    }
}
