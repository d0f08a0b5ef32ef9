using System.Text;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests;

public sealed class TopicTests(SharedCluster cluster)
{
    private RocketMQTestServer Server => cluster.Server;

    [Fact]
    public async Task A_topic_is_created_listed_changed_and_deleted()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Life", "--queues", "3");
        var listed = (await ToolRun.DoneAsync(Server, "topic", "list", "--filter", "life", "-o", "json")).Json[0];
        Assert.Equal("Life", listed.GetProperty("topic").GetString());
        Assert.Equal(6, listed.GetProperty("queues").GetInt32());

        await ToolRun.DoneAsync(Server, "topic", "update", "Life", "--permission", "r", "--broker", "broker-a");
        var route = (await ToolRun.DoneAsync(Server, "topic", "route", "Life", "-o", "json")).Json;
        Assert.Equal(["r", "rw"], route.EnumerateArray().Select(static broker => broker.GetProperty("permission").GetString()));
        Assert.Equal([3, 3], route.EnumerateArray().Select(static broker => broker.GetProperty("readQueues").GetInt32()));

        await ToolRun.DoneAsync(Server, "topic", "delete", "Life");
        (await ToolRun.OfAsync(Server, "topic", "show", "Life")).Failed(4, "there is no topic Life");
    }

    [Theory]
    [InlineData("fifo")]
    [InlineData("priority")]
    [InlineData("lite")]
    public async Task A_topic_has_the_kind_that_its_creator_names(string kind)
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Of-" + kind, "--kind", kind);
        await ToolRun.DoneAsync(Server, "topic", "update", "Of-" + kind, "--queues", "9");
        Assert.Equal(kind, (await ToolRun.DoneAsync(Server, "topic", "show", "Of-" + kind, "-o", "json"))
            .Json.GetProperty("kind").GetString());
    }

    [Fact]
    public async Task Lists_leave_out_what_RocketMQ_has_for_itself()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Visible");
        var topics = (await ToolRun.DoneAsync(Server, "topic", "list")).Output;
        Assert.Contains("Visible", topics, StringComparison.Ordinal);
        Assert.DoesNotContain("broker-a  normal", topics, StringComparison.Ordinal);
        Assert.DoesNotContain("SELF_TEST_TOPIC", topics, StringComparison.Ordinal);
        Assert.Contains("SELF_TEST_TOPIC", (await ToolRun.DoneAsync(Server, "topic", "list", "--all")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RMQ_SYS_ROCKETASPIRE_VERIFY")]
    [InlineData("DefaultHeartBeatSyncerTopic")]
    public async Task Lists_and_exports_leave_out_the_topics_that_tools_and_proxies_create(string topic)
    {
        await ToolRun.DoneAsync(Server, "topic", "create", topic);

        Assert.DoesNotContain(topic, (await ToolRun.DoneAsync(Server, "topic", "list")).Output, StringComparison.Ordinal);
        Assert.DoesNotContain(topic, (await ToolRun.DoneAsync(Server, "export")).Output, StringComparison.Ordinal);
        var listed = (await ToolRun.DoneAsync(Server, "topic", "list", "--all", "--filter", topic, "-o", "json")).Json[0];
        Assert.Equal("system", listed.GetProperty("kind").GetString());
    }

    [Fact]
    public async Task A_dry_run_tells_the_lost_messages_of_each_queue_and_deletes_nothing()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Kept", "--queues", "2");
        await ToolRun.DoneAsync(Server, "message", "send", "Kept", "one", "--count", "4");
        var effect = (await ToolRun.DoneAsync(Server, "topic", "delete", "Kept", "--dry-run", "-o", "json")).Json;
        Assert.Equal([1, 1, 1, 1], effect.GetProperty("queues").EnumerateArray()
            .Select(static queue => queue.GetProperty("lostMessages").GetInt32()));
        effect = (await ToolRun.DoneAsync(Server, "topic", "update", "Kept", "--queues", "1", "--force", "--dry-run", "-o", "json")).Json;
        Assert.Equal([1, 1], effect.GetProperty("lostQueues").EnumerateArray()
            .Select(static queue => queue.GetProperty("unreadableMessages").GetInt32()));
        Assert.Equal(4, (await Server.GetMessagesAsync("Kept", Ct)).Count);
    }

    [Fact]
    public async Task Fewer_queues_hide_no_unread_message()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Shrunk", "--queues", "4");
        await ToolRun.DoneAsync(Server, "message", "send", "Shrunk", "x", "--count", "8");
        (await ToolRun.OfAsync(Server, "topic", "update", "Shrunk", "--read-queues", "2", "--write-queues", "2"))
            .Failed(1, "no longer read 4 messages", "--force");
        (await ToolRun.OfAsync(Server, "topic", "update", "Shrunk", "--write-queues", "5")).Failed(1, "that no consumer reads");
        var run = await ToolRun.DoneAsync(Server, "topic", "update", "Shrunk", "--queues", "2");
        Assert.Contains("keep reading", run.Errors, StringComparison.Ordinal);
        Assert.Equal(["4 2", "4 2"], await QueuesAsync("Shrunk"));

        await ToolRun.DoneAsync(Server, "group", "create", "shrinkers");
        await ToolRun.DoneAsync(Server, "offset", "reset", "shrinkers", "Shrunk", "--to", "end", "--yes");
        await ToolRun.DoneAsync(Server, "topic", "update", "Shrunk", "--queues", "2");
        Assert.Equal(["2 2", "2 2"], await QueuesAsync("Shrunk"));
    }

    /// <summary>A delayed or half message keeps the number of its queue while it waits, and no offset shows it.</summary>
    [Theory]
    [InlineData("delay", "4 2")]
    [InlineData("transaction", "4 2")]
    [InlineData("normal", "2 2")]
    public async Task Fewer_queues_hide_no_message_that_may_still_wait(string kind, string queues)
    {
        var topic = "Waiting-" + kind;
        await ToolRun.DoneAsync(Server, "topic", "create", topic, "--queues", "4", "--kind", kind);
        if (kind == "delay") await ToolRun.DoneAsync(Server, "message", "send", topic, "x", "--delay", "1h", "--count", "8");
        var file = Encoding.UTF8.GetBytes($"topics: [{{name: {topic}, queues: 2}}]");

        // The first change takes the queues from producers, and only a later one from consumers.
        for (var i = 0; i < 2; i++) await ToolRun.DoneAsync(Server, "topic", "update", topic, "--queues", "2");
        Assert.Equal([queues, queues], await QueuesAsync(topic));

        await ToolRun.DoneAsync(Server, "topic", "update", topic, "--queues", "4");
        for (var i = 0; i < 2; i++) Assert.Equal(0, (await ToolRun.PipedAsync(Server, file, "apply", "-", "--shrink")).ExitCode);
        Assert.Equal([queues, queues], await QueuesAsync(topic));
    }

    [Theory]
    [InlineData("create")]
    [InlineData("update")]
    public async Task A_topic_comes_to_a_further_broker_with_its_settings(string verb)
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Spread-" + verb, "--queues", "3", "--kind", "delay", "--broker", "broker-a");
        await ToolRun.DoneAsync(Server, "topic", verb, "Spread-" + verb, "--broker", "broker-b");
        Assert.Equal(["3 3", "3 3"], await QueuesAsync("Spread-" + verb));
        var topic = (await Server.Admin.Topics.ListAsync(Ct))
            .Single(one => one.Name == "Spread-" + verb);
        Assert.Equal("DELAY", topic.Configs["broker-b"].Attributes!["message.type"]);
    }

    [Fact]
    public async Task A_namespace_stands_before_names_and_limits_lists()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Spaced", "--namespace", "north");
        await ToolRun.DoneAsync(Server, "message", "send", "Spaced", "x", "--namespace", "north");
        Assert.Single(await Server.GetMessagesAsync("north%Spaced", Ct));
        var listed = (await ToolRun.DoneAsync(Server, "topic", "list", "--namespace", "north", "-o", "json")).Json;
        Assert.Equal("north%Spaced", Assert.Single(listed.EnumerateArray()).GetProperty("topic").GetString());
    }

    [Fact]
    public async Task Wrong_input_is_refused_in_one_line()
    {
        await ToolRun.DoneAsync(Server, "topic", "create", "Orders");
        (await ToolRun.OfAsync(Server, "topic", "create", "Orders")).Failed(1, "exists", "rocketmq topic update");
        (await ToolRun.OfAsync(Server, "topic", "create", "Orders", "--dry-run")).Failed(1, "exists");
        (await ToolRun.OfAsync(Server, "topic", "show", "Ordres")).Failed(4, "did you mean Orders?");
        (await ToolRun.OfAsync(Server, "topic", "create", "a b")).Failed(2, "illegal characters");
        (await ToolRun.OfAsync(Server, "topic", "create", "New", "--queues", "0")).Failed(2, "--queues", "1 to 65536");
        (await ToolRun.OfAsync(Server, "topic", "create", "New", "--kind", "odd")).Failed(2, "--kind", "normal, fifo");
        (await ToolRun.OfAsync(Server, "topic", "update", "Orders")).Failed(2, "nothing to change");
        (await ToolRun.OfAsync(Server, "topic", "lst")).Failed(2, "did you mean list?");
        (await ToolRun.OfAsync(Server, "topic", "show")).Failed(2, "topic show --help");
        (await ToolRun.OfAsync(Server, "topic", "show", "Orders", "--al")).Failed(2, "'--al'");
        (await ToolRun.OfAsync(Server, "topic", "create", "--dryrun")).Failed(2, "knows no '--dryrun'; did you mean --dry-run?");
    }

    private async Task<IEnumerable<string>> QueuesAsync(string topic) =>
        (await ToolRun.DoneAsync(Server, "topic", "route", topic, "-o", "json"))
        .Json.EnumerateArray().Select(static one => $"{one.GetProperty("readQueues")} {one.GetProperty("writeQueues")}");
}
