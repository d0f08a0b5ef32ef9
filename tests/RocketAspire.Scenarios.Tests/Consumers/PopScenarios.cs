using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

/// <summary>
/// Handlers that consume by pop. RocketMQ 4 and the remoting port of a proxy lack it, so the client refuses the start there.
/// </summary>
internal static class PopScenarios
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(3);

    [Scenario]
    public static Task<string> Twenty_members_that_pop_share_four_queues(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync(queues: 4);
        var options = await PoppingAsync(scenario, topic) with { Concurrency = 1 };
        // No handler returns before all have a message, so each member must get one.
        var (all, busy) = (new TaskCompletionSource(), new ConcurrentDictionary<int, bool>());
        var inboxes = await Task.WhenAll(Enumerable.Range(0, 20).Select(member => scenario.ConsumeAsync(options, async (_, token) =>
        {
            if (busy.TryAdd(member, true) && busy.Count == 20) all.TrySetResult();
            await all.Task.WaitAsync(token);
            return ConsumeResult.Success;
        })));
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 100);
        await scenario.UntilAsync("100 messages", () => inboxes.Sum(static inbox => inbox.All.Count) >= 100);
        Assert.Equal(Enumerable.Range(0, 100), inboxes.SelectMany(static inbox => inbox.All).Select(Clients.Number).Order());
        await scenario.CaughtUpAsync(options.Group, topic);
    });

    [Scenario]
    public static Task<string> No_popped_message_is_lost_when_ten_of_twenty_members_are_killed(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var topic = await scenario.TopicAsync(queues: 4);
            var options = await PoppingAsync(scenario, topic) with { Concurrency = 1, InvisibleTime = Short, StopGrace = TimeSpan.Zero };
            var (killed, inHand, finished) = (new TaskCompletionSource(), new ConcurrentDictionary<int, int>(), new Inbox(scenario));
            var members = Enumerable.Range(0, 20).Select(static _ => new KillableClients()).ToList();
            await Task.WhenAll(members.Select((member, number) => member.StartAsync(() => scenario.ConsumeAsync(
                options, async (message, token) =>
                {
                    // No handler returns before the kill, so each member gets a message, and the first ten die with theirs.
                    inHand.TryAdd(number, message.Number());
                    await killed.Task.WaitAsync(token);
                    if (number >= 10) finished.Add(message);
                    return ConsumeResult.Success;
                }))));
            await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 100);
            await scenario.UntilAsync("a message in each member", () => inHand.Count == 20);

            members[..10].ForEach(static member => member.Kill());
            killed.SetResult();

            await finished.NumbersAsync(0, 100);
            // The broker counts a delivery whose invisible time has ended.
            await scenario.UntilAsync("the messages of the killed members as retries", () => Enumerable.Range(0, 10)
                .All(number => finished.All.Any(message => message.Number() == inHand[number] && message.ReconsumeTimes > 0)));
            await scenario.CaughtUpAsync(options.Group, topic);
        });

    /// <summary>Brokers compare the hashes of tags, and <c>Aa</c> and <c>BB</c> have the same.</summary>
    [Scenario]
    public static Task<string> Tags_select_popped_messages_of_all_masters(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync(queues: 2, everywhere: true);
        var options = await PoppingAsync(scenario, TopicSubscription.Tags(topic, "Aa", "c"));
        var inbox = await scenario.ConsumeAsync(options);
        var producer = await scenario.ProducerAsync();
        string?[] tags = ["Aa", "BB", "c", null];
        await AtOnceAsync(80, i => producer.SendAsync(Message(topic, i) with { Tag = tags[i % 4] }, scenario.Ct));
        Assert.Equal(Enumerable.Range(0, 40).Select(static i => 2 * i), (await inbox.DistinctAsync(40)).Select(Clients.Number).Order());
    });

    [Scenario(Setup.Switched)]
    public static Task<string> SQL92_selects_popped_messages(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync();
        var inbox = await scenario.ConsumeAsync(await PoppingAsync(scenario, TopicSubscription.Sql(topic, "price >= 5")));
        for (var i = 0; i < 10; i++) await scenario.SendAsync(topic, $"{i}", properties: new() { ["price"] = $"{i}" });
        await inbox.NumbersAsync(5, 5);
    });

    [Scenario]
    public static Task<string> Popped_messages_that_fail_come_again_and_end_as_dead_letters(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var topic = await scenario.TopicAsync(everywhere: true);
            var options = await PoppingAsync(scenario, topic) with { MaxReconsumeTimes = 2 };
            var inbox = await scenario.ConsumeAsync(options, static (_, _) => new(ConsumeResult.RetryAtLevel(1)));
            await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 4);
            Assert.All(await DeadLetterScenarios.ReadAsync(scenario, options.Group, 4), dead => Assert.Equal(topic, dead.OriginalTopic));
            Assert.All(inbox.All, message => Assert.Equal(topic, message.Topic));
            Assert.All(
                inbox.All.GroupBy(Clients.Number), static tries => Assert.Equal([0, 1, 2], tries.Select(static one => one.ReconsumeTimes)));
        });

    [Scenario]
    public static Task<string> Members_that_pop_in_order_keep_each_key_in_order_across_failures(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var topic = await scenario.TopicAsync(queues: 2);
            var options = await PoppingAsync(scenario, topic) with { Orderly = true, SuspendTime = TimeSpan.FromMilliseconds(20) };
            var handled = new Inbox(scenario);
            for (var member = 0; member < 3; member++)
            {
                await scenario.ConsumeAsync(options, (message, _) =>
                {
                    if (message.Number() % 10 == 0 && message.ReconsumeTimes < 2) return new(ConsumeResult.Suspend);
                    handled.Add(message);
                    return new(ConsumeResult.Success);
                });
            }

            var producer = await scenario.ProducerAsync();
            for (var i = 0; i < 90; i++) await producer.SendAsync(Message(topic, i) with { ShardingKey = $"{i % 3}" }, scenario.Ct);
            await handled.NumbersAsync(0, 90);
            Assert.All(handled.All.Select(Clients.Number).GroupBy(static i => i % 3), static key => Assert.Equal(key.Order(), key));
        });

    [Scenario(EngineDefault = "yes")]
    public static Task<string> A_handler_that_pops_gets_higher_priorities_first(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = Scenario.NewName();
        await OrRefusalAsync(() => scenario.TopicAsync(queues: 3, type: "PRIORITY", name: topic));
        if (await scenario.Admin.GetRouteAsync(topic, scenario.Ct) is null) await scenario.TopicAsync(queues: 3, name: topic);
        var producer = await scenario.ProducerAsync();
        for (var i = 0; i < 9; i++) await producer.SendAsync(Message(topic, i) with { Priority = i % 3 }, scenario.Ct);
        var inbox = await scenario.ConsumeAsync(await PoppingAsync(scenario, topic) with { Concurrency = 1 });
        Assert.Equal([2, 5, 8, 1, 4, 7, 0, 3, 6], (await inbox.DistinctAsync(9)).Select(Clients.Number));
    });

    [Scenario]
    public static Task<string> A_slow_handler_keeps_its_popped_message_from_the_other_member(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var topic = await scenario.TopicAsync();
            // A renewal may come half of this time late.
            var options = await PoppingAsync(scenario, topic) with { InvisibleTime = 2 * Short };
            var calls = new ConcurrentQueue<RocketMQReceivedMessage>();
            var inboxes = await Task.WhenAll(scenario.ConsumeAsync(options, HandleAsync), scenario.ConsumeAsync(options, HandleAsync));
            await scenario.SendAsync(topic, "0");
            await scenario.UntilAsync("the handler's end", () => inboxes.Any(static inbox => inbox.All.Count > 0));
            Assert.Single(calls);

            async ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken token)
            {
                calls.Enqueue(message);
                var first = message.InvisibleUntil;
                await scenario.UntilAsync("renewals for two invisible times", () => message.InvisibleUntil > first + (4 * Short));
                return ConsumeResult.Success;
            }
        });

    [Scenario]
    public static Task<string> A_paused_member_leaves_popped_messages_to_the_other(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync(queues: 2);
        var options = await PoppingAsync(scenario, topic) with { InvisibleTime = TimeSpan.FromHours(1) };
        var (paused, producer) = (await scenario.ConsumeAsync(options), await scenario.ProducerAsync());
        await scenario.SendNumbersAsync(producer, topic, 0, 1);
        await paused.NumbersAsync(0, 1);
        paused.Consumer.Pause();
        await scenario.SendNumbersAsync(producer, topic, 1, 10);
        Assert.All(await (await scenario.ConsumeAsync(options)).NumbersAsync(1, 10), message => Assert.Equal(topic, message.Topic));
        Assert.Single(paused.All);
    });

    [Scenario]
    public static Task<string> A_new_group_pops_only_new_messages(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var (topic, producer) = (await scenario.TopicAsync(queues: 2), await scenario.ProducerAsync());
        await scenario.SendNumbersAsync(producer, topic, 0, 6);
        var inbox = await scenario.ConsumeAsync(await PoppingAsync(scenario, topic) with { ConsumeFromWhere = ConsumeFromWhere.NewOnly });
        await inbox.AssignedAsync();
        await scenario.SendNumbersAsync(producer, topic, 6, 6);
        await inbox.NumbersAsync(6, 6);
    });

    [Scenario]
    public static Task<string> A_group_changes_to_pop_and_back_without_losing_its_retries(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var (topic, producer) = (await scenario.TopicAsync(queues: 2), await scenario.ProducerAsync());
            var queues = await scenario.MemberAsync(topic) with { StopGrace = TimeSpan.Zero, RouteInterval = TimeSpan.FromSeconds(1) };
            var pop = queues with { Pop = true };
            await (await scenario.ConsumeAsync(pop)).Consumer.DisposeAsync();
            await scenario.SendNumbersAsync(producer, topic, 0, 4);
            var first = await scenario.ConsumeAsync(
                queues, static (message, _) => new(message.Number() == 3 ? ConsumeResult.RetryAtLevel(3) : ConsumeResult.Success));
            await first.NumbersAsync(0, 4);
            await scenario.CaughtUpAsync(queues.Group, topic);
            await first.Consumer.DisposeAsync();

            // Its stop gives the last message back.
            var (hangs, end) = (new TaskCompletionSource(), new TaskCompletionSource<ConsumeResult>());
            var second = await scenario.ConsumeAsync(pop, (message, _) =>
                message.Number() == 6 && hangs.TrySetResult() ? new(end.Task) : new(ConsumeResult.Success));
            await scenario.SendNumbersAsync(producer, topic, 4, 3);
            await Task.WhenAll(second.NumbersAsync(3, 3), hangs.Task);
            await second.Consumer.DisposeAsync();
            end.SetResult(ConsumeResult.Success);

            // A receiver's retry waits in the retry topic of popping groups.
            var receiving = scenario.Connect(new RocketMQReceiverOptions { Group = queues.Group, Subscriptions = [topic] });
            await scenario.SendNumbersAsync(producer, topic, 7, 1);
            await using (var receiver = await RocketMQReceiver.StartAsync(receiving, scenario.Ct))
            {
                await foreach (var message in receiver.ReadAllAsync(scenario.Ct))
                {
                    await receiver.RetryAfterAsync(message, Short, scenario.Ct);
                    if (message.Number() == 7) break;
                }
            }

            var third = await scenario.ConsumeAsync(queues with { ReadPopRetries = true, Subscriptions = [await scenario.TopicAsync()] });
            await third.Consumer.SubscribeAsync(topic, scenario.Ct);
            await scenario.UntilAsync("the unfinished messages", () => third.All.Select(Clients.Number).ToHashSet().IsSupersetOf([6, 7]));
            Assert.All(third.All, message => Assert.Equal(topic, message.Topic));
        });

    /// <summary>Returns "yes", or that the client refused something that the cluster lacks.</summary>
    internal static async Task<string> OrUnsupportedAsync(Func<Task> steps)
    {
        try
        {
            await steps();
            return "yes";
        }
        catch (RocketMQNotSupportedException)
        {
            return "refused by the client";
        }
    }

    internal static async Task<RocketMQConsumerOptions> PoppingAsync(Scenario scenario, TopicSubscription subscription) =>
        await scenario.MemberAsync(subscription) with { Pop = true };
}
