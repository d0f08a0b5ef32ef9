using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using RocketAspire.Client;
using RocketAspire.Testing;
using RocketAspire.Tool.Moving;

namespace RocketAspire.Tool.Tests;

public sealed class MoveTests(SharedCluster cluster)
{
    private RocketMQTestServer Server => cluster.Server;

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Exported_messages_return_with_bodies_properties_and_order(string saved)
    {
        var (from, to) = await TopicsAsync("Round-" + saved);
        byte[][] bodies =
            [[0xFF, 0, 10], "上海\r\n"u8.ToArray(), new byte[300_000], "data:;base64,AA=="u8.ToArray(), "\uFEFF\u001b"u8.ToArray()];
        for (var i = 0; i < 15; i++)
        {
            await Server.SendAsync(new(from, bodies[i % 5])
            {
                Tag = "t",
                Keys = ["a", $"k{i}"],
                Flag = i,
                ShardingKey = $"s{i % 3}",
                Properties =
                    new Dictionary<string, string> { ["城"] = "市" },
            }, Ct);
        }

        var text = (await ToolRun.PipedAsync(Server, [], "message", "export", from)).Output;
        var encoding = Encoding.GetEncoding(saved);
        var run = await ToolRun.PipedAsync(Server, [.. encoding.GetPreamble(), .. encoding.GetBytes(text.ReplaceLineEndings("\r\n"))],
            "message", "import", to);
        Assert.Equal((0, ""), (run.ExitCode, run.Errors));
        Assert.Equal(await DescribeAsync(Server, from), await DescribeAsync(Server, to));
    }

    [Fact]
    public async Task An_export_selects_by_time_key_tag_and_filter()
    {
        var (topic, _) = await TopicsAsync("Selected");
        string[] tags = ["red", "blue", "green"];
        for (var i = 0; i < 3; i++)
            await ToolRun.DoneAsync(Server, "message", "send", topic, "x", "--tag", tags[i], "--key", $"k{i}", "--property", $"n={i}");
        (int, string, string)[] selections =
            [(2, "--tag", "red||blue"), (1, "--key", "k2"), (2, "--filter", "n >= 1"), (0, "--to", "1h"), (3, "--from", "1h")];
        foreach (var (count, option, value) in selections)
        {
            var run = await ToolRun.PipedAsync(Server, [], "message", "export", topic, option, value);
            Assert.Equal((option, 0, count), (option, run.ExitCode, run.Output.Count(static letter => letter == '\n')));
        }
    }

    [Theory]
    [InlineData("""
        [
        {"messageId":"A1","tags":"t","keys":["k"],"properties":{"a":"b","DELAY":"3"},"bodyEncoding":"utf-8","body":"=1\n\"2\""}
        ]
        """)]
    [InlineData("\uFEFFmessageId,properties,bodyBytes,bodyEncoding,body\r\n"
        + "\"A1\",\"{\"\"UNIQ_KEY\"\":\"\"A1\"\",\"\"TAGS\"\":\"\"t\"\",\"\"KEYS\"\":\"\"k\"\",\"\"a\"\":\"\"b\"\"}\","
        + "\"6\",\"utf-8\",\"'=1\n\"\"2\"\"\"\r\n")]
    public async Task The_consoles_exports_are_read(string file)
    {
        var (topic, _) = await TopicsAsync($"Console{file.Length}");
        Assert.Equal("", (await ToolRun.PipedAsync(Server, Encoding.UTF8.GetBytes(file), "message", "import", topic)).Errors);
        var message = Assert.Single(await Server.GetMessagesAsync(topic, Ct));
        Assert.Equal(("A1", "t", "k", "b", "=1\n\"2\""),
            (message.MessageId, message.Tag, message.Keys.Single(), message.Property("a"), Encoding.UTF8.GetString(message.Body.Span)));
    }

    [Theory]
    [InlineData("{\"tags\":\"t\"}", "message 3 of the input is wrong: it has no body")]
    [InlineData("{\"body\":\"*\",\"bodyEncoding\":\"base64\"}", "no base64")]
    [InlineData("{\"body\":\"x\",\"key\":\"k\"}", "its field key is unknown")]
    [InlineData("{\"body\":\"x\",\"body\":\"y\"}", "its body is repeated")]
    [InlineData("{\"body\":{}}", "line 3")]
    [InlineData("{\"body\":\"cut", "line 3")]
    public async Task A_wrong_line_stops_the_import_where_it_can_continue(string wrong, string text)
    {
        var (topic, _) = await TopicsAsync($"Wrong{wrong.Length}-{text.Length}");
        const string Good = "{\"body\":\"x\"}\n";
        var input = Encoding.UTF8.GetBytes(Good + Good + wrong + "\n" + Good);
        (await ToolRun.PipedAsync(Server, input, "message", "import", topic, "--dry-run")).Failed(2, text);
        var run = await ToolRun.PipedAsync(Server, input, "message", "import", topic);
        var stored = (await Server.GetMessagesAsync(topic, Ct)).Count;
        run.Failed(stored == 0 ? 2 : 1, text, $"{stored} messages are stored", stored == 0 ? "repeat the command" : $"--skip {stored}");
        var mended = Encoding.UTF8.GetBytes(Good + Good + Good + Good);
        Assert.Equal(0, (await ToolRun.PipedAsync(Server, mended, "message", "import", topic, "--skip", $"{stored}")).ExitCode);
        Assert.Equal(4, (await Server.GetMessagesAsync(topic, Ct)).Count);
    }

    [Fact]
    public async Task An_interrupted_copy_continues_without_loss_or_repetition()
    {
        await using var target = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var (topic, _) = await TopicsAsync("Interrupted");
        await target.CreateTopicAsync(topic, 3, Ct);
        await ToolRun.DoneAsync(Server, "message", "send", topic, "x", "--count", "400");
        string[] copy = ["message", "copy", topic, "-n", Server.ConnectionString, "--to-name-servers", target.ConnectionString];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var slow = ToolRun.OfAsync(host => host with { Stop = stop.Token }, [.. copy, "--rate", "20"]);
        await target.WaitForMessagesAsync(topic, 3, cancellationToken: Ct);
        await stop.CancelAsync();
        var stopped = await slow;
        Assert.Equal(130, stopped.ExitCode);
        var position = Regex.Match(stopped.Errors, @"--continue (\S+)").Groups[1].Value;
        (await ToolRun.OfAsync(Server, "message", "export", topic + "-to", "--continue", position)).Failed(2, "another topic");
        var rest = await ToolRun.OfAsync([.. copy, "--continue", position]);
        Assert.Equal(0, rest.ExitCode);
        Assert.Equal((await DescribeAsync(Server, topic)).Order(), (await DescribeAsync(target, topic)).Order());
    }

    [Fact]
    public async Task A_message_that_no_broker_takes_is_named_and_blocks_no_other()
    {
        var (topic, _) = await TopicsAsync("Oversized");
        var body = Convert.ToBase64String(System.Security.Cryptography.RandomNumberGenerator.GetBytes(5_000_000));
        var input = Encoding.UTF8.GetBytes($$"""{"messageId":"BIG","bodyEncoding":"base64","body":"{{body}}"} {"body":"x"}""");
        (await ToolRun.PipedAsync(Server, input, "message", "import", topic, "--dry-run")).Failed(1, "message BIG is left out");
        (await ToolRun.PipedAsync(Server, input, "message", "import", topic, "--target-queues", "12")).Failed(3, "8 writable queues");
        (await ToolRun.PipedAsync(Server, input, "message", "import", topic)).Failed(1, "message BIG is left out");
        Assert.Single(await Server.GetMessagesAsync(topic, Ct));
    }

    [Fact]
    public async Task A_target_that_stops_storing_ends_an_import_with_its_position()
    {
        await using var target = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await target.CreateTopicAsync("Lost", cancellationToken: Ct);
        var input = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 200).Select(static i => $"{{\"body\":\"{i}\"}}\n")));
        var import = ToolRun.PipedAsync(target, input, "message", "import", "Lost", "--rate", "20");
        await target.WaitForMessagesAsync("Lost", 3, cancellationToken: Ct);
        target.Broker.Requests.Refuse(ResponseCode.NoPermission);
        var failed = await import;
        Assert.NotEqual(0, failed.ExitCode);
        target.Broker.Requests.Heal();
        var skip = Regex.Match(failed.Errors, @"--skip (\d+)").Groups[1].Value;
        Assert.Equal(0, (await ToolRun.PipedAsync(target, input, "message", "import", "Lost", "--skip", skip)).ExitCode);
        Assert.Equal(200, (await target.GetMessagesAsync("Lost", Ct)).DistinctBy(static one => Encoding.UTF8.GetString(one.Body.Span))
            .Count());
    }

    [Fact]
    public async Task The_wait_for_an_absent_broker_ends_with_its_failure()
    {
        var options = new RocketMQClientOptions { NameServers = ["127.0.0.1:1"], RequestTimeout = TimeSpan.FromMilliseconds(50) };
        await using var connection = new RocketMQConnection(options);
        var absent = new RemotingConnectException("127.0.0.1:1", "refused");
        Assert.Same(absent, await Record.ExceptionAsync(() => Outages.OutlastAsync(connection, _ => Task.FromException<int>(absent), Ct)));
    }

    [Fact]
    public async Task A_copy_keeps_the_priority_which_is_the_queue()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Ranked", "--kind", "priority");
        await ToolRun.DoneAsync(Server, "topic", "create", "Ranked2", "--kind", "priority");
        await ToolRun.DoneAsync(Server, "message", "send", "Ranked", "x", "--priority", "5", "--count", "4");
        await ToolRun.DoneAsync(Server, "message", "copy", "Ranked", "--to-topic", "Ranked2");
        Assert.Equal([5, 5, 5, 5], (await Server.GetMessagesAsync("Ranked2", Ct)).Select(static one => one.Queue.QueueId));
    }

    [Fact]
    public async Task An_export_whose_reader_has_ended_is_no_success()
    {
        var (topic, _) = await TopicsAsync("NoReader");
        await ToolRun.DoneAsync(Server, "message", "send", topic, "x");
        (await ToolRun.OfAsync(static host => host with { IsOutputClosed = static () => true }, "message", "export", topic, "-n",
            Server.ConnectionString))
            .Failed(1, "incomplete");
        var tail = await ToolRun.OfAsync(static host => host with { IsOutputClosed = static () => true }, "message", "tail", topic, "-n",
            Server.ConnectionString);
        Assert.Equal(0, tail.ExitCode);
    }

    /// <summary>In the order of each sharding key's queue.</summary>
    private static async Task<IEnumerable<string>> DescribeAsync(RocketMQTestServer server, string topic) =>
        (await server.GetMessagesAsync(topic, Ct)).OrderBy(static one => one.ShardingKey).ThenBy(static one => one.QueueOffset)
            .Select(Describe);

    private static string Describe(RocketMQReceivedMessage one) => JsonSerializer.Serialize(new object?[]
    {
        one.MessageId, one.Tag, one.Keys, one.Flag, one.ShardingKey, one.UserProperties,
            System.Security.Cryptography.SHA256.HashData(one.Body.Span),
    });

    private async Task<(string From, string To)> TopicsAsync(string name)
    {
        await Server.CreateTopicAsync(name, 4, Ct);
        await Server.CreateTopicAsync(name + "-to", 3, Ct);
        return (name, name + "-to");
    }
}
