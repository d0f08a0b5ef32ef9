using RocketAspire.Client;
using RocketAspire.Operations;
using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Testing;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>The engine drops no retry, so an ordinary topic stands in for Apache's revive log.</summary>
public sealed class DroppedRetriesTests : IAsyncLifetime
{
    private const string Log = "ReviveLog";

    private RocketMQTestServer _server = null!;
    private RocketMQConnection _connection = null!;
    private OperationContext _call = null!;
    private BrokerEndpoint _master = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        foreach (var topic in (string[])[Log, "Orders"]) await _server.CreateTopicAsync(topic, queues: 1, cancellationToken: Ct);
        _connection = RocketMQConnection.Create(_server.ConnectionString);
        var admin = new RocketMQAdmin(_connection);
        _call = new(_connection, admin, admin, "tool", Ct);
        _master = (await _call.ViewAsync()).Masters.Single();
        await MasterTables.WriteAsync(_call, _master.Address, new SubscriptionGroupConfig { GroupName = "billing" });
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_moment_late_in_a_long_outage_finds_the_pops_that_were_open_at_its_beginning()
    {
        await CheckPointAsync(first: 0, count: 1);
        _server.Advance(TimeSpan.FromHours(1));
        await CheckPointAsync(first: 10, count: 3);
        await AcknowledgeAsync(10);
        _server.Advance(TimeSpan.FromHours(5));
        await AcknowledgeAsync(12);
        await _server.WaitForMessagesAsync(Log, 4, cancellationToken: Ct);
        var queue = new ReviveQueue(_call, _master.Address, (Log, 0), settled: 1);
        var late = DateTimeOffset.UtcNow.AddHours(5);

        var found = await queue.UnacknowledgedAsync([late, late.AddSeconds(1)]);

        Assert.Equal([Delivery("Orders", 11)], found);
    }

    [Fact]
    public async Task A_pop_that_the_broker_has_yet_to_look_at_is_left_to_it()
    {
        await CheckPointAsync(first: 0, count: 1);
        await CheckPointAsync(first: 1, count: 1);
        await _server.WaitForMessagesAsync(Log, 2, cancellationToken: Ct);
        var queue = new ReviveQueue(_call, _master.Address, (Log, 0), settled: 0);

        Assert.Equal([Delivery("Orders", 0)], await queue.UnacknowledgedAsync([DateTimeOffset.UtcNow]));
    }

    [Fact]
    public async Task A_first_and_a_later_retry_come_back_once_however_often_the_repair_runs()
    {
        var sent = await _server.SendAsync(new("Orders", "order"u8.ToArray()), Ct);
        await _server.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct);
        var repair = new DroppedRetries(_call, _master);
        var first = Delivery("Orders", 0);

        Assert.Equal(1, (await repair.RepeatAsync([first, first]))["billing"]);
        var retries = (await MasterTables.TopicsAsync(_call, _master.Address)).Keys
            .Single(static topic => PopTopics.IsRetry(topic) && topic.EndsWith("Orders", StringComparison.Ordinal));
        PopDelivery[] both = [first, Delivery(retries, 0)];
        Assert.Equal(1, (await repair.RepeatAsync(both))["billing"]);
        Assert.Empty(await repair.RepeatAsync(both));

        var copies = await MessageFinder.ReadQueueAsync(_call, _master.Address, (retries, 0), 0, batch: 32).ToListAsync(Ct);
        Assert.Equal([sent.MessageId, sent.MessageId], copies.Select(static copy => new StoredMessage(copy).Id));
    }

    [Fact]
    public async Task Deleted_groups_topics_queues_and_messages_need_no_retry()
    {
        await _server.SendAsync(new("Orders", "order"u8.ToArray()), Ct);
        var stored = Delivery("Orders", 0);
        PopDelivery[] gone = [stored with { Group = "gone" }, Delivery("Gone", 0), stored with { QueueId = 1 }, Delivery("Orders", 7)];

        Assert.Empty(await new DroppedRetries(_call, _master).RepeatAsync(gone));
    }

    private static PopDelivery Delivery(string topic, long offset) => new("billing", topic, QueueId: 0, PoppedAtMs: 0, offset);

    private async Task CheckPointAsync(long first, int count)
    {
        var body = new PopCheckPointBody { Group = "billing", Topic = "Orders", StartOffset = first, Count = count };
        await _server.SendAsync(new(Log, body.Encode()) { Tag = PopCheckPointBody.Tag }, Ct);
    }

    private async Task AcknowledgeAsync(long offset)
    {
        var body = new PopAckBody { Group = "billing", Topic = "Orders", AckOffsets = [offset] };
        await _server.SendAsync(new(Log, body.Encode()) { Tag = body.TagOf }, Ct);
    }
}
