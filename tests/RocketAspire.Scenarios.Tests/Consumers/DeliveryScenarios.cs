using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

internal static class DeliveryScenarios
{
    /// <summary>A proxy's clients find a new retry topic only with their next query of routes.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);

    [Scenario]
    public static async Task<string> A_consumer_receives_from_all_masters_while_sends_go_on(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2, everywhere: true);
        var inbox = await scenario.ConsumeAsync(topic);
        await inbox.AssignedAsync();
        var producer = await scenario.ProducerAsync();
        var queues = await producer.GetQueuesAsync(topic, scenario.Ct);
        await AtOnceAsync(40, i => producer.SendAsync(Message(topic, i), queues[i % queues.Count], scenario.Ct));
        return $"40 from {(await inbox.NumbersAsync(0, 40)).DistinctBy(static message => message.Queue.BrokerName).Count()} masters";
    }

    /// <summary>Brokers compare the hashes of tags, and <c>Aa</c> and <c>BB</c> have the same.</summary>
    [Scenario]
    public static async Task Tags_select_among_concurrent_sends(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync();
        string?[] tags = ["Aa", "BB", "c", null];
        await AtOnceAsync(80, i => producer.SendAsync(Message(topic, i) with { Tag = tags[i % 4] }, scenario.Ct));
        await producer.SendAsync(Message(topic, 80) with { Tag = "Aa" }, scenario.Ct);
        var options = await scenario.MemberAsync(TopicSubscription.Tags(topic, "Aa", "c")) with { Concurrency = 1 };
        var inbox = await scenario.ConsumeAsync(options);
        Assert.Equal(Enumerable.Range(0, 41).Select(static i => 2 * i), (await inbox.DistinctAsync(41)).Select(Clients.Number).Order());
    }

    [Scenario]
    public static Task<string> SQL92_selects_among_concurrent_sends(Scenario scenario) => SqlAsync(scenario);

    [Scenario(Setup.Switched)]
    public static Task<string> A_filter_compares_parts_of_texts(Scenario scenario) => PopScenarios.OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync();
        var inbox = await scenario.ConsumeAsync(TopicSubscription.Sql(topic, "city STARTSWITH 'Ha'"));
        await scenario.SendAsync(topic, "0", properties: new() { ["city"] = "Berlin" });
        await scenario.SendAsync(topic, "1", properties: new() { ["city"] = "Hangzhou" });
        await inbox.NumbersAsync(1, 1);
    });

    [Scenario(Setup.Switched)]
    public static Task<string> SQL92_selects_among_concurrent_sends_with_enablePropertyFilter(Scenario scenario) => SqlAsync(scenario);

    /// <summary>Apache's proxy approves every expression, and its brokers take one that they can't parse in a pull for no filter.</summary>
    [Scenario(Setup.Switched)]
    public static async Task<string> A_consumer_has_broken_SQL92(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        await scenario.SendAsync(topic, "0");
        var options = await scenario.MemberAsync(TopicSubscription.Sql(topic, "price >"));
        return await OrRefusalAsync(async () =>
        {
            await scenario.ConsumeAsync(options);
            throw new InvalidOperationException("the consumer started with the broken expression");
        });
    }

    [Scenario]
    public static async Task<string> Failed_messages_come_again_and_end_as_dead_letters(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(everywhere: true);
        var options = await scenario.MemberAsync(topic) with { MaxReconsumeTimes = 2, RouteInterval = Soon };
        var producer = await scenario.ProducerAsync();
        var sent = await AtOnceAsync(10, i => producer.SendAsync(Message(topic, i) with { Tag = "a", Keys = ["k"] }, scenario.Ct));
        var inbox = await scenario.ConsumeAsync(options, static (_, _) => new(ConsumeResult.RetryAtLevel(1)));
        var dead = await DeadLettersAsync(scenario, options.Group, 10);
        Assert.Equal(sent.Select(static result => result.MessageId), dead.Select(static message => message.MessageId));
        Assert.All(inbox.All, message => Assert.Equal(
            (sent[message.Number()].MessageId, topic, "a", "k", 0),
            (message.MessageId, message.Topic, message.Tag, Assert.Single(message.Keys), message.UserProperties.Count)));
        var attempts = inbox.All.Select(static message => message.ReconsumeTimes).Distinct().Order();
        var last = Assert.Single(dead.Select(static message => message.ReconsumeTimes).Distinct());
        return $"attempts {string.Join(' ', attempts)}, dead at {last}";
    }

    [Scenario]
    public static async Task A_handler_moves_a_message_to_the_dead_letters(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var options = await scenario.MemberAsync(topic);
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 4);
        var inbox = await scenario.ConsumeAsync(
            options, static (m, _) => new(m.Number() < 2 ? ConsumeResult.DeadLetter : ConsumeResult.Success));
        var received = await inbox.NumbersAsync(0, 4);
        var dead = await DeadLettersAsync(scenario, options.Group, 2);
        Assert.Equal(received[..2].Select(static message => message.MessageId), dead.Select(static message => message.MessageId));
    }

    [Scenario]
    public static async Task<string> An_orderly_queue_waits_for_a_failed_message_until_it_is_a_dead_letter(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var options = await scenario.MemberAsync(topic) with
        {
            Orderly = true,
            SuspendTime = TimeSpan.FromMilliseconds(20),
            MaxReconsumeTimes = 2,
        };
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 3);
        var inbox = await scenario.ConsumeAsync(
            options, static (m, _) => new(m.Number() == 0 ? ConsumeResult.Suspend : ConsumeResult.Success));
        var first = (await inbox.NumbersAsync(0, 3))[0];
        Assert.Equal([0, 0, 0, 1, 2], inbox.All.Select(Clients.Number).Take(5));
        var dead = Assert.Single(await DeadLettersAsync(scenario, options.Group, 1));
        return dead.MessageId == first.MessageId ? "same id" : "new id";
    }

    /// <summary>RocketMQ 4 stores no order, and a proxy doesn't forward the question.</summary>
    [Scenario]
    public static async Task<string> A_default_consumer_follows_an_ordered_group(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var options = await scenario.MemberAsync(topic) with
        {
            Group = await scenario.GroupAsync(static group => group with { ConsumeMessageOrderly = true, RetryMaxTimes = 2 }),
            SuspendTime = TimeSpan.FromMilliseconds(20),
            Concurrency = 1,
        };
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 3);
        var inbox = await scenario.ConsumeAsync(
            options, static (m, _) => new(m.Number() == 0 ? ConsumeResult.Suspend : ConsumeResult.Success));
        await inbox.NumbersAsync(0, 3);
        if (inbox.All.ElementAt(1).Number() != 0) return "unordered";
        Assert.Equal([0, 0, 0, 1, 2], inbox.All.Select(Clients.Number).Take(5));
        Assert.Single(await DeadLettersAsync(scenario, options.Group, 1));
        return "in order, with its limit";
    }

    [Scenario]
    public static async Task A_message_comes_again_after_its_handler_timed_out(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var options = await scenario.MemberAsync(topic) with { ConsumeTimeout = TimeSpan.FromMilliseconds(500), RouteInterval = Soon };
        var sent = await (await scenario.ProducerAsync()).SendAsync(Message(topic, 0), scenario.Ct);
        var inbox = await scenario.ConsumeAsync(options, static async (message, token) =>
        {
            if (message.ReconsumeTimes == 0) await Task.Delay(Timeout.Infinite, token);
            return ConsumeResult.Success;
        });
        Assert.Equal(sent.MessageId, Assert.Single(await inbox.NumbersAsync(0, 1)).MessageId);
    }

    [Scenario]
    public static async Task Batches_come_from_one_queue_within_small_prefetch_limits(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2);
        var producer = await scenario.ProducerAsync();
        await AtOnceAsync(60, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        var options = await scenario.MemberAsync(topic) with
        {
            ConsumeBatchSize = 4,
            PullBatchSize = 6,
            PrefetchCount = 8,
            PrefetchSpan = 8,
            PrefetchBytes = 2000,
            TotalPrefetchBytes = 3000,
            PollTimeout = Soon,
        };
        var (inbox, batches) = (new Inbox(scenario), new ConcurrentQueue<(int Size, int Queues)>());
        scenario.Keep(await RocketMQConsumer.StartBatchAsync(options, (messages, _) =>
        {
            batches.Enqueue((messages.Count, messages.DistinctBy(static message => message.Queue).Count()));
            foreach (var message in messages) inbox.Add(message);
            return new(ConsumeResult.Success);
        }, scenario.Ct));
        await inbox.NumbersAsync(0, 60);
        Assert.Equal((4, 1), (batches.Max(static batch => batch.Size), batches.Max(static batch => batch.Queues)));
    }

    [Scenario]
    public static async Task Blocking_handlers_run_on_their_own_threads_inside_interceptors(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 6);
        var (ends, pooled) = (new Ends(scenario), new ConcurrentQueue<bool>());
        var options = await scenario.MemberAsync(topic) with { SynchronousHandlers = true, Concurrency = 2, Interceptors = [ends] };
        await scenario.ConsumeAsync(options, (_, _) =>
        {
            pooled.Enqueue(Thread.CurrentThread.IsThreadPoolThread);
            return new(ConsumeResult.Success);
        });
        await ends.Inbox.NumbersAsync(0, 6);
        Assert.DoesNotContain(true, pooled);
    }

    /// <summary>Reads them directly, as an operator does.</summary>
    private static async Task<RocketMQReceivedMessage[]> DeadLettersAsync(Scenario scenario, string group, int count)
    {
        var topic = $"%DLQ%{group}";
        await scenario.UntilAsync($"{count} dead letters", async () =>
            (await scenario.Admin.Topics.GetStatusAsync(topic, scenario.Ct)).Sum(static queue => queue.Value.MaxOffset) >= count);
        var options = await scenario.MemberAsync(topic) with
        {
            NameServers = string.Join(';', scenario.Cluster.Options.NameServers),
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        return await (await scenario.ConsumeAsync(options)).NumbersAsync(0, count);
    }

    private static async Task<string> SqlAsync(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync();
        await AtOnceAsync(60, i => producer.SendAsync(Priced(i), scenario.Ct));
        await producer.SendAsync(Priced(60), scenario.Ct);
        var options = await scenario.MemberAsync(TopicSubscription.Sql(topic, "price >= 40 AND TAGS = 'a'")) with { Concurrency = 1 };
        return await OrRefusalAsync(async () => $"{(await (await scenario.ConsumeAsync(options)).NumbersAsync(40, 21)).Length} of 61");

        RocketMQMessage Priced(int i) =>
            Message(topic, i) with { Tag = "a", Properties = new Dictionary<string, string> { ["price"] = $"{i}" } };
    }

    private sealed class Ends(Scenario scenario) : IDeliveryInterceptor
    {
        public Inbox Inbox { get; } = new(scenario);

        public void AfterDelivery(DeliveryContext delivery, ConsumeResult result) => Inbox.Add(delivery.Messages[0]);
    }
}
