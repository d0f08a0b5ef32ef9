using System.Security.Cryptography;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Applications;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;
using static RocketAspire.Scenarios.Tests.Consumers.PopScenarios;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

/// <summary>With pop, a slow handler delays only its own message, or in order its queue.</summary>
internal static class SlowPopScenarios
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(3);

    /// <summary>The account has only the permissions of a consumer with queues.</summary>
    [Scenario(Setup.Switched)]
    public static Task<string> Members_work_on_popped_retries_at_the_same_time(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync();
        var options = await PoppingAsync(scenario, topic) with { Concurrency = 1 };
        options = options with { Credentials = await AccountScenarios.AccountAsync(scenario, topic, options.Group) };
        var (all, retried) = (new TaskCompletionSource(), new Inbox(scenario));
        await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => scenario.ConsumeAsync(options, async (message, token) =>
        {
            if (message.ReconsumeTimes == 0) return ConsumeResult.RetryAtLevel(1);
            retried.Add(message);
            // No retry ends before each member has one.
            if (retried.All.Count >= 6) all.TrySetResult();
            await all.Task.WaitAsync(token);
            return ConsumeResult.Success;
        })));
        await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 18);
        await retried.NumbersAsync(0, 18);
        await scenario.CaughtUpAsync(options.Group, topic);
        Assert.Equal(Enumerable.Repeat(1, 18), retried.All.Select(static message => message.ReconsumeTimes));
    });

    [Scenario]
    public static Task<string> Popped_retries_pass_a_hung_one_which_outlasts_its_killed_member(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var (topic, producer) = (await scenario.TopicAsync(), await scenario.ProducerAsync());
            var options = await PoppingAsync(scenario, topic) with { InvisibleTime = 2 * Short, StopGrace = TimeSpan.Zero };
            var (member, hung, retried) = (new KillableClients(), new Inbox(scenario), new Inbox(scenario));
            await member.StartAsync(() => scenario.ConsumeAsync(
                options with { Concurrency = 1 }, (message, token) => RetryAsync(message, hung, Timeout.Infinite, token)));
            await scenario.SendNumbersAsync(producer, topic, 0, 1);
            await hung.NumbersAsync(0, 1);

            await scenario.ConsumeAsync(options, (message, token) => RetryAsync(message, retried, 200, token));
            await scenario.SendNumbersAsync(producer, topic, 1, 20);
            await retried.NumbersAsync(1, 20);

            member.Kill();
            await retried.NumbersAsync(0, 21);
            Assert.Equal(21, retried.All.Count);

            static async ValueTask<ConsumeResult> RetryAsync(RocketMQReceivedMessage message, Inbox to, int workMs, CancellationToken token)
            {
                if (message.ReconsumeTimes == 0) return ConsumeResult.RetryAtLevel(1);
                to.Add(message);
                await Task.Delay(workMs, token);
                return ConsumeResult.Success;
            }
        });

    [Scenario]
    public static Task<string> A_hung_member_that_pops_in_order_holds_only_one_queue(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync(queues: 4);
        var options = await PoppingAsync(scenario, topic) with { Orderly = true, Concurrency = 1, StopGrace = TimeSpan.Zero };
        var (producer, hung) = (await scenario.ProducerAsync(), new Inbox(scenario));
        for (var i = 0; i < 20; i++) await producer.SendAsync(Message(topic, i), scenario.Queue(topic, i % 4), scenario.Ct);
        await scenario.ConsumeAsync(options, (message, token) => HangAsync(hung, message, token));
        var held = Assert.Single(await hung.DistinctAsync(1));

        var others = await (await scenario.ConsumeAsync(options)).DistinctAsync(15);

        Assert.DoesNotContain(others, message => message.Queue == held.Queue || message.ReconsumeTimes > 0);
        Assert.All(others.GroupBy(static message => message.Queue, Clients.Number), static queue => Assert.Equal(queue.Order(), queue));
    });

    [Scenario]
    public static Task<string> Stops_of_members_that_pop_use_up_no_retry(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        await Task.WhenAll(RunAsync(orderly: false), RunAsync(orderly: true));

        async Task RunAsync(bool orderly)
        {
            var topic = await scenario.TopicAsync();
            var options = await PoppingAsync(scenario, topic) with { Orderly = orderly, MaxReconsumeTimes = 1, StopGrace = TimeSpan.Zero };
            // With a pause of its own, an ordered member counts the retries.
            if (orderly) options = options with { SuspendTime = TimeSpan.FromSeconds(1) };
            await scenario.SendAsync(topic, "0");
            for (var stop = 0; stop < 2; stop++)
            {
                var hung = new Inbox(scenario);
                var member = await scenario.ConsumeAsync(options, (message, token) => HangAsync(hung, message, token));
                await hung.NumbersAsync(0, 1);
                await member.Consumer.DisposeAsync();
            }

            var failing = await scenario.ConsumeAsync(options, static (_, _) => new(ConsumeResult.RetryAtLevel(1)));
            await DeadLetterScenarios.ReadAsync(scenario, options.Group, 1);
            Assert.Equal(2, failing.All.Count);
        }
    });

    /// <summary>Apache's broker puts the messages of all queues into one answer, which exceeds the usual limit of a frame.</summary>
    [Scenario]
    public static Task<string> Large_messages_of_eight_queues_are_popped(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var topic = await scenario.TopicAsync(queues: 8);
        var inboxes = new List<Inbox>();
        foreach (var orderly in (bool[])[false, true])
        {
            var options = await PoppingAsync(scenario, topic);
            inboxes.Add(await scenario.ConsumeAsync(options with { Orderly = orderly, StartPaused = true, Concurrency = 20 }));
        }

        var (producer, body) = (await scenario.ProducerAsync(), RandomNumberGenerator.GetBytes(3_000_000));
        for (var i = 0; i < 8; i++) await producer.SendAsync(new RocketMQMessage(topic, body), scenario.Queue(topic, i), scenario.Ct);
        await scenario.StoredAsync(topic, 8);
        inboxes.ForEach(static inbox => inbox.Consumer.Resume());
        await scenario.UntilAsync("all messages", () => inboxes.TrueForAll(static inbox => inbox.All.Count == 8));
        Assert.All(inboxes.SelectMany(static inbox => inbox.All), static message => Assert.Equal(0, message.ReconsumeTimes));
    });

    [Scenario]
    public static Task<string> A_slow_member_with_queues_does_not_set_back_the_members_that_pop(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var topic = await scenario.TopicAsync(queues: 4);
            var options = await scenario.MemberAsync(topic) with { PersistInterval = TimeSpan.FromMilliseconds(100) };
            await scenario.SendNumbersAsync(await scenario.ProducerAsync(), topic, 0, 200);
            var slow = await scenario.ConsumeAsync(options with { Concurrency = 1 }, static async (_, token) =>
            {
                await Task.Delay(100, token);
                return ConsumeResult.Success;
            });
            await slow.DistinctAsync(8);

            var popping = await scenario.ConsumeAsync(options with { Pop = true });

            await scenario.UntilAsync("all messages", () => slow.All.Concat(popping.All).DistinctBy(Clients.Number).Count() == 200);
            await slow.DistinctAsync(50);
            Assert.InRange(popping.All.Count, 0, 400);
        });

    private static async ValueTask<ConsumeResult> HangAsync(Inbox inbox, RocketMQReceivedMessage message, CancellationToken token)
    {
        inbox.Add(message);
        await Task.Delay(Timeout.Infinite, token);
        return ConsumeResult.Success;
    }
}
