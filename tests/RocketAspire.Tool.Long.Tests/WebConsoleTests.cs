using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>The tool starts the web console and takes it along when it ends.</summary>
public sealed class WebConsoleTests(SharedCluster cluster)
{
    [Fact]
    public async Task Up_has_a_console()
    {
        await using var up = await LocalUp.StartAsync("--port-offset", "auto", "--proxy", "false", "--console", "true");
        var url = up.Answer.GetProperty("console").GetString()!;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync("the broker in the console", async () =>
            (await http.GetStringAsync(url + "/metrics", Ct)).Contains("broker-a", StringComparison.Ordinal));
        Assert.Equal(0, (await up.StopAsync()).ExitCode);
        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync(url + "/health", Ct));
    }

    [Fact]
    public async Task The_console_opens_on_any_cluster()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        (await ToolRun.OfAsync(cluster.Server, "console", "--port", $"{((IPEndPoint)taken.LocalEndpoint).Port}"))
            .Failed(1, "leave --port out");
        (await ToolRun.OfAsync("console", "-n", "127.0.0.1:1")).Failed(3, "no name server answers");

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        using var data = new TemporaryFolder();
        var output = new LineWatch();
        var run = ToolRun.OfAsync(host => host with { Output = output, Stop = stop.Token },
            "console", "--port", "0", "--data", data.Path, "-n", cluster.Server.ConnectionString);
        await output.WaitForAsync("Ctrl+C", Ct);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await Eventually.TrueAsync("the broker in the console", async () =>
            (await http.GetStringAsync(Regex.Match(output.Text, "http://[^;]+").Value + "/metrics", Ct))
                .Contains("broker-b", StringComparison.Ordinal));
        await stop.CancelAsync();
        Assert.Equal(0, (await run).ExitCode);
    }
}
