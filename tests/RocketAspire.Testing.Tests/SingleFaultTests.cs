using System.Collections.Concurrent;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using static RocketAspire.Testing.Tests.Clients;

namespace RocketAspire.Testing.Tests;

/// <summary>Each fault of a message alone, as its client sees it.</summary>
public sealed class SingleFaultTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentQueue<string> _received = new();

    [Theory]
    [InlineData(RocketMQFaults.LostAnswer, 0)]
    [InlineData(RocketMQFaults.Failover, 0)]
    [InlineData(RocketMQFaults.Failover, 3)]
    public async Task A_send_without_an_answer_stores_its_message_twice(RocketMQFaults kind, int nodes)
    {
        await using var server = await ServerAsync(new() { DLedgerNodes = nodes });
        var fault = server.AddFault(kind, "orders", static message => Text(message) == "b");
        await using var producer = await RocketMQProducer.StartAsync(Producer(server) with { MaxRetries = 50 }, Ct);

        foreach (var text in (string[])["a", "b", "c"]) await producer.SendAsync(Message("orders", text), Ct);

        Assert.True(fault.HasFired);
        Assert.Equal(["a", "b", "b", "c"], (await server.WaitForMessagesAsync("orders", 4, cancellationToken: Ct)).Select(Text));
    }

    [Fact]
    public async Task A_server_warns_at_its_end_of_each_fault_that_never_fired()
    {
        using var logs = new CollectedLogs();
        await using (var server = await ServerAsync(new() { LoggerFactory = logs }))
        {
            server.AddFault(RocketMQFaults.RefusedSend, "orders");
            server.AddFault(RocketMQFaults.Redelivery, "orders");
            await Assert.ThrowsAnyAsync<RocketMQException>(() => SendAsync(server, "a"));
        }

        Assert.Equal((true, false), (logs.Contains("Redelivery in topic orders never fired"), logs.Contains("RefusedSend in topic")));
    }

    [Fact]
    public async Task A_server_with_an_unfired_fault_stops_although_its_logger_has_ended()
    {
        var logs = Microsoft.Extensions.Logging.LoggerFactory.Create(static _ => { });
        var server = await ServerAsync(new() { LoggerFactory = logs });
        server.AddFault(RocketMQFaults.Redelivery, "orders");
        logs.Dispose();

        Assert.Null(await Record.ExceptionAsync(() => server.DisposeAsync().AsTask()));
    }

    [Fact]
    public async Task A_refused_send_fails_and_stores_nothing()
    {
        await using var server = await ServerAsync();
        server.AddFault(RocketMQFaults.RefusedSend, "orders");

        await Assert.ThrowsAnyAsync<RocketMQException>(() => SendAsync(server, "a"));

        await SendAsync(server, "b");
        Assert.Equal("b", Text(Assert.Single(await server.GetMessagesAsync("orders", Ct))));
    }

    [Theory]
    [InlineData(RocketMQFaults.Redelivery, false, "a b c b c")]
    [InlineData(RocketMQFaults.Redelivery, true, "a b c b c")]
    [InlineData(RocketMQFaults.Reordering, false, "a c b")]
    [InlineData(RocketMQFaults.Reordering, true, "a b c")]
    public async Task A_pulling_consumer_gets_what_RocketMQ_permits(RocketMQFaults kind, bool isOrdered, string expected)
    {
        await using var server = await ServerAsync();
        var fault = server.AddFault(kind, "orders", static message => Text(message) == "b");
        await SendAsync(server, "a", "b", "c");

        await using var consumer = await AnswerAsync(
            Consumer(server, "orders", "workers") with { Orderly = isOrdered, Concurrency = 1 }, Note);

        Assert.Empty(await server.RunRetriesAsync("orders", "workers", cancellationToken: Ct));
        Assert.Equal((true, expected), (fault.HasFired, string.Join(' ', _received)));
    }

    [Fact]
    public async Task A_redelivery_loses_only_its_own_acknowledgement_of_a_batch()
    {
        await using var server = await ServerAsync();
        string[] texts = [.. Enumerable.Range(0, 60).Select(static i => $"{i}")];
        server.AddFault(RocketMQFaults.Redelivery, "orders", static message => Text(message) == "40");
        await SendAsync(server, texts);

        await using var consumer = await AnswerAsync(Consumer(server, "orders", "workers") with { Pop = true }, Note);

        Assert.Empty(await server.RunRetriesAsync("orders", "workers", cancellationToken: Ct));
        Assert.Equal(texts.Append("40").Order(), _received.Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_instances_get_one_message_unless_they_consume_in_order(bool isOrdered)
    {
        await using var server = await ServerAsync();
        var options = Consumer(server, "orders", "workers") with { Orderly = isOrdered };
        var receivers = new ConcurrentDictionary<int, bool>();
        ValueTask<RocketMQConsumer> StartAsync(int number) => AnswerAsync(
            options with { InstanceName = $"worker{number}" }, message => receivers.TryAdd(number, true) ? Note(message) : default);
        // The later member takes the queue, while the broker still holds a pull of the earlier one.
        await using var earlier = await StartAsync(2);
        await using var later = await StartAsync(1);
        await Eventually.TrueAsync("the queue's handover", () => earlier.Queues.Count == 0);
        var fault = server.AddFault(RocketMQFaults.TwoInstances, "orders");

        await SendAsync(server, "a");

        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
        Assert.Equal((!isOrdered, isOrdered ? "a" : "a a"), (fault.HasFired, string.Join(' ', _received)));
    }

    [Theory]
    [InlineData(RocketMQFaults.Redelivery, "a b a")]
    [InlineData(RocketMQFaults.Reordering, "b a")]
    [InlineData(RocketMQFaults.TwoInstances, "a a b")]
    public async Task A_gRPC_consumer_meets_the_faults_too(RocketMQFaults kind, string expected)
    {
        await using var server = await ServerAsync();
        await using var consumer = await GrpcConsumer.StartAsync(server);
        var fault = server.AddFault(kind, "orders");
        await SendAsync(server, "a", "b");

        while (_received.Count < expected.Split(' ').Length)
        {
            if (_received.Contains("b")) await server.AdvanceAsync(TimeSpan.FromHours(2), Ct);
            var message = await consumer.ReceiveAsync();
            _received.Enqueue(message.Body.ToStringUtf8());
            await consumer.AcknowledgeAsync(message);
        }

        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
        Assert.Equal((true, expected), (fault.HasFired, string.Join(' ', _received)));
    }

    [Fact]
    public async Task An_ordered_group_that_pops_keeps_its_order_and_gets_its_retry_without_waiting()
    {
        await using var server = await ServerAsync();
        await server.CreateGroupAsync("workers", isOrdered: true, cancellationToken: Ct);
        await using var consumer = await GrpcConsumer.StartAsync(server);
        var fault = server.AddFault(RocketMQFaults.Reordering, "orders");
        await SendAsync(server, "a", "b");

        var retries = server.RunRetriesAsync("orders", "workers", TimeSpan.FromSeconds(30), Ct);
        while (!_received.Contains("b"))
        {
            var message = await consumer.ReceiveAsync();
            _received.Enqueue(message.Body.ToStringUtf8());
            await consumer.AcknowledgeAsync(message);
        }

        Assert.Empty(await retries);
        Assert.Equal((true, "a b"), (fault.HasFired, string.Join(' ', _received.Distinct())));
    }

    [Fact]
    public async Task A_predicate_sees_the_properties_of_each_copy()
    {
        await using var server = await ServerAsync();
        var fault = server.AddFault(RocketMQFaults.Failover, "orders", static message => message.Property("n") == "2");
        await using var producer = await RocketMQProducer.StartAsync(Producer(server) with { MaxRetries = 50 }, Ct);

        foreach (var n in (string[])["1", "2"])
            await producer.SendAsync(Message("orders", "same") with { Properties = new Dictionary<string, string> { ["n"] = n } }, Ct);

        await fault.WaitUntilFiredAsync(cancellationToken: Ct);
        Assert.Equal(["1", "2"], (await server.GetMessagesAsync("orders", Ct)).Select(static one => one.Property("n")).Distinct());
    }

    [Fact]
    public async Task The_checker_decides_a_transaction_whose_end_is_lost()
    {
        await using var server = await ServerAsync();
        var fault = server.AddFault(RocketMQFaults.LostTransactionEnd, "orders");
        var options = Producer(server) with { TransactionChecker = static (_, _) => new(TransactionState.Commit) };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        await producer.SendInTransactionAsync(Message("orders", "a"), static (_, _) => new(TransactionState.Commit), Ct);

        await fault.WaitUntilFiredAsync(cancellationToken: Ct);
        var open = await Assert.ThrowsAsync<TimeoutException>(() => server.WaitForMessagesAsync("orders", 1, Short, Ct));
        Assert.Contains("1 message waits for the end of a transaction", open.Message, StringComparison.Ordinal);
        server.Advance(TimeSpan.FromMinutes(1));
        Assert.Single(await server.GetMessagesAsync("orders", Ct));
    }

    [Fact]
    public async Task A_fault_that_cannot_fire_says_what_it_needs()
    {
        await using var server = await ServerAsync();
        var fault = server.AddFault(RocketMQFaults.LostTransactionEnd, "orders");
        var broken = server.AddFault(RocketMQFaults.LostAnswer, "orders", static _ => throw new FormatException("no order"));
        await SendAsync(server, "a");

        var unfired = await Assert.ThrowsAsync<TimeoutException>(() => fault.WaitUntilFiredAsync(Short, Ct));
        Assert.Contains("it needs a matching message that is sent in a transaction", unfired.Message, StringComparison.Ordinal);
        Assert.IsType<FormatException>(
            (await Assert.ThrowsAsync<RocketMQTestServerException>(() => broken.WaitUntilFiredAsync(Short, Ct))).InnerException);
        Assert.Throws<ArgumentOutOfRangeException>(() => server.AddFault(RocketMQFaults.All, "orders"));
        Assert.Throws<ArgumentOutOfRangeException>(() => server.AddFault(RocketMQFaults.InstanceStop, "orders"));
    }

    private ConsumeResult Note(RocketMQReceivedMessage message)
    {
        _received.Enqueue(Text(message));
        return ConsumeResult.Success;
    }
}
