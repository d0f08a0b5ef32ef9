using System.Text.Json;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

public sealed class OffsetTests(SharedCluster cluster)
{
    private RocketMQTestServer Server => cluster.Server;

    [Fact]
    public async Task A_group_is_moved_and_the_effect_is_told_before_per_queue()
    {
        await ConsumeAsync("Moved", "movers", messages: 4);
        var effect = (await ToolRun.DoneAsync(Server, "offset", "reset", "movers", "Moved", "--to", "begin",
            "--dry-run", "-o", "json")).Json;
        Assert.Contains("4 messages repeated, 0 skipped", effect.GetProperty("message").GetString(), StringComparison.Ordinal);
        Assert.Equal(4, Sum(effect.GetProperty("queues"), "repeated"));
        Assert.Equal(0, await BacklogAsync("movers", "Moved"));

        await ToolRun.DoneAsync(Server, "offset", "reset", "movers", "Moved", "--to", "begin");
        Assert.Equal(4, await BacklogAsync("movers", "Moved"));
        effect = (await ToolRun.DoneAsync(Server, "offset", "reset", "movers", "Moved", "--to", "end", "--dry-run", "-o", "json")).Json;
        Assert.Equal(4, Sum(effect.GetProperty("queues"), "skipped"));
        await ToolRun.DoneAsync(Server, "offset", "reset", "movers", "Moved", "--to", "end", "--yes");
        Assert.Equal(0, await BacklogAsync("movers", "Moved"));
        await ToolRun.DoneAsync(Server, "offset", "reset", "movers", "Moved", "--to", "1h");
        Assert.Equal(4, await BacklogAsync("movers", "Moved"));
    }

    [Fact]
    public async Task One_queue_is_set_and_offsets_are_copied_to_another_group()
    {
        await ConsumeAsync("Copied", "originals", messages: 2, queues: 1);
        await ToolRun.DoneAsync(Server, "offset", "set", "originals", "Copied", "--broker", "broker-a", "--queue", "0", "--offset", "0");
        var before = (await ToolRun.DoneAsync(Server, "offset", "list", "originals", "--topic", "Copied", "-o", "json")).Json;
        await ToolRun.DoneAsync(Server, "group", "create", "copies");
        var effect = await ToolRun.DoneAsync(Server, "offset", "clone", "originals", "copies", "--topic", "Copied", "--dry-run");
        Assert.Contains("would give group copies the offsets of group originals", effect.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(Server, "offset", "clone", "originals", "copies", "--topic", "Copied", "--yes");
        var after = (await ToolRun.DoneAsync(Server, "offset", "list", "copies", "--topic", "Copied", "-o", "json")).Json;
        Assert.Equal(Offsets(before), Offsets(after));
    }

    [Fact]
    public async Task A_group_is_created_changed_shown_and_deleted()
    {
        await ToolRun.DoneAsync(Server, "group", "create", "workers", "--max-retries", "3");
        await ToolRun.DoneAsync(Server, "group", "update", "workers", "--consume", "off");
        var shown = (await ToolRun.DoneAsync(Server, "group", "show", "workers", "-o", "json")).Json;
        Assert.Equal(3, shown.GetProperty("maxRetries").GetInt32());
        Assert.False(shown.GetProperty("mayConsume").GetBoolean());
        await ToolRun.DoneAsync(Server, "group", "delete", "workers", "--dry-run");
        await ToolRun.DoneAsync(Server, "group", "delete", "workers");
        (await ToolRun.OfAsync(Server, "group", "show", "workers")).Failed(4, "there is no group workers");
    }

    [Fact]
    public async Task Connected_clients_are_shown_and_keep_their_offsets()
    {
        await Server.CreateTopicAsync("Held", cancellationToken: Ct);
        await using var consumer = await StartAsync("Held", "holders");
        await Server.WaitForConsumersAsync("holders", cancellationToken: Ct);
        var clients = (await ToolRun.DoneAsync(Server, "group", "clients", "holders", "-o", "json")).Json;
        var client = Assert.Single(clients.GetProperty("clients").EnumerateArray()).GetProperty("client").GetString()!;
        Assert.Contains("Held", (await ToolRun.DoneAsync(Server, "group", "client", "holders", client)).Output, StringComparison.Ordinal);
        (await ToolRun.OfAsync(Server, "group", "client", "holders", "nobody")).Failed(4, "rocketmq group clients holders");
        (await ToolRun.OfAsync(Server, "offset", "set", "holders", "Held", "--broker", "broker-a", "--queue", "0", "--offset", "0"))
            .Failed(1, "connected clients", "rocketmq offset reset");
    }

    [Fact]
    public async Task Wrong_input_is_refused_in_one_line()
    {
        await ConsumeAsync("Right", "right", messages: 1);
        (await ToolRun.OfAsync(Server, "offset", "reset", "right", "Right")).Failed(2, "--to");
        (await ToolRun.OfAsync(Server, "offset", "reset", "right", "Right", "--to", "start")).Failed(2, "--to", "2026-01-31T12:00");
        (await ToolRun.OfAsync(Server, "offset", "reset", "rihgt", "Right", "--to", "end")).Failed(4, "did you mean right?");
        (await ToolRun.OfAsync(Server, "offset", "list", "nobody")).Failed(4, "there is no group nobody");
        (await ToolRun.OfAsync(Server, "offset", "set", "right", "Right", "--broker", "broker-a", "--queue", "99", "--offset", "0"))
            .Failed(4, "no queue 99");
        (await ToolRun.OfAsync(Server, "group", "update", "right")).Failed(2, "nothing to change");
        (await ToolRun.OfAsync(Server, "group", "create", "right")).Failed(1, "exists");
    }

    private async Task ConsumeAsync(string topic, string group, int messages, int queues = 4)
    {
        await Server.CreateTopicAsync(topic, queues, Ct);
        await ToolRun.DoneAsync(Server, "message", "send", topic, "x", "--count", $"{messages}");
        await using var consumer = await StartAsync(topic, group);
        await Server.WaitUntilConsumedAsync(topic, group, cancellationToken: Ct);
    }

    private ValueTask<RocketMQConsumer> StartAsync(string topic, string group) => RocketMQConsumer.StartAsync(
        new RocketMQConsumerOptions
        {
            NameServers = Server.ConnectionString,
            Group = group,
            Subscriptions = [topic],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        },
        static (_, _) => ValueTask.FromResult(ConsumeResult.Success));

    private async Task<int> BacklogAsync(string group, string topic) =>
        Sum((await ToolRun.DoneAsync(Server, "offset", "list", group, "--topic", topic, "-o", "json")).Json, "backlog");

    private static int Sum(JsonElement rows, string column) => rows.EnumerateArray().Sum(row => row.GetProperty(column).GetInt32());

    private static IEnumerable<string> Offsets(JsonElement rows) =>
        rows.EnumerateArray().Select(static row => $"{row.GetProperty("broker")} {row.GetProperty("queue")} {row.GetProperty("offset")}");
}
