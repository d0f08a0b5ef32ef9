using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

internal static class GroupScenarios
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);

    /// <summary>With the default interval of rebalancing, which is 20 s.</summary>
    [Scenario]
    public static async Task<string> Members_share_the_queues_and_one_takes_over(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 4, everywhere: true);
        var count = 4 * scenario.Cluster.Masters.Count;
        var options = await scenario.MemberAsync(topic);
        var (first, second) = (await scenario.ConsumeAsync(options), await scenario.ConsumeAsync(options));
        await scenario.UntilAsync("equal shares", () => Held(first, topic).Count == count / 2 && Held(second, topic).Count == count / 2);
        Assert.Empty(Held(first, topic).Intersect(Held(second, topic)));
        var producer = await scenario.ProducerAsync();
        await AtOnceAsync(40, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        await second.Consumer.DisposeAsync();
        await scenario.UntilAsync("the takeover", () => Held(first, topic).Count == count);
        await AtOnceAsync(40, i => producer.SendAsync(Message(topic, 40 + i), scenario.Ct));
        await scenario.UntilAsync("80 messages", () => first.All.Concat(second.All).DistinctBy(Clients.Number).Count() == 80);
        return $"{count / 2} each, then {count}";
    }

    [Scenario]
    public static async Task Orderly_members_hand_queues_over_by_their_strategy(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 4);
        var (assigned, revoked) = (new ConcurrentQueue<MessageQueue>(), new ConcurrentQueue<MessageQueue>());
        var options = await scenario.MemberAsync(topic) with
        {
            Orderly = true,
            AllocateStrategy = AllocateStrategies.AveragelyByCircle,
            RebalanceInterval = Soon,
            AssignmentTimeout = Scenario.Limit,
        };
        var name = Scenario.NewName();
        var first = await scenario.ConsumeAsync(
            options with { InstanceName = name + "-1", QueuesAssigned = Into(assigned), QueuesRevoked = Into(revoked) });
        await scenario.UntilAsync("4 assigned queues", () => assigned.Distinct().Count() == 4);
        var second = await scenario.ConsumeAsync(options with { InstanceName = name + "-2" });
        await scenario.UntilAsync("the handover", () => Held(second, topic).Count == 2 && Held(first, topic).Count == 2);
        Assert.Equal([0, 2, 1, 3], Held(first, topic).Concat(Held(second, topic)).Select(static queue => queue.QueueId));
        Assert.Equal(Held(second, topic), revoked.Distinct().Order());

        Func<IReadOnlyList<MessageQueue>, CancellationToken, ValueTask> Into(ConcurrentQueue<MessageQueue> seen) => (queues, _) =>
        {
            foreach (var queue in queues.Where(queue => queue.Topic == topic)) seen.Enqueue(queue);
            return default;
        };
    }

    [Scenario]
    public static async Task A_restarted_consumer_continues_at_its_progress(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 4);
        var producer = await scenario.ProducerAsync();
        var options = await scenario.MemberAsync(topic) with { StopGrace = Scenario.Limit };
        await scenario.SendNumbersAsync(producer, topic, 0, 12);
        var before = await scenario.ConsumeAsync(options);
        await before.NumbersAsync(0, 12);
        await before.Consumer.DisposeAsync();
        await scenario.CaughtUpAsync(options.Group, topic);
        await scenario.SendNumbersAsync(producer, topic, 12, 12);
        await (await scenario.ConsumeAsync(options with { PersistInterval = Soon })).NumbersAsync(12, 12);
        await scenario.CaughtUpAsync(options.Group, topic);
    }

    [Scenario]
    public static async Task Each_broadcasting_member_receives_all_and_keeps_its_own_progress(Scenario scenario)
    {
        using var folder = new TemporaryFolder();
        var topic = await scenario.TopicAsync(queues: 2);
        var producer = await scenario.ProducerAsync();
        var options = await scenario.MemberAsync(topic) with { MessageModel = MessageModel.Broadcasting };
        var lasting = options with { OffsetFile = folder["offsets.json"] };
        var (first, second) = (await scenario.ConsumeAsync(options), await scenario.ConsumeAsync(lasting));
        await using (second.Consumer)
        {
            await Task.WhenAll(first.AssignedAsync(), second.AssignedAsync());
            await scenario.SendNumbersAsync(producer, topic, 0, 6);
            await second.NumbersAsync(0, 6);
        }

        await scenario.SendNumbersAsync(producer, topic, 6, 6);
        await first.NumbersAsync(0, 12);
        second = await scenario.ConsumeAsync(lasting);
        await using (second.Consumer) await second.NumbersAsync(6, 6);
    }

    [Scenario]
    public static Task<string> A_new_group_starts_by_default(Scenario scenario) => StartAsync(scenario, where: null, 0);

    [Scenario]
    public static Task<string> A_new_group_starts_with_LastOffset(Scenario scenario) =>
        StartAsync(scenario, ConsumeFromWhere.LastOffset, 4);

    [Scenario]
    public static Task<string> A_new_group_starts_with_FirstOffset(Scenario scenario) =>
        StartAsync(scenario, ConsumeFromWhere.FirstOffset, 0);

    [Scenario]
    public static Task<string> A_new_group_starts_with_Timestamp(Scenario scenario) => StartAsync(scenario, ConsumeFromWhere.Timestamp, 2);

    [Scenario]
    public static Task<string> A_new_group_starts_with_NewOnly(Scenario scenario) => StartAsync(scenario, ConsumeFromWhere.NewOnly, 4);

    [Scenario]
    public static async Task<string> NewOnly_reads_queues_that_were_added_while_it_was_stopped(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2);
        var options = await scenario.MemberAsync(topic) with { ConsumeFromWhere = ConsumeFromWhere.NewOnly, RouteInterval = Soon };
        var producer = await scenario.ProducerAsync(static options => options with { RouteInterval = Soon });
        var before = await scenario.ConsumeAsync(options);
        await before.AssignedAsync();
        await AtOnceAsync(2, i => producer.SendAsync(Message(topic, i), scenario.Queue(topic, i), scenario.Ct));
        await before.NumbersAsync(0, 2);
        await before.Consumer.DisposeAsync();
        await scenario.CaughtUpAsync(options.Group, topic);
        await scenario.TopicAsync(queues: 4, name: topic);
        await scenario.UntilAsync("the new queues", async () => (await producer.GetQueuesAsync(topic, scenario.Ct)).Count == 4);
        await AtOnceAsync(40, i => producer.SendAsync(Message(topic, 2 + i), scenario.Queue(topic, i % 4), scenario.Ct));
        return $"{(await (await scenario.ConsumeAsync(options)).NumbersAsync(2, 40)).Length} of 40";
    }

    /// <summary>The new topic gets more messages than the old one had, so that the old offset is valid in it too.</summary>
    [Scenario]
    public static async Task<string> A_running_consumer_reads_a_recreated_topic_from_its_start(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync();
        var inbox = await scenario.ConsumeAsync(await scenario.MemberAsync(topic) with { RouteInterval = Soon, PollTimeout = Soon });
        await scenario.SendNumbersAsync(producer, topic, 0, 10);
        await inbox.NumbersAsync(0, 10);
        await scenario.Admin.Topics.DeleteAsync(topic, scenario.Ct);
        await scenario.TopicAsync(name: topic);
        for (var i = 10; i < 25; i++) await scenario.SendAsync(topic, $"{i}");
        return $"{(await inbox.NumbersAsync(0, 25)).Length - 10} of 15";
    }

    [Scenario]
    public static async Task A_consumer_waits_for_its_topic_and_needs_no_declared_group(Scenario scenario)
    {
        Scenario.Require(scenario.Cluster.Setting("autoCreateSubscriptionGroup") != "false", "autoCreateSubscriptionGroup is off");
        var topic = Scenario.NewName();
        var options = new RocketMQConsumerOptions { Group = Scenario.NewName(), Subscriptions = [topic] };
        var inbox = await scenario.ConsumeAsync(scenario.Connect(options) with { RouteInterval = Soon, HeartbeatInterval = Soon });
        await scenario.TopicAsync(name: topic);
        var sent = await scenario.SendAsync(topic, "0");
        Assert.Equal(sent.MessageId, Assert.Single(await inbox.NumbersAsync(0, 1)).MessageId);
    }

    [Scenario]
    public static async Task Paused_consumers_topics_and_queues_wait_and_lose_nothing(Scenario scenario)
    {
        var (topic, other) = (await scenario.TopicAsync(queues: 2), await scenario.TopicAsync());
        var inbox = await scenario.ConsumeAsync(await scenario.MemberAsync(topic, other) with { StartPaused = true });
        await inbox.AssignedAsync();
        await scenario.SendAsync(other, "2");
        await scenario.SendAsync(topic, "1", queueId: 1);
        await scenario.SendAsync(topic, "0");
        Assert.Empty(inbox.All);
        inbox.Consumer.PauseTopics(other);
        inbox.Consumer.PauseQueues(scenario.Queue(topic, 1));
        inbox.Consumer.Resume();
        await inbox.NumbersAsync(0, 1);
        inbox.Consumer.ResumeQueues(scenario.Queue(topic, 1));
        await inbox.NumbersAsync(0, 2);
        inbox.Consumer.Pause();
        inbox.Consumer.ResumeTopics(other);
        inbox.Consumer.Resume();
        await inbox.NumbersAsync(0, 3);
    }

    [Scenario]
    public static async Task A_running_consumer_changes_its_subscriptions(Scenario scenario)
    {
        var (topic, other) = (await scenario.TopicAsync(), await scenario.TopicAsync());
        var inbox = await scenario.ConsumeAsync(topic);
        await scenario.SendAsync(topic, "0");
        await inbox.NumbersAsync(0, 1);
        await inbox.Consumer.SubscribeAsync(TopicSubscription.Tags(other, "a"), scenario.Ct);
        Assert.True(await inbox.Consumer.UnsubscribeAsync(topic, scenario.Ct));
        await scenario.UntilAsync("the end of the first subscription", () => Held(inbox, topic).Count == 0);
        await scenario.SendAsync(topic, "8");
        await scenario.SendAsync(other, "9", tag: "b");
        await scenario.SendAsync(other, "1", tag: "a");
        await inbox.NumbersAsync(0, 2);
    }

    /// <summary>Stores 0 to 3, each in a millisecond of its own. Returns the time of 2.</summary>
    public static async Task<DateTimeOffset> FourMessagesAsync(Scenario scenario, string topic)
    {
        for (var i = 0; i < 4; i++)
        {
            await scenario.SendAsync(topic, $"{i}");
            var sentAt = Wire.Now;
            await scenario.UntilAsync("the clock to go on", () => Wire.Now > sentAt + 20);
        }

        return DateTimeOffset.FromUnixTimeMilliseconds((await scenario.PulledAsync(topic, 4))[2].StoreTimestamp);
    }

    /// <summary>A broker lets a new group read a young queue from its start, so the group may start earlier than it asks for.</summary>
    private static async Task<string> StartAsync(Scenario scenario, ConsumeFromWhere? where, int latest)
    {
        var topic = await scenario.TopicAsync();
        var between = await FourMessagesAsync(scenario, topic);
        var options = await scenario.MemberAsync(topic) with { ConsumeFromWhere = where, Concurrency = 1 };
        var inbox = await scenario.ConsumeAsync(where == ConsumeFromWhere.Timestamp ? options with { ConsumeFromTime = between } : options);
        await inbox.AssignedAsync();
        await scenario.SendAsync(topic, "4");
        var first = (await inbox.DistinctAsync(1))[0].Number();
        Assert.InRange(first, where == ConsumeFromWhere.NewOnly ? latest : 0, latest);
        await inbox.NumbersAsync(first, 5 - first);
        return $"with {4 - first} of 4 old messages";
    }

    private static List<MessageQueue> Held(Inbox member, string topic) =>
        [.. member.Consumer.Assignment.Where(queue => queue.Topic == topic)];
}
