using RocketAspire.Client;
using RocketAspire.TestSupport;

namespace RocketAspire.Testing.Tests;

/// <summary>What a producer with default options does while synchronous masters lack their slaves.</summary>
public sealed class MissingSlaveTests
{
    [Fact]
    public async Task A_send_without_a_key_moves_to_the_other_group_with_its_id()
    {
        await using var server = await StartAsync();
        await using var producer =
            await RocketMQProducer.StartAsync(Clients.Producer(server) with { LatencyFaultTolerance = false }, Ct);
        await server.Brokers.Single(static broker => broker.Name == "broker-a-s").StopAsync();

        List<SendResult> results = [];
        for (var i = 0; i < 20; i++) results.Add(await producer.SendAsync(Clients.Message("orders", $"{i}"), Ct));

        Assert.All(results, static result => Assert.Equal("broker-b", result.Queue.BrokerName));
        var stored = await server.GetMessagesAsync("orders", Ct);
        Assert.Equal(23, stored.Count);
        var ids = results.Select(static result => result.MessageId).Order();
        Assert.Equal(ids, stored.Select(static one => one.MessageId).Distinct().Order());
    }

    [Theory]
    [InlineData("plain", 6)]
    [InlineData("keyed", 3)]
    [InlineData("batch", 12)]
    [InlineData("timed", 6)]
    public async Task Repeated_sends_store_few_copies_and_succeed_when_the_slaves_return(string kind, int copies)
    {
        await using var server = await StartAsync();
        await using var producer = await Clients.ProducerAsync(server);
        var slaves = server.Brokers.Where(static broker => !broker.IsMaster).ToList();
        foreach (var slave in slaves) await slave.StopAsync();

        RocketMQSendException? last = null;
        for (var i = 0; i < 12; i++) last = await Assert.ThrowsAsync<RocketMQSendException>(SendAsync);

        Assert.Equal((true, false, false), (last!.IsTransient, last.MayBeStored, last.RanOutOfTime));
        Assert.Contains("SlaveNotAvailable", last.Message, StringComparison.Ordinal);
        foreach (var slave in slaves) await slave.StartAsync(Ct);
        await Eventually.TrueAsync("an acknowledgement", async () => await Record.ExceptionAsync(SendAsync) is null);
        server.Advance(TimeSpan.FromHours(2));
        var expected = copies + (kind == "batch" ? 2 : 1);
        await server.WaitForMessagesAsync("orders", expected, cancellationToken: Ct);
        Assert.Equal(Enumerable.Repeat("lamp", expected), (await server.GetMessagesAsync("orders", Ct)).Select(Clients.Text));

        async Task SendAsync()
        {
            var message = Clients.Message("orders", "lamp");
            await (kind switch
            {
                "keyed" => producer.SendAsync(message with { ShardingKey = "ann" }, Ct),
                "batch" => producer.SendBatchAsync([message, message], Ct),
                "timed" => producer.SendAsync(message with { DeliverAfter = TimeSpan.FromHours(1) }, Ct),
                _ => producer.SendAsync(message, Ct),
            });
        }
    }

    [Fact]
    public async Task A_transaction_commits_only_the_copy_that_a_broker_has_acknowledged()
    {
        await using var server = await StartAsync();
        var options = Clients.Producer(server) with
        {
            LatencyFaultTolerance = false,
            TransactionChecker = static (_, _) => new(TransactionState.Commit),
        };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);
        var master = server.Brokers.Single(static broker => broker.Name == "broker-a");
        await server.Brokers.Single(static broker => broker.Name == "broker-a-s").StopAsync();

        for (var i = 0; i < 8; i++)
            await producer.SendInTransactionAsync(Clients.Message("orders", $"{i}"), static (_, _) => new(TransactionState.Commit), Ct);

        Assert.Equal(0, master.Node!.Pending.OpenTransactions.Sum(static open => open.Value));
        var stored = await server.WaitForMessagesAsync("orders", 8, cancellationToken: Ct);
        Assert.Equal(Enumerable.Repeat("broker-b", 8), stored.Select(static message => message.Queue.BrokerName));
    }

    [Fact]
    public async Task Repeated_transactions_leave_few_hidden_messages()
    {
        await using var server = await StartAsync();
        var options = Clients.Producer(server) with { TransactionChecker = static (_, _) => new(TransactionState.Commit) };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);
        foreach (var slave in server.Brokers.Where(static broker => !broker.IsMaster)) await slave.StopAsync();

        List<bool> mayBeStored = [];
        for (var i = 0; i < 5; i++)
        {
            var failure = await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendInTransactionAsync(
                Clients.Message("orders", "lamp"), static (_, _) => new(TransactionState.Commit), Ct));
            mayBeStored.Add(failure.MayBeStored);
        }

        Assert.Equal([true, true, true, false, false], mayBeStored);
    }

    private static Task<RocketMQTestServer> StartAsync() =>
        Clients.ServerAsync(new() { Masters = 2, SlavesPerMaster = 1, BrokerSettings = TestPlans.WithLongSlaveTimeout });
}
