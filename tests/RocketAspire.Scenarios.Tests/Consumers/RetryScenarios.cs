using System.Collections.Concurrent;
using System.Diagnostics;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Applications;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Consumers.PopScenarios;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

internal static class RetryScenarios
{
    // Apache's default levels would choose level 2, which lasts only 2 s in the scenarios' clusters.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(2.5);

    [Scenario]
    public static Task A_retry_waits_for_its_delay_with_queues(Scenario scenario) =>
        Task.WhenAll(RetryAsync(scenario, pop: false, orderly: false), RetryAsync(scenario, pop: false, orderly: true));

    [Scenario]
    public static Task<string> A_retry_waits_for_its_delay_with_pop(Scenario scenario) => OrUnsupportedAsync(() =>
        Task.WhenAll(RetryAsync(scenario, pop: true, orderly: false), RetryAsync(scenario, pop: true, orderly: true)));

    [Scenario]
    public static async Task A_dead_letter_with_a_reason_waits_for_no_delay(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var options = await scenario.MemberAsync(topic);
        await scenario.ConsumeAsync(options, static (_, _) => new(ConsumeResult.DeadLetterBecause("no stock")));
        await scenario.SendAsync(topic, "0");
        var dead = Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, options.Group, 1));
        // A broker notes the real topic when it delays a message.
        Assert.Equal(("no stock", null), (dead.DeadLetterReason, dead.Property("REAL_TOPIC")));
    }

    [Scenario(Setup.Switched)]
    public static Task<string> A_receiver_keeps_a_limit_of_retries_that_it_may_not_read(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync(static group => group with { RetryMaxTimes = 2 }));
        var account = await AccountScenarios.AccountAsync(scenario, topic, group);
        var options = scenario.Connect(new RocketMQReceiverOptions { Group = group, Subscriptions = [topic] });
        options = options with { Credentials = account };
        var receiver = scenario.Keep(await RocketMQReceiver.StartAsync(options, scenario.Ct));
        await scenario.SendAsync(topic, "0");
        for (var attempt = 0; attempt < 3; attempt++)
        {
            var message = Assert.Single(await receiver.ReceiveAsync(1, Scenario.Limit, scenario.Ct));
            Assert.Equal(attempt, message.ReconsumeTimes);
            await receiver.RetryAfterAsync(message, TimeSpan.FromMilliseconds(100), scenario.Ct);
        }

        Assert.Equal(topic, Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, group, 1)).OriginalTopic);
    });

    private static async Task RetryAsync(Scenario scenario, bool pop, bool orderly)
    {
        var (topic, calls) = (await scenario.TopicAsync(), new ConcurrentQueue<long>());
        var options = await scenario.MemberAsync(topic) with
        {
            Group = await scenario.GroupAsync(static group => group with { RetryMaxTimes = 2 }),
            MaxReconsumeTimes = orderly ? 2 : null,
            Pop = pop,
            Orderly = orderly,
        };
        var inbox = await scenario.ConsumeAsync(options, (_, _) =>
        {
            calls.Enqueue(Stopwatch.GetTimestamp());
            return new(ConsumeResult.RetryAfter(Delay));
        });
        await scenario.SendAsync(topic, "0");
        Assert.Equal(topic, Assert.Single(await DeadLetterScenarios.ReadAsync(scenario, options.Group, 1)).OriginalTopic);
        Assert.Equal([topic, topic, topic], inbox.All.Select(static message => message.Topic));
        Assert.All(calls.Zip(calls.Skip(1), Stopwatch.GetElapsedTime), static gap => Assert.InRange(gap, Delay, TimeSpan.MaxValue));
    }
}
