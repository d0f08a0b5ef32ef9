using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

public sealed class MessageTests(SharedCluster cluster)
{
    private RocketMQTestServer Server => cluster.Server;

    [Fact]
    public async Task A_message_is_sent_found_and_shown()
    {
        await Server.CreateTopicAsync("Sent", cancellationToken: Ct);
        var id = (await ToolRun.DoneAsync(Server, "message", "send", "Sent", "{\"id\":1}", "--tag", "paid", "--key", "4711",
            "--key", "shop", "--property", "a=b=c", "-o", "json"))
            .Json.GetProperty("id").GetString()!;
        var found = (await ToolRun.DoneAsync(Server, "message", "find", "Sent", "--key", "shop", "-o", "json")).Json;
        Assert.Equal(id, Assert.Single(found.EnumerateArray()).GetProperty("id").GetString());
        var shown = (await ToolRun.DoneAsync(Server, "message", "show", id, "--topic", "Sent", "-o", "json")).Json;
        Assert.Equal("{\"id\":1}", shown.GetProperty("body").GetString());
        Assert.Equal("b=c", shown.GetProperty("properties").GetProperty("a").GetString());
        // The broker's id names its address, so that it needs no topic.
        var brokerId = shown.GetProperty("brokerId").GetString()!;
        Assert.Contains(id, (await ToolRun.DoneAsync(Server, "message", "show", brokerId)).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Messages_of_a_lite_topic_go_to_the_queue_that_a_producer_selects()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Sessions", "--kind", "lite", "--queues", "8");
        await ToolRun.DoneAsync(Server, "message", "send", "Sessions", "x", "--lite-topic", "s1", "--count", "4");
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = Server.ConnectionString, Group = "chat" }, Ct);
        var sent = await producer.SendAsync(new("Sessions", "x"u8.ToArray()) { LiteTopic = "s1" }, Ct);

        var stored = await Server.GetMessagesAsync("Sessions", Ct);
        Assert.Equal(Enumerable.Repeat<(string?, int)>(("s1", sent.Queue.QueueId), 5), stored.Select(
            static message => (message.LiteTopic, message.Queue.QueueId)));
    }

    [Fact]
    public async Task A_body_comes_from_standard_input_without_its_last_line_break()
    {
        await Server.CreateTopicAsync("Piped", cancellationToken: Ct);
        var run = await ToolRun.PipedAsync(Server, "first\nsecond\n"u8.ToArray(), "message", "send", "Piped");
        Assert.Equal(0, run.ExitCode);
        var message = Assert.Single(await Server.GetMessagesAsync("Piped", Ct));
        Assert.Equal("first\nsecond"u8.ToArray(), message.Body.ToArray());
        // In a list it stays on one line, and control characters don't reach the terminal.
        Assert.Contains("first\\nsecond", (await ToolRun.DoneAsync(Server, "message", "find", "Piped")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Search_is_by_time_tag_and_queue()
    {
        await Server.CreateTopicAsync("Searched", queues: 1, cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Searched", "red", "--tag", "red", "--count", "3");
        await ToolRun.DoneAsync(Server, "message", "send", "Searched", "blue", "--tag", "blue");
        Assert.Equal(3, (await ToolRun.DoneAsync(Server, "message", "find", "Searched", "--tag", "red", "-o", "json"))
            .Json.GetArrayLength());
        Assert.Equal(2, (await ToolRun.DoneAsync(Server, "message", "find", "Searched", "--max", "2", "-o", "json")).Json.GetArrayLength());
        Assert.Equal(4, (await ToolRun.DoneAsync(Server, "message", "find", "Searched", "--from", "1h", "-o", "json"))
            .Json.GetArrayLength());
        Assert.Equal("", (await ToolRun.DoneAsync(Server, "message", "find", "Searched", "--to", "1h")).Output);
        var at = (await ToolRun.DoneAsync(Server, "message", "find", "Searched", "--broker", "broker-a", "--queue", "0",
            "--offset", "0", "--max", "1", "-o", "json")).Json;
        Assert.Equal(0, Assert.Single(at.EnumerateArray()).GetProperty("offset").GetInt32());
    }

    [Fact]
    public async Task Tail_shows_messages_as_they_arrive_and_ends_without_an_error()
    {
        await Server.CreateTopicAsync("Followed", cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Followed", "before");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var output = new LineWatch();
        var tail = ToolRun.OfAsync(Server, host => host with { Output = output, Stop = stop.Token },
            "message", "tail", "Followed", "--since", "1h", "-o", "json");
        await output.WaitForAsync("before", Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Followed", "after");
        await output.WaitForAsync("after", Ct);
        await stop.CancelAsync();
        Assert.Equal(0, (await tail).ExitCode);
        Assert.Empty((await Server.Admin.Topics.GetConsumerGroupsAsync("Followed", Ct)));
    }

    [Fact]
    public async Task A_copy_goes_to_one_group_or_to_all()
    {
        await Server.CreateTopicAsync("Again", cancellationToken: Ct);
        var (parcels, mails) = (new List<string>(), new List<string>());
        await using var first = await ConsumeAsync("parcels", parcels);
        await using var second = await ConsumeAsync("mails", mails);
        var id = (await ToolRun.DoneAsync(Server, "message", "send", "Again", "x", "--tag", "t", "-o", "json"))
            .Json.GetProperty("id").GetString()!;
        await Server.WaitUntilConsumedAsync("Again", "parcels", cancellationToken: Ct);
        await Server.WaitUntilConsumedAsync("Again", "mails", cancellationToken: Ct);

        // Clients tell their progress some seconds later.
        await Eventually.TrueAsync("both groups' progress", async () =>
            (await ToolRun.DoneAsync(Server, "message", "resend", id, "--topic", "Again", "--dry-run", "-o", "json"))
            .Json.GetProperty("groups").EnumerateArray()
            .Select(static group => $"{group.GetProperty("group")} {group.GetProperty("stateOfTheMessage")}")
            .SequenceEqual(["mails consumed", "parcels consumed"]));
        await ToolRun.DoneAsync(Server, "message", "resend", id, "--topic", "Again", "--group", "parcels");
        await Eventually.TrueAsync("the group's copy", () => parcels.Count == 2);
        Assert.Single(mails);
        await ToolRun.DoneAsync(Server, "message", "resend", id, "--topic", "Again");
        await Eventually.TrueAsync("both copies", () => parcels.Count == 3 && mails.Count == 2);
        await ToolRun.DoneAsync(Server, "message", "deliver", id, "--topic", "Again", "--group", "mails");
        Assert.Equal(3, mails.Count);
        Assert.All(parcels.Concat(mails), static topic => Assert.Equal("Again t", topic));

        async Task<RocketMQConsumer> ConsumeAsync(string group, List<string> received) => await RocketMQConsumer.StartAsync(
            Options(group, "Again"),
            (message, _) =>
            {
                lock (received) received.Add($"{message.Topic} {message.Tag}");
                return ValueTask.FromResult(ConsumeResult.Success);
            });
    }

    [Fact]
    public async Task A_copy_has_the_uncompressed_body_the_priority_and_the_properties_of_the_application()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Urgent", "--kind", "priority");
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = Server.ConnectionString, Group = "urgent" }, Ct);
        var properties = new Dictionary<string, string> { ["__tenant"] = "north" };
        var sent = await producer.SendAsync(new RocketMQMessage("Urgent", new byte[9000]) { Priority = 5, Properties = properties }, Ct);
        await Eventually.TrueAsync("the copy", async () =>
            (await ToolRun.OfAsync(Server, "message", "resend", sent.MessageId, "--topic", "Urgent")).ExitCode == 0);
        var both = await Server.WaitForMessagesAsync("Urgent", 2, cancellationToken: Ct);
        Assert.Contains(both, static one => one.Record.Body.Length < 9000);
        Assert.All(both, static one => Assert.Equal((9000, 5, "north"), (one.Body.Length, one.Priority, one.Property("__tenant"))));
    }

    [Fact]
    public async Task A_body_that_can_not_be_uncompressed_is_not_resent()
    {
        await Server.CreateTopicAsync("Damaged", cancellationToken: Ct);
        await using var connection = new RocketMQConnection(new() { NameServers = [Server.ConnectionString] });
        var header = new SendMessageRequestHeader { ProducerGroup = "raw", Topic = "Damaged", SysFlag = MessageSysFlag.Compressed };
        var request = RemotingCommand.CreateRequest(RequestCode.SendMessageV2, header.ToExtFieldsV2(), "no zlib"u8.ToArray());
        await connection.DemandAsync(Server.Broker.Address, request, Ct);
        var stored = Assert.Single(await Server.WaitForMessagesAsync("Damaged", cancellationToken: Ct));
        (await ToolRun.OfAsync(Server, "message", "resend", stored.OffsetMessageId)).Failed(1, "no copy of message");
        Assert.Single(await Server.GetMessagesAsync("Damaged", Ct));
    }

    [Fact]
    public async Task A_dead_letter_returns_to_its_group()
    {
        await Server.CreateTopicAsync("Failing", cancellationToken: Ct);
        var works = false;
        var received = new List<string>();
        await using var consumer = await RocketMQConsumer.StartAsync(
            Options("repaired", "Failing"),
            (message, _) =>
            {
                if (!Volatile.Read(ref works)) return ValueTask.FromResult(ConsumeResult.DeadLetter);
                lock (received) received.Add($"{message.Topic} {message.Tag} {message.UserProperties["a"]}");
                return ValueTask.FromResult(ConsumeResult.Success);
            },
            cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Failing", "x", "--tag", "t", "--property", "a=b");
        await Server.WaitForDeadLettersAsync("repaired", cancellationToken: Ct);
        Volatile.Write(ref works, true);
        // Name servers hear of the new topic a moment later.
        await Eventually.TrueAsync("the dead letter's topic", async () =>
            (await ToolRun.OfAsync(Server, "message", "find", "%DLQ%repaired")).ExitCode == 0);
        var letters = (await ToolRun.DoneAsync(Server, "message", "find", "%DLQ%repaired", "-o", "json")).Json;
        var id = Assert.Single(letters.EnumerateArray()).GetProperty("id").GetString()!;
        var effect = await ToolRun.DoneAsync(Server, "message", "resend", id, "--topic", "%DLQ%repaired", "--dry-run");
        Assert.Contains("the retry queue of group repaired", effect.Output, StringComparison.Ordinal);
        await ToolRun.DoneAsync(Server, "message", "resend", id, "--topic", "%DLQ%repaired");
        await Eventually.TrueAsync("the returned message", () => received.Count == 1);
        Assert.Equal("Failing t b", received[0]);
    }

    [Fact]
    public async Task A_copy_reaches_a_popping_group_whose_retry_topic_has_a_shortened_name()
    {
        var (group, topic) = (new string('g', 200), new string('T', 100));
        await Server.CreateTopicAsync(topic, cancellationToken: Ct);
        await using var connection = new RocketMQConnection(new() { NameServers = NameServerList.Parse(Server.ConnectionString) });
        await ToolRun.DoneAsync(Server, "message", "send", topic, "x");
        var sent = Assert.Single(await Server.GetMessagesAsync(topic, Ct));
        var (id, broker) = (sent.MessageId, Server.Brokers.Single(one => one.Name == sent.Queue.BrokerName));
        var popper = new PoppingClient(connection, broker.Address, topic, group);
        await popper.JoinAsync();
        Assert.Single(await popper.PopAsync());

        await ToolRun.DoneAsync(Server, "message", "resend", id, "--topic", topic, "--group", group);

        Assert.Equal(1, Assert.Single(await popper.PopAsync()).ReconsumeTimes);
    }

    [Fact]
    public async Task A_resend_does_not_take_the_message_that_a_new_topic_has_at_the_same_offset()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var connection = new RocketMQConnection(new() { NameServers = NameServerList.Parse(server.ConnectionString) });
        await ToolRun.DoneAsync(server, "topic", "create", "Emptied", "--queues", "1");
        await ToolRun.DoneAsync(server, "message", "send", "Emptied", "old");
        var old = Assert.Single(await server.GetMessagesAsync("Emptied", Ct));
        await ToolRun.DoneAsync(server, "topic", "delete", "Emptied", "--yes");
        await ToolRun.DoneAsync(server, "topic", "create", "Emptied", "--queues", "1");
        await ToolRun.DoneAsync(server, "message", "send", "Emptied", "new");
        var popper = new PoppingClient(connection, server.Brokers[0].Address, "Emptied", "popping");
        await popper.JoinAsync();
        Assert.Single(await popper.PopAsync());

        var run = await ToolRun.OfAsync(server, "message", "resend", old.OffsetMessageId, "--topic", "Emptied", "--group", "popping");

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains("no longer has the original", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_copy_for_an_ordered_group_adds_no_dead_letter()
    {
        await Server.CreateTopicAsync("InOrder", cancellationToken: Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(Options("orderly", "InOrder") with { Orderly = true },
            static (_, _) => ValueTask.FromResult(ConsumeResult.DeadLetter), cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "InOrder", "x");
        await Server.WaitForDeadLettersAsync("orderly", cancellationToken: Ct);
        await Eventually.TrueAsync("the dead letter's route", async () => await Server.Admin.GetRouteAsync("%DLQ%orderly", Ct) is not null);
        (await ToolRun.OfAsync(Server, "message", "resend", "--all", "--group", "orderly")).Failed(1, "only through its topic");
        Assert.Single(await Server.GetDeadLettersAsync("orderly", Ct));
    }

    [Fact]
    public async Task A_dead_letter_keeps_its_id_through_its_topic_and_the_command_names_the_other_groups()
    {
        await Server.CreateTopicAsync("Shared", cancellationToken: Ct);
        await using var failing = await RocketMQConsumer.StartAsync(Options("ledger", "Shared") with { Orderly = true },
            static (_, _) => ValueTask.FromResult(ConsumeResult.DeadLetter), cancellationToken: Ct);
        await using var other = await RocketMQConsumer.StartAsync(
            Options("mailer", "Shared"), static (_, _) => ValueTask.FromResult(ConsumeResult.Success), cancellationToken: Ct);
        var sent = await Server.SendAsync(new RocketMQMessage("Shared", "x"u8.ToArray()), Ct);
        await Server.WaitForDeadLettersAsync("ledger", cancellationToken: Ct);
        await Server.WaitUntilConsumedAsync("Shared", "mailer", cancellationToken: Ct);
        await Eventually.TrueAsync("the dead letter's route", async () => await Server.Admin.GetRouteAsync("%DLQ%ledger", Ct) is not null);
        string[] resend = ["message", "resend", "--all", "--group", "ledger", "--to-topic", "-o", "json"];

        var first = (await ToolRun.DoneAsync(Server, resend)).Json;
        // The copy fails too, and its letter has the same id.
        await Server.WaitForDeadLettersAsync("ledger", 2, cancellationToken: Ct);
        await failing.DisposeAsync();
        var second = (await ToolRun.DoneAsync(Server, resend)).Json;
        var third = (await ToolRun.DoneAsync(Server, resend)).Json;

        Assert.Equal("mailer", Assert.Single(first.GetProperty("otherGroups").EnumerateArray()).GetString());
        Assert.Equal([1, 1, 0], new[] { first, second, third }.Select(static run => run.GetProperty("resent").GetInt32()));
        var stored = await Server.GetMessagesAsync("Shared", Ct);
        Assert.Equal(Enumerable.Repeat(sent.MessageId, 3), stored.Select(static message => message.MessageId));
        Assert.All(stored, static message => Assert.Empty(message.UserProperties));
    }

    [Fact]
    public async Task A_copy_for_a_deleted_group_is_refused_although_its_retry_topic_exists()
    {
        await Server.CreateTopicAsync("Orphans", cancellationToken: Ct);
        await Server.CreateTopicAsync("%RETRY%gone", cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Orphans", "x");
        var found = (await ToolRun.DoneAsync(Server, "message", "find", "Orphans", "-o", "json")).Json;
        var id = Assert.Single(found.EnumerateArray()).GetProperty("id").GetString()!;

        Assert.Equal(4, (await ToolRun.OfAsync(Server, "message", "resend", id, "--topic", "Orphans", "--group", "gone")).ExitCode);
    }

    [Fact]
    public async Task A_trace_shows_who_sent_and_consumed()
    {
        await Server.CreateTopicAsync("Traced", cancellationToken: Ct);
        SendResult sent;
        await using (var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = Server.ConnectionString, Group = "tracer", EnableMessageTrace = true }, cancellationToken: Ct))
        {
            sent = await producer.SendAsync(new RocketMQMessage("Traced", "x"u8.ToArray()), Ct);
        }
        await Eventually.TrueAsync("the trace", async () =>
            (await ToolRun.OfAsync(Server, "message", "trace", sent.MessageId)).ExitCode == 0);
        var trace = (await ToolRun.DoneAsync(Server, "message", "trace", sent.MessageId, "-o", "json")).Json;
        Assert.Equal("tracer", Assert.Single(trace.EnumerateArray()).GetProperty("group").GetString());
    }

    [Fact]
    public async Task Behind_two_dashes_a_body_may_look_like_an_option()
    {
        await Server.CreateTopicAsync("Dashes", cancellationToken: Ct);
        await ToolRun.DoneAsync(Server, "message", "send", "Dashes", "--", "--jsn");

        var message = Assert.Single(await Server.GetMessagesAsync("Dashes", Ct));
        Assert.Equal("--jsn"u8, message.Body.Span);
    }

    [Fact]
    public async Task Wrong_input_is_refused_in_one_line()
    {
        await Server.CreateTopicAsync("Checked", cancellationToken: Ct);
        (await ToolRun.OfAsync(Server, "message", "send", "Chekced", "x")).Failed(4, "did you mean Checked?");
        (await ToolRun.OfAsync(Server, "message", "send", "Checked")).Failed(2, "body");
        (await ToolRun.OfAsync(Server, "message", "send", "Checked", "--jsn")).Failed(2, "knows no '--jsn'");
        (await ToolRun.OfAsync(Server, "message", "send", "Checked", "x", "--property", "a")).Failed(2, "--property", "name=value");
        (await ToolRun.OfAsync(Server, "message", "send", "Checked", "x", "--delay", "soon")).Failed(2, "--delay", "30s");
        (await ToolRun.OfAsync(Server, "message", "find", "Checked", "--from", "yesterday")).Failed(2, "--from", "2026-01-31T12:00");
        (await ToolRun.OfAsync(Server, "message", "find", "Checked", "--offset", "1")).Failed(2, "--broker and --queue");
        // A producer's id, read as a broker's, names 192.0.2.39, which the tool must not ask.
        (await ToolRun.OfAsync(Server, "message", "show", "C00002027322B9BCD3EB6C8AB8A40001")).Failed(2, "--topic");
        (await ToolRun.OfAsync(Server, "message", "show", "C00002027322B9BCD3EB6C8AB8A40001", "--topic", "Checked"))
            .Failed(4, "message find Checked");
        (await ToolRun.OfAsync(Server, "message", "trace", "nothing")).Failed(4, "no trace");
    }

    /// <summary>It looks for its retry topic each second: brokers register that one after the other.</summary>
    private RocketMQConsumerOptions Options(string group, string topic) => new()
    {
        NameServers = Server.ConnectionString,
        Group = group,
        Subscriptions = [topic],
        RebalanceInterval = TimeSpan.FromSeconds(1),
        RouteInterval = TimeSpan.FromSeconds(1),
    };
}
