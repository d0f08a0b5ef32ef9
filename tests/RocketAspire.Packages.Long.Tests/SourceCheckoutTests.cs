using System.Text.RegularExpressions;
using RocketAspire.TestSupport;

namespace RocketAspire.Packages.Long.Tests;

/// <summary>The project file and the program of docs/apphost.md, beside a clone.</summary>
public sealed class SourceCheckoutTests
{
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(10);

    private static readonly Dictionary<string, string> Variables = new() { ["MSBUILDDISABLENODEREUSE"] = "1" };

    [Fact]
    public async Task An_AppHost_that_imports_the_checkout_starts_a_cluster()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the test ends the AppHost with a signal");
        using var folder = new TemporaryFolder();
        Assert.Equal(0, (await Programs.RunAsync(folder.Path, Variables, "git", "clone", "--quiet", Checkout.Root, "RocketAspire")).Code);
        folder.Write("Shop/Shop.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>Exe</OutputType><TargetFramework>net10.0</TargetFramework></PropertyGroup>
            </Project>
            """);
        folder.Write("Shop/Program.cs", "return 0;");
        folder.Write("Shop.AppHost/Shop.AppHost.csproj", Block("apphost.md", "<Project Sdk="));
        folder.Write("Shop.AppHost/AppHost.cs", Block("apphost.md", "var builder = "));
        folder.Write("Shop.AppHost/Properties/launchSettings.json", Regex.Replace(
            Block("apphost.md", "{"), @"(?<=127\.0\.0\.1:)\d+", static _ => $"{FreePorts.Next()}"));

        using var host = RunningProgram.WithClosedInput(Programs.Command(
            folder.Path,
            new Dictionary<string, string>(Variables) { ["RocketMQ__PortOffset"] = "auto" },
            "dotnet", "run", "--project", "Shop.AppHost"));

        await Eventually.TrueAsync(
            "cluster, console and dashboard",
            () => host.HasExited || ((string[])["rocketmq is ready in", "console: http", "Login to the dashboard"])
                .All(line => host.OutputAndErrors.Contains(line, StringComparison.Ordinal)),
            BuildLimit);
        Assert.False(host.HasExited, host.OutputAndErrors);
        Signals.Send(host.Id, Signals.Terminate);
        Assert.Equal(0, await host.ExitAsync(Eventually.Limit));
    }

    private static string Block(string page, string start) =>
        File.ReadAllText(Path.Combine(Checkout.Root, "docs", page)).Split("```")
            .Where(static (_, index) => index % 2 == 1)
            .Select(static block => block[(block.IndexOf('\n', StringComparison.Ordinal) + 1)..])
            .First(block => block.StartsWith(start, StringComparison.Ordinal));
}
