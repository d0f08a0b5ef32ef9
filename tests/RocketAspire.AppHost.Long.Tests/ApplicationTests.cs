using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>
/// A cluster in an application of its own: whatever becomes of it, the rest of the application is as it would be without.
/// </summary>
public sealed class ApplicationTests : TemporaryFolderCase
{
    private const string Neighbour = "neighbour";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task A_wrong_setting_fails_the_cluster_with_one_line_in_its_log_and_nothing_else()
    {
        var ct = Limited(Limit);
        await using var builder = Application("--topology", "2m");
        var cluster = builder.AddRocketMQ("rocketmq");
        await using var app = await builder.StartAsync(ct);

        await app.ResourceNotifications.WaitForResourceAsync(Neighbour, KnownResourceStates.Running, ct);
        await app.ResourceNotifications.WaitForResourceAsync("rocketmq", KnownResourceStates.FailedToStart, ct);
        await app.ResourceNotifications.WaitForResourceAsync("broker-a", KnownResourceStates.FailedToStart, ct);
        const string Line = "rocketmq can't start: --topology: '2m' is not allowed; "
            + "allowed: 2m-2s-sync, 2m-2s-async, 2m-noslave, controller, dledger, single";
        var logged = Assert.Single(await app.LogsAsync(cluster.Resource, Line, ct));
        // A line begins with its time.
        Assert.Equal(Line, logged.Split(' ', 2)[1]);
    }

    [Fact]
    public async Task A_taken_port_fails_its_node_which_starts_once_the_port_is_free()
    {
        var ct = Limited(Limit);
        await using var builder = Application("--topology", "single", "--port-offset", "auto", "--console", "false", "--proxy", "false");
        var cluster = builder.AddRocketMQ("rocketmq").Resource;
        var port = cluster.Topology!.Brokers.Single().ListenPort;
        using (var holder = new TcpListener(IPAddress.Loopback, port))
        {
            holder.Start();
            await using var app = await builder.StartAsync(ct);
            await app.ResourceNotifications.WaitForResourceAsync("broker-a", KnownResourceStates.FailedToStart, ct);
            await app.ResourceNotifications.WaitForResourceAsync(Neighbour, KnownResourceStates.Running, ct);
            await app.ResourceNotifications.WaitForResourceHealthyAsync("namesrv-1", ct);
            // macOS doesn't tell which process holds a port.
            var holding = OperatingSystem.IsMacOS() ? "" : $"is held by process {Environment.ProcessId} (";
            var reason = string.Create(CultureInfo.InvariantCulture, $"port {port} (listenPort of broker-a) {holding}");
            await app.LogsAsync(cluster, "broker-a can't start: " + reason, ct);

            holder.Stop();
            var started = await app.ResourceCommands.ExecuteCommandAsync("broker-a", KnownResourceCommands.StartCommand, ct);
            Assert.True(started.Success, started.Message);
            await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", ct);
        }
    }

    [Fact]
    public async Task Each_service_gets_the_addresses_and_one_that_waits_for_the_cluster_finds_the_proxy()
    {
        var ct = Limited(Limit);
        await using var builder = Application("--topology", "single", "--port-offset", "auto", "--console", "false");
        var cluster = builder.AddRocketMQ("rocketmq");
        // It doesn't wait for the cluster, whose proxy starts much later.
        builder.AddExecutable("early", TestProgram.Command, ".", TestProgram.Arguments("variables", "ROCKETMQ_", Folder["env"]))
            .WithReference(cluster);
        // Like the official clients, it doesn't try again.
        builder.AddExecutable("client", TestProgram.Command, ".", TestProgram.Arguments("connect", "ROCKETMQ_PROXYENDPOINT"))
            .WithReference(cluster)
            .WaitFor(cluster);
        await using var app = await builder.StartAsync(ct);

        var end = await app.ResourceNotifications.WaitForResourceAsync(
            "client",
            static e => KnownResourceStates.TerminalStates.Contains(e.Snapshot.State?.Text),
            ct
        );
        Assert.Equal(0, end.Snapshot.ExitCode);
        await Eventually.TrueAsync("the early service to write what it got", () => File.Exists(Folder["env"]));
        var topology = cluster.Resource.Topology!;
        Assert.Equal(
            [
                "ROCKETMQ_HOST=127.0.0.1",
                "ROCKETMQ_NAMESERVERS=" + topology.NameServerList,
                FormattableString.Invariant($"ROCKETMQ_PORT={topology.NameServers[0].Port}"),
                "ROCKETMQ_PROXYENDPOINT=" + topology.Proxy!.Address,
            ],
            await File.ReadAllLinesAsync(Folder["env"], ct)
        );
    }

    [Fact]
    public async Task Two_clusters_in_one_application_get_ready()
    {
        var ct = Limited(Limit);
        await using var builder = Application("--topology", "single", "--console", "false");
        builder.AddRocketMQ("orders");
        builder.AddRocketMQ("audit");
        await using var app = await builder.StartAsync(ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("orders", ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("audit", ct);
        var (orders, audit) = (await app.GetConnectionStringAsync("orders", ct), await app.GetConnectionStringAsync("audit", ct));
        await RoundTrip.SendToEachMasterAsync(orders!, "order", ct);
        await RoundTrip.SendToEachMasterAsync(audit!, "entry", ct);
        Assert.Equal(["order"], await RoundTrip.ReadAllAsync(orders!, ct));
        Assert.Equal(["entry"], await RoundTrip.ReadAllAsync(audit!, ct));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task With_kept_data_a_stopping_service_still_reaches_the_broker(bool anotherStillWaits)
    {
        var ct = Limited(Limit);
        await using var builder = Application("--topology", "single", "--port-offset", "auto", "--console", "false", "--proxy", "false");
        var cluster = builder.AddRocketMQ("rocketmq").WithDataPath(Folder["data"]);
        var arguments = TestProgram.Arguments("connect-at-stop", cluster.Resource.Topology!.Brokers[0].Address, Folder.Path);
        builder.AddExecutable("worker", TestProgram.Command, ".", arguments).WithReference(cluster).WaitFor(cluster);
        var another = builder.AddExecutable("another", TestProgram.Command, ".", TestProgram.Arguments("sleep"));
        if (anotherStillWaits) another.WaitForCompletion(builder.CreateResourceBuilder<ExecutableResource>(Neighbour));
        await using var app = await builder.BuildAsync(ct);
        var start = app.StartAsync(ct);
        if (!anotherStillWaits) await start;
        await app.ResourceNotifications.WaitForResourceHealthyAsync("worker", ct);
        await Eventually.TrueAsync("the worker to start", () => File.Exists(Folder["started"]));

        // Ctrl+C does this. Only a host that has started is then stopped, in a test twice.
        app.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        if (anotherStillWaits) await Task.WhenAny(start);
        else await Task.WhenAll(app.StopAsync(ct), app.StopAsync(ct));

        Assert.True(File.Exists(Folder["connected"]));
    }

    [Fact]
    public async Task A_test_reaches_the_healthy_console_by_its_endpoint()
    {
        var ct = Limited(Limit);
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology=single", "--port-offset=auto", "--proxy=false", "--console=true"], ct);
        await using var app = await builder.StartAsync(ct);
        var console = await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq-console", ct);

        using var http = app.CreateHttpClient("rocketmq-console");

        Assert.Equal("ok", await http.GetStringAsync(new Uri("/health", UriKind.Relative), ct));
        Assert.Equal($"http://127.0.0.1:{http.BaseAddress!.Port}", Assert.Single(console.Snapshot.Urls).Url.TrimEnd('/'));
    }

    private static IDistributedApplicationTestingBuilder Application(params string[] args)
    {
        var builder = DistributedApplicationTestingBuilder.Create(args);
        builder.AddExecutable(Neighbour, TestProgram.Command, ".", TestProgram.Arguments("sleep"));
        return builder;
    }
}
