using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Laws;

public sealed partial class MoveLaws(TwoClusters clusters) : IClassFixture<TwoClusters>
{
    private const string Trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private RocketMQTestServer Server => clusters.Server;

    [Theory]
    [InlineData(1)]
    public async Task An_interrupted_copy_of_a_grown_topic_delivers_each_chosen_message_once_and_each_key_in_order(int seed)
    {
        var (random, from) = (new Random(seed), $"Copy{seed}");
        var chosen = await FillAsync(random, from);
        await ToolRun.DoneAsync(
            Server, "topic", "create", from + "-to", "--queues", "3", "--cluster", seed % 2 == 0 ? TwoClusters.Payments : clusters.Shop);

        await UntilDoneAsync(random, from + "-to", static () => Task.FromResult<byte[]>([]),
            "message", "copy", from, "--to-topic", from + "-to", "--tag", "chosen");

        await AssertMovedAsync(chosen, from + "-to");
    }

    [Theory]
    [InlineData(1)]
    public async Task An_interrupted_import_continues_with_a_new_export_of_a_source_that_grows(int seed)
    {
        var (random, from, next) = (new Random(seed), $"Pipe{seed}", 1000);
        var chosen = await FillAsync(random, from);
        await clusters.ShopAsync("topic", "create", from + "-to", "--queues", "5");

        await UntilDoneAsync(random, from + "-to", async () =>
        {
            chosen.AddRange(await SendAsync(random, from, next += 6, 6));
            return Encoding.UTF8.GetBytes((await ToolRun.PipedAsync(Server, [], "message", "export", from, "--tag", "chosen")).Output);
        }, "message", "import", from + "-to");

        await AssertMovedAsync(chosen, from + "-to");
    }

    [Theory]
    [InlineData(1)]
    public async Task Single_interrupted_and_repeated_resends_deliver_each_dead_letter_once(int seed)
    {
        var (random, topic, group) = (new Random(seed), $"Resent{seed}", $"resent{seed}");
        await clusters.ShopAsync("group", "create", group);
        await clusters.ShopAsync("topic", "create", topic);
        await clusters.ShopAsync("topic", "create", "%DLQ%" + group, "--queues", "1");
        await using var connection = new RocketMQConnection(new() { NameServers = [Server.ConnectionString] });
        List<(string Id, string Topic)> letters = [];
        for (var i = 0; i < 30; i++)
        {
            // The topic of some letters is gone at first.
            var origin = i > 0 && random.Next(6) == 0 ? topic + "-late" : topic;
            var letter = new RocketMQMessage("%DLQ%" + group, Encoding.UTF8.GetBytes($"{i}"))
            {
                ShardingKey = $"{origin}{i % 3}",
                Properties = new Dictionary<string, string> { [MessageProperties.RetryTopic] = origin, ["traceparent"] = Trace },
            };
            var broker = Server.Brokers[random.Next(2)];
            var sent = await new MessageSender(connection).SendAsync(broker.Address, new(letter.Topic, broker.Name, 0), letter, Ct);
            // Only the clocks of two brokers order their messages.
            await Task.Delay(2, Ct);
            letters.Add((sent.MessageId, origin));
        }

        await Eventually.TrueAsync("the letters", async () => (await clusters.ReadAsync("%DLQ%" + group)).Count == 30);
        var single = letters.FindAll(one => one.Topic == topic)[random.Next(10)].Id;
        await clusters.ShopAsync("message", "resend", single, "--topic", "%DLQ%" + group, "--to-topic");
        string[] all = ["message", "resend", "--all", "--group", group, "--to-topic", "--cluster", clusters.Shop];
        await UntilDoneAsync(random, topic, static () => Task.FromResult<byte[]>([]), all);
        await clusters.ShopAsync("topic", "create", topic + "-late");
        await ToolRun.DoneAsync(Server, all);

        Assert.Contains("would resend 0 dead", (await ToolRun.DoneAsync(Server, [.. all, "--dry-run"])).Output, StringComparison.Ordinal);
        await Eventually.TrueAsync("the copies", async () => (await CopiesAsync()).Count >= 30);
        var copies = await CopiesAsync();
        Assert.Equal(Enumerable.Range(0, 30), copies.Select(NumberOf).Order());
        Assert.All(copies, static copy => Assert.Equal(Trace, copy.Property("traceparent")));
        Assert.All(copies.Where(copy => letters[NumberOf(copy)].Id != single).GroupBy(static one => one.ShardingKey, NumberOf),
            static key => Assert.Equal(key.Order(), key));

        async Task<List<RocketMQReceivedMessage>> CopiesAsync() =>
            [.. await clusters.ReadAsync(topic), .. await clusters.ReadAsync(topic + "-late")];
    }

    [Fact]
    public async Task A_position_refuses_a_topic_that_was_created_again_and_a_fingerprint_another_input()
    {
        var random = new Random(1);
        await FillAsync(random, "Again");
        var lines = 0;
        using var stop = new CancellationTokenSource();
        var stopped = await ToolRun.OfAsync(
            host => host with { Stop = stop.Token, IsOutputClosed = () => ++lines == 60 && Interrupt(stop) },
            "message", "export", "Again", "--rate", "100000", "-n", Server.ConnectionString);
        Assert.Equal(130, stopped.ExitCode);
        await clusters.ShopAsync("topic", "delete", "Again", "--yes");
        await FillAsync(random, "Again");

        (await ToolRun.OfAsync(Server, ["message", "export", "Again", .. AdviceOf(stopped)])).Failed(2, "other messages than before");
        var input = "{\"body\":\"a\"}{\"body\":\"b\"}"u8.ToArray();
        (await ToolRun.PipedAsync(Server, input, "message", "import", "Again", "--skip", "1", "--fingerprint", "0"))
            .Failed(2, "other messages");
    }

    [Fact]
    public async Task An_interrupted_export_into_a_pipe_offers_no_position()
    {
        await FillAsync(new(1), "Piped");
        using var stop = new CancellationTokenSource();
        var run = await ToolRun.OfAsync(
            host => host with { Stop = stop.Token, IsOutputPipe = true, IsOutputClosed = () => Interrupt(stop) },
            "message", "export", "Piped", "--rate", "100", "-n", Server.ConnectionString);
        run.Failed(130, "--skip");
        Assert.DoesNotContain("--continue", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Messages_without_a_key_keep_their_queue_and_a_lite_topic_stays_together()
    {
        foreach (var topic in (string[])["Rows", "Rows2"]) await clusters.ShopAsync("topic", "create", topic, "--queues", "8");
        await clusters.ShopAsync("message", "send", "Rows", "x", "--count", "32");
        await clusters.ShopAsync("topic", "create", "Chat", "--kind", "lite");
        var chat = string.Concat(
            Enumerable.Range(0, 100).Select(static i => $$"""{"body":"{{i}}","properties":{"{{MessageProperties.LiteTopic}}":"a"} }"""));

        await clusters.ShopAsync("message", "copy", "Rows", "--to-topic", "Rows2");
        Assert.Equal("", (await ToolRun.PipedAsync(Server, Encoding.UTF8.GetBytes(chat), "message", "import", "Chat")).Errors);

        await Eventually.TrueAsync(
            "the copies", async () => (await clusters.ReadAsync("Rows2")).Count + (await clusters.ReadAsync("Chat")).Count == 132);
        Assert.Equal(await PlacesAsync("Rows"), await PlacesAsync("Rows2"));
        Assert.Single((await PlacesAsync("Chat")).DistinctBy(static one => one.Queue));

        async Task<IEnumerable<(string Id, string Queue)>> PlacesAsync(string topic) => (await clusters.ReadWithBrokersAsync(topic))
            .Select(static one => (one.Message.MessageId, $"{one.Broker} {one.Message.Queue.QueueId}"));
    }

    [Fact]
    public async Task A_message_that_a_broker_refuses_is_named_and_an_empty_body_stops_nothing()
    {
        await clusters.ShopAsync("topic", "create", "Odd");
        var tooLong = $$$"""{"body":"3","properties":{"a":"{{{new string('x', 32_500)}}}"}}""";
        var input = Encoding.UTF8.GetBytes($$"""{"body":"1"} {"body":""} {{tooLong}} {"body":"4"}""");
        var run = await ToolRun.PipedAsync(Server, input, "message", "import", "Odd", "-o", "json");
        var (stored, leftOut) = (run.Json.GetProperty("messages").GetInt32(), run.Json.GetProperty("leftOut").GetInt32());
        Assert.Equal((4, leftOut), (stored + leftOut, Regex.Count(run.Errors, "message [23] of the input is left out")));
        await Eventually.TrueAsync("the others", async () => (await clusters.ReadAsync("Odd")).Count == stored);
    }

    [Fact]
    public async Task A_copy_between_the_clusters_needs_their_names_and_an_import_tells_where_its_pipe_ended()
    {
        await clusters.ShopAsync("topic", "create", "Both");
        await ToolRun.DoneAsync(Server, "topic", "create", "Both", "--cluster", TwoClusters.Payments);
        var input = """{"body":"1"} {"body":"2"}"""u8.ToArray();
        (await ToolRun.PipedAsync(Server, input, "message", "import", "Both")).Failed(2, "--cluster");
        var import = await ToolRun.PipedAsync(Server, input, "message", "import", "Both", "--cluster", clusters.Shop);
        Assert.Equal(["--skip", "2", "--fingerprint"], AdviceOf(import with { Errors = import.Output })[..3]);
        await Eventually.TrueAsync("the import", async () => (await clusters.ReadAsync("Both")).Count == 2);

        await clusters.ShopAsync("message", "copy", "Both", "--to-cluster", TwoClusters.Payments);

        await Eventually.TrueAsync(
            "the copies", async () => (await clusters.ReadWithBrokersAsync("Both")).Count(static one => one.Broker == "payments-a") == 2);
        (await ToolRun.OfAsync(Server, "controller", "elect", "payments-a", "1", "--cluster", clusters.Shop))
            .Failed(4, "no broker payments-a");
    }

    [Fact]
    public async Task An_export_names_its_brokers_and_can_demand_one()
    {
        await clusters.ShopAsync("topic", "create", "Half", "--broker", "broker-a");
        Assert.EndsWith(
            "from broker-a", (await clusters.ShopAsync("message", "export", "Half")).Errors.TrimEnd(), StringComparison.Ordinal);
        (await ToolRun.OfAsync(Server, "message", "export", "Half", "--expect", "broker-b")).Failed(3, "broker-b");
        (await ToolRun.OfAsync(Server, "message", "export", "Half", "--from", "2026-01-31", "--to", "2026-01-31"))
            .Failed(2, "--to 2026-02-01");
    }

    /// <summary>Interrupts a command from its check of the output, which stays open. CancelAsync would let the command run on.</summary>
    private static bool Interrupt(CancellationTokenSource stop)
    {
        stop.Cancel();
        return false;
    }

    private static int NumberOf(RocketMQReceivedMessage message) =>
        int.Parse(Encoding.UTF8.GetString(message.Body.Span).Split(' ')[0], null);

    private static string[] AdviceOf(ToolRun run) =>
        [.. Advice().Matches(run.Errors).SelectMany(static match => match.Value.Split(' '))];

    [GeneratedRegex(@"--(continue|skip|fingerprint|target-queues) [^\s,]+")]
    private static partial Regex Advice();

    /// <summary>Interrupts the command three times while its target fills, and follows its advice.</summary>
    private async Task UntilDoneAsync(Random random, string target, Func<Task<byte[]>> input, params string[] args)
    {
        string[] advice = [];
        for (var round = 0; ; round++)
        {
            var (bytes, goal) = (await input(), (await clusters.ReadAsync(target)).Count + random.Next(12));
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
            var running = ToolRun.OfAsync(
                host =>
                    host with { Stop = stop.Token, IsInputRedirected = true, OpenStreams = () => (new MemoryStream(bytes), Stream.Null) },
                [.. args, .. advice, "--rate", round < 3 ? "100" : "100000", "-n", Server.ConnectionString]);
            if (round < 3)
            {
                await Eventually.TrueAsync("progress", async () => running.IsCompleted || (await clusters.ReadAsync(target)).Count >= goal);
                await stop.CancelAsync();
            }

            var run = await running;
            if (run.ExitCode != 130)
            {
                Assert.True(run.ExitCode == 0 || run.Errors.Contains("-late", StringComparison.Ordinal), run.Errors);
                return;
            }

            if (AdviceOf(run) is [_, ..] next) advice = next;
        }
    }

    private async Task AssertMovedAsync(List<int> chosen, string topic)
    {
        await Eventually.TrueAsync("all copies", async () => (await clusters.ReadAsync(topic)).Count >= chosen.Count);
        var moved = await clusters.ReadAsync(topic);
        Assert.Equal(chosen.Order(), moved.Select(NumberOf).Order());
        Assert.All(moved.GroupBy(static one => one.ShardingKey, NumberOf), static key => Assert.Equal(key.Order(), key));
        Assert.All(moved, static one => Assert.Equal(one.Body.Length > 4096, one.Record.Body.Length < one.Body.Length));
    }

    /// <summary>Returns the numbers of the chosen messages. The topic grows in between, so keys change their queues.</summary>
    private async Task<List<int>> FillAsync(Random random, string topic)
    {
        await clusters.ShopAsync("topic", "create", topic, "--queues", "2");
        var chosen = await SendAsync(random, topic, 0, 60);
        await clusters.ShopAsync("topic", "update", topic, "--queues", $"{random.Next(3, 8)}");
        // Only the clocks of two brokers order their messages.
        await Task.Delay(5, Ct);
        return [.. chosen, .. await SendAsync(random, topic, 60, 60)];
    }

    /// <summary>Some bodies fit the brokers only when they are compressed, and the others together exceed a request.</summary>
    private async Task<List<int>> SendAsync(Random random, string topic, int first, int count)
    {
        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = Server.ConnectionString, Group = "shop" }, cancellationToken: Ct);
        List<int> chosen = [];
        for (var number = first; number < first + count; number++)
        {
            var body = Encoding.UTF8.GetBytes($"{number} ".PadRight(random.Next(10) == 0 ? 100_000 : 4000, 'x'));
            if (random.Next(4) > 0) chosen.Add(number);
            await producer.SendAsync(new RocketMQMessage(
                topic, body)
            { Tag = chosen.Contains(number) ? "chosen" : "other", ShardingKey = $"k{random.Next(7)}" }, Ct);
        }

        await Eventually.TrueAsync(
            "the source", async () => (await clusters.ReadAsync(topic)).Count(one => NumberOf(one) >= first) == count);
        return chosen;
    }
}
