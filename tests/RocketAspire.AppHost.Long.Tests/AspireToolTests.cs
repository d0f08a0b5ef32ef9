using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary><c>aspire start</c> and <c>aspire stop</c> end each running instance of the AppHost's project, also one in a test.</summary>
[Collection<Alone>]
public sealed class AspireToolTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Aspires_command_line_tool_starts_the_AppHost_and_stops_it_without_leftovers()
    {
        var root = Path.GetDirectoryName(Projects.RocketAspire_AppHost.ProjectPath)!;
        using var data = new TemporaryFolder();
        var settings = new Dictionary<string, string> { ["RocketMQ__DataPath"] = data.Path, ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "true" };
        string[] aspire = ["tool", "run", "aspire"];
        if ((await Programs.RunAsync(root, null, "dotnet", [.. aspire, "--version"])).Code != 0)
            Assert.Skip("Aspire's command line tool isn't restored: dotnet tool restore");

        await RunAsync("start", "--no-build", "--isolated");
        await Eventually.TrueAsync("the nodes to run", () => Signals.ProcessesWith(data.Path).Count >= 6, Limit);
        await RunAsync("stop", "--apphost", Path.Combine(root, "RocketAspire.AppHost", "RocketAspire.AppHost.csproj"));
        await Eventually.TrueAsync("no node to be left", () => Signals.ProcessesWith(data.Path).Count == 0, Limit);

        async Task RunAsync(params string[] args)
        {
            await Programs.RunAsync(root, settings, "dotnet", [.. aspire, .. args, "--non-interactive"]).SucceededAsync();
        }
    }
}
