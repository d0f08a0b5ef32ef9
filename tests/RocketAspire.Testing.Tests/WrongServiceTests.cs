using RocketAspire.Client;
using static RocketAspire.Testing.Tests.Clients;

namespace RocketAspire.Testing.Tests;

/// <summary>Each helper fails when the service is wrong, and says why.</summary>
public sealed class WrongServiceTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    [Fact]
    public async Task A_service_that_sent_nothing_fails_both_assertions_of_the_first_example()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);

        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), "no broker knows topic orders");
        await FailsAsync<RocketMQTestServerException>(server.GetDeadLettersAsync("workers", Ct), "no broker knows group workers");
        await server.CreateTopicAsync("orders", cancellationToken: Ct);
        await using var consumer = await ConsumeAsync(server, "orders", "workers", static _ => { });
        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), "topic orders has no message");
        Assert.Empty(await server.GetDeadLettersAsync("workers", Ct));
    }

    [Fact]
    public async Task A_misspelled_name_fails_with_the_similar_one()
    {
        await using var server = await ServerAsync();
        await using var consumer = await ConsumeAsync(server, "orders", "workers", static _ => { });
        await SendAsync(server, "one");
        const string Topic = "There is no topic ordres. Similar names: orders.";
        const string Group = "There is no group worker. Similar names: workers.";

        await FailsAsync<RocketMQTestServerException>(server.GetMessagesAsync("ordres", Ct), Topic);
        await FailsAsync<RocketMQTestServerException>(server.ExpectNoMessagesAsync("ordres", Short, cancellationToken: Ct), Topic);
        await FailsAsync<RocketMQTestServerException>(server.WaitForMessagesAsync("ordres", 0, Short, Ct), Topic);
        await FailsAsync<TimeoutException>(server.WaitForMessagesAsync("ordres", 1, Short, Ct), Topic);
        await FailsAsync<TimeoutException>(server.WaitForDelayedAsync("ordres", 1, Short, Ct), Topic);
        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("ordres", "workers", Short, Ct), Topic);
        await FailsAsync<TimeoutException>(server.RunRetriesAsync("orders", "worker", Short, Ct), Group);
        await FailsAsync<TimeoutException>(server.WaitForConsumersAsync("worker", 1, Short, Ct), Group);
        await FailsAsync<TimeoutException>(server.WaitForDeadLettersAsync("worker", 1, Short, Ct), Group);
    }

    [Theory]
    [InlineData("stopped")]
    [InlineData("paused")]
    public async Task A_broker_that_does_not_run_fails_the_helpers(string state)
    {
        await using var server = await ServerAsync(new() { Masters = 2 });
        await using (await ConsumeAsync(server, "orders", "workers", static _ => { }))
        {
            await SendAsync(server, "one", "two");
            await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
        }

        if (state == "paused") server.Brokers[1].Pause();
        else await server.Brokers[1].StopAsync();

        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), $"broker-b is {state}");
        await FailsAsync<RocketMQTestServerException>(server.GetDeadLettersAsync("workers", Ct), $"broker-b is {state}");
        await FailsAsync<RocketMQTestServerException>(server.GetMessagesAsync("orders", Ct), $"broker-b is {state}");
        Assert.DoesNotContain("There is no", (await Assert.ThrowsAsync<RocketMQTestServerException>(
            () => server.GetMessagesAsync("elsewhere", Ct))).Message, StringComparison.Ordinal);
        await FailsAsync<TimeoutException>(server.WaitForLeaderAsync(server.Brokers[1], Short, Ct), $"broker-b is {state}");
    }

    [Fact]
    public async Task Dead_letters_in_a_namespace_are_found_or_the_failure_names_the_namespace()
    {
        await using var plain = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var named = await RocketMQTestServer.StartAsync(new() { Namespace = "shop" }, Ct);
        foreach (var server in (RocketMQTestServer[])[plain, named])
        {
            await using var producer = await RocketMQProducer.StartAsync(Producer(server) with { Namespace = "shop" }, Ct);
            await producer.SendAsync(Message("orders", "bad"), Ct);
            await using var consumer = await AnswerAsync(
                Consumer(server, "orders", "workers") with { Namespace = "shop" }, static _ => ConsumeResult.DeadLetter);
            await server.WaitUntilConsumedAsync("shop%orders", "shop%workers", cancellationToken: Ct);
        }

        await FailsAsync<RocketMQTestServerException>(
            plain.GetDeadLettersAsync("workers", Ct), "set RocketMQTestServerOptions.Namespace to shop.");
        Assert.Equal("bad", Text(Assert.Single(await named.GetDeadLettersAsync("workers", Ct))));
        Assert.Equal("orders", Assert.Single(await named.GetMessagesAsync("orders", Ct)).Topic);
    }

    [Fact]
    public async Task A_failed_wait_names_the_retry_and_the_members()
    {
        await using var server = await ServerAsync();
        await SendAsync(server, "one");
        await using (var consumer = await AnswerAsync(Consumer(server, "orders", "workers"), static _ => ConsumeResult.RetryLater))
        {
            await server.WaitForDelayedAsync("orders", cancellationToken: Ct);
            await FailsAsync<TimeoutException>(
                server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), "1 message waits for a retry by group workers, due in ",
                $"Group workers has the members {consumer.Client.ClientId}, and subscribes to orders (*).");
        }

        await FailsAsync<TimeoutException>(server.RunRetriesAsync("orders", "workers", Short, Ct), "Group workers has no member.");
    }

    [Fact]
    public async Task A_delay_that_is_too_short_is_seen_right_after_Advance()
    {
        await using var server = await ServerAsync();
        for (var round = 1; round <= 20; round++)
        {
            var message = Message("orders", "reminder");
            await server.SendAsync(
                round % 2 == 0 ? message with { DelayLevel = 5 } : message with { DeliverAfter = TimeSpan.FromMinutes(1) }, Ct);
            server.Advance(TimeSpan.FromMinutes(29));
            Assert.Equal(round, (await server.GetMessagesAsync("orders", Ct)).Count);
        }

        await FailsAsync<RocketMQTestServerException>(
            server.ExpectNoMessagesAsync("orders", Short, cancellationToken: Ct), "there are 20. The first: reminder");
        await server.ExpectNoMessagesAsync("orders", Short, static message => Text(message) == "other", Ct);
    }

    [Fact]
    public async Task A_wait_with_a_predicate_fails_on_other_messages()
    {
        await using var server = await ServerAsync();
        await SendAsync(server, "one", "two");

        Assert.Equal(1, (await server.WaitForMessageAsync("orders", static one => Text(one) == "two", cancellationToken: Ct)).QueueOffset);
        await FailsAsync<TimeoutException>(
            server.WaitForMessageAsync("orders", static one => Text(one) == "three", Short, Ct), "there are 2, and none matches");
        await FailsAsync<IOException>(server.WaitForMessageAsync("orders", static _ => throw new IOException("mine"), Short, Ct), "mine");
    }

    [Fact]
    public async Task A_recalled_message_no_longer_counts_as_delayed()
    {
        await using var server = await ServerAsync();
        await using var producer = await ProducerAsync(server);
        var sent = await producer.SendAsync(Message("orders", "later") with { DeliverAfter = TimeSpan.FromHours(1) }, Ct);
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);

        await producer.RecallAsync(sent, Ct);

        await FailsAsync<TimeoutException>(server.WaitForDelayedAsync("orders", 1, Short, Ct), "there are 0");
    }

    [Fact]
    public async Task A_broadcast_is_consumed_when_each_member_has_consumed_it()
    {
        await using var server = await ServerAsync();
        var options = Consumer(server, "orders", "workers") with { MessageModel = MessageModel.Broadcasting };
        var done = new TaskCompletionSource<ConsumeResult>();
        await using var quick = await AnswerAsync(options, static _ => ConsumeResult.Success);
        await using var slow = await RocketMQConsumer.StartAsync(options, (_, token) => new(done.Task.WaitAsync(token)), Ct);
        await SendAsync(server, "one");

        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), "1 messages are left");
        done.SetResult(ConsumeResult.Success);
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("anna")]
    public async Task A_popped_message_is_consumed_only_when_it_is_acknowledged(string? liteTopic)
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await server.CreateTopicAsync("orders", liteTopic is null ? TopicKind.Normal : TopicKind.Lite, 1, Ct);
        await using var consumer = await GrpcConsumer.StartAsync(server, liteTopic: liteTopic);
        await (liteTopic is null ? SendAsync(server, "one") : consumer.SendAsync("one", liteTopic));
        await consumer.ReceiveAsync();

        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), "a retry by group workers");
        await server.WaitForDelayedAsync("orders", cancellationToken: Ct);
        server.Advance(TimeSpan.FromHours(2));
        await FailsAsync<TimeoutException>(server.WaitUntilConsumedAsync("orders", "workers", Short, Ct), "1 messages are left");
        await consumer.AcknowledgeAsync(await consumer.ReceiveAsync());
        await server.WaitUntilConsumedAsync("orders", "workers", cancellationToken: Ct);
    }

    [Fact]
    public async Task A_topic_with_a_kind_refuses_messages_of_another_type()
    {
        await using var server = await RocketMQTestServer.StartAsync(new() { AutoCreation = false }, Ct);
        await server.CreateTopicAsync("orders", TopicKind.Fifo, cancellationToken: Ct);

        await server.SendAsync(Message("orders", "ordered") with { ShardingKey = "anna" }, Ct);
        await FailsAsync<RocketMQException>(SendAsync(server, "plain"), "takes only messages of the type Fifo, and this one is Normal");
        await FailsAsync<RocketMQException>(server.SendAsync(Message("unknown", "plain"), Ct), "unknown");
        Assert.Single(await server.GetMessagesAsync("orders", Ct));
        await server.CreateGroupAsync("workers", cancellationToken: Ct);
        Assert.Empty(await server.GetDeadLettersAsync("workers", Ct));
    }

    private static async Task FailsAsync<T>(Task helper, params string[] parts)
        where T : Exception
    {
        var failure = await Assert.ThrowsAnyAsync<T>(() => helper);
        Assert.All(
            parts, part => Assert.True(failure.Message.Contains(part, StringComparison.Ordinal), $"'{part}' isn't in: {failure.Message}"));
    }
}
