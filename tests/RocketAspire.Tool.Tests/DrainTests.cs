using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary><c>broker drain</c> ends with 0 only when no message would be lost with the group.</summary>
public sealed class DrainTests : TemporaryFolderCase
{
    [Fact]
    public async Task A_topic_and_a_group_that_only_the_drained_broker_has_are_refused_or_copied_with_their_first_offsets()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, AutoCreation = false }, Ct);
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a", "group create billing --max-retries 3 --broker broker-a",
            "message send Orders x", "offset set billing Orders --broker broker-a --queue 0 --offset 0");
        (await DrainAsync(server)).Failed(1, "Orders", "--copy");
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-b");
        (await DrainAsync(server)).Failed(1, "billing", "--copy");
        await RunAsync(server, "topic create Lone --queues 1 --broker broker-a");
        Assert.Equal(["broker-a", "broker-b"], await WritersAsync(server, "Orders"));

        var waiting = await DrainAsync(server, "--copy", "--output", "json");
        Assert.Equal(["backlog Orders billing 1"], Waiting(waiting));
        Assert.Contains("can change their order", waiting.Errors, StringComparison.Ordinal);
        Assert.Equal(["broker-b"], await WritersAsync(server, "Lone"));
        var billing = (await server.Admin.Groups.ListAsync(Ct)).Single(static one => one.Name == "billing");
        Assert.Equal(3, billing.Configs["broker-b"].RetryMaxTimes);
        await using var connection = Connect(server);
        var offsets = await connection
            .DemandAsync(server.Brokers[1].Address, RemotingCommand.CreateRequest(RequestCode.GetAllConsumerOffset), Ct);
        Assert.Equal(0, ConsumerOffsets.Decode(offsets.Body.Span)[("Orders", "billing")][0]);

        await RunAsync(server, "offset set billing Orders --broker broker-a --queue 0 --offset 1 --yes");
        var done = await DrainAsync(server, "--wait", "1m");
        Assert.Equal(0, done.ExitCode);
        Assert.EndsWith("publish with --drained broker-a", done.Output.TrimEnd(), StringComparison.Ordinal);
        (await ToolRun.OfAsync(server, "broker", "drain", "broker-b")).Failed(1, "only broker group");
    }

    [Fact]
    public async Task A_drained_group_stays_closed_through_restarts_and_changes_until_the_drain_is_undone()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await File.WriteAllTextAsync(Folder["t.yml"], "topics:\n  - {name: Orders, queues: 3, permission: rw}\n  - name: Later\n", Ct);
        await RunAsync(server, "topic create Orders --queues 1", "topic create Archive --queues 1 --permission r");
        Assert.Equal(0, (await DrainAsync(server, "--wait", "1m")).ExitCode);
        Assert.Equal("false", (await server.Admin.Brokers.GetConfigAsync(server.Broker.Address, Ct))["autoCreateTopicEnable"]);
        await server.Broker.StopAsync();
        await server.Broker.StartAsync(Ct);
        await RunAsync(server, "topic update Orders --permission rw --queues 2", "topic create New");
        await ToolRun.DoneAsync(server, "apply", Folder["t.yml"]);
        await ToolRun.DoneAsync(server, "diff", Folder["t.yml"]);
        Assert.DoesNotContain("RocketAspireDrained", (await ToolRun.DoneAsync(server, "export")).Output, StringComparison.Ordinal);
        foreach (var topic in (string[])["Orders", "New", "Later"]) Assert.Equal(["broker-b"], await WritersAsync(server, topic));
        (await ToolRun.OfAsync(server, "topic", "create", "Other", "--broker", "broker-a")).Failed(1, "drained", "--undo");
        (await ToolRun.OfAsync(server, "broker", "writable", "broker-a", "on")).Failed(1, "drained");

        await RunAsync(server, "broker drain broker-a --undo", "broker drain broker-a --undo", "topic create Other");
        Assert.Equal(["broker-a", "broker-b"], await WritersAsync(server, "Orders"));
        Assert.Equal(["broker-a", "broker-b"], await WritersAsync(server, "Other"));
        Assert.Empty(await WritersAsync(server, "Archive"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("5.3")]
    public async Task Each_kind_of_waiting_message_keeps_the_group_and_failed_messages_are_still_taken(string? release)
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, BehaveLike = release }, Ct);
        await using var connection = Connect(server);
        var master = server.Broker.Address;
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a", "topic create Unread --queues 1 --broker broker-a",
            "group create popping", "group create pulling", "message send Orders x", "message send Unread x",
            "message send Orders x --delay-level 18", "message send Orders x --delay 2h");
        await server.Admin.Topics
            .CreateOrUpdateAsync(new() { TopicName = "%RETRY%pulling", ReadQueueNums = 1, WriteQueueNums = 1 }, brokerNames: null, Ct);
        await connection.DemandAsync(master, RemotingCommand.CreateRequest(RequestCode.SendMessage, new()
        {
            { "producerGroup", "p" }, { "topic", "Orders" }, { "defaultTopic", TopicNames.SystemDefault }, { "defaultTopicQueueNums", 1 },
            { "queueId", 0 }, { "sysFlag", 4 }, { "bornTimestamp", 1 }, { "flag", 0 },
            { "properties", "TRAN_MSG\u0001true\u0002PGROUP\u0001p" },
        }, "x"u8.ToArray()), Ct);
        var popped = Assert.Single(await new PoppingClient(connection, master, "Orders", "popping").PopAsync());
        await DrainAsync(server, "--copy");
        Assert.Equal(["broker-b"], await WritersAsync(server, "%RETRY%pulling"));
        await new PoppingClient(connection, master, "Orders", "pulling").GiveUpAsync(popped);
        await connection.DemandAsync(master, RemotingCommand.CreateRequest(RequestCode.ConsumerSendMsgBack, new()
        {
            { "offset", popped.PhysicalOffset }, { "group", "pulling" }, { "delayLevel", 18 }, { "unitMode", false },
        }), Ct);

        string[] all =
        [
            "backlog Orders popping 1", "dead letters %DLQ%pulling pulling 1", "delayed   2", "timed   1", "transactions   1",
            "unread Unread  1",
        ];
        Assert.Equal(all, Waiting(await DrainAsync(server, "--output", "json")));
        Assert.Equal(all[2..5], Waiting(await DrainAsync(server, "--abandon", "Unread", "--abandon", "popping", "--abandon", "pulling",
            "--output", "json")));
    }

    [Fact]
    public async Task A_subscribed_group_without_offsets_keeps_the_group_until_it_is_named()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a", "group create billing", "message send Orders x",
            "offset set billing Orders --broker broker-a --queue 0 --offset 1 --yes");
        var options = new RocketMQConsumerOptions
        {
            NameServers = server.ConnectionString,
            Group = "caches",
            Subscriptions = [TopicSubscription.Tags("Orders")],
            MessageModel = MessageModel.Broadcasting,
            OffsetFile = Folder["offsets.json"],
        };
        await using var consumer = await RocketMQConsumer.StartAsync(options, static (_, _) => new(ConsumeResult.Success), Ct);
        await Eventually.TrueAsync("the subscription", async () =>
            (await server.Admin.Topics.GetConsumerGroupsAsync("Orders", Ct)).Contains("caches"));

        Assert.Equal(["unread Orders caches 1"], Waiting(await DrainAsync(server, "--copy", "--output", "json")));
        Assert.Equal(0, (await DrainAsync(server, "--abandon", "caches", "--wait", "1m")).ExitCode);
    }

    [Fact]
    public async Task A_group_that_vanishes_while_it_is_watched_is_not_done()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a", "message send Orders x");
        var errors = new LineTrigger("watching until", server.Broker.StopAsync);
        string[] line = ["broker", "drain", "broker-a", "--copy", "--quiet", "30ms", "-n", server.ConnectionString];

        var run = await ToolRun.OfAsync(host => host with { Errors = errors }, line);

        Assert.True(errors.HasFired);
        Assert.Equal(3, run.ExitCode);
    }

    [Fact]
    public async Task A_read_only_topic_and_a_paused_group_without_offsets_are_copied_once_with_their_settings()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        var archive = new TopicConfig { TopicName = "Archive", ReadQueueNums = 2, WriteQueueNums = 2, Perm = PermName.Read };
        await server.Admin.Topics.CreateOrUpdateAsync(archive, ["broker-a"], Ct);
        await server.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "paused", ConsumeEnable = false }, ["broker-a"], Ct);

        for (var run = 0; run < 2; run++) Assert.Equal(0, (await DrainAsync(server, "--copy", "--wait", "1m")).ExitCode);

        var topic = (await server.Admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Archive").Configs["broker-b"];
        Assert.Equal((2, PermName.Read), (topic.ReadQueueNums, topic.Perm));
        var group = (await server.Admin.Groups.ListAsync(Ct)).Single(static one => one.Name == "paused").Configs["broker-b"];
        Assert.False(group.ConsumeEnable);
    }

    [Fact]
    public async Task A_topic_that_loses_its_other_group_during_the_drain_is_copied()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2, AutoCreation = false }, Ct);
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a", "group create billing", "message send Orders x",
            "offset set billing Orders --broker broker-a --queue 0 --offset 0", "topic create Lone --queues 1");
        var draining = DrainAsync(server, "--copy", "--wait", "1m");
        await Eventually.TrueAsync("the closed topic", async () => await WritersAsync(server, "Lone") is ["broker-b"]);

        await using var connection = Connect(server);
        var deletion = RemotingCommand.CreateRequest(RequestCode.DeleteTopicInBroker, new() { { "topic", "Lone" } });
        await connection.DemandAsync(server.Brokers[1].Address, deletion, Ct);

        await Eventually.TrueAsync("the copy", async () =>
            (await server.Admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Lone").Configs.ContainsKey("broker-b"));
        await RunAsync(server, "offset set billing Orders --broker broker-a --queue 0 --offset 1 --yes");
        Assert.Equal(0, (await draining).ExitCode);
    }

    [Fact]
    public async Task A_message_that_no_queue_has_yet_keeps_the_group_and_is_no_reason_to_call_it_unreachable()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a");
        Assert.Equal(0, (await DrainAsync(server, "--copy", "--wait", "1m")).ExitCode);

        // The broker appends the message, and can't flush it. So the message stays between the log and its queue.
        server.Broker.Disk.IsBroken = true;
        await using var connection = Connect(server);
        var send = RemotingCommand.CreateRequest(RequestCode.SendMessage, new()
        {
            { "producerGroup", "p" }, { "topic", "Orders" }, { "defaultTopic", TopicNames.SystemDefault }, { "defaultTopicQueueNums", 1 },
            { "queueId", 0 }, { "sysFlag", 0 }, { "bornTimestamp", 1 }, { "flag", 0 },
        }, "x"u8.ToArray());
        await Assert.ThrowsAnyAsync<RocketMQException>(async () => await connection.DemandAsync(server.Broker.Address, send, Ct));

        Assert.Equal(["arriving   "], Waiting(await DrainAsync(server, "--output", "json")));
    }

    [Fact]
    public async Task A_producer_with_an_old_route_keeps_the_group_although_its_messages_are_abandoned()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { Masters = 2 }, Ct);
        await RunAsync(server, "topic create Orders --queues 1 --broker broker-a");
        await server.SendAsync(new("Orders", "x"u8.ToArray()), Ct);
        var draining = ToolRun.OfAsync(server, "broker", "drain", "broker-a", "--copy", "--quiet", "2s", "--abandon", "Orders");
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!draining.IsCompleted && await pace.WaitForNextTickAsync(Ct)) await server.SendAsync(new("Orders", "x"u8.ToArray()), Ct);
        Assert.Equal(1, (await draining).ExitCode);
        Assert.Contains("still arrive", (await draining).Output, StringComparison.Ordinal);
    }

    private static RocketMQConnection Connect(RocketMQTestServer server) =>
        new(new() { NameServers = NameServerList.Parse(server.ConnectionString), RequestTimeout = Eventually.Limit });

    private static Task<ToolRun> DrainAsync(RocketMQTestServer server, params string[] args) =>
        ToolRun.OfAsync(server, ["broker", "drain", "broker-a", "--quiet", "30ms", .. args]);

    private static async Task RunAsync(RocketMQTestServer server, params string[] lines)
    {
        foreach (var line in lines) await ToolRun.DoneAsync(server, line.Split(' '));
    }

    private static string[] Waiting(ToolRun run)
    {
        Assert.True(run.ExitCode == 1, run.Output + run.Errors);
        return [.. run.Json.GetProperty("waiting").EnumerateArray()
            .Select(static row => string.Join(' ', row.EnumerateObject().Take(4).Select(static cell => cell.Value.ToString())))
            .Order(StringComparer.Ordinal)];
    }

    private static async Task<string[]> WritersAsync(RocketMQTestServer server, string topic) =>
        [.. (await server.Admin.GetRouteAsync(topic, Ct))!.QueueDatas
            .Where(static one => (one.Perm & PermName.Write) != 0 && one.WriteQueueNums > 0).Select(static one => one.BrokerName)
            .Order(StringComparer.Ordinal)];
}
