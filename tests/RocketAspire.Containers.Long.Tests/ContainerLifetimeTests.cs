using System.Diagnostics;
using System.Text.RegularExpressions;
using RocketAspire.Hosting.Engines.Containers;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>What an AppHost leaves of its containers, however it ends: nothing.</summary>
public sealed partial class ContainerLifetimeTests
{
    [Theory]
    [InlineData("bridge", "true")]
    [InlineData("host", "false")]
    public async Task After_Ctrl_C_nothing_is_left_of_a_paused_container_either(string network, string volumes)
    {
        OurImage.Need();
        await using var host = Start("--network", network, "--volumes", volumes);
        await host.ReadyAsync();
        var prefix = await PrefixAsync(host);
        Assert.NotEmpty(await OurImage.LeftAsync(prefix));
        await OurImage.DoneAsync("pause", prefix + "-broker-a");
        Assert.Equal(0, await host.InterruptAsync());
        Assert.Empty(await OurImage.LeftAsync(prefix));
        Assert.False(Directory.Exists(host.Store));
        Assert.Contains($"container network: {network}", host.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_the_AppHost_was_killed_nothing_is_left()
    {
        OurImage.Need();
        await using var host = Start("--volumes", "true");
        await host.ReadyAsync();
        var prefix = await PrefixAsync(host);
        Assert.NotEmpty(await OurImage.LeftAsync(prefix));
        Signals.Send(host.Id, Signals.Kill);
        await host.ExitAsync();
        await Eventually.TrueAsync(
            "containers, network and volumes to be removed",
            async () => (await OurImage.LeftAsync(prefix)).Count == 0,
            TimeSpan.FromSeconds(40)
        );
        await Eventually.TrueAsync("the store's folder to be removed", () => !Directory.Exists(host.Store));
    }

    /// <summary>Aspire's command line tool ends a slow AppHost in this way, and the caretaker with it.</summary>
    [Fact]
    public async Task After_the_whole_process_tree_was_killed_no_container_runs_and_the_next_run_removes_the_rest()
    {
        OurImage.Need();
        await using var host = Start("--network", "shared", "--volumes", "false");
        await host.ReadyAsync();
        var prefix = await PrefixAsync(host);
        using (var process = Process.GetProcessById(host.Id)) process.Kill(entireProcessTree: true);
        await Eventually.TrueAsync(
            "the containers to end",
            async () => await OurImage.RunAsync("ps", "--quiet", "--filter", $"name=^{prefix}-") is { IsGood: true, Output: "" },
            TimeSpan.FromMinutes(1));

        await using var next = Start("--network", "shared", "--volumes", "false");
        await next.ReadyAsync();
        Assert.Equal(0, await next.InterruptAsync());
        Assert.Empty(await OurImage.LeftAsync(prefix));
    }

    [Fact]
    public async Task A_container_of_the_user_on_the_clusters_network_stays_and_the_next_run_uses_that_network()
    {
        OurImage.Need();
        const string Name = "rocketaspire-test-persistent";
        string? network = null;
        try
        {
            for (var run = 0; run < 2; run++)
            {
                await using var host = Start();
                await host.ReadyAsync();
                if (network is null)
                {
                    network = await PrefixAsync(host);
                    await OurImage.RunAsync("run", "--detach", "--name", Name, "--network", network, OurImage.Name, "sleep", "600");
                }

                Assert.Equal((network, 0), (await PrefixAsync(host), await host.InterruptAsync()));
                Assert.Equal("running", (await OurImage.RunAsync("inspect", "--format", "{{.State.Status}}", Name)).Output.Trim());
            }
        }
        finally
        {
            await OurImage.RunAsync("kill", Name);
            await OurImage.RunAsync("rm", "--force", Name);
            if (network is not null) await OurImage.RunAsync("network", "rm", network);
        }
    }

    [Fact]
    public async Task A_stop_reaches_a_JVM_below_scripts_and_waits_for_it()
    {
        OurImage.Need();
        const string Name = "rocketaspire-test-stop";
        using var folder = new TemporaryFolder();
        // As Apache's scripts: a script that runs one more, which runs the node.
        const string Scripts = """
            mkdir /tmp/bin; export ROCKETMQ_HOME=/tmp
            echo 'trap "sleep 1; echo orderly; exit 7" TERM; echo up; while :; do sleep 0.1; done' >/tmp/main
            echo 'sh /tmp/main; true' >/tmp/run; echo 'sh /tmp/run; true' >/tmp/bin/mqnamesrv; exec "$@"
            """;
        var files = new StartFiles(ContainerProgram.Find(null));
        await files.ProbeAsync(folder.Path, "proxy", OurImage.Name, [], Ct);
        files.Write(new("c", [], []), folder.Path, [], proxy: "{}", admitsPeers: false, offsetsRepair: false);
        await using var container = await OwnContainer.StartAsync(Name,
        [
            "--network", "none", .. ClusterContainers.ConfigOptions(files, folder.Path, "proxy"),
            OurImage.Name, "sh", "-c", Scripts, "sh", .. files.Command("mqnamesrv", "-c", "unread.conf"),
        ]);
        await container.SaysAsync("up");

        await OurImage.DoneAsync("stop", "--time", "20", Name);
        Assert.Contains("orderly", await container.LogAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_image_is_healthy_once_it_answers_RocketMQs_protocol()
    {
        OurImage.Need();
        const string Name = "rocketaspire-test-health";
        await using var broker = await OwnContainer.StartAsync(Name, "--network", "none", OurImage.Name, "sh", "mqbroker");

        await broker.HealthyAsync();
        Assert.Equal("3000:3000", (await OurImage.DoneAsync("exec", Name, "sh", "-c", "echo $(id -u):$(id -g)")).Trim());
    }

    [Fact]
    public async Task The_image_is_started_as_Apaches_is_and_finds_itself_an_address()
    {
        OurImage.Need();
        const string NameServer = "rocketaspire-test-namesrv";
        await using var nameServer = await OwnContainer.StartAsync(NameServer, OurImage.Name, "sh", "mqnamesrv");
        var address = (await OurImage.DoneAsync("inspect", "--format", "{{.NetworkSettings.IPAddress}}", NameServer)).Trim() + ":9876";
        await using var broker = await OwnContainer.StartAsync("rocketaspire-test-broker", OurImage.Name, "sh", "mqbroker", "-n", address);
        await nameServer.HealthyAsync();
        await broker.HealthyAsync();
        await broker.SaysAsync("Registered at name server");

        var seen = await nameServer.LogAsync();
        // Neither has a settings file: both listen to all, and the broker advertises its container's own address on the bridge.
        Assert.Contains("0.0.0.0:9876", seen, StringComparison.Ordinal);
        Assert.Matches(@"node 0 is (?!127\.)[0-9.]+:10911 now", seen);
    }

    private static AppHostProcess Start(params string[] more) =>
        AppHostProcess.StartNodes(["--engine", "container", "--image", OurImage.Name, "--topology", "single", .. more]);

    // By its mounts: on the host's network the output names no bridge.
    private static async Task<string> PrefixAsync(AppHostProcess host)
    {
        if (Bridge().Match(host.Output) is { Success: true } bridge) return bridge.Groups[1].Value;
        var names = (await OurImage.RunAsync("ps", "--filter", $"ancestor={OurImage.Name}", "--format", "{{.Names}} {{.Mounts}}")).Output;
        foreach (var name in names.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split(' ')[0]))
        {
            var mounts = await OurImage.RunAsync("inspect", "--format", "{{json .Mounts}}", name);
            if (mounts.Output.Contains(host.Store, StringComparison.Ordinal)) return Prefix().Match(name).Value;
        }
        throw new InvalidOperationException($"no container of {host.Store}: {names}");
    }

    [GeneratedRegex("bridge (rocketaspire-[0-9]+);")]
    private static partial Regex Bridge();

    [GeneratedRegex("^rocketaspire-[0-9]+")]
    private static partial Regex Prefix();

    /// <summary>A container that runs without an AppHost, and is removed at the end.</summary>
    private sealed class OwnContainer(string name) : IAsyncDisposable
    {
        public static async Task<OwnContainer> StartAsync(string name, params string[] arguments)
        {
            await OurImage.RunAsync("rm", "--force", name);
            await OurImage.DoneAsync(["run", "--detach", "--name", name, "--no-healthcheck", .. arguments]);
            return new(name);
        }

        public async Task<string> LogAsync() => (await OurImage.RunAsync("logs", name)).Output;

        public Task SaysAsync(string text) =>
            Eventually.TrueAsync($"{name} to say '{text}'", async () => (await LogAsync()).Contains(text, StringComparison.Ordinal));

        public Task HealthyAsync() => Eventually.TrueAsync(
            $"{name} to be healthy", async () => (await OurImage.RunAsync("exec", name, "sh", "./healthcheck")).IsGood);

        public async ValueTask DisposeAsync() => await OurImage.RunAsync("rm", "--force", name);
    }
}
