using Google.Protobuf.WellKnownTypes;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

/// <summary>As the clients' LitePushConsumer speaks, without anything prepared.</summary>
public sealed class LiteTopicTests(SharedCluster shared)
{
    private readonly ProxyCluster _cluster = shared.Cluster;

    private static string New(string name) => $"{name}-{Guid.NewGuid():N}";

    [Fact]
    public async Task A_consumer_gets_the_messages_of_the_lite_topics_that_it_names()
    {
        var (topic, group) = (New("Chats"), New("Readers"));
        using var caller = new Caller(_cluster.Proxy, New("client")) { Version = "5.2.1" };
        var (stream, answer) = await caller.TellAsync(Caller.Consumer(group, topic, ClientType.LitePushConsumer));
        using var telemetry = stream;
        Assert.Equal((2000, 64), (answer.Settings.Subscription.LiteSubscriptionQuota, answer.Settings.Subscription.MaxLiteTopicSize));
        Assert.Equal(Code.Ok, (await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "anna")).Code);
        Assert.Equal(Code.Ok, (await caller.HeartbeatAsync(ClientType.LitePushConsumer, group)).Code);

        var waiting = caller.ReceivedAsync(topic, group, 1);
        foreach (var (liteTopic, text) in new[] { ("ben", "b1"), ("anna", "a1"), ("anna", "a2") })
            await caller.SentAsync(Caller.Text(topic, text, system => system.LiteTopic = liteTopic));
        var texts = new List<string>();
        while (true)
        {
            foreach (var message in await waiting)
            {
                var system = message.SystemProperties;
                Assert.Equal(("anna", MessageType.Lite), (system.LiteTopic, system.MessageType));
                Assert.DoesNotContain(message.UserProperties.Keys, static key => key.StartsWith("INNER", StringComparison.Ordinal));
                await caller.AckedAsync(topic, group, system);
                texts.Add(message.Body.ToStringUtf8());
            }

            if (texts.Count == 2) break;
            waiting = caller.ReceivedAsync(topic, group, 1);
        }

        Assert.Equal(["a1", "a2"], texts);
        await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialRemove, "anna");
        await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "ben");
        await caller.SentAsync(Caller.Text(topic, "a3", static system => system.LiteTopic = "anna"));
        Assert.Equal("b1", Assert.Single(await caller.ReceivedAsync(topic, group, 1)).Body.ToStringUtf8());
    }

    [Fact]
    public async Task A_message_that_is_put_off_comes_again_as_the_same_attempt()
    {
        var (topic, group) = (New("Chats"), New("Readers"));
        using var caller = new Caller(_cluster.Proxy, New("client"));
        var (stream, _) = await caller.TellAsync(Caller.Consumer(group, topic, ClientType.LitePushConsumer));
        using var telemetry = stream;
        await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "anna");
        await caller.SentAsync(Caller.Text(topic, "a1", static system => system.LiteTopic = "anna"));
        var attempts = new List<int>();
        foreach (var suspend in new[] { true, false, false })
        {
            var got = Assert.Single(await caller.ReceivedAsync(topic, group, 1));
            attempts.Add(got.SystemProperties.DeliveryAttempt);
            var changed = await caller.Service.ChangeInvisibleDurationAsync(
                new ChangeInvisibleDurationRequest
                {
                    Topic = Caller.Named(topic),
                    Group = Caller.Named(group),
                    MessageId = got.SystemProperties.MessageId,
                    ReceiptHandle = got.SystemProperties.ReceiptHandle,
                    InvisibleDuration = Duration.FromTimeSpan(TimeSpan.FromSeconds(1)),
                    LiteTopic = "anna",
                    Suspend = suspend,
                },
                caller.Options()
            );
            Assert.Equal(Code.Ok, changed.Status.Code);
        }

        Assert.Equal([1, 1, 2], attempts);
    }

    [Fact]
    public async Task Wrong_names_and_too_many_subscriptions_are_refused()
    {
        var topic = await _cluster.TopicAsync("LITE");
        var group = await _cluster.GroupAsync(config => config with
        {
            Attributes = new()
            {
                ["+" + GroupAttributes.LiteBindTopic] = topic,
                ["+" + GroupAttributes.LiteClientQuota] = "1",
            },
        });
        using var caller = new Caller(_cluster.Proxy, New("client"));
        Assert.Equal(Code.UnrecognizedClientType, (await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "a")).Code);
        var (stream, answer) = await caller.TellAsync(Caller.Consumer(group, topic, ClientType.LitePushConsumer));
        using var telemetry = stream;
        Assert.Equal(1, answer.Settings.Subscription.LiteSubscriptionQuota);
        Assert.Equal(Code.IllegalLiteTopic, (await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "a b")).Code);
        Assert.Equal(Code.Ok, (await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "a")).Code);
        var second = await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "b");
        Assert.Equal(Code.LiteSubscriptionQuotaExceeded, second.Code);
        var sent = await caller.SendAsync(Caller.Text(topic, "x", static system => system.LiteTopic = "a$b"));
        Assert.Equal(Code.IllegalLiteTopic, sent.Status.Code);
        Assert.Equal(Code.MessagePropertyConflictWithType, (await caller.SendAsync(Caller.Text(topic, "without"))).Status.Code);
    }

    [Fact]
    public async Task A_client_is_told_that_another_took_its_lite_topic_over()
    {
        var topic = await _cluster.TopicAsync("LITE");
        var group = await _cluster.GroupAsync(config => config with
        {
            Attributes = new() { ["+" + GroupAttributes.LiteBindTopic] = topic, ["+" + GroupAttributes.LiteModel] = "Exclusive" },
        });
        using var first = new Caller(_cluster.Proxy, New("client"));
        using var second = new Caller(_cluster.Proxy, New("client"));
        var (stream, _) = await first.TellAsync(Caller.Consumer(group, topic, ClientType.LitePushConsumer));
        var (other, _) = await second.TellAsync(Caller.Consumer(group, topic, ClientType.LitePushConsumer));
        using var telemetry = stream;
        using var otherTelemetry = other;
        await SyncAsync(first, topic, group, LiteSubscriptionAction.PartialAdd, "anna");
        await SyncAsync(second, topic, group, LiteSubscriptionAction.PartialAdd, "anna");
        Assert.True(await stream.ResponseStream.MoveNext(Ct));
        Assert.Equal("anna", stream.ResponseStream.Current.NotifyUnsubscribeLiteCommand.LiteTopic);
    }

    [Fact]
    public async Task A_broker_that_was_started_anew_hears_the_subscriptions_again()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 1);
        var (topic, group) = (New("Chats"), New("Readers"));
        using var caller = new Caller(cluster.Proxy, New("client"));
        var (stream, _) = await caller.TellAsync(Caller.Consumer(group, topic, ClientType.LitePushConsumer));
        using var telemetry = stream;
        await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, "anna");
        await cluster.StopBrokerAsync("broker-a");
        await cluster.StartBrokerAsync("broker-a");
        await Eventually.TrueAsync("a message is stored", async () =>
            (await caller.SendAsync(Caller.Text(topic, "a1", static system => system.LiteTopic = "anna"))).Status.Code == Code.Ok);
        await Eventually.TrueAsync("it is received", async () =>
            (await caller.ReceiveAsync(Caller.Receive(topic, group))).Messages.Count > 0, TimeSpan.FromSeconds(40));
    }

    [Fact]
    public async Task A_simple_consumer_gets_what_either_master_has_wherever_it_asks()
    {
        await using var cluster = await ProxyCluster.StartAsync(brokers: 2);
        var (topic, group) = (New("Chats"), New("Readers"));
        using var caller = new Caller(cluster.Proxy, New("client"));
        var (stream, _) = await caller.TellAsync(Caller.Consumer(group, topic, ClientType.LiteSimpleConsumer));
        using var telemetry = stream;
        string[] liteTopics = [.. Enumerable.Range(0, 8).Select(static i => $"chat-{i}")];
        Assert.Equal(Code.Ok, (await SyncAsync(caller, topic, group, LiteSubscriptionAction.PartialAdd, liteTopics)).Code);
        var request = Caller.Receive(topic, group, static request =>
        {
            request.MessageQueue.Broker = new() { Name = "broker-a" };
            request.LongPollingTimeout = new() { Seconds = 15 };
        });
        var got = new List<string>();
        var waiting = caller.ReceiveAsync(request);
        foreach (var liteTopic in liteTopics) await caller.SentAsync(Caller.Text(topic, liteTopic, system => system.LiteTopic = liteTopic));
        while (true)
        {
            got.AddRange((await waiting).Messages.Select(static message => message.Body.ToStringUtf8()));
            if (got.Count >= liteTopics.Length) break;
            waiting = caller.ReceiveAsync(request);
        }

        Assert.Equal(liteTopics, got.Order(StringComparer.Ordinal));
    }

    private static async Task<Status> SyncAsync(
        Caller caller, string topic, string group, LiteSubscriptionAction action, params string[] liteTopics) =>
        (await caller.Service.SyncLiteSubscriptionAsync(
            new SyncLiteSubscriptionRequest
            {
                Topic = Caller.Named(topic),
                Group = Caller.Named(group),
                Action = action,
                LiteTopicSet = { liteTopics },
            },
            caller.Options())).Status;
}
