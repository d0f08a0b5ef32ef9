using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Lite;

public sealed class LiteTopicTests
{
    [Fact]
    public async Task A_client_gets_the_messages_of_its_lite_topics_in_their_order()
    {
        await using var broker = await StartBrokerAsync();
        var client = new LiteConsumer(broker);
        await SendToAsync(broker, "anna", 1, "a1", "a2", "a3", "a4", "a5");
        await SendAsync(broker, "ben", "b1");
        await SendAsync(broker, "carl", "c1");
        await client.SubscribeAsync("anna", "ben");

        var messages = new List<LiteMessage>();
        while (messages.Count < 6) messages.AddRange(await client.PoppedAsync());
        Assert.Equal(["a1", "a2", "a3", "a4", "a5"], TextsOf("anna"));
        Assert.Equal(["b1"], TextsOf("ben"));

        IEnumerable<string> TextsOf(string liteTopic) =>
            messages.Where(message => message.LiteTopic == liteTopic).Select(static message => message.Text);
    }

    [Theory]
    [InlineData("NORMAL", true)]
    [InlineData("LITE", false)]
    public async Task A_lite_topic_in_a_topic_of_another_kind_causes_a_warning(string kind, bool warns)
    {
        using var logs = new CollectedLogs();
        await using var broker = await TestBroker.StartAsync(loggerFactory: logs);
        await CreateTopicAsync(broker, "+message.type=" + kind);

        await SendAsync(broker, "anna", "a1");

        Assert.Equal(warns, logs.Contains("the topic's kind isn't lite"));
    }

    [Fact]
    public async Task A_groups_next_messages_wait_until_those_before_them_are_acknowledged()
    {
        await using var broker = await StartBrokerAsync();
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("anna");
        await SendAsync(broker, "anna", "1", "2", "3");

        var first = await client.PoppedAsync(max: 2);
        Assert.Equal(["1", "2"], first.Select(static message => message.Text));
        Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);
        var next = client.PoppedAsync();
        foreach (var message in first) await client.AckedAsync(message);
        Assert.Equal("3", Assert.Single(await next).Text);
    }

    [Fact]
    public async Task A_waiting_client_is_woken_by_its_own_messages_only()
    {
        await using var broker = await StartBrokerAsync();
        var (anna, ben) = (new LiteConsumer(broker, "client-a"), new LiteConsumer(broker, "client-b") { Client = broker.NewClient() });
        await anna.SubscribeAsync("anna");
        await ben.SubscribeAsync("ben");
        var (forAnna, forBen) = (anna.TextsAsync(), ben.TextsAsync());
        await SendAsync(broker, "ben", "to ben");
        Assert.Equal(["to ben"], await forBen);
        Assert.False(forAnna.IsCompleted);
        await SendAsync(broker, "anna", "to anna");
        Assert.Equal(["to anna"], await forAnna);
    }

    [Fact]
    public async Task What_is_not_acknowledged_comes_again_and_counts_unless_it_was_only_put_off()
    {
        await using var broker = await StartBrokerAsync();
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("anna");
        await SendAsync(broker, "anna", "1");
        Assert.Equal(0, Assert.Single(await client.PoppedAsync(invisibleMs: 300)).Tries);
        var waiting = client.PoppedAsync();
        Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);
        MessageClock.OfTest.Advance(ms: 301);
        var second = Assert.Single(await waiting);
        Assert.Equal(1, second.Tries);
        await client.ChangedAsync(second, 300, suspend: true);
        await broker.AdvanceAsync(ms: 301);
        var third = Assert.Single(await client.PoppedAsync());
        Assert.Equal(1, third.Tries);
        await client.ChangedAsync(third, 300, suspend: false);
        await broker.AdvanceAsync(ms: 301);
        Assert.Equal(2, Assert.Single(await client.PoppedAsync()).Tries);
    }

    [Fact]
    public async Task A_subscription_begins_where_the_client_wants()
    {
        await using var broker = await StartBrokerAsync();
        await SendAsync(broker, "anna", "1", "2", "3");
        var client = new LiteConsumer(broker);
        await client.TellAsync(LiteAction.PartialAdd, new LiteStart(LiteStartKind.TailN, 2), "anna");
        var last = await client.PoppedAsync();
        Assert.Equal(["2", "3"], last.Select(static message => message.Text));
        await client.TellAsync(LiteAction.PartialAdd, new LiteStart(LiteStartKind.Policy, LiteStart.First), "anna");
        Assert.Equal(["1", "2", "3"], await client.TextsAsync());
        await client.TellAsync(LiteAction.PartialAdd, new LiteStart(LiteStartKind.Offset, last[1].Receipt.QueueOffset), "anna");
        Assert.Equal(["3"], await client.TextsAsync());
        await client.TellAsync(LiteAction.PartialAdd, new LiteStart(LiteStartKind.Policy, LiteStart.End), "anna");
        Assert.Equal(ResponseCode.PollingTimeout, (await client.PopAsync()).Code);
    }

    [Fact]
    public async Task After_a_restart_a_group_goes_on_where_it_was()
    {
        using var folder = new TemporaryFolder();
        await using (var broker = await StartBrokerAsync(folder: folder))
        {
            var client = new LiteConsumer(broker);
            await client.SubscribeAsync("anna");
            await SendAsync(broker, "anna", "1", "2");
            await client.AckedAsync((await client.PoppedAsync())[0]);
        }

        await using var again = await TestBroker.StartAsync(folder: folder);
        var returned = new LiteConsumer(again);
        // It waits already when it tells its subscriptions again.
        var waiting = returned.TextsAsync();
        await returned.SubscribeAsync("anna");
        Assert.Equal(["2"], await waiting);
    }

    [Fact]
    public async Task In_an_exclusive_group_the_last_subscriber_has_the_lite_topic()
    {
        await using var broker = await StartBrokerAsync();
        await CreateGroupAsync(broker, (GroupAttributes.LiteModel, "Exclusive"));
        var lost = new TaskCompletionSource<string?>();
        var told = Processor.Of(RequestCode.NotifyUnsubscribeLite, request =>
        {
            lost.TrySetResult(request.ExtFields["liteTopic"]);
            return null;
        });
        var first = new LiteConsumer(broker, "client-1") { Client = broker.NewClient(told) };
        var second = new LiteConsumer(broker, "client-2");
        await first.SubscribeAsync("anna");
        await second.SubscribeAsync("anna");
        Assert.Equal("anna", await lost.Task.WaitAsync(TestBroker.Long, Ct));
        await SendAsync(broker, "anna", "1");
        Assert.Equal(["1"], await second.TextsAsync());
        Assert.Equal(ResponseCode.PollingTimeout, (await first.PopAsync()).Code);
    }

    [Fact]
    public async Task Limits_are_kept_and_named()
    {
        await using var broker = await StartBrokerAsync(static options => options with
        {
            Lite = new() { MaxLiteSubscriptionCount = 2, MaxLmqConsumeQueueNum = 1 },
        });
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("anna", "ben");
        var third = await client.TellAsync(LiteAction.PartialAdd, null, "carl");
        Assert.Equal(ResponseCode.LiteSubscriptionQuotaExceeded, third.Code);
        Assert.Contains("maxLiteSubscriptionCount", third.Remark);
        Assert.Equal(ResponseCode.InvalidParameter, (await client.TellAsync(LiteAction.PartialAdd, null, "a b")).Code);
        var stranger = new LiteConsumer(broker, group: "strangers");
        Assert.Equal(ResponseCode.SubscriptionGroupNotExist, (await stranger.TellAsync(LiteAction.PartialAdd, null, "anna")).Code);

        await SendAsync(broker, "anna", "1");
        Assert.Equal(["1"], await client.TextsAsync());
        await SendAsync(broker, "anna", "2");
        var full = await broker.SendAsync(Topic, "x", properties: TestBroker.Properties((MessageProperties.LiteTopic, "ben")));
        Assert.Equal(ResponseCode.LmqQuotaExceeded, full.Code);
    }

    [Fact]
    public async Task One_answer_holds_about_as_many_bytes_as_a_pull()
    {
        await using var broker = await StartBrokerAsync(static options => options with { MaxTransferBytes = 1000 });
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("anna");
        await SendAsync(broker, "anna", [.. Enumerable.Range(0, 5).Select(static i => $"{i}" + new string('x', 400))]);
        Assert.Equal(["0", "1"], (await client.PoppedAsync()).Select(static message => message.Text[..1]));
    }

    [Fact]
    public async Task A_lite_topic_expires_some_time_after_its_last_message()
    {
        await using var broker = await TestBroker.StartAsync();
        await CreateTopicAsync(broker, "+message.type=LITE,+lite.topic.expiration=30");
        await CreateGroupAsync(broker);
        var client = new LiteConsumer(broker);
        await SendAsync(broker, "anna", "old");
        await broker.AdvanceAsync(ms: 31 * 60_000);
        await SendAsync(broker, "anna", "new");
        await client.SubscribeAsync("anna");
        Assert.Equal(["new"], (await client.PoppedAsync()).ConvertAll(static message => message.Text));
    }

    [Fact]
    public async Task Tools_see_lite_topics_and_their_readers()
    {
        await using var broker = await StartBrokerAsync();
        var client = new LiteConsumer(broker);
        await client.SubscribeAsync("anna");
        await SendAsync(broker, "anna", "1", "2");
        await SendAsync(broker, "ben", "1");
        await client.AckedAsync(Assert.Single(await client.PoppedAsync(max: 1)));

        var parent = await AskAsync(RequestCode.GetParentTopicInfo, ("topic", Topic));
        Assert.Equal((2, -1, Group), (parent["liteTopicCount"].AsInt32(), parent["ttl"].AsInt32(), parent["groups"].AsStrings()[0]));
        var topic = await AskAsync(RequestCode.GetLiteTopicInfo, ("parentTopic", Topic), ("liteTopic", "anna"));
        Assert.Contains("client-1", System.Text.Encoding.UTF8.GetString(topic["subscriber"].RawBytes));
        var reader = await AskAsync(RequestCode.GetLiteClientInfo, ("clientId", "client-1"), ("group", Group), ("parentTopic", Topic));
        Assert.Equal(["anna"], reader["liteTopicSet"].AsStrings());
        var stranger = await AskAsync(RequestCode.GetLiteClientInfo, ("clientId", "client-2"), ("group", Group), ("parentTopic", Topic));
        Assert.Equal(-1, stranger["liteTopicCount"].AsInt32());
        var group = await AskAsync(RequestCode.GetLiteGroupInfo, ("group", Group), ("topK", "10"));
        Assert.Equal(2, group["totalLagCount"].AsInt32());
        Assert.Equal(2, (await AskAsync(RequestCode.GetBrokerLiteInfo))["currentLmqNum"].AsInt32());
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.TriggerLiteDispatch, Fields(("group", Group)))).Code);

        async Task<FastJsonElement> AskAsync(int code, params (string, string)[] fields)
        {
            var response = await broker.InvokeAsync(code, Fields(fields)).SucceedsAsync();
            return FastJson.Parse(response.Body.Span);
        }

        static ExtFields Fields(params (string Name, string Value)[] pairs)
        {
            var fields = new ExtFields();
            foreach (var (name, value) in pairs) fields.Add(name, value);
            return fields;
        }
    }
}
