using static RocketAspire.Containers.Long.Tests.Publishing.PublishedShop;

namespace RocketAspire.Containers.Long.Tests.Publishing;

/// <summary>The published Compose files under Docker Compose. Apache's dashboard stays out, because its image would be pulled.</summary>
public sealed class ComposeRunTests : IAsyncDisposable
{
    private const string Address = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";

    private readonly TestCompose _compose = new();

    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("controller", Explicit = true)]
    public async Task Services_send_and_receive_on_declared_topics_while_a_broker_is_killed(string topology)
    {
        Assert.SkipWhen(
            topology == "controller" && ApacheImage is null, "the published controller is Apache's: set ROCKETASPIRE_TEST_IMAGE");
        OurImage.Need();
        await _compose.ConnectAsync();
        string[] switches = [.. _compose.Switches, "--topology", topology, "--image", ApacheImage ?? OurImage.Name];
        Publish(_compose.Output, switches);
        var services = (await _compose.RunAsync("config", "--services")).Split('\n', StringSplitOptions.RemoveEmptyEntries).ToList();
        var brokers = services.FindAll(static name => name.StartsWith("broker-", StringComparison.Ordinal));
        await _compose.UpAsync([.. brokers]);
        // RocketMQ 4 has no proxy, which would wait for the set-up.
        await (services.Contains("proxy") ? _compose.UpAsync("proxy") : _compose.RunAsync("run", "--rm", "-T", "setup"));
        // The step may run again.
        var again = await _compose.RunAsync("run", "--rm", "--no-deps", "-T", "setup");
        Assert.Contains("the cluster is set up", again, StringComparison.Ordinal);
        var log = await _compose.RunAsync(["logs", .. brokers]);
        Assert.Contains(" INFO ", log, StringComparison.Ordinal);
        Assert.DoesNotContain("secret-of-the-test", log, StringComparison.Ordinal);

        await AssertSurvivesAsync(_compose.NameServers, async host =>
        {
            foreach (var container in brokers.Select(_compose.ContainerOf))
            {
                if ((await OurImage.RunAsync("inspect", "--format", Address, container)).Output.Trim() != host) continue;
                Assert.True((await OurImage.RunAsync("kill", container)).IsGood);
                return async () => Assert.True((await OurImage.RunAsync("start", container)).IsGood);
            }

            throw new InvalidOperationException($"no container has the address {host}");
        });

        // Only the brokers have other files now.
        Publish(_compose.Output, [.. switches, "--broker-cpus", "1"]);
        Assert.Equal(1, (await ToolAsync("verify", _compose.Output, _compose.ToolOptions)).Code);
        var restart = await ToolAsync("restart", _compose.Output, [.. _compose.ToolOptions, "--route-poll", "0"]);
        Assert.Contains($"{brokers.Count} restarted", restart.Output, StringComparison.Ordinal);
        Assert.Equal(0, (await ToolAsync("verify", _compose.Output, _compose.ToolOptions)).Code);
    }

    public async ValueTask DisposeAsync()
    {
        if (_compose.IsUp && TestContext.Current.TestState?.Result == TestResult.Failed)
            TestContext.Current.TestOutputHelper!.WriteLine(await _compose.RunAsync("logs", "--tail", "15"));
        await _compose.DisposeAsync();
    }
}
