using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>What the user of the built AppHost sees, and with which exit code it ends.</summary>
public sealed class ConsoleTests : TemporaryFolderCase
{
    [Theory]
    [InlineData(
        "--engine distribution ROCKETMQ_HOME=",
        "--engine distribution: ROCKETMQ_HOME is not set; set it to the folder of an unpacked Apache RocketMQ (it holds bin/mqnamesrv)"
    )]
    [InlineData(
        "--engine distribution ROCKETMQ_HOME=/proc",
        "ROCKETMQ_HOME /proc: it has no bin/mqnamesrv; name the folder of an unpacked Apache RocketMQ"
    )]
    [InlineData("--name-servers 0", "--name-servers: '0' is not allowed; allowed: a whole number from 1 to 9")]
    [InlineData(
        "--RocketMQ:Topology=y",
        "RocketMQ:Topology: 'y' is not allowed; allowed: 2m-2s-sync, 2m-2s-async, 2m-noslave, controller, dledger, single"
    )]
    public async Task A_wrong_setting_is_told_in_one_line(string args, string line)
    {
        var (code, output, errors) = await AppHostProcess.RunAsync(args.Split(' '));
        Assert.Equal((2, "", line + Environment.NewLine), (code, output, errors));
    }

    [Fact]
    public async Task Publishing_says_what_it_wrote_and_ends_with_0()
    {
        string[] args = ["--publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2", "--output-path", Folder.Path];
        var (code, output, errors) = await AppHostProcess.RunAsync(args);
        Assert.Equal((0, ""), (code, errors));
        Assert.StartsWith($"rocketmq is written to {Folder.Path}:{Environment.NewLine}", output, StringComparison.Ordinal);

        (code, output, errors) = await AppHostProcess.RunAsync(args);
        Assert.Equal((0, ""), (code, errors));
        Assert.Contains("nothing changes since the last publish", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_port_in_use_is_named_with_its_holder_before_anything_starts()
    {
        // The test holds the master's HA port.
        var (holder, port, offset) = HoldPort(10912, 9876, 10909, 10911);
        using var held = holder;
        var (code, output, errors) = await AppHostProcess.RunAsync("--topology", "single", "--port-offset", offset);
        Assert.Equal((1, ""), (code, output));
        Assert.StartsWith(
            $"port {port} (listenPort of broker-a) is held by process {Environment.ProcessId} (",
            errors,
            StringComparison.Ordinal
        );
        Assert.Single(errors.TrimEnd().Split(Environment.NewLine));
    }

    [Fact]
    public async Task A_port_in_use_of_the_console_is_named_and_the_cluster_runs_without_the_console()
    {
        var (holder, port, offset) = HoldPort(8082, 9876, 10909, 10911, 10912);
        using var held = holder;
        await using var host = AppHostProcess.Start("--topology", "single", "--port-offset", offset);
        await host.ReadyAsync();
        await host.SaidAsync($"console: port {port} is held by process {Environment.ProcessId} (");
        Assert.Contains("so the cluster runs without its web console", host.Output, StringComparison.Ordinal);
        Assert.Equal(0, await host.InterruptAsync());
    }

    [Fact]
    public async Task A_killed_node_is_shown_with_its_last_lines_and_the_rest_goes_on()
    {
        await using var host = AppHostProcess.StartNodes();
        await host.ReadyAsync();
        Signals.Send(Assert.Single(Signals.ProcessesWith(Path.Combine(host.Store, "broker-b-s", "broker.conf"))), Signals.Kill);
        await host.SaidAsync("broker-b-s failed: Exited (code 137)");
        await host.SaidAsync("  broker-b-s | ");
        Assert.Contains("broker-b-s     SLAVE", host.Output, StringComparison.Ordinal);
        Assert.Single(Signals.ProcessesWith(Path.Combine(host.Store, "broker-b", "broker.conf")));
        Assert.Equal(0, await host.InterruptAsync());
    }

    [Fact]
    public async Task A_cluster_that_is_not_ready_any_more_says_so_and_when_it_is_again()
    {
        await using var host = AppHostProcess.StartNodes("--topology", "single");
        await host.ReadyAsync();
        var broker = Assert.Single(Signals.ProcessesWith(Path.Combine(host.Store, "broker-a", "broker.conf")));
        Signals.Send(broker, Signals.Stop);
        // A slow start may have been told before.
        await Eventually.TrueAsync(
            "the trouble to be told",
            () =>
                host.Output.LastIndexOf("rocketmq is not ready: ", StringComparison.Ordinal)
                > host.Output.IndexOf("rocketmq is ready in ", StringComparison.Ordinal),
            TimeSpan.FromSeconds(60)
        );
        Signals.Send(broker, Signals.Continue);
        await host.SaidAsync("rocketmq is ready again");
        Assert.Equal(0, await host.InterruptAsync());
    }

    [Fact]
    public async Task A_node_that_cannot_start_ends_it_with_the_nodes_name_and_the_cause()
    {
        Folder.Write("broker-a/store", "not a folder");
        var (code, output, _) = await AppHostProcess.RunAsync("--topology", "single", "--port-offset", "auto", "--data-path", Folder.Path);
        Assert.Equal(1, code);
        Assert.Contains("broker-a failed: Exited (code 1) before the cluster was ready: broker: ", output, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", output, StringComparison.Ordinal);
        Assert.Empty(Signals.ProcessesWith(Folder.Path));
    }

    [Fact]
    public async Task A_data_path_keeps_messages_between_runs_and_refuses_a_second_AppHost()
    {
        for (var run = 1; run <= 2; run++)
        {
            await using var host = AppHostProcess.StartNodes("--data-path", Folder.Path);
            await host.ReadyAsync();
            Assert.Contains($"store: {Folder.Path} (kept)", host.Output, StringComparison.Ordinal);
            if (run == 1) await RoundTrip.SendToEachMasterAsync(host.NameServers, "kept", TestContext.Current.CancellationToken);
            else Assert.Equal(["kept", "kept"], await RoundTrip.ReadAllAsync(host.NameServers, TestContext.Current.CancellationToken));
            if (run == 1) await ASecondAppHostIsRefusedAndChangesNothingAsync(Folder);
            Assert.Equal(0, await host.InterruptAsync());
        }
        Assert.True(Directory.Exists(Path.Combine(Folder.Path, "broker-a", "store", "commitlog")));
    }

    private static async Task ASecondAppHostIsRefusedAndChangesNothingAsync(TemporaryFolder folder)
    {
        var settings = await File.ReadAllTextAsync(folder["broker-a/broker.conf"], TestContext.Current.CancellationToken);
        var (code, _, errors) = await AppHostProcess.RunAsync("--port-offset", "auto", "--data-path", folder.Path);
        Assert.Equal(1, code);
        Assert.StartsWith($"{folder.Path} is the data folder of another AppHost that runs", errors, StringComparison.Ordinal);
        Assert.Equal(settings, await File.ReadAllTextAsync(folder["broker-a/broker.conf"], TestContext.Current.CancellationToken));
    }

    /// <summary>
    /// Listens on a port below the ephemeral range, where the system gives no port to an outgoing connection. The neighbours are free.
    /// </summary>
    private static (TcpListener Holder, int Port, string Offset) HoldPort(int wanted, params int[] neighbours)
    {
        for (var offset = 9000; offset < 21000; offset += 50)
        {
            var holder = new TcpListener(IPAddress.Loopback, wanted + offset);
            try
            {
                foreach (var port in neighbours)
                {
                    using var neighbour = new TcpListener(IPAddress.Loopback, port + offset);
                    neighbour.Start();
                }

                holder.Start();
                return (holder, wanted + offset, offset.ToString(CultureInfo.InvariantCulture));
            }
            catch (SocketException)
            {
                holder.Dispose();
            }
        }

        throw new InvalidOperationException("no block of ports below the ephemeral range is free");
    }
}
