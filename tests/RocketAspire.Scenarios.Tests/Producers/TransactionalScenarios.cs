using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Producers;

internal static class TransactionalScenarios
{
    [Scenario]
    public static async Task<string> Concurrent_transactions_deliver_only_what_was_committed(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2, type: "TRANSACTION", everywhere: true);
        var producer = await scenario.ProducerAsync(static options => options with
        {
            TransactionChecker = static (half, _) => new(StateOf(half.Number())),
        });
        var results = await AtOnceAsync(40, i => producer.SendInTransactionAsync(Order(topic, i), (_, _) => new(StateOf(i)), scenario.Ct));
        Assert.Equal(Enumerable.Range(0, 40).Select(StateOf), results.Select(static result => result.State));
        var received = await scenario.ReceiveAsync(topic, [.. results[..20].Select(static result => result.Send.MessageId)]);
        Assert.All(received, AssertOrder);
        return $"20 of 40, {results.Count(static result => result.EndDelivered)} ends confirmed";
    }

    [Scenario]
    public static async Task<string> The_checker_ends_transactions_that_stay_open(Scenario scenario)
    {
        RequireEarlyChecks(scenario);
        var topic = await scenario.TopicAsync(type: "TRANSACTION", everywhere: true);
        var asked = new ConcurrentDictionary<int, RocketMQReceivedMessage>();
        var producer = await scenario.ProducerAsync(options => options with
        {
            TransactionChecker = (half, _) => new(StateOf(asked.GetOrAdd(half.Number(), half).Number())),
            MinRollbackAge = TimeSpan.Zero,
        });
        var results = await AtOnceAsync(
            30, i => producer.SendInTransactionAsync(Order(topic, i), static (_, _) => new(TransactionState.Unknown), scenario.Ct));
        await scenario.UntilAsync("30 checks", () => asked.Count == 30);
        Assert.All(asked, pair => Assert.Equal((results[pair.Key].Send.MessageId, topic), (pair.Value.MessageId, pair.Value.Topic)));
        Assert.All(await scenario.ReceiveAsync(topic, [.. results[..20].Select(static result => result.Send.MessageId)]), AssertOrder);
        return "20 of 30";
    }

    [Scenario]
    public static async Task A_second_producer_does_not_roll_back_a_running_transaction(Scenario scenario)
    {
        RequireEarlyChecks(scenario);
        var (topic, group) = (await scenario.TopicAsync(type: "TRANSACTION"), Scenario.NewName());
        var (missed, isStored) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), false);
        var producer = await scenario.ProducerAsync(WithChecker);
        await scenario.ProducerAsync(WithChecker);
        var results = await AtOnceAsync(9, i => producer.SendInTransactionAsync(Order(topic, i), async (_, token) =>
        {
            await missed.Task.WaitAsync(token);
            Volatile.Write(ref isStored, true);
            return TransactionState.Commit;
        }, scenario.Ct));
        await scenario.ReceiveAsync(topic, [.. results.Select(static result => result.Send.MessageId)]);

        RocketMQProducerOptions WithChecker(RocketMQProducerOptions options) => options with
        {
            Group = group,
            TransactionTopics = [topic],
            TransactionChecker = (_, _) =>
            {
                var state = Volatile.Read(ref isStored) ? TransactionState.Commit : TransactionState.Rollback;
                missed.TrySetResult();
                return new(state);
            },
        };
    }

    [Scenario]
    public static async Task A_new_producer_answers_the_check_for_its_TransactionTopics(Scenario scenario)
    {
        var (topic, group) = (await scenario.TopicAsync(type: "TRANSACTION", everywhere: true), Scenario.NewName());
        var half = await LeaveOpenAsync(scenario, topic, group);
        await scenario.ProducerAsync(options => options with
        {
            Group = group,
            TransactionTopics = [topic],
            TransactionChecker = static (_, _) => new(TransactionState.Commit),
        });
        await scenario.ReceiveAsync(topic, [half.MessageId]);
    }

    /// <summary>Sends a half message with a producer that then stops, so that the transaction stays open.</summary>
    public static async Task<SendResult> LeaveOpenAsync(Scenario scenario, string topic, string group)
    {
        RequireEarlyChecks(scenario);
        await using var producer = await scenario.ProducerAsync(options => options with
        {
            Group = group,
            TransactionChecker = static (_, _) => new(TransactionState.Unknown),
        });
        return (await producer.SendInTransactionAsync(Message(topic, 0), static (_, _) => new(TransactionState.Unknown), scenario.Ct)).Send;
    }

    public static void RequireEarlyChecks(Scenario scenario) => Scenario.Require(
        scenario.Cluster.Number("transactionTimeOut") + scenario.Cluster.Number("transactionCheckInterval") <= 8000,
        "transactionTimeOut and transactionCheckInterval are over 8 s");

    private static TransactionState StateOf(int number) => number < 20 ? TransactionState.Commit : TransactionState.Rollback;

    private static RocketMQMessage Order(string topic, int number) =>
        Message(topic, number) with { Tag = "order", Properties = new Dictionary<string, string> { ["shop"] = "north" } };

    private static void AssertOrder(RocketMQReceivedMessage message) =>
        Assert.Equal(("order", "[shop, north]"), (message.Tag, string.Join(' ', message.UserProperties)));
}
