using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Consumers.PopScenarios;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Consumers;

/// <summary>Members of one group that differ.</summary>
internal static class MixedGroupScenarios
{
    [Scenario(Setup.Switched)]
    public static async Task Broadcasting_members_keep_their_own_SQL92(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var options = await scenario.MemberAsync(TopicSubscription.Sql(topic, "price < 5")) with
        {
            MessageModel = MessageModel.Broadcasting,
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        var cheap = await scenario.ConsumeAsync(options);
        var dear = await scenario.ConsumeAsync(options with { Subscriptions = [TopicSubscription.Sql(topic, "price >= 5")] });
        var producer = await scenario.ProducerAsync();
        await AtOnceAsync(10, i => producer.SendAsync(
            Message(topic, i) with { Properties = new Dictionary<string, string> { ["price"] = $"{i}" } }, scenario.Ct));
        await Task.WhenAll(cheap.NumbersAsync(0, 5), dear.NumbersAsync(5, 5));
    }

    [Scenario]
    public static async Task A_retry_is_no_dead_letter_while_a_killed_member_holds_a_lock(Scenario scenario)
    {
        var (topic, calls) = (await scenario.TopicAsync(), 0);
        var options = await scenario.MemberAsync(topic);
        await LockAsync(scenario, options.Group, topic);
        var inbox = await scenario.ConsumeAsync(options, (_, _) =>
            new(Interlocked.Increment(ref calls) == 1 ? ConsumeResult.RetryAfter(TimeSpan.FromMilliseconds(100)) : ConsumeResult.Success));
        await scenario.SendAsync(topic, "0");
        await scenario.UntilAsync("the retry", () => inbox.All.Count == 2);
        await NoDeadLetterAsync(scenario, options.Group);
    }

    [Scenario]
    public static Task<string> A_receiver_makes_no_dead_letter_while_a_killed_member_holds_a_lock(Scenario scenario) =>
        OrUnsupportedAsync(async () =>
        {
            var (topic, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
            var options = scenario.Connect(new RocketMQReceiverOptions { Group = group, Subscriptions = [topic] });
            var stopped = scenario.Keep(await RocketMQReceiver.StartAsync(options, scenario.Ct));
            await LockAsync(scenario, group, topic);
            await scenario.SendAsync(topic, "0");
            await InterruptAsync(stopped, scenario.Ct);

            var receiver = scenario.Keep(await RocketMQReceiver.StartAsync(options, scenario.Ct));
            await receiver.CompleteAsync(Assert.Single(await receiver.ReceiveAsync(1, Scenario.Limit, scenario.Ct)), scenario.Ct);
            await NoDeadLetterAsync(scenario, group);
        });

    [Scenario]
    public static Task<string> Receivers_of_two_topics_get_only_their_own_retries(Scenario scenario) => OrUnsupportedAsync(async () =>
    {
        var (refunds, group) = (await scenario.TopicAsync(), await scenario.GroupAsync());
        var options = scenario.Connect(new RocketMQReceiverOptions { Group = group, Subscriptions = [refunds], MaxReconsumeTimes = 0 });
        var stopped = scenario.Keep(await RocketMQReceiver.StartAsync(options, scenario.Ct));
        await scenario.SendAsync(refunds, "0");
        await InterruptAsync(stopped, scenario.Ct);

        var ofOrders = options with { Subscriptions = [await scenario.TopicAsync()] };
        var other = scenario.Keep(await RocketMQReceiver.StartAsync(ofOrders, scenario.Ct));
        await scenario.UntilAsync("a second copy", async () =>
        {
            Assert.Empty(await other.ReceiveAsync(1, TimeSpan.FromMilliseconds(100), scenario.Ct));
            return await StoredAsync(scenario, TopicNames.Retry(group)) > 1;
        });
        await other.DisposeAsync();
        var receiver = scenario.Keep(await RocketMQReceiver.StartAsync(options, scenario.Ct));
        Assert.Equal(refunds, Assert.Single(await receiver.ReceiveAsync(1, Scenario.Limit, scenario.Ct)).Topic);
    });

    /// <summary>Stops the receiver during a message, which it then gives back.</summary>
    private static async Task InterruptAsync(RocketMQReceiver receiver, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await foreach (var _ in receiver.ReadAllAsync(stop.Token))
        {
            await stop.CancelAsync();
            break;
        }

        await receiver.DisposeAsync();
    }

    private static async Task LockAsync(Scenario scenario, string group, string topic) => await scenario.DemandAsync(
        RequestCode.LockBatchMq, null, new LockBatchBody(group, "killed", [new(topic, scenario.Cluster.BrokerName, 0)]).Encode());

    private static async Task NoDeadLetterAsync(Scenario scenario, string group) =>
        Assert.Equal(0, await StoredAsync(scenario, TopicNames.Dlq(group)));

    private static async Task<long> StoredAsync(Scenario scenario, string topic) =>
        await scenario.Admin.GetRouteAsync(topic, scenario.Ct) is null
            ? 0
            : (await scenario.Admin.Topics.GetStatusAsync(topic, scenario.Ct)).Sum(static queue => queue.Value.MaxOffset);
}
