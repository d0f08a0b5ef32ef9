using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Testing;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Long.Tests;

/// <summary>What a newcomer sees after a handler has thrown: the waiting retry, the dead letter, and its resend.</summary>
public sealed class FailingHandlerTests
{
    private const string Good = "good";

    [Fact]
    public async Task A_group_whose_message_waits_for_a_retry_has_not_consumed_all_messages()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var consumer = await FailAsync(server, maxRetries: 16, "one", Good, Good, Good);
        await server.WaitForDelayedAsync("Orders", cancellationToken: Ct);
        await server.AdvanceAsync(TimeSpan.FromSeconds(10), Ct);
        await using var console = await ConsoleProcess.StartAsync(server.ConnectionString, "--poll", "0.5");

        var page = await console.ShowsAsync("/consumers/billing", "keeps up, but some messages have failed and wait for a retry:");

        Assert.DoesNotContain("the group has consumed all messages", page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resend_of_another_program_is_marked_and_a_single_resend_lowers_the_count()
    {
        await using var server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var consumer = await FailAsync(server, maxRetries: 0, "one", "two\u202E", "three");
        var letters = await server.WaitForDeadLettersAsync("billing", 3, cancellationToken: Ct);
        await consumer.DisposeAsync();
        await using var connection = RocketMQConnection.Create(server.ConnectionString);
        var call = new OperationContext(connection, server.Admin, server.Admin, "test", Ct);
        var count = new DeadLetterCount("billing");
        Assert.Equal(3, await count.ReadAsync(call));
        await using var console = await ConsoleProcess.StartAsync(server.ConnectionString);
        var group = await console.ShowsAsync("/consumers/billing", "messages have become dead letters");
        Assert.DoesNotContain("Why does this group lag?", group, StringComparison.Ordinal);

        await MessageOps.ResendAsync(call, new(letters[1].Record), null).ApplyAsync();

        await Eventually.TrueAsync("the count without the resent letter", async () => await count.ReadAsync(call) == 2);
        var page = await console.ShowsAsync("/messages/dead?group=billing", "badge good\" title");
        Assert.Equal(2, page.Split("badge good\" title").Length);
        Assert.Contains("InvalidOperationException: no stock", page, StringComparison.Ordinal);
        await console.ShowsAsync("/topics/Orders", @"two\u202E");
    }

    private static async Task<RocketMQConsumer> FailAsync(RocketMQTestServer server, int maxRetries, params string[] keys)
    {
        await server.CreateTopicAsync("Orders", 1, Ct);
        await server.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "billing", RetryMaxTimes = maxRetries }, cancellationToken: Ct);
        foreach (var key in keys) await server.SendAsync(new("Orders", "{}"u8.ToArray()) { Keys = [key] }, Ct);
        var options = new RocketMQConsumerOptions
        {
            NameServers = server.ConnectionString,
            Group = "billing",
            Subscriptions = [TopicSubscription.Tags("Orders")],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        return await RocketMQConsumer.StartAsync(options, HandleAsync, Ct);

        static ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken token) =>
            message.Keys.Contains(Good) ? new(ConsumeResult.Success) : throw new InvalidOperationException("no stock");
    }
}
