using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

public sealed class RunEnvironmentTests : TemporaryFolderCase
{
    private static readonly string[] Run = [typeof(ToolHost).Assembly.Location, "run", "--proxy", "false", "--"];

    [Fact]
    public async Task The_command_keeps_the_HTTP_proxy_for_everything_but_loopback()
    {
        var proxy = $"http://127.0.0.1:{FreePorts.Next()}";
        var environment = new Dictionary<string, string> { ["https_proxy"] = proxy, ["no_proxy"] = "intranet.example" };
        string[] list = OperatingSystem.IsWindows() ? ["cmd", "/c", "set"] : ["env"];

        var (_, output) = await Programs.RunAsync(Folder.Path, environment, "dotnet", [.. Run, .. list]);

        Assert.Contains($"https_proxy={proxy}", output, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("no_proxy=intranet.example,localhost,.localhost,127.0.0.1,::1", output, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task A_low_limit_of_open_files_gets_a_warning_and_the_command_runs()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no such limit");

        var output = await Programs.RunAsync(
            Folder.Path, null, "sh", ["-c", "ulimit -n 1000 && exec \"$@\"", "sh", "dotnet", .. Run, "true"]).SucceededAsync();
        Assert.Contains("the limit of open files is 1000", output, StringComparison.Ordinal);
    }
}
