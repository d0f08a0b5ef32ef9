using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Packages;

namespace RocketAspire.AppHost.Long.Tests.Packages;

/// <summary>The packages in an AppHost on Aspire 17, which its command line tool builds and runs.</summary>
public sealed class Aspire17Tests : TemporaryFolderCase
{
    private const string Version = "17.0.0";

    /// <summary>Each service stands for a user's own: it waits for the topic, and writes the connection string that it has got.</summary>
    private const string Program = """
        using RocketAspire.Client;
        using RocketAspire.Hosting;

        var builder = DistributedApplication.CreateBuilder(args);
        var orders = builder.AddRocketMQ("rocketmq").WithTopology("dledger").WithNameServers(1).WithAuthentication().WithConsole(false)
            .AddTopic("orders");
        AddService("early");
        AddService("late").WithExplicitStart();
        await using var app = builder.Build();
        await app.StartAsync();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        var rocketmq = app.GetRocketMQ("rocketmq");
        List<string> results = [];

        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = await ConnectionOf("early"), Group = "shop" });
        var sent = await producer.SendAsync(new RocketMQMessage("orders", new byte[1]));
        var leader = await rocketmq.GetLeaderAsync("broker-a");
        results.Add($"{sent.Status} {Shown(leader.Name).ResourceTypeDisplayName}");

        await leader.PauseAsync();
        results.Add($"{Shown(leader.Name).State?.Text} {Shown(leader.Name).HealthReports.Single().Status}");
        await leader.KillAsync();
        await rocketmq.WaitForLeaderAsync("broker-a", otherThan: leader);
        results.Add($"{Shown(leader.Name).State?.Text} {Shown(leader.Name).ExitCode} {Shown("rocketmq").HealthStatus}");

        await app.ResourceCommands.ExecuteCommandAsync("late", KnownResourceCommands.StartCommand, limit.Token);
        await ConnectionOf("late");
        var stored = await rocketmq.GetMessagesAsync("orders");
        results.Add($"{stored.Count(message => message.MessageId == sent.MessageId)} stored");

        await leader.StartAsync();
        await rocketmq.WaitUntilHealthyAsync();
        File.WriteAllLines("result.txt", results);
        await app.StopAsync();

        IResourceBuilder<ExecutableResource> AddService(string name) =>
            builder.AddExecutable(name, "sh", ".", "-c", $"printenv ConnectionStrings__orders >{name}.txt")
                .WithReference(orders)
                .WaitFor(orders);

        async Task<string> ConnectionOf(string service)
        {
            await app.ResourceNotifications.WaitForResourceAsync(service, KnownResourceStates.Finished, limit.Token);
            return File.ReadAllText(service + ".txt").Trim();
        }

        CustomResourceSnapshot Shown(string name) =>
            app.ResourceNotifications.TryGetCurrentState(name, out var current) ? current.Snapshot : throw new KeyNotFoundException(name);
        """;

    [Fact]
    public async Task An_AppHost_in_the_new_project_form_runs_waiting_services_and_a_failover_and_its_lines_reach_the_terminal()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the test gives the tool a terminal with script of util-linux");
        Programs.Need("script", "it gives the tool a terminal");
        var tool = await Programs.RunAsync(
            Folder.Path, null, "dotnet", "tool", "install", "Aspire.Cli", "--version", Version, "--tool-path", Folder["cli"]);
        Assert.SkipWhen(tool.Code != 0, $"Aspire's command line tool {Version} can't be installed: {tool.Output}");
        await Feed.FillAsync(Folder, [.. Feed.Client, "RocketAspire.Clusters", "RocketAspire.Hosting"]);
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
        }.Write(Folder, Program, "AppHost.cs");
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = Folder["cli"] + Path.PathSeparator + Environment.GetEnvironmentVariable("PATH"),
            ["ASPIRE_HOME"] = Folder["aspire"],
            ["ASPIRE_CLI_TELEMETRY_OPTOUT"] = "1",
            ["ASPIRE_VERSION_CHECK_DISABLED"] = "true",
            ["RocketAspirePrecompile"] = "false",
        };

        var (_, terminal) = await Programs.RunAsync(
            Folder["shop"], environment, "script", "-qec", "dotnet run -- --port-offset auto --topolgy single", "/dev/null");

        Assert.True(File.Exists(Folder["shop/result.txt"]), terminal);
        Assert.Equal(
            ["Ok RocketMQ broker", "Paused Unhealthy", "Exited 137 Degraded", "1 stored"],
            await File.ReadAllLinesAsync(Folder["shop/result.txt"], TestContext.Current.CancellationToken));
        Assert.Contains("did you mean --topology?", terminal, StringComparison.Ordinal);
        Assert.Contains("rocketmq is ready in ", terminal, StringComparison.Ordinal);
        Assert.Contains(" is killed by the command Kill", terminal, StringComparison.Ordinal);
    }
}
