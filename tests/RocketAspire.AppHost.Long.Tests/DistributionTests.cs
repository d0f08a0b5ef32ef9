using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The engine <c>distribution</c>, on a folder that is shaped like one.</summary>
public sealed class DistributionTests : IClassFixture<DistributionCluster>
{
    /// <summary>Seconds. Aspire's control plane gives a process 6.</summary>
    private const int LongEnd = 7;

    private const string Broker = "broker-a";

    private readonly DistributionCluster _shared;

    public DistributionTests(DistributionCluster shared)
    {
        if (OperatingSystem.IsWindows()) Assert.Skip("RocketMQ's shell scripts don't run on Windows");
        _shared = shared;
    }

    [Fact]
    public async Task An_interrupt_gives_each_node_the_time_for_an_orderly_end()
    {
        using var distribution = new FakeDistribution { EndSeconds = LongEnd };
        using var data = new TemporaryFolder();
        await using var host = AppHostProcess.StartNodes([.. distribution.Arguments, "--data-path", data.Path]);
        await host.ReadyAsync();
        Assert.Equal(
            ["broker-a", "broker-b"],
            (await RoundTrip.SendToEachMasterAsync(host.NameServers, "through", TestContext.Current.CancellationToken)).Order(
                StringComparer.Ordinal
            )
        );
        Assert.Equal(0, await host.InterruptAsync());
        Assert.Equal(6, distribution.EndedInOrder.Count);
        await NoneLeftAsync(data.Path);
        Assert.Equal("", host.Errors);
    }

    [Theory]
    [InlineData("the AppHost")]
    [InlineData("the control plane")]
    public async Task Nodes_end_in_order_and_leave_nothing_after_a_kill_of(string what)
    {
        using var distribution = new FakeDistribution { EndSeconds = LongEnd };
        await using var host = AppHostProcess.StartNodes([.. distribution.Arguments, "--topology", "single"]);
        await host.ReadyAsync();
        Assert.Contains("RocketMQ 4.9.8 can't bind its nodes to loopback", host.Output, StringComparison.Ordinal);
        if (what == "the control plane")
        {
            foreach (var process in Signals.ProcessesWith($"--monitor\0{host.Id}\0")) Signals.Send(process, Signals.Kill);
            // The AppHost ends by itself.
        }
        else
        {
            Signals.Send(host.Id, Signals.Kill);
        }

        await NoneLeftAsync(host.Store);
        Assert.Equal(2, distribution.EndedInOrder.Count);
        await Eventually.TrueAsync($"{host.Store} to be removed", () => !Directory.Exists(host.Store));
    }

    [Fact]
    public async Task Stop_and_restart_wait_for_an_orderly_end()
    {
        var (cluster, distribution) = await _shared.HealthyAsync();
        var ends = distribution.EndedInOrder.Count;
        distribution.EndSeconds = LongEnd;
        await cluster.CommandAsync(Broker, KnownResourceCommands.RestartCommand);
        Assert.Equal(ends + 1, distribution.EndedInOrder.Count);
        distribution.EndSeconds = 1;
        await cluster.HealthyAsync(Broker);
        await cluster.CommandAsync(Broker, KnownResourceCommands.StopCommand);
        distribution.EndSeconds = 0;
        Assert.Equal(ends + 2, distribution.EndedInOrder.Count);
        Assert.Equal((KnownResourceStates.Finished, 0), (cluster.Snapshot(Broker).State?.Text, cluster.Snapshot(Broker).ExitCode));
        await NoneLeftAsync(_shared.Config);
        await cluster.StartAsync(Broker);
    }

    [Fact]
    public async Task A_killed_broker_ends_with_all_its_processes_and_comes_back_by_start()
    {
        var (cluster, distribution) = await _shared.HealthyAsync();
        var ends = distribution.EndedInOrder.Count;
        await cluster.KillAsync(Broker);
        await NoneLeftAsync(_shared.Config);
        Assert.Equal(ends, distribution.EndedInOrder.Count);
        await Eventually.TrueAsync("the broker to be shown as killed", () =>
            cluster.Snapshot(Broker) is { State.Text: "Exited", ExitCode: 137 }
        );
        await cluster.StartAsync(Broker);
        await cluster.HealthyAsync(Broker, FailoverCluster.Name);
    }

    [Fact]
    public async Task A_start_waits_for_what_a_killed_launcher_left()
    {
        var (cluster, distribution) = await _shared.HealthyAsync();
        var ends = distribution.EndedInOrder.Count;
        distribution.EndSeconds = 2;
        Signals.Send(LauncherOf(cluster), Signals.Kill);
        await Eventually.TrueAsync("the broker to be shown as ended", () =>
            cluster.Snapshot(Broker) is { State.Text: "Exited", ExitCode: 137 }
        );
        await cluster.StartAsync(Broker);
        distribution.EndSeconds = 0;
        Assert.Equal(ends + 1, distribution.EndedInOrder.Count);
        await cluster.HealthyAsync(Broker);
    }

    [Fact]
    public async Task A_handle_starts_a_broker_whose_launcher_is_killed_before_Aspire_has_reported_it()
    {
        var (cluster, distribution) = await _shared.HealthyAsync();
        var rocketmq = cluster.App.GetRocketMQ();
        distribution.EndSeconds = 2;
        var launcher = LauncherOf(cluster);
        Signals.Send(launcher, Signals.Kill);
        await Eventually.TrueAsync("the launcher to be gone", () => Signals.ParentOf(launcher) == 0);

        await rocketmq.GetNode(Broker).StartAsync(cluster.Ct);

        distribution.EndSeconds = 0;
        Assert.NotEqual(launcher, LauncherOf(cluster));
        await rocketmq.WaitUntilHealthyAsync(cluster.Ct);
        Assert.Equal("Healthy", cluster.Snapshot(Broker).HealthStatus.ToString());
    }

    [Fact]
    public async Task A_paused_broker_is_paused_as_a_whole_and_resumed()
    {
        var (cluster, _) = await _shared.HealthyAsync();
        Assert.Equal(
            ["kill", "pause", "resume"],
            cluster.Snapshot(Broker).Commands.Select(c => c.Name).Except(["start", "stop", "restart"]).Order(StringComparer.Ordinal)
        );
        var server = Signals.ProcessesWith($"RocketAspire.Server\0broker\0-c\0{_shared.Config}");
        Assert.NotEmpty(server);
        await cluster.CommandAsync(Broker, "pause");
        await Eventually.TrueAsync("all of broker-a to stand still", () => server.All(id => StateOf(id) == 'T'));
        await cluster.CommandAsync(Broker, "resume");
        await cluster.HealthyAsync(Broker);
        Assert.DoesNotContain(server, id => StateOf(id) == 'T');
    }

    [Fact]
    public async Task What_a_node_writes_into_its_log_file_is_in_its_console()
    {
        var (cluster, _) = await _shared.HealthyAsync();
        var file = Path.Combine(cluster.DataPath, Broker, "logs", "rocketmqlogs", "broker.log");
        var lines = await cluster.ConsoleAsync(Broker, "2026-01-31 12:00:00 INFO main - broker of ");
        Assert.Contains(lines, static l => l.Content.EndsWith("The broker boot success", StringComparison.Ordinal));

        File.Move(file, file + ".1");
        await File.WriteAllTextAsync(file, "2026-01-31 12:00:01 ERROR main - after the move\n", cluster.Ct);
        lines = await cluster.ConsoleAsync(Broker, "after the move");
        Assert.True(lines.Single(static l => l.Content.Contains("after the move", StringComparison.Ordinal)).IsErrorMessage);
    }

    private static Task NoneLeftAsync(string path) =>
        Eventually.TrueAsync($"no process to be left that knows {path}", () => Signals.ProcessesWith(path).Count == 0);

    private static int LauncherOf(FailoverCluster cluster) =>
        Convert.ToInt32(cluster.Snapshot(Broker).Properties.Single(static p => p.Name == "executable.pid").Value);

    /// <summary>The third field of <c>/proc/N/stat</c>.</summary>
    private static char StateOf(int processId)
    {
        var stat = File.ReadAllText($"/proc/{processId}/stat");
        return stat[stat.LastIndexOf(')') + 2];
    }
}
