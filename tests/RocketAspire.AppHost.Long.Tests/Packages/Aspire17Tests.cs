using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.AppHost.Long.Tests.Packages;

/// <summary>The packages in an AppHost on Aspire 17, which its command line tool builds and runs.</summary>
public sealed class Aspire17Tests : IDisposable
{
    private const string Version = "17.0.0";

    private const string Program = """
        using RocketAspire.Client;

        var builder = DistributedApplication.CreateBuilder(args);
        var orders = builder.AddRocketMQ("rocketmq").WithTopology("single").WithAuthentication().WithConsole(false).AddTopic("orders");
        await using var app = builder.Build();
        await app.StartAsync();
        await app.GetRocketMQ("rocketmq").WaitUntilHealthyAsync();
        var connection = await orders.Resource.ConnectionStringExpression.GetValueAsync(default);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = connection!, Group = "shop" });
        var sent = await producer.SendAsync(new RocketMQMessage("orders", new byte[1]));
        app.ResourceNotifications.TryGetCurrentState("broker-a", out var broker);
        File.WriteAllText("result.txt", $"{sent.Status} {broker!.Snapshot.ResourceTypeDisplayName}");
        await app.StopAsync();
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Run", "Full")]
    public async Task An_AppHost_in_the_new_project_form_runs_a_cluster_and_its_lines_reach_the_terminal()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the test gives the tool a terminal with script of util-linux");
        Programs.Need("script", "it gives the tool a terminal");
        var tool = await Programs.RunAsync(
            _folder.Path, null, "dotnet", "tool", "install", "Aspire.Cli", "--version", Version, "--tool-path", _folder["cli"]);
        Assert.SkipWhen(tool.Code != 0, $"Aspire's command line tool {Version} can't be installed: {tool.Output}");
        await Feed.FillAsync(_folder, [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Hosting"]);
        new OutsideProject("shop/Shop.csproj", "RocketAspire.Hosting")
        {
            More = $"""
                <PropertyGroup>
                  <!-- Our package must bring nothing into the project that Aspire 17 calls obsolete. -->
                  <WarningsAsErrors>ASPIRE012;CS0618</WarningsAsErrors>
                  <MSBuildWarningsAsErrors>ASPIRE012</MSBuildWarningsAsErrors>
                </PropertyGroup>
                <ItemGroup><PackageReference Include="Aspire.Hosting.AppHost" Version="{Version}" /></ItemGroup>
                """,
            UsesMachineSources = true,
        }.Write(_folder, Program, "AppHost.cs");
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = _folder["cli"] + Path.PathSeparator + Environment.GetEnvironmentVariable("PATH"),
            ["ASPIRE_HOME"] = _folder["aspire"],
            ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "1",
            ["ASPIRE_VERSION_CHECK_DISABLED"] = "true",
            ["RocketAspirePrecompile"] = "false",
        };

        var (_, terminal) = await Programs.RunAsync(
            _folder["shop"], environment, "script", "-qec", "dotnet run -- --port-offset auto --topolgy single", "/dev/null");

        Assert.True(File.Exists(_folder["shop/result.txt"]), terminal);
        Assert.Equal("Ok RocketMQ broker", await File.ReadAllTextAsync(_folder["shop/result.txt"], TestContext.Current.CancellationToken));
        Assert.Contains("did you mean --topology?", terminal, StringComparison.Ordinal);
        Assert.Contains("rocketmq is ready in ", terminal, StringComparison.Ordinal);
    }
}
