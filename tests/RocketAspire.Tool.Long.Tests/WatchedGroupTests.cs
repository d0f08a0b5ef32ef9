using RocketAspire.Client;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary><c>group why</c> watches a group in trouble for some seconds.</summary>
public sealed class WatchedGroupTests(SharedCluster cluster)
{
    [Fact]
    public async Task A_backlog_is_explained_with_its_queues_and_advice()
    {
        var server = cluster.Server;
        await ToolRun.DoneAsync(server, "topic", "create", "Unread", "--queues", "1", "--broker", "broker-a");
        await ToolRun.DoneAsync(server, "group", "create", "absent");
        var idle = (await ToolRun.DoneAsync(server, "group", "why", "absent", "-o", "json")).Json;
        Assert.Equal(("idle", false), (idle.GetProperty("state").GetString(), idle.GetProperty("inTrouble").GetBoolean()));

        await ToolRun.DoneAsync(server, "message", "send", "Unread", "hello");
        await ToolRun.DoneAsync(server, "offset", "set", "absent", "Unread", "--broker", "broker-a", "--queue", "0", "--offset", "0");
        var why = (await ToolRun.DoneAsync(server, "group", "why", "absent", "--watch", "5", "-o", "json")).Json;

        Assert.Equal("no client of the group is connected", why.GetProperty("message").GetString());
        Assert.Equal(("stopped", true), (why.GetProperty("state").GetString(), why.GetProperty("inTrouble").GetBoolean()));
        Assert.Contains("start the group's application", why.GetProperty("advice").GetString(), StringComparison.Ordinal);
        Assert.InRange(why.GetProperty("delaySeconds").GetInt64(), 4, long.MaxValue);
        Assert.Equal(1, Assert.Single(why.GetProperty("queues").EnumerateArray()).GetProperty("backlog").GetInt64());
    }

    [Fact]
    public async Task A_group_whose_handler_always_fails_is_in_trouble_without_a_backlog()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await server.CreateTopicAsync("Failing", cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(
            new() { NameServers = server.ConnectionString, Group = "failing", Subscriptions = ["Failing"] },
            static (_, _) => throw new InvalidOperationException("no database"), cancellationToken: Ct);
        await server.WaitForConsumersAsync("failing", cancellationToken: Ct);
        await ToolRun.DoneAsync(server, "message", "send", "Failing", "x", "--count", "5");
        await Eventually.TrueAsync("five failures", async () => (await server.Admin.Groups.GetProgressAsync("failing", "Failing", Ct))
            .Queues.Where(static one => one.Key.Topic == "Failing").Sum(static one => one.Value.ConsumerOffset) >= 5);

        var why = (await ToolRun.DoneAsync(server, "group", "why", "failing", "--watch", "5", "-o", "json")).Json;

        Assert.Equal(("failing", true), (why.GetProperty("state").GetString(), why.GetProperty("inTrouble").GetBoolean()));
    }
}
