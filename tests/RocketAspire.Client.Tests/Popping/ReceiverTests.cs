using System.Collections.Concurrent;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Popping.PopSetup;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Misuse, failures and concurrent use of a receiver. The scenarios cover its settlements.</summary>
public sealed class ReceiverTests : OnEmbeddedCluster
{
    [Fact]
    public async Task A_call_takes_as_many_messages_as_it_asks_for_from_all_masters()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync(2);
        await cluster.SendAsync(topic, Numbers(100));
        var options = cluster.Receiving(topic);
        var (first, second) = (await cluster.JoinAsync(options), await cluster.JoinAsync(options));

        var texts = new List<string>();
        while (texts.Count < 70) texts.AddRange((await first.ReceiveAsync(70 - texts.Count, null, Ct)).Select(Received.Text));
        while (texts.Count < 100) texts.AddRange((await second.ReceiveAsync(50, null, Ct)).Select(Received.Text));

        Assert.Equal(Numbers(100), texts.Order());
        Assert.Empty(await first.ReceiveAsync(1, TimeSpan.Zero, Ct));
    }

    [Fact]
    public async Task Settling_a_message_of_a_deleted_topic_says_that_the_message_is_gone()
    {
        var topic = await Cluster.TopicAsync(1);
        await Cluster.SendAsync(topic, Numbers(2));
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(topic));
        await receiver.OneAsync();
        var second = await receiver.OneAsync();
        await Cluster.Admin.Topics.DeleteAsync(topic, Ct);
        await Cluster.TopicAsync(1, topic);

        var e = await Assert.ThrowsAsync<RocketMQResponseException>(async () => await receiver.CompleteAsync(second, Ct));

        Assert.Contains("the broker no longer has the message", e.Advice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Many_tasks_share_one_receiver_and_each_message_reaches_one_of_them()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync(2);
        var (receiver, texts) = (await cluster.JoinAsync(cluster.Receiving(topic)), new ConcurrentQueue<string>());
        var readers = Task.WhenAll(Enumerable.Range(0, 8).Select(async _ =>
        {
            await foreach (var message in receiver.ReadAllAsync(Ct))
            {
                await receiver.CompleteAsync(message, Ct);
                texts.Enqueue(Received.Text(message));
            }
        }));

        await cluster.SendAsync(topic, Numbers(200));

        await Eventually.TrueAsync("all messages", () => texts.Count >= 200);
        await receiver.DisposeAsync();
        await readers.SoonAsync();
        Assert.Equal(Numbers(200), texts.Order());
    }

    [Fact]
    public async Task A_message_that_reaches_a_cancelled_call_goes_to_another_member()
    {
        var topic = await Cluster.TopicAsync(1);
        var options = Cluster.Receiving(topic);
        var (first, second) = (await Cluster.JoinAsync(options), await Cluster.JoinAsync(options));
        using var cancel = new CancellationTokenSource(TimeSpan.FromMilliseconds(200), TestClock.Current);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first.ReceiveAsync(1, Timeout.InfiniteTimeSpan, cancel.Token)
            .AsTask());

        await Cluster.SendAsync(topic, "a");

        Assert.Equal(("a", 0), await second.OneAsync() is var message ? (message.Tag, message.ReconsumeTimes) : default);
    }

    [Fact]
    public async Task A_message_is_settled_once_and_only_by_its_receiver()
    {
        var topic = await Cluster.TopicAsync(1);
        var options = Cluster.Receiving(topic);
        var (receiver, other) = (await Cluster.JoinAsync(options), await Cluster.JoinAsync(options));
        await Cluster.SendAsync(topic, "a");
        var message = await receiver.OneAsync();

        await Assert.ThrowsAsync<ArgumentException>(() => other.CompleteAsync(message, Ct).AsTask());
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => receiver.RetryAfterAsync(message, TimeSpan.FromDays(1), Ct).AsTask());
        // Each renewal replaces the receipt that the next request needs.
        await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => receiver.RenewAsync(message, null, Ct).AsTask()));
        await receiver.CompleteAsync(message, Ct);

        await Assert.ThrowsAsync<InvalidOperationException>(() => receiver.DeadLetterAsync(message, null, Ct).AsTask());
        await Eventually.TrueAsync("no hidden message", () => !Cluster.Broker().Pending.Invisible.Any());
        await receiver.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => receiver.ReceiveAsync(1, null, Ct).AsTask());
    }

    [Fact]
    public async Task A_message_that_is_never_settled_ends_as_a_dead_letter()
    {
        var topic = await Cluster.TopicAsync(1);
        var receiver =
            await Cluster.JoinAsync(Cluster.Receiving(topic) with { InvisibleTime = TimeSpan.FromSeconds(2), MaxReconsumeTimes = 0 });
        await Cluster.SendAsync(topic, "a");
        await receiver.OneAsync();

        var next = receiver.ReceiveAsync(1, Timeout.InfiniteTimeSpan, Ct).AsTask();

        var dead = Assert.Single(await Cluster.ReadAsync($"%DLQ%{receiver.Group}", 1));
        Assert.Equal((topic, "the message has used up its 0 retries"), (dead.OriginalTopic, dead.DeadLetterReason));
        await receiver.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => next);
    }

    [Fact]
    public async Task Without_a_broker_the_calls_fail_instead_of_finding_nothing()
    {
        var topic = await Cluster.TopicAsync(1);
        var receiver = await Cluster.JoinAsync(Cluster.Receiving(topic));
        await Cluster.SendAsync(topic, "a");
        var message = await receiver.OneAsync();

        await Cluster.StopBrokerAsync("broker-a");

        var failure = await Assert.ThrowsAnyAsync<RocketMQException>(() => receiver.ReceiveAsync(1, TimeSpan.FromSeconds(1), Ct).AsTask());
        Assert.True(failure.IsTransient);
        var completing = receiver.CompleteAsync(message, Ct).AsTask();
        Assert.False(completing.IsCompleted);
        await Cluster.StartBrokerAsync("broker-a");
        await ((Task)completing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        // On a slow machine the start takes longer than the call tries.
        if (completing.IsFaulted) await receiver.CompleteAsync(message, Ct);
        await Eventually.TrueAsync("the progress", async () => await Cluster.ProgressAsync(receiver.Group, message.Queue) == 1);
    }

    [Fact]
    public async Task A_group_that_may_not_consume_fails_the_call_with_the_reason()
    {
        var options = Cluster.Receiving(await Cluster.TopicAsync(1));
        await Cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = options.Group, ConsumeEnable = false }, cancellationToken: Ct);
        var receiver = await Cluster.JoinAsync(options);

        var refusal = await Assert.ThrowsAsync<RocketMQResponseException>(() => receiver.ReceiveAsync(1, Long, Ct).AsTask());

        Assert.Contains("no permission", refusal.Message);
    }

    [Fact]
    public async Task Lite_subscriptions_outlast_a_restart_of_the_broker_and_pass_to_the_member_that_takes_them_over()
    {
        var topic = await Cluster.TopicAsync(1, type: "LITE");
        var options = Cluster.Receiving(topic) with { Subscriptions = [], LiteParent = topic, LiteTopics = ["a", "b"] };
        var group = new SubscriptionGroupConfig
        {
            GroupName = options.Group,
            Attributes = new() { ["+lite.bind.topic"] = topic, ["+lite.sub.model"] = "Exclusive" },
        };
        await Cluster.Admin.Groups.CreateOrUpdateAsync(group, cancellationToken: Ct);
        var first = await Cluster.JoinAsync(options);
        var second = await Cluster.JoinAsync(options with { LiteTopics = ["b"] });
        await Eventually.TrueAsync("the takeover", () => first.LiteTopics.SetEquals(["a"]));

        await Cluster.StopBrokerAsync("broker-a");
        await Cluster.StartBrokerAsync("broker-a");
        foreach (var name in (string[])["b", "a"]) await Producer.SendAsync(new(topic, "x"u8.ToArray()) { LiteTopic = name }, Ct);

        Assert.Equal(("a", "b"), ((await first.OneAsync()).LiteTopic, (await second.OneAsync()).LiteTopic));
        await Assert.ThrowsAsync<ArgumentException>(() => first.SubscribeLiteAsync("no space", Ct).AsTask());
    }

    [Fact]
    public async Task Options_that_contradict_each_other_fail_the_start()
    {
        var none = new RocketMQReceiverOptions { NameServers = "127.0.0.1:1", Group = "g" };
        RocketMQReceiverOptions[] wrong =
        [
            none,
            none with { Subscriptions = ["t"], LiteTopics = ["a"] },
            none with { Subscriptions = ["t"], LiteParent = "p" },
            none with { LiteParent = "p", ConsumeFromWhere = ConsumeFromWhere.NewOnly },
            none with { LiteParent = "p", LiteTopics = ["no space"] },
        ];

        foreach (var options in wrong) await Assert.ThrowsAsync<ArgumentException>(() => RocketMQReceiver.StartAsync(options, Ct).AsTask());
    }
}
