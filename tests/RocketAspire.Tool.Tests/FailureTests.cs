using System.Net;
using System.Net.Sockets;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Connections;

namespace RocketAspire.Tool.Tests;

/// <summary>What goes wrong between the tool and a cluster is one line.</summary>
public sealed class FailureTests(SharedCluster cluster)
{
    [Fact]
    public async Task Nobody_listens() =>
        (await ToolRun.OfAsync("topic", "list", "-n", "127.0.0.1:1")).Failed(3, "127.0.0.1:1", "--name-servers", "rocketmq up");

    [Fact]
    public async Task A_name_server_accepts_connections_and_never_answers()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        (await ToolRun.OfAsync("topic", "list", "-n", $"{silent.LocalEndpoint}", "--timeout", "200ms")).Failed(3, "no name server answers");
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 2)]
    [InlineData(4, 1)]
    public void Silent_name_servers_share_four_seconds(int count, int secondsOfEach)
    {
        using var settings = new TemporaryFolder();
        var addresses = Enumerable.Range(1, count).Select(static port => $"127.0.0.1:{port}");
        var choice = new ConnectionChoice { NameServers = string.Join(';', addresses) };

        var options = choice.ToOptions(new() { Output = TextWriter.Null, Errors = TextWriter.Null, SettingsFolder = settings.Path });

        Assert.Equal((secondsOfEach, secondsOfEach), (options.RequestTimeout.TotalSeconds, options.ConnectTimeout.TotalSeconds));
    }

    [Fact]
    public async Task The_port_is_a_brokers()
    {
        var broker = cluster.Server.Broker.Address;
        (await ToolRun.OfAsync("topic", "list", "-n", broker)).Failed(3, "name server", "9876");
        (await ToolRun.OfAsync("topic", "show", "Any", "-n", broker)).Failed(3, "name server", "9876");
        (await ToolRun.OfAsync("message", "send", "Any", "x", "-n", broker)).Failed(3, "name server", "9876");
    }

    [Fact]
    public async Task Addresses_are_wrong()
    {
        (await ToolRun.OfAsync("topic", "list", "-n", "127.0.0.1")).Failed(2, "the port is missing", "127.0.0.1:9876");
        (await ToolRun.OfAsync("topic", "list", "-n", "127.0.0.1:9876", "-c", "x")).Failed(2, "leave one out");
        (await ToolRun.OfAsync("topic", "list", "-c", "nowhere")).Failed(4, "there is no context nowhere");
        (await ToolRun.OfAsync("topic", "list", "--timeout", "0")).Failed(2, "--timeout");
        (await ToolRun.OfAsync("topic", "list", "--trust", "/no/such.pem")).Failed(2, "/no/such.pem");
    }

    [Fact]
    public async Task A_broken_broker_leaves_a_gap_and_changes_fail()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await server.CreateTopicAsync("Half", cancellationToken: Ct);
        // The name server still tells clients of it, as it does for two minutes after a broker was killed.
        server.Brokers[1].Requests.DropAnswers(null, RequestCode.GetAllTopicConfig, RequestCode.GetBrokerConfig);
        var list = await ToolRun.OfAsync(server, "topic", "list");
        list.Failed(3, "broker-b doesn't answer");
        Assert.Contains("Half", list.Output, StringComparison.Ordinal);
        (await ToolRun.OfAsync(server, "broker", "list")).Failed(3, "broker-b");
        (await ToolRun.OfAsync(server, "topic", "update", "Half", "--permission", "r")).Failed(3, "is gone", "rocketmq broker list");
    }

    [Theory]
    [InlineData("topic", RequestCode.DeleteTopicInBroker)]
    [InlineData("group", RequestCode.DeleteSubscriptiongroup)]
    public async Task What_exists_again_after_its_deletion_is_reported_as_created_again(string kind, int request)
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await ToolRun.DoneAsync(server, kind, "create", "Back");
        // The tool can't tell this from a client that creates it again right after the answer.
        server.Broker.Requests.Refuse(ResponseCode.Success, null, request);
        (await ToolRun.OfAsync(server, kind, "delete", "Back"))
            .Failed(1, $"{kind} Back was deleted, but a client may have created it again", "still has Back");
    }

    [Fact]
    public async Task A_message_that_may_be_stored_is_not_sent_again()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("Uncertain", cancellationToken: Ct);
        server.Broker.Requests.DropAnswers();
        (await ToolRun.OfAsync(server, "message", "send", "Uncertain", "x"))
            .Failed(3, "may have stored", "rocketmq message find Uncertain");
        Assert.Single(await server.GetMessagesAsync("Uncertain", Ct));
    }
}
