using System.Text.RegularExpressions;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed partial class FirstRunTests
{
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(10);

    private static readonly Dictionary<string, string> NoSettings = [];

    [Fact]
    public async Task A_fresh_clone_tells_of_its_build_and_builds_the_console_only_when_it_starts()
    {
        using var folder = new TemporaryFolder();
        var clone = folder["my 程序"];
        Assert.Equal(0, (await Programs.RunAsync(folder.Path, NoSettings, "git", "clone", "--quiet", Checkout.Root, clone)).Code);
        string[] help = ["run", "--project", "RocketAspire.AppHost", "--", "--help"];

        var first = await Programs.RunAsync(BuildLimit, clone, NoSettings, "dotnet", help);
        var second = await Programs.RunAsync(BuildLimit, clone, NoSettings, "dotnet", help);

        Assert.True(first.Code == 0, first.Output);
        Assert.Single(first.Output.Split('\n'), static line => line.Contains("This happens once", StringComparison.Ordinal));
        Assert.Contains("usage: ", second.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("This happens once", second.Output, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(clone, "src/RocketAspire.Console/bin/Debug/net10.0/RocketAspire.Console.dll")));
        Assert.False(File.Exists(Path.Combine(clone, "samples/OrderApi/bin/Debug/net10.0/OrderApi.dll")));

        var program = Path.Combine(clone, "RocketAspire.AppHost/bin/Debug/net10.0/RocketAspire.AppHost");
        foreach (var builds in (int[])[1, 0])
        {
            await using var host = AppHostProcess.StartProgram(program, "--topology", "single", "--port-offset", "auto");
            await host.ReadyAsync();
            await Eventually.TrueAsync(
                "the console to start",
                () =>
                {
                    var said = host.Output + host.Errors;
                    Assert.False(said.Contains("its build failed", StringComparison.Ordinal), said);
                    return ConsoleLine().IsMatch(host.Output);
                },
                BuildLimit);
            Assert.Equal(builds, host.Output.Split('\n').Count(static line => line.StartsWith("building ", StringComparison.Ordinal)));
            Assert.Equal(0, await host.InterruptAsync());
        }
    }

    [GeneratedRegex("^console: http", RegexOptions.Multiline)]
    private static partial Regex ConsoleLine();
}
