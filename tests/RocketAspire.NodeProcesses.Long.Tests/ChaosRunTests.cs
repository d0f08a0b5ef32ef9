using RocketAspire.Chaos;

namespace RocketAspire.NodeProcesses.Long.Tests;

/// <summary>A real cluster, broken for up to half a minute. Other tests beside it would make a run inconclusive.</summary>
[TestClass(DisableParallelization = true)]
public sealed class ChaosRunTests
{
    [Theory]
    [InlineData("2m-2s-sync", 30, 1, null)]
    [InlineData("dledger", 30, 1, null)]
    // Its brokers are those of a DLedger group. With this seed, each fault that concerns controllers comes within 14 s.
    [InlineData("controller", 14, 374, "kill-leader,elect-master,pause-controller,kill-controller,restart-controller,pause-leader,restart")]
    public async Task A_short_run_finds_nothing(string topology, int seconds, int seed, string? faults)
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux(),
            "signals, /proc and loopback addresses are used as Linux has them; this is another system"
        );
        var output = new StringWriter();
        string[] only = faults is null ? [] : ["--faults", faults];
        var code = await ChaosProgram.RunAsync(
            ["--topology", topology, "--seconds", $"{seconds}", "--seed", $"{seed}", .. only], output, output);
        TestContext.Current.TestOutputHelper?.WriteLine(output.ToString());
        Assert.True(code == 0, output.ToString());
        Assert.Contains("verdict: OK", output.ToString(), StringComparison.Ordinal);
    }
}
