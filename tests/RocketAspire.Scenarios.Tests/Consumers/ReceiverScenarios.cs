using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Consumers.PopScenarios;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

/// <summary>An application that requests messages and settles each of them.</summary>
internal static class ReceiverScenarios
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(2);

    [Scenario]
    public static Task<string> A_receiver_completes_retries_and_rejects_single_messages(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync(everywhere: true);
        var receiver = await StartAsync(scenario, topic);
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 3);
        var messages = (await ReceiveAsync(scenario, receiver, 3)).OrderBy(Clients.Number).ToList();
        await receiver.DeadLetterAsync(messages[0], "no such customer", scenario.Ct);
        await receiver.CompleteAsync(messages[1], scenario.Ct);
        var since = Stopwatch.StartNew();
        await receiver.RetryAfterAsync(messages[2], Short, scenario.Ct);
        var again = Assert.Single(await ReceiveAsync(scenario, receiver, 1));
        Assert.True(since.Elapsed >= Short, $"the retry came after {since.Elapsed}");
        Assert.Equal((2, 1, topic, messages[2].MessageId), (again.Number(), again.ReconsumeTimes, again.Topic, again.MessageId));
        await receiver.CompleteAsync(again, scenario.Ct);
        var dead = Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, receiver.Group, 1));
        Assert.Equal((0, topic, "no such customer"), (dead.Number(), dead.OriginalTopic, dead.DeadLetterReason));
        await scenario.CaughtUpAsync(receiver.Group, topic);
    });

    /// <summary>An ordinary pop of the retry topic would make Apache's broker stop returning any group's messages.</summary>
    [Scenario]
    public static Task<string> Messages_still_come_again_after_a_receiver_has_read_the_retry_topic(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            // A broker spreads its checkpoints over eight queues.
            const int Count = 16;
            var (topic, producer) = (await scenario.TopicAsync(), await scenario.ProducerAsync());
            var receiver = await StartAsync(scenario, topic, static options => options with { InvisibleTime = 2 * Short });
            await scenario.SendNumbersAsync(producer, topic, 0, Count);
            // A retry whose answer crosses the stop of these handlers waits for their invisible time.
            var options = await scenario.MemberAsync(topic) with
            {
                Group = receiver.Group,
                Pop = true,
                Concurrency = 1,
                InvisibleTime = 5 * Short,
            };
            var handlers = await scenario.ConsumeAsync(options, static (_, _) => new(ConsumeResult.RetryAtLevel(3)));
            await handlers.NumbersAsync(0, Count);
            await handlers.Consumer.DisposeAsync();
            await RetryEachAsync(attempt: 1);
            await CompleteAllAsync();

            await scenario.SendNumbersAsync(producer, topic, Count, Count);
            await RetryEachAsync(attempt: 0);
            await CompleteAllAsync();

            async Task RetryEachAsync(int attempt)
            {
                for (var retried = 0; retried < Count; retried++)
                {
                    var message = Assert.Single(await ReceiveAsync(scenario, receiver, 1));
                    Assert.Equal(topic, message.Topic);
                    Assert.InRange(message.ReconsumeTimes, attempt, int.MaxValue);
                    await receiver.RetryAfterAsync(message, 2 * Short, scenario.Ct);
                }
            }

            async Task CompleteAllAsync()
            {
                for (var numbers = new HashSet<int>(); numbers.Count < Count;)
                {
                    var message = Assert.Single(await ReceiveAsync(scenario, receiver, 1));
                    await receiver.CompleteAsync(message, scenario.Ct);
                    numbers.Add(message.Number());
                }
            }
        });

    [Scenario]
    public static Task<string> A_renewed_message_stays_hidden_while_an_unsettled_one_comes_again(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var topic = await scenario.TopicAsync();
            var receiver = await StartAsync(scenario, topic, static options => options with { InvisibleTime = 2 * Short });
            await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 2);
            var messages = await ReceiveAsync(scenario, receiver, 2);
            await receiver.RenewAsync(messages[0], TimeSpan.FromMinutes(5), scenario.Ct);
            var again = Assert.Single(await receiver.ReceiveAsync(2, Scenario.Limit, scenario.Ct));
            Assert.Equal(messages[1].MessageId, again.MessageId);
            await Assert.ThrowsAsync<RocketMQReceiptExpiredException>(() => receiver.CompleteAsync(messages[1], scenario.Ct).AsTask());
            await receiver.CompleteAsync(again, scenario.Ct);
            await receiver.CompleteAsync(messages[0], scenario.Ct);
        });

    [Scenario]
    public static Task<string> A_receiver_gives_up_a_message_after_the_retries_of_its_group(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var (topic, group) =
                (await scenario.TopicAsync(), await scenario.GroupAsync(static config => config with { RetryMaxTimes = 1 }));
            var receiver = await StartAsync(scenario, topic, options => options with { Group = group, MaxReconsumeTimes = null });
            await scenario.SendAsync(topic, "0");
            await foreach (var message in receiver.ReadAllAsync(scenario.Ct))
            {
                await receiver.RetryAfterAsync(message, TimeSpan.Zero, scenario.Ct);
                if (message.ReconsumeTimes == 1) break;
            }

            var dead = Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, group, 1));
            Assert.Equal((topic, "the message has used up its 1 retries"), (dead.OriginalTopic, dead.DeadLetterReason));
        });

    [Scenario]
    public static Task<string> An_orderly_receiver_gets_a_retry_before_later_messages(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var (topic, began) = (await scenario.TopicAsync(), DateTimeOffset.UtcNow.AddMinutes(-5));
        var receiver = await StartAsync(scenario, topic, options => options with
        {
            Orderly = true,
            ConsumeFromWhere = ConsumeFromWhere.Timestamp,
            ConsumeFromTime = began,
        });
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 3);
        var seen = new List<(int Number, int Retries)>();
        await foreach (var message in receiver.ReadAllAsync(scenario.Ct))
        {
            seen.Add((message.Number(), message.ReconsumeTimes));
            await (seen.Count == 1 ? receiver.RetryAfterAsync(message, Short / 2, scenario.Ct)
                : receiver.CompleteAsync(message, scenario.Ct));
            if (seen.Count == 4) break;
        }

        Assert.Equal([(0, 0), (0, 1), (1, 0), (2, 0)], seen);
    });

    [Scenario(EngineDefault = "yes")]
    public static Task<string> A_receiver_gets_the_lite_topics_that_it_subscribes_to(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var (topic, group) = (Scenario.NewName(), Scenario.NewName());
        await OrRefusalAsync(() => scenario.TopicAsync(queues: 2, type: "LITE", everywhere: true, name: topic));
        if (await scenario.Admin.GetRouteAsync(topic, scenario.Ct) is null) await scenario.TopicAsync(name: topic);
        await OrRefusalAsync(
            () => scenario.GroupAsync(config => config with { Attributes = new() { ["+lite.bind.topic"] = topic } }, group));
        var receiver = await StartAsync(
            scenario, topic, options => options with { Group = group, Subscriptions = [], LiteParent = topic, LiteTopics = ["a"] });
        var producer = await scenario.ProducerAsync();
        for (var i = 0; i < 6; i++) await producer.SendAsync(Message(topic, i) with { LiteTopic = i % 2 == 0 ? "a" : "b" }, scenario.Ct);
        Assert.Equal([0, 2, 4], await CompleteAsync(3));
        await receiver.UnsubscribeLiteAsync("a", scenario.Ct);
        await producer.SendAsync(Message(topic, 6) with { LiteTopic = "a" }, scenario.Ct);
        await receiver.SubscribeLiteAsync("b", scenario.Ct);
        Assert.Equal([1, 3, 5], await CompleteAsync(3));
        Assert.Empty(await receiver.ReceiveAsync(1, TimeSpan.Zero, scenario.Ct));

        async Task<List<int>> CompleteAsync(int count)
        {
            var numbers = new List<int>();
            while (numbers.Count < count)
            {
                var message = Assert.Single(await ReceiveAsync(scenario, receiver, 1));
                await receiver.CompleteAsync(message, scenario.Ct);
                numbers.Add(message.Number());
            }

            return numbers;
        }
    });

    private static async Task<RocketMQReceiver> StartAsync(
        Scenario scenario, string topic, Func<RocketMQReceiverOptions, RocketMQReceiverOptions>? change = null)
    {
        var options = scenario.Connect(new RocketMQReceiverOptions { Group = await scenario.GroupAsync(), Subscriptions = [topic] });
        return scenario.Keep(await RocketMQReceiver.StartAsync(change?.Invoke(options) ?? options, scenario.Ct));
    }

    private static async Task<List<RocketMQReceivedMessage>> ReceiveAsync(Scenario scenario, RocketMQReceiver receiver, int count)
    {
        var messages = new List<RocketMQReceivedMessage>();
        while (messages.Count < count)
        {
            var some = await receiver.ReceiveAsync(count - messages.Count, Scenario.Limit, scenario.Ct);
            Assert.NotEmpty(some);
            messages.AddRange(some);
        }

        return messages;
    }
}
