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
}
