using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

/// <summary>The fault that finds a service that ignores <see cref="SendResult.IsAcknowledged"/>.</summary>
public sealed class UnacknowledgedSendTests
{
    private static readonly RocketMQChaosOptions Options = new() { Seeds = 1, Faults = RocketMQFaults.UnacknowledgedSend };

    [Fact]
    public async Task A_service_that_ignores_the_result_loses_a_message()
    {
        var verdict = await Assert.ThrowsAsync<RocketMQChaosException>(() => RocketMQChaos.RunAsync(
            Options, run => ShopAsync(run, throws: false, static async (producer, order) => await producer.SendAsync(order, Ct))));

        Assert.Equal(RocketMQFaults.UnacknowledgedSend, verdict.Faults);
        Assert.Matches(@"^UnacknowledgedSend of orders #\d$", Assert.Single(verdict.Replay));
        Assert.Contains("Leave ThrowIfUnacknowledged", verdict.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_service_with_the_default_passes() => RocketMQChaos.RunAsync(
        Options, static run => ShopAsync(run, throws: true, static async (producer, order) => await producer.SendAsync(order, Ct)));

    [Fact]
    public Task A_service_that_checks_the_result_passes() => RocketMQChaos.RunAsync(
        Options, static run => ShopAsync(run, throws: false, static async (producer, order) =>
        {
            var sent = await producer.SendAsync(order, Ct);
            if (!sent.IsAcknowledged) await producer.SendAsync(order, Ct);
        }));

    [Fact]
    public Task A_transactional_send_passes() => RocketMQChaos.RunAsync(
        Options, static run => ShopAsync(run, throws: true, static async (producer, order) =>
            await producer.SendInTransactionAsync(order, static (_, _) => new(TransactionState.Commit), Ct)));

    [Fact]
    public async Task A_batch_is_lost_whole_and_sends_that_expect_no_acknowledgement_are_spared()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(Clients.Producer(server) with { ThrowIfUnacknowledged = false }, Ct);
        var fault = server.AddFault(RocketMQFaults.UnacknowledgedSend, "orders");

        await producer.SendOnewayAsync(Clients.Message("orders", "one-way"), Ct);
        await server.WaitForMessagesAsync("orders", 1, cancellationToken: Ct);
        await producer.SendAsync(Clients.Message("orders", "at once") with { WaitUntilStored = false }, Ct);
        var sent = await producer.SendBatchAsync([Clients.Message("orders", "a"), Clients.Message("orders", "b")], Ct);

        Assert.Equal((SendStatus.SlaveNotAvailable, true), (sent.Status, fault.HasFired));
        Assert.Equal(2, (await server.GetMessagesAsync("orders", Ct)).Count);
    }

    private static async Task ShopAsync(RocketMQChaosRun run, bool throws, Func<IRocketMQProducer, RocketMQMessage, Task> send)
    {
        await run.Server.CreateTopicAsync("orders", cancellationToken: Ct);
        var shop = await run.StartServiceAsync("shop", 1, connectionString =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration["ConnectionStrings:rocketmq"] = connectionString;
            builder.AddRocketMQProducer("rocketmq", configureOptions: (_, options) => options with
            {
                ThrowIfUnacknowledged = throws,
                TransactionChecker = static (_, _) => new(TransactionState.Commit),
            });
            return builder.Build();
        });
        foreach (var order in (string[])["a", "b", "c"])
            await shop.CallAsync((services, _) => send(services.GetRequiredService<IRocketMQProducer>(), Clients.Message("orders", order)));
        await run.SettleAsync();
        var stored = await run.Server.GetMessagesAsync("orders", Ct);
        run.SameAsWithoutFaults(stored.Select(static message => Convert.ToHexString(message.Body.Span)).Distinct().Order());
    }
}
