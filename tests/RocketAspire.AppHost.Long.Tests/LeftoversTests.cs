using System.Globalization;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>Whichever process of a running cluster is killed, nothing of it stays: no process, no folder.</summary>
public sealed class LeftoversTests
{
    private const string Dashboard = "/tools/Aspire.Dashboard";

    private static readonly string[] Cluster = ["--topology", "single", "--port-offset", "auto"];

    /// <summary>The control plane gives each node up to 6 s to end.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("the AppHost", "")]
    [InlineData("the control plane's server", "start-apiserver")]
    public async Task Nothing_stays_when_a_process_is_killed(string what, string command)
    {
        await using var host = AppHostProcess.Start(Cluster);
        await host.ReadyAsync();
        Signals.Send(command.Length == 0 ? host.Id : await WatchingAsync(command, host.Id), Signals.Kill);
        await NothingStaysAsync(what, host);
    }

    [Fact]
    public async Task Nothing_stays_when_AppHost_and_control_plane_are_killed_together()
    {
        await using var host = AppHostProcess.Start(Cluster);
        var (controllers, _) = await MonitoredAsync(host);
        Signals.Send(host.Id, Signals.Kill);
        Signals.Send(controllers, Signals.Kill);
        await NothingStaysAsync("both", host);
    }

    [Fact]
    public async Task Nothing_stays_when_dotnet_run_is_killed()
    {
        await using var run = AppHostProcess.StartProgram(
            "dotnet",
            ["run", "--no-build", "--project", Projects.RocketAspire_AppHost.ProjectPath, "--", .. Cluster]
        );
        await run.ReadyAsync();
        Signals.Send(run.Id, Signals.Kill);
        await NothingStaysAsync("dotnet run", run);
        await Eventually.TrueAsync(
            "the AppHost to end",
            () => Signals.ProcessesWith("RocketAspire.AppHost\0--topology\0single\0--port-offset\0auto").Count == 0,
            Limit
        );
    }

    [Fact]
    public async Task Two_AppHosts_that_ask_for_random_ports_get_ready_side_by_side()
    {
        string[] args = ["--topology", "single", "--DcpPublisher:RandomizePorts=true"];
        await using var first = AppHostProcess.Start(args);
        await using var second = AppHostProcess.Start(args);
        await Task.WhenAll(first.ReadyAsync(), second.ReadyAsync());
        Assert.NotEqual(first.NameServers, second.NameServers);
        Assert.Equal((0, 0), (await first.InterruptAsync(), await second.InterruptAsync()));
    }

    private static async Task NothingStaysAsync(string killed, AppHostProcess host)
    {
        await Eventually.TrueAsync(
            $"no process of the cluster to be left after {killed} was killed",
            () => Signals.ProcessesWith(host.Store).Count == 0,
            Limit
        );
        await Eventually.TrueAsync($"its folder to be removed after {killed} was killed", () => !Directory.Exists(host.Store), Limit);
        Assert.NotEqual(0, await host.ExitAsync());
    }

    /// <summary>
    /// Waits until the programs that start last have their monitors. The controllers start a program first and its monitor afterwards,
    /// so nothing ends a program that they were starting when they were killed.
    /// </summary>
    private static async Task<(int Controllers, int Dashboard)> MonitoredAsync(AppHostProcess host)
    {
        await host.ReadyAsync();
        // The server watches the AppHost, and the controllers watch the server.
        var controllers = await WatchingAsync("run-controllers", await WatchingAsync("start-apiserver", host.Id));
        await Eventually.TrueAsync(
            "the dashboard, the console and the proxy to have their monitors",
            () => ((string[])[Dashboard, "RocketAspire.Console", "\0proxy\0"]).All(program => Monitored(program).Any()),
            Limit
        );
        return (controllers, Monitored(Dashboard).First());

        IEnumerable<int> Monitored(string program) => Signals.ProcessesWith(program)
            .Where(id => Signals.ParentOf(id) == controllers && Signals.ProcessesWith($"--child\0{id}\0").Count > 0);
    }

    /// <remarks>A program that the control plane starts has the control plane's own command line for a moment.</remarks>
    private static async Task<int> WatchingAsync(string command, int process)
    {
        int[] found = [];
        await Eventually.TrueAsync(
            $"one process to run {command} and watch {process}",
            () =>
            {
                var monitor = string.Create(CultureInfo.InvariantCulture, $"--monitor\0{process}\0");
                found = [.. Signals.ProcessesWith(monitor).Intersect(Signals.ProcessesWith("\0" + command + "\0"))];
                return found.Length == 1;
            },
            Limit
        );
        return found[0];
    }
}
