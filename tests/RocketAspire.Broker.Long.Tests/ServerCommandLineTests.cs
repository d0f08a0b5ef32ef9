using System.Net;
using System.Net.Sockets;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.ServerProgram;

namespace RocketAspire.Broker.Long.Tests;

/// <summary>The built executable: what a user sees when something is wrong, and a clean stop.</summary>
[Collection(nameof(ServerCommandLineTests))]
public sealed class ServerCommandLineTests
{
    [Theory]
    [InlineData("", "RocketAspire.Server: say namesrv, broker or proxy first (see -h)")]
    [InlineData("brocker", "RocketAspire.Server: unknown command 'brocker', it must be namesrv, broker or proxy (see -h)")]
    [InlineData("proxy", "proxy: -n: the connection string names no name server; write addresses as 127.0.0.1:9876;127.0.0.1:9877")]
    [InlineData("proxy -n 127.0.0.1:1 --listen x", "proxy: --listen: 'x' is not ip:port")]
    [InlineData("proxy -n 127.0.0.1:1 --advertise x", "proxy: --advertise: 'x' is not host:port")]
    [InlineData("proxy -n 127.0.0.1:1 --remoting-port x", "proxy: --remoting-port: 'x' is not a port from 1 to 65535")]
    [InlineData("proxy -n 127.0.0.1:1 -pm local", "proxy: proxyMode: 'local' can't be, only cluster: brokers run by themselves")]
    [InlineData("proxy -n 127.0.0.1:1 -pc /no/such/file", "proxy: there is no settings file /no/such/file")]
    [InlineData("proxy -n 127.0.0.1:1 --acl /no/such/file", "proxy: --acl: there is no file /no/such/file")]
    [InlineData("broker -x", "broker: unknown argument '-x' (see broker -h)")]
    [InlineData("broker -c", "broker: Required argument missing for option: '-c' (see broker -h)")]
    [InlineData("broker -c /no/such/file", "broker: there is no settings file /no/such/file")]
    [InlineData("namesrv --health-port 0", "namesrv: --health-port: '0' is not a port from 1 to 65535")]
    [InlineData("namesrv --fault-control", "namesrv: unknown argument '--fault-control' (see namesrv -h)")]
    [InlineData("broker -n nowhere", "broker: namesrvAddr: 'nowhere' is not ip:port (write 127.0.0.1:9876;192.168.0.1:9876)")]
    public async Task A_wrong_command_line_is_one_line_and_exit_code_2(string arguments, string expected)
    {
        var (code, output, error) = await RunAsync(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        expected = expected.Replace("/no/such/file", Path.GetFullPath("/no/such/file"), StringComparison.Ordinal);
        Assert.Equal((2, "", expected + "\n"), (code, output, error));
    }

    [Theory]
    [InlineData("{", "line 1: not JSON; write { \"grpcServerPort\": 8081 }, with commas between settings")]
    [InlineData("[]", "must be a JSON object")]
    [InlineData("""{"grpcServerPort": "many"}""", "grpcServerPort: must be a whole number from 1 to 65535")]
    [InlineData("""{"defaultInvisibleTimeMills": 0}""", "defaultInvisibleTimeMills: must be at least 1")]
    [InlineData(
        """{"remotingAccessAddr": "mq:8080"}""",
        "remotingAccessAddr: 'mq:8080' is not a host name or an IP address; the port is remotingListenPort"
    )]
    [InlineData("""{"enableACL": 7}""", "enableACL: must be true or false")]
    [InlineData("""{"tlsTestModeEnable": false}""", "tlsKeyPath: is needed when tlsTestModeEnable is false")]
    [InlineData(
        """{"innerClientAuthenticationCredentials": "me"}""",
        "innerClientAuthenticationCredentials: must be an object with accessKey and secretKey"
    )]
    [InlineData(
        """{"authenticationEnabled": true}""",
        "authenticationEnabled: brokers tell their users to a super user only: name one in innerClientAuthenticationCredentials"
    )]
    [InlineData(
        """{"authorizationEnabled": true, "enableACL": true, "innerClientAuthenticationCredentials": {"accessKey": "a", "secretKey": "b"}}""",
        "authenticationEnabled: users that brokers keep (ACL 2.0) and accounts of a plain_acl.yml don't go together"
    )]
    public async Task A_wrong_setting_of_a_proxy_is_one_line_and_exit_code_2(string content, string expected)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["rmq-proxy.json"], content);
        var (code, _, error) = await RunAsync("proxy", "-n", "127.0.0.1:1", "-pc", folder["rmq-proxy.json"]);
        Assert.Equal((2, $"proxy: {folder["rmq-proxy.json"]}: {expected}\n"), (code, error));
    }

    [Fact]
    public async Task A_proxys_taken_port_is_one_line_and_exit_code_1()
    {
        using var holder = new TcpListener(IPAddress.Loopback, FreePorts.Next());
        holder.Start();
        var (code, output, error) = await RunAsync("proxy", "-n", "127.0.0.1:1", "--listen", holder.LocalEndpoint.ToString()!);
        Assert.Equal(
            (1, "", $"proxy: Failed to bind to address http://{holder.LocalEndpoint}: address already in use.\n"),
            (code, output, error)
        );
    }

    [Fact]
    public async Task A_folder_in_the_place_of_the_file_is_told()
    {
        using var folder = new TemporaryFolder();
        var (code, _, error) = await RunAsync("broker", "-c", folder.Path);
        Assert.Equal((2, $"broker: {folder.Path} is a folder, not a settings file\n"), (code, error));
    }

    [Fact]
    public async Task A_file_in_the_place_of_the_store_folder_is_one_line_and_exit_code_1()
    {
        using var folder = new TemporaryFolder();
        WriteConf(folder);
        File.WriteAllText(folder["store"], "");
        var (code, _, error) = await RunAsync("broker", "-c", folder["x.conf"]);
        Assert.Equal(1, code);
        Assert.Single(error.TrimEnd().Split('\n'));
        Assert.DoesNotContain("   at ", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Help_and_print_end_with_0()
    {
        var (code, output, _) = await RunAsync("broker", "-h");
        Assert.Equal(0, code);
        Assert.StartsWith("usage:", output, StringComparison.Ordinal);
        (code, output, _) = await RunAsync("broker", "-p");
        Assert.Equal(0, code);
        Assert.Contains("listenPort=10911", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Metrics_are_served_for_Prometheus_by_the_settings_of_RocketMQ_5()
    {
        var port = FreePorts.Next();
        using var folder = new TemporaryFolder();
        WriteConf(folder);
        File.AppendAllText(
            folder["x.conf"],
            $"metricsExporterType=PROM\nmetricsPromExporterHost=127.0.0.1\nmetricsPromExporterPort={port}\n"
        );
        using var process = Start("broker", "-c", folder["x.conf"]);
        await SaysAsync(process, "boot success");
        using var http = new HttpClient();
        var text = await http.GetStringAsync($"http://127.0.0.1:{port}/metrics", Ct);
        Assert.Contains("rocketmq_broker_permission", text, StringComparison.Ordinal);
        Assert.Contains("cluster=\"DefaultCluster\"", text, StringComparison.Ordinal);
        await StopAsync(process);
    }

    [Theory]
    [InlineData("metricsExporterType=LOUD", "metricsExporterType: 'LOUD'")]
    [InlineData("metricsExporterType=OTLP_GRPC\nmetricsGrpcExporterTarget=nowhere", "metricsGrpcExporterTarget: 'nowhere' is no address")]
    [InlineData("metricsExporterType=PROM\nmetricsPromExporterHost=nowhere", "metricsPromExporterHost: 'nowhere' is no IP address")]
    public async Task A_wrong_setting_of_metrics_is_one_line_and_exit_code_2(string lines, string says)
    {
        using var folder = new TemporaryFolder();
        WriteConf(folder);
        File.AppendAllText(folder["x.conf"], lines + "\n");
        var (code, _, error) = await RunAsync("broker", "-c", folder["x.conf"]);
        Assert.Equal(2, code);
        Assert.Contains(says, error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd().Split('\n'));
    }

    [Fact]
    public async Task A_store_too_deep_for_a_socket_is_one_line_and_exit_code_1()
    {
        using var folder = new TemporaryFolder();
        var store = new string('x', 100);
        File.WriteAllText(
            folder["x.conf"],
            $"brokerName=broker-a\nbrokerIP1=127.0.0.1\nlistenPort={FreePorts.Next()}\nstorePathRootDir={folder.AsSetting(store)}\n"
        );
        var (code, _, error) = await RunAsync("broker", "-c", folder["x.conf"], "--fault-control");
        Assert.Equal(1, code);
        var socket = folder[$"{store}/fault.sock"];
        Assert.StartsWith($"broker: --fault-control: the socket's path {socket} has ", error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd().Split('\n'));
    }

    [Fact]
    public async Task Health_is_served_over_http_only_when_asked_for()
    {
        var port = FreePorts.Next();
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["x.conf"], $"listenPort={FreePorts.Next()}\n");
        using var process = Start("namesrv", "-c", folder["x.conf"], "--health-port", $"{port}");
        await SaysAsync(process, "boot success");
        using var http = new HttpClient();
        Assert.Equal("Healthy", await http.GetStringAsync($"http://127.0.0.1:{port}/health", Ct));
        await StopAsync(process);
    }

    [Fact]
    public async Task Fault_control_is_there_only_when_asked_for()
    {
        Assert.SkipWhen(Wine.IsInUse, Wine.NoUnixSockets);
        using var folder = new TemporaryFolder();
        foreach (
            var (argument, socket) in ((string?, string)[])
                [
                    (null, folder["store/fault.sock"]),
                    ("--fault-control", folder["store/fault.sock"]),
                    ($"--fault-control={folder["f"]}", folder["f"]),
                ]
        )
        {
            WriteConf(folder);
            using var process = Start(["broker", "-c", folder["x.conf"], .. argument is null ? Array.Empty<string>() : [argument]]);
            await SaysAsync(process, "boot success");
            Assert.Equal(argument is not null, File.Exists(socket));
            await StopAsync(process);
            Assert.False(File.Exists(socket));
        }
    }
}
