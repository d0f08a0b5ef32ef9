using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;
using RocketAspire.Testing.Hosts;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

/// <summary>With which settings, and in which order, a run starts the instances of a service.</summary>
public sealed class ProgramStartTests
{
    private const string Outbox = "Aspire:RocketMQ:Outbox";

    private static object? _bootstrapLogger;

    [Fact]
    public async Task Programs_that_keep_a_logger_in_a_static_field_until_their_host_is_built_all_start()
    {
        var report = await RocketMQChaos.RunAsync(1, static async run =>
        {
            var services = await Task.WhenAll(StartAsync(run, "one", 3, LoggingMain), StartAsync(run, "other", 1, LoggingMain));
            await services[0].CallAsync(MarkAsync);
            await run.SettleAsync();
        });

        Assert.Equal(1, report.Seeds);
    }

    [Theory]
    [InlineData("CrashAtMark", 1.0)]
    [InlineData("FailedCommit", null)]
    public async Task The_outbox_gets_short_timers_and_a_short_lease_only_where_instances_crash(string fault, double? leaseSeconds)
    {
        await RocketMQChaos.RunAsync(new() { Replay = [$"{fault} of call #1 in program at before commit 1"] }, async run =>
        {
            var file = Path.Combine(run.Server.Folder, "deployed.json");
            await File.WriteAllTextAsync(file, $$"""{ "{{Outbox}}:PollInterval": "00:01:00" }""");
            var program = await StartAsync(run, "program", 1, PlainMain, static one => one.Settings[$"{Outbox}:MaxRetryDelay"] = "0:0:7");
            var host = await run.StartServiceAsync("host", 1, _ =>
            {
                var builder = Host.CreateEmptyApplicationBuilder(null);
                builder.Configuration.AddJsonFile(file).AddInMemoryCollection([new($"{Outbox}:MaxRetryDelay", "0:0:7")]);
                return builder.Build();
            });
            var plain = await run.StartServiceAsync("plain", 1, static _ => new HostBuilder().Build());
            await program.CallAsync(MarkAsync);
            await run.SettleAsync();
            var lease = run.Seed is null ? null : leaseSeconds;
            Assert.Equal([0.1, 7, lease], await TimersAsync(program));
            Assert.Equal([0.1, 7, lease], await TimersAsync(host));
            Assert.Equal([0.1, 0.2, lease], await TimersAsync(plain));
        });

        static Task<List<double?>> TimersAsync(RocketMQChaosService service) => service.QueryAsync(static (services, _) =>
        {
            var section = services.GetRequiredService<IConfiguration>().GetSection(Outbox);
            List<string> keys = ["PollInterval", "MaxRetryDelay", "LeaseTime"];
            return Task.FromResult(keys.ConvertAll(key => section.GetValue<TimeSpan?>(key)?.TotalSeconds));
        });
    }

    [Fact]
    public void A_program_gets_the_folder_of_its_source_and_not_of_a_project_with_the_name_of_its_assembly()
    {
        using var root = new TemporaryFolder();
        Write(root.Path, ".git");
        Write(root.Path, "other/RocketAspire.Testing.Tests.csproj");

        var folder = ProjectFolder.Of(typeof(ProgramStartTests), root.Path, Assert.Fail);

        Assert.True(File.Exists(Path.Combine(folder, "ProgramStartTests.cs")), folder);
    }

    [Fact]
    public void Without_symbols_a_project_is_found_by_its_assembly_name_and_settings_of_unknown_origin_get_a_warning()
    {
        using var root = new TemporaryFolder();
        Write(root.Path, ".git");
        Write(root.Path, "a/Shop.Api.csproj", "<AssemblyName>Legacy.$(MSBuildProjectName)</AssemblyName>");
        var project = Write(root.Path, "b/Api.csproj", "<AssemblyName>Shop.Api</AssemblyName>");
        var output = Write(root.Path, "tests/bin/appsettings.json");
        Write(output, "Worker.runtimeconfig.json");

        Assert.Equal(project, ProjectFolder.ByName("Shop.Api", output, Assert.Fail));
        Assert.Equal(output, ProjectFolder.ByName("Worker", output, Assert.Fail));
        List<string> warnings = [];
        Assert.Equal(output, ProjectFolder.ByName("Billing", output, warnings.Add));
        Assert.Contains("may be those of Worker. Set the service's ContentRoot", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("factory")]
    [InlineData("constructor")]
    [InlineData("start")]
    public async Task A_host_of_a_factory_that_never_starts_fails_the_run(string hangsIn)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        var failure = await Record.ExceptionAsync(() => RocketMQChaos
            .RunAsync(new() { Timeout = TimeSpan.FromMilliseconds(200) }, run => run.StartServiceAsync("shop", 1, Create))
            .WaitAsync(Eventually.LongestHold, Ct));
        end.SetResult();

        Assert.Matches("The host of shop.* hasn't started in 0.6 s", failure?.Message);

        IHost Create(string connectionString)
        {
            if (hangsIn == "factory") end.Task.Wait();
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Services.AddHostedService(_ =>
            {
                if (hangsIn == "constructor") end.Task.Wait();
                return new LateStart(end.Task);
            });
            return builder.Build();
        }
    }

    /// <summary>Returns the file's folder.</summary>
    private static string Write(string root, string name, string text = "")
    {
        var file = new FileInfo(Path.Combine(root, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
        return file.DirectoryName!;
    }

    private static Task MarkAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        RocketMQCrashPoint.Mark("before commit");
        return Task.CompletedTask;
    }

    private static Task<RocketMQChaosService> StartAsync(
        RocketMQChaosRun run, string name, int instances, Action<string[]> main, Action<RocketMQChaosServiceOptions>? configure = null) =>
        run.StartAsync(name, instances, new ServiceDefinition(null, main.Method, run.CreateOptions(configure)));

    private static void PlainMain(string[] args) => Host.CreateEmptyApplicationBuilder(new() { Args = args }).Build().Run();

    /// <summary>Uses a static field as Serilog's bootstrap logger does.</summary>
    private static void LoggingMain(string[] args)
    {
        var own = _bootstrapLogger = new object();
        // Stands for the time in which a program registers its services.
        Thread.Sleep(30);
        var builder = Host.CreateEmptyApplicationBuilder(new() { Args = args });
        if (_bootstrapLogger != own) throw new InvalidOperationException("The logger is already frozen.");
        builder.Build().Run();
    }

    private sealed class LateStart(Task start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
