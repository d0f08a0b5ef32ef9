using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>A request without an answer makes only its own figures unknown.</summary>
public sealed class SilentBrokerTests
{
    [Theory]
    [InlineData(ApacheStub.V4_7_0)]
    [InlineData(ApacheStub.V4_9_7)]
    public async Task An_old_release_gets_only_requests_that_it_answers(int version)
    {
        await using var apache = await ApacheStub.StartAsync(version);

        var export = await RunAsync("export");
        Assert.True(export.ExitCode == 0, export.Errors);
        Assert.Contains("Orders", export.Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("broker", "show", "broker-a")).ExitCode);
        (await RunAsync("account", "list")).Failed(1, "the brokers have no accounts");
        (await RunAsync("broker", "producers")).Failed(1, "328");
        (await RunAsync("broker", "epochs", "broker-a")).Failed(1, "1007");
        Assert.Empty(apache.Ignored);

        Task<ToolRun> RunAsync(params string[] args) => ToolRun.OfAsync([.. args, "-n", apache.NameServer]);
    }

    [Fact]
    public async Task The_runtime_information_may_take_longer_than_other_requests()
    {
        await using var apache = await ApacheStub.StartAsync(ApacheStub.V5_3_3);
        var (time, usual) = (new ManualTimeProvider(), TimeSpan.FromSeconds(2));
        apache.BeforeRuntimeInfo = () =>
        {
            time.Advance(usual * 2);
            return Task.CompletedTask;
        };
        await using var connection = new RocketMQConnection(
            new() { NameServers = [apache.NameServer], RequestTimeout = usual, Time = time });
        var broker = Assert.Single(await new RocketMQAdmin(connection).Brokers.ListAsync(Ct));

        Assert.NotEmpty(await BrokerRuntime.ReadAsync(connection, broker.Address, Ct));
    }

    [Fact]
    public async Task A_broker_without_runtime_information_is_listed_with_unknown_figures()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        server.Broker.Requests.DropAnswers(null, RequestCode.GetBrokerRuntimeInfo);

        var list = await ToolRun.DoneAsync(server, "broker", "list", "-o", "json");

        Assert.Contains("runs, but its version, rates and disk usage are unknown", list.Errors, StringComparison.Ordinal);
        Assert.Equal(JsonValueKind.Null, list.Json[0].GetProperty("inPerSecond").ValueKind);
        Assert.True(list.Json[0].GetProperty("writable").GetBoolean());
    }

    [Fact]
    public async Task A_failing_topic_group_or_broker_leaves_the_other_rows()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        foreach (var name in (string[])["First", "Second"])
        {
            await ToolRun.DoneAsync(server, "topic", "create", name);
            await ToolRun.DoneAsync(server, "group", "create", name + "Readers");
            await ToolRun.DoneAsync(server, "message", "send", name, "x");
        }

        // The name server still has the route of a topic that the broker has deleted.
        server.Broker.Requests.Refuse(ResponseCode.TopicNotExist, 1, RequestCode.GetTopicStatsInfo);
        var stats = await ToolRun.DoneAsync(server, "broker", "stats", "-o", "json");
        Assert.Equal(["0", "1"], Column(stats, "today").Order(StringComparer.Ordinal));

        server.Broker.Requests.Refuse(ResponseCode.SystemError, 1, RequestCode.GetTopicStatsInfo);
        stats = await ToolRun.OfAsync(server, "broker", "stats", "-o", "json");
        stats.Failed(1, $"the figures of topic {(Column(stats, "today")[0] == "null" ? "First" : "Second")} are unknown");
        Assert.Equal(["1", "null"], Column(stats, "today").Order(StringComparer.Ordinal));

        server.Broker.Requests.Refuse(ResponseCode.SystemError, 1, RequestCode.GetConsumeStats);
        var groups = await ToolRun.OfAsync(server, "group", "list", "--filter", "Readers", "-o", "json");
        groups.Failed(1, "Readers are unknown");
        Assert.Equal(["0", "null"], Column(groups, "backlog").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_broker_that_refuses_leaves_a_gap_beside_one_that_answers()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await server.CreateTopicAsync("Half", cancellationToken: Ct);
        server.Brokers[1].Requests.Refuse(ResponseCode.SystemBusy, null, RequestCode.GetAllTopicConfig, RequestCode.GetAllProducerInfo);

        var topics = await ToolRun.OfAsync(server, "topic", "list");
        topics.Failed(3, "broker-b refuses, so its part is missing");
        Assert.Contains("Half", topics.Output, StringComparison.Ordinal);
        var producers = await ToolRun.OfAsync(
            static host => host with { IsTerminal = true }, "broker", "producers", "--broker", "broker-a", "--broker", "broker-b",
            "-n", server.ConnectionString);
        producers.Failed(3, "refuses, so its part is missing");
        Assert.DoesNotContain("no producer is connected", producers.Output, StringComparison.Ordinal);
    }

    private static List<string> Column(ToolRun run, string name) =>
        [.. run.Json.EnumerateArray().Select(row => row.GetProperty(name).GetRawText())];
}
