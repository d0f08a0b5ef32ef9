using Google.Protobuf.WellKnownTypes;
using RocketAspire.Client;
using RocketAspire.Client.Sending;
using RocketAspire.Protocol.Messages;
using RocketAspire.Proxy.V2;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

public sealed class SendMessageTests(SharedCluster shared) : IDisposable
{
    private readonly ProxyCluster _cluster = shared.Cluster;
    private readonly Caller _caller = new(shared.Cluster.Proxy);

    public void Dispose() => _caller.Dispose();

    [Fact]
    public async Task Limits_that_the_settings_change_count()
    {
        var proxy = await _cluster.StartProxyAsync(static options =>
            options with
            {
                Limits = new()
                {
                    MaxUserPropertyBytes = 10,
                    MaxUserProperties = 1,
                    MaxMessageGroupBytes = 4,
                    MaxDelay = TimeSpan.FromSeconds(5),
                },
            }
        );
        using var caller = new Caller(proxy);
        var topic = await _cluster.TopicAsync();
        Assert.Equal(
            "the total size of user property is too large, max is 10",
            await RefusedAsync(static m => m.UserProperties["a"] = "0123456789")
        );
        Assert.Equal(
            "too many user properties, max is 1",
            await RefusedAsync(static m => (m.UserProperties["a"], m.UserProperties["b"]) = ("1", "2"))
        );
        Assert.Equal("message group exceed the max size 4", await RefusedAsync(static m => m.SystemProperties.MessageGroup = "long"));
        Assert.Equal("the max delay time of message is too large, max is 5000", await RefusedAsync(
            static m => m.SystemProperties.DeliveryTimestamp = Timestamp.FromDateTime(DateTime.UtcNow.AddMinutes(1))));

        async Task<string> RefusedAsync(Action<Message> change)
        {
            var message = Caller.Text(topic, "x");
            change(message);
            return (await caller.SendAsync(message)).Status.Message;
        }
    }

    [Fact]
    public async Task A_message_comes_as_it_was_sent()
    {
        var topic = await _cluster.TopicAsync();
        var message = Caller.Text(topic, "hello ✓", static system =>
        {
            system.Tag = "greeting";
            system.Keys.Add(["k1", "k2"]);
            system.TraceContext = "00-1-2-01";
        });
        message.UserProperties["colour"] = "grün";
        var sent = Assert.Single(await _caller.SentAsync(message));
        Assert.Equal((message.SystemProperties.MessageId, 0L, sent.MessageId), (sent.MessageId, sent.Offset, sent.TransactionId));

        var got = Assert.Single(await _caller.ReceivedAsync(topic, await _cluster.GroupAsync(), 1));
        var system = got.SystemProperties;
        Assert.Equal((topic, "hello ✓", "greeting"), (got.Topic.Name, got.Body.ToStringUtf8(), system.Tag));
        Assert.Equal(["k1", "k2"], system.Keys);
        Assert.Equal(
            new Dictionary<string, string> { ["colour"] = "grün" },
            got.UserProperties.Where(static pair => pair.Key == "colour").ToDictionary()
        );
        Assert.Equal(
            (message.SystemProperties.MessageId, MessageType.Normal, 1, "here", "00-1-2-01"),
            (system.MessageId, system.MessageType, system.DeliveryAttempt, system.BornHost, system.TraceContext)
        );
        Assert.Equal(
            (DigestType.Md5, Convert.ToHexString(System.Security.Cryptography.MD5.HashData(got.Body.Span))),
            (system.BodyDigest.Type, system.BodyDigest.Checksum)
        );
        Assert.Equal(message.SystemProperties.BornTimestamp.Seconds, system.BornTimestamp.Seconds);
        Assert.NotEmpty(system.ReceiptHandle);
    }

    [Fact]
    public async Task Messages_of_one_request_get_an_entry_each()
    {
        var topic = await _cluster.TopicAsync();
        var messages = Enumerable.Range(0, 5).Select(i => Caller.Text(topic, $"m{i}")).ToArray();
        var entries = await _caller.SentAsync(messages);
        Assert.Equal(messages.Select(static m => m.SystemProperties.MessageId), entries.Select(static entry => entry.MessageId));
        Assert.Equal([0, 1, 2, 3, 4], entries.Select(static entry => entry.Offset));
        var got = await _caller.ReceivedAsync(topic, await _cluster.GroupAsync(), 5);
        Assert.Equal(
            messages.Select(static m => m.SystemProperties.MessageId).Order(),
            got.Select(static m => m.SystemProperties.MessageId).Order()
        );
    }

    [Fact]
    public async Task Messages_of_a_group_go_to_one_queue()
    {
        var topic = await _cluster.TopicAsync("FIFO", queues: 8);
        for (var i = 0; i < 6; i++)
            await _caller.SentAsync(Caller.Text(topic, $"m{i}", static system => system.MessageGroup = "orders of 1"));
        IReadOnlyList<(int Queue, long Max)> used = [];
        await Eventually.TrueAsync("all six to be in queues", async () =>
        {
            var status = await _cluster.Admin.Topics.GetStatusAsync(topic, Ct);
            used =
            [
                .. status
                    .Where(static queue => queue.Value.MaxOffset > 0)
                    .Select(static queue => (queue.Key.QueueId, queue.Value.MaxOffset)),
            ];
            return used.Sum(static queue => queue.Max) == 6;
        });
        Assert.Equal((QueueHash.Pick(JavaString.HashCode("orders of 1"), 8), 6L), Assert.Single(used));
    }

    [Fact]
    public async Task The_message_of_highest_priority_comes_first()
    {
        var topic = await _cluster.TopicAsync("PRIORITY", queues: 8);
        var group = await _cluster.GroupAsync();
        foreach (var priority in new[] { 1, 7, 5 })
            await _caller.SentAsync(Caller.Text(topic, $"{priority}", system => system.Priority = priority));
        await Eventually.TrueAsync("all three to be in queues", async () =>
            (await _cluster.Admin.Topics.GetStatusAsync(topic, Ct)).Sum(static queue => queue.Value.MaxOffset) == 3
        );
        foreach (var priority in new[] { 7, 5, 1 })
        {
            var got = Assert.Single(await _caller.ReceivedAsync(topic, group, 1, static request => request.BatchSize = 1));
            Assert.Equal((priority, MessageType.Priority), (got.SystemProperties.Priority, got.SystemProperties.MessageType));
        }

        var other = await _caller.SendAsync(Caller.Text(topic, "without"));
        Assert.Equal(Code.MessagePropertyConflictWithType, other.Status.Code);
    }

    [Fact]
    public async Task A_delayed_message_comes_in_its_time_and_its_handle_recalls_it_before()
    {
        var topic = await _cluster.TopicAsync("DELAY");
        var later = Timestamp.FromDateTime(DateTime.UtcNow.AddHours(1));
        var dropped = Assert.Single(await _caller.SentAsync(Caller.Text(topic, "dropped", system => system.DeliveryTimestamp = later)));
        var due = Timestamp.FromDateTime(DateTime.UtcNow.AddSeconds(3));
        await _caller.SentAsync(Caller.Text(topic, "kept", system => system.DeliveryTimestamp = due));
        var recalled = await _caller.RecallAsync(topic, dropped.RecallHandle);
        Assert.Equal((Code.Ok, dropped.MessageId), (recalled.Status.Code, recalled.MessageId));
        var got = Assert.Single(await _caller.ReceivedAsync(topic, await _cluster.GroupAsync(), 1));
        Assert.True(DateTime.UtcNow >= due.ToDateTime().AddSeconds(-1.1), $"came {due.ToDateTime() - DateTime.UtcNow} early");
        Assert.Equal(
            ("kept", MessageType.Delay, due.Seconds),
            (got.Body.ToStringUtf8(), got.SystemProperties.MessageType, got.SystemProperties.DeliveryTimestamp.Seconds)
        );

        var forged = await _caller.RecallAsync(topic, "nonsense");
        Assert.Equal((Code.InternalServerError, "recall handle is invalid"), (forged.Status.Code, forged.Status.Message));
        var otherKind = await _caller.RecallAsync(await _cluster.TopicAsync(), dropped.RecallHandle);
        Assert.Equal(Code.MessagePropertyConflictWithType, otherKind.Status.Code);
    }

    [Fact]
    public async Task The_first_message_makes_its_topic_and_says_what_it_takes()
    {
        (string? Kind, Action<SystemProperties> Change)[] kinds =
        [
            (null, static _ => { }),
            ("FIFO", static system => system.MessageGroup = "g"),
            ("DELAY", static system => system.DeliveryTimestamp = Timestamp.FromDateTime(DateTime.UtcNow.AddSeconds(1))),
            ("TRANSACTION", static system => system.MessageType = MessageType.Transaction),
            ("PRIORITY", static system => system.Priority = 1),
        ];
        foreach (var (kind, change) in kinds)
        {
            var topic = $"Born-{Guid.NewGuid():N}";
            // Those that come together make one topic.
            await Task.WhenAll(Enumerable.Range(0, 4).Select(i => _caller.SentAsync(Caller.Text(topic, $"{i}", change))));
            var config = (await _cluster.Admin.Topics.ListAsync(Ct)).Single(found => found.Name == topic).Configs["broker-a"];
            Assert.Equal(kind, config.Attributes?.GetValueOrDefault("message.type"));
            var other = await _caller.SendAsync(Caller.Text(topic, "another kind", kind == "FIFO" ? kinds[2].Change : kinds[1].Change));
            Assert.Equal(Code.MessagePropertyConflictWithType, other.Status.Code);
            if (kind != "TRANSACTION") Assert.Equal(4, (await _caller.ReceivedAsync(topic, await _cluster.GroupAsync(), 4)).Count);
        }
    }

    [Fact]
    public async Task A_consumer_may_be_there_before_its_topic()
    {
        var topic = $"Awaited-{Guid.NewGuid():N}";
        var waiting = _caller.ReceiveAsync(
            Caller.Receive(topic, await _cluster.GroupAsync(), static request => request.LongPollingTimeout = new() { Seconds = 15 })
        );
        await _caller.SentAsync(Caller.Text(topic, "first"));
        var (status, messages, _) = await waiting;
        Assert.Equal(Code.Ok, status.Code);
        Assert.Equal("first", Assert.Single(messages).Body.ToStringUtf8());
    }

    [Fact]
    public async Task A_topic_takes_only_its_kind_until_that_is_changed()
    {
        var topic = await _cluster.TopicAsync("FIFO");
        var refused = await _caller.SendAsync(Caller.Text(topic, "plain"));
        Assert.Equal(
            (
                Code.MessagePropertyConflictWithType,
                "TopicMessageType validate failed, the expected type is FIFO, but actual type is NORMAL"
            ),
            (refused.Status.Code, refused.Status.Message)
        );
        var normal = await _caller.SendAsync(
            Caller.Text(await _cluster.TopicAsync(), "half", static system => system.MessageType = MessageType.Transaction)
        );
        Assert.Equal(Code.MessagePropertyConflictWithType, normal.Status.Code);

        var config = new TopicConfig
        {
            TopicName = topic,
            ReadQueueNums = 1,
            WriteQueueNums = 1,
            Attributes = new(StringComparer.Ordinal) { ["message.type"] = "NORMAL" },
        };
        await _cluster.Admin.Topics.CreateOrUpdateAsync(config, null, Ct);
        await Eventually.TrueAsync("the new kind to count", async () =>
            (await _caller.SendAsync(Caller.Text(topic, "plain"))).Status.Code == Code.Ok
        );
    }
}
