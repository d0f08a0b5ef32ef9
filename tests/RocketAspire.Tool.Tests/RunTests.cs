using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

public sealed class RunTests
{
    [Theory]
    [InlineData(2, "the command is missing")]
    [InlineData(2, "knows no '--topolgy'", "--topolgy", "dledger", "--", "dotnet")]
    [InlineData(127, "there is no program no-such-program", "--", "no-such-program")]
    public async Task A_wrong_line_starts_no_cluster(int exitCode, string text, params string[] args) =>
        (await ToolRun.OfAsync(host => host with { ClusterStarted = static _ => Assert.Fail("started") }, ["run", .. args]))
            .Failed(exitCode, text);

    [Fact]
    public async Task The_process_ends_with_the_exit_code_of_its_command()
    {
        using var folder = new TemporaryFolder();
        var tool = typeof(ToolHost).Assembly.Location;
        string[] show = ["dotnet", tool, "topic", "show", "Nothing", "--timeout", "20"];

        var (code, output) = await Programs.RunAsync(folder.Path, null, "dotnet", [tool, "run", "--proxy", "false", "--", .. show]);

        Assert.True(code == 4, output);
        Assert.Contains("rocketmq: there is no topic Nothing", output, StringComparison.Ordinal);
    }
}
