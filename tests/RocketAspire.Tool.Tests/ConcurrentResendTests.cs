using System.Text;
using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>A resend has several dead letters under way.</summary>
public sealed class ConcurrentResendTests
{
    private const int Letters = 90;

    [Fact]
    public async Task Further_letters_leave_while_the_broker_has_not_answered_and_each_is_sent_once()
    {
        await using var server = await WithLettersAsync(queues: 4, keys: 0);
        await using var relay = new NetworkRelay(server.ConnectionString, server.Broker.Address);
        await using var connection = new RocketMQConnection(new() { NameServers = [relay.NameServers], RequestTimeout = Eventually.Limit });
        var begun = 0;

        var result = await DeadLetterOps.ResendAsync(CallOf(connection), "parcels", toTopic: true, BeforeEachAsync);

        Assert.Equal((Letters, 0), result);
        Assert.Equal(Letters, relay.SentCodes.Count(static code => code == RequestCode.SendMessageV2));

        // One send at a time would wait for the frozen broker until it fails.
        Task BeforeEachAsync()
        {
            if (++begun == 3) relay.Freeze(server.Broker.Address);
            if (begun == DeadLetterSends.MostAtOnce) relay.Restore(server.Broker.Address);
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData(4, 3)]
    [InlineData(1, 0)]
    [InlineData(4, 0)]
    public async Task After_a_failure_the_next_call_sends_the_rest_once_and_each_order_holds(int queues, int keys)
    {
        await using var server = await WithLettersAsync(queues, keys);
        var call = CallOf(server.Admin.Calls.Connection);
        var letters = await server.GetMessagesAsync(TopicNames.Dlq("parcels"), Ct);
        server.AddFault(RocketMQFaults.RefusedSend, "Orders", message => Text(message) == Text(letters[40]));

        // The fault refuses three attempts.
        for (var attempt = 0; attempt < 3; attempt++)
        {
            await Assert.ThrowsAsync<RocketMQResponseException>(() => DeadLetterOps.ResendAsync(call, "parcels", toTopic: true));
            Assert.Equal(40, Assert.Single(await DeadLetterOps.QueuesAsync(call, "parcels")).Next);
            var left = (2 * Letters) - (await server.GetMessagesAsync("Orders", Ct)).Count;
            await Eventually.TrueAsync("the index", async () => await DeadLetterOps.PreviewAsync(call, "parcels", toTopic: true) == left);
        }

        await DeadLetterOps.ResendAsync(call, "parcels", toTopic: true);

        var copies = (await server.GetMessagesAsync("Orders", Ct)).OrderBy(static one => one.Record.PhysicalOffset).Skip(Letters).ToList();
        Assert.Equal(letters.Select(Text).Order(), copies.Select(Text).Order());
        if (queues > 1 && keys == 0) return;
        Assert.Equal(ByKey(letters), ByKey(copies));

        static IEnumerable<string> ByKey(IEnumerable<RocketMQReceivedMessage> all) =>
            all.OrderBy(static one => one.ShardingKey).Select(Text);
    }

    [Fact]
    public async Task A_group_without_a_client_gets_its_letters_one_after_the_other()
    {
        await using var server = await WithLettersAsync(queues: 4, keys: 0);
        await using var relay = new NetworkRelay(server.ConnectionString, server.Broker.Address);
        await using var connection = new RocketMQConnection(new() { NameServers = [relay.NameServers], RequestTimeout = Eventually.Limit });

        await DeadLetterOps.ResendAsync(CallOf(connection), "parcels", toTopic: false);

        int[] sendAndCheck = [RequestCode.SendMessageV2, RequestCode.ViewMessageById];
        var inTurn = Enumerable.Repeat(sendAndCheck, Letters).SelectMany(static codes => codes);
        Assert.Equal(inTurn, relay.SentCodes.Where(code => sendAndCheck.Contains(code)));
        var letters = await server.GetMessagesAsync(TopicNames.Dlq("parcels"), Ct);
        var copies = await server.GetMessagesAsync(TopicNames.Retry("parcels"), Ct);
        Assert.Equal(letters.Select(Text), copies.Select(Text));
    }

    /// <param name="keys">The number of sharding keys; 0: the messages have none.</param>
    private static async Task<RocketMQTestServer> WithLettersAsync(int queues, int keys)
    {
        var server = await RocketMQTestServer.StartAsync(new(), Ct);
        await server.CreateTopicAsync("Orders", queues, cancellationToken: Ct);
        await server.CreateGroupAsync("parcels", cancellationToken: Ct);
        for (var i = 0; i < Letters; i++)
        {
            var key = keys == 0 ? null : $"k{i % keys}";
            await server.SendAsync(new RocketMQMessage("Orders", Encoding.UTF8.GetBytes($"{i}")) { ShardingKey = key }, Ct);
        }

        var client = new PoppingClient(server.Admin.Calls.Connection, server.Broker.Address, "Orders", "parcels");
        foreach (var message in await server.GetMessagesAsync("Orders", Ct)) await client.GiveUpAsync(message.Record);
        return server;
    }

    private static OperationContext CallOf(RocketMQConnection connection) => new(connection, new(connection), new(connection), "test", Ct);

    private static string Text(RocketMQReceivedMessage message) => Encoding.UTF8.GetString(message.Body.Span);
}
