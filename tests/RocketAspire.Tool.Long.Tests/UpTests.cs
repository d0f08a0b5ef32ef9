using System.Net;
using System.Text.Json;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary><c>rocketmq up</c>.</summary>
public sealed class UpTests
{
    [Theory]
    [InlineData("2m-2s-sync", 2, 4)]
    [InlineData("dledger", 3, 3)]
    public async Task A_cluster_takes_messages_and_leaves_nothing_behind(string topology, int nameServers, int brokers)
    {
        await using var up = await LocalUp.StartAsync("--topology", topology, "--port-offset", "auto");
        Assert.Equal(nameServers, up.NameServers.Split(';').Length);
        Assert.Equal(nameServers + brokers, up.Answer.GetProperty("nodes").GetArrayLength());
        await up.DoneAsync("topic", "create", "Orders");
        await up.DoneAsync("message", "send", "Orders", "x");
        var folder = up.Answer.GetProperty("data").GetString()!;
        Assert.True(Directory.Exists(folder));
        var end = await up.StopAsync();
        Assert.True(end.ExitCode == 0, end.Errors);
        Assert.False(Directory.Exists(folder));
    }

    [Fact]
    public async Task A_proxy_listens_beside_the_cluster_unless_it_is_switched_off()
    {
        await using var up = await LocalUp.StartAsync("--port-offset", "auto");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var call = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } };
        var method = $"http://{up.Answer.GetProperty("proxy")}/apache.rocketmq.v2.MessagingService/QueryRoute";
        using var answer = await http.PostAsync(method, call, Ct);
        Assert.Equal("0", Assert.Single(answer.TrailingHeaders.GetValues("grpc-status")));

        await using var without = await LocalUp.StartAsync("--port-offset", "auto", "--proxy", "false");
        Assert.Equal(JsonValueKind.Null, without.Answer.GetProperty("proxy").ValueKind);
    }

    [Fact]
    public async Task Changed_settings_survive_a_restart_unless_the_plan_sets_them()
    {
        using var folder = new TemporaryFolder();
        await using (var up = await LocalUp.StartAsync("--data-path", folder["data"], "--port-offset", "auto"))
        {
            await up.DoneAsync("broker", "set", "broker-a", "fileReservedTime=999", "defaultTopicQueueNums=9");
            await up.DoneAsync("name-server", "set", "orderMessageEnable=true");
        }

        await using var again = await LocalUp.StartAsync("--data-path", folder["data"], "--port-offset", "auto");
        var broker = (await again.DoneAsync("broker", "config", "broker-a")).Output;
        Assert.Matches(@"fileReservedTime\s+999\b", broker);
        Assert.Matches(@"defaultTopicQueueNums\s+4\b", broker);
        Assert.Matches(@"orderMessageEnable\s+true\b", (await again.DoneAsync("name-server", "config")).Output);
        await again.StopAsync();
        Assert.Equal(
            "broker-a: defaultTopicQueueNums=9 is dropped: the cluster's plan sets defaultTopicQueueNums=4",
            (await again.Run).Errors.Trim());
    }

    [Fact]
    public async Task Taken_ports_and_wrong_settings_are_told_in_one_line()
    {
        await using var up = await LocalUp.StartAsync("--port-offset", "auto");
        var offset = int.Parse(up.NameServers.Split(':')[1], System.Globalization.CultureInfo.InvariantCulture) - 9876;
        (await ToolRun.OfAsync("up", "--port-offset", $"{offset}")).Failed(1, "port ", "--port-offset auto");
        (await ToolRun.OfAsync("up", "--topology", "big")).Failed(2, "--topology", "dledger");
        (await ToolRun.OfAsync("up", "--name-server-count", "0")).Failed(2, "--name-server-count", "1 to 9");
        (await ToolRun.OfAsync("up", "--port-offset", "-1")).Failed(2, "--port-offset");
    }
}
