using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Producers;

internal static class OwnIdScenarios
{
    [Scenario]
    public static async Task Own_ids_stay_in_single_combined_and_batch_sends_and_are_found(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync();
        await producer.SendAsync(Order(topic, 0), scenario.Ct);
        var sent = await AtOnceAsync(37, i => producer.SendAsync(Order(topic, i + 1), scenario.Ct));
        Assert.Equal(Enumerable.Range(1, 37).Select(IdOf), sent.Select(static result => result.MessageId));
        await producer.SendBatchAsync([Order(topic, 38), Order(topic, 39)], scenario.Ct);
        await scenario.ReceiveAsync(topic, [.. Enumerable.Range(0, 40).Select(IdOf)]);

        // Brokers store a repeated id again.
        await producer.SendAsync(Order(topic, 0), scenario.Ct);
        foreach (var (number, copies) in ((int, int)[])[(0, 2), (20, 1), (39, 1)])
        {
            await scenario.UntilAsync($"{IdOf(number)} in the index", async () =>
                (await scenario.Admin.Messages.FindByUniqueIdAsync(topic, IdOf(number), scenario.Ct)).Count == copies);
        }
    }

    [Scenario]
    public static async Task Own_ids_stay_in_transactions_and_their_checks(Scenario scenario)
    {
        TransactionalScenarios.RequireEarlyChecks(scenario);
        var topic = await scenario.TopicAsync(type: "TRANSACTION");
        var producer = await scenario.ProducerAsync(static options => options with
        {
            TransactionChecker = static (half, _) =>
                new(half.MessageId == IdOf(half.Number()) ? TransactionState.Commit : TransactionState.Rollback),
        });
        await AtOnceAsync(2, i => producer.SendInTransactionAsync(
            Order(topic, i), static (id, _) => new(id == IdOf(0) ? TransactionState.Commit : TransactionState.Unknown), scenario.Ct));
        await scenario.ReceiveAsync(topic, [IdOf(0), IdOf(1)]);
    }

    [Scenario(Setup.Switched)]
    public static Task<string> Own_ids_stay_in_timed_messages_and_their_recall(Scenario scenario) =>
        TimedScenarios.RecallAsync(scenario, Order);

    private static string IdOf(int number) => $"order:{number}/paid+#";

    private static RocketMQMessage Order(string topic, int number) => Message(topic, number) with { MessageId = IdOf(number) };
}
