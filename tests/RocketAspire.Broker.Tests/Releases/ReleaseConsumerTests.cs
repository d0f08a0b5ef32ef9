using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.TestBroker;

namespace RocketAspire.Broker.Tests.Releases;

public sealed class ReleaseConsumerTests
{
    private const string Group = "consumers";

    [Theory]
    [InlineData(null, 1)]
    [InlineData("4.9", 0)]
    [InlineData("5.3", 0)]
    public async Task A_release_does_not_ask_a_consumer_that_pulls_before_its_heartbeat(string? release, int questions)
    {
        await using var broker = await WithOneMessageAsync(release);
        var asked = 0;
        var client = broker.NewClient(Processor.Of(RequestCode.GetConsumerRunningInfo, request =>
        {
            Interlocked.Increment(ref asked);
            return request.CreateResponse(ResponseCode.SystemError);
        }));

        var response = await broker.PullAsync(PullHeader("orders") with { SysFlag = 0 }, client);

        Assert.Equal((ResponseCode.SubscriptionNotExist, questions), (response.Code, asked));
    }

    [Theory]
    [InlineData(null, ResponseCode.SystemError)]
    [InlineData("4.9", ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.Success)]
    public async Task A_release_refuses_SQL92_at_the_pull_only(string? release, int heartbeat)
    {
        await using var broker = await WithOneMessageAsync(release);
        Assert.True(SubscriptionData.TryBuild("orders", "a = 1", "SQL92", out var subscription));

        Assert.Equal(heartbeat, (await broker.HeartbeatAsync(broker.Client, "one", Group, subscription)).Code);
        Assert.Equal(ResponseCode.SystemError, (await broker.PullAsync(PullHeader("orders") with { SysFlag = 0 })).Code);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("4.9", 1)]
    [InlineData("5.3", 0)]
    public async Task On_5_3_the_consumer_of_a_missing_group_is_not_registered(string? release, int consumers)
    {
        await using var broker = await ReleaseBroker.StartAsync(release, "autoCreateSubscriptionGroup=false");

        Assert.Equal(ResponseCode.Success, (await broker.HeartbeatAsync(broker.Client, "one", Group)).Code);

        Assert.Equal(consumers, broker.Node.Consumers.Clients(Group).Count);
    }

    [Theory]
    [InlineData(null, ResponseCode.SystemError)]
    [InlineData("4.9", ResponseCode.SystemError)]
    [InlineData("5.3", ResponseCode.InvalidParameter)]
    public async Task A_pull_from_a_missing_queue_gets_the_code_of_the_release(string? release, int code)
    {
        await using var broker = await WithOneMessageAsync(release);

        Assert.Equal(code, (await broker.PullAsync(PullHeader("orders", queueId: 99))).Code);
    }

    [Theory]
    [InlineData(null, ResponseCode.Success)]
    [InlineData("4.9", ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.SubscriptionGroupNotExist)]
    public async Task On_5_3_a_pull_creates_no_group_with_an_invalid_name(string? release, int code)
    {
        await using var broker = await WithOneMessageAsync(release);

        Assert.Equal(code, (await broker.PullAsync(PullHeader("orders") with { ConsumerGroup = "no good" })).Code);
    }

    [Theory]
    [InlineData(null, ResponseCode.Success, ResponseCode.QueryNotFound)]
    [InlineData("4.9", ResponseCode.Success, ResponseCode.Success)]
    [InlineData("5.3", ResponseCode.QueryNotFound, ResponseCode.QueryNotFound)]
    public async Task A_new_group_gets_the_first_offset_of_the_release(string? release, int inEmptyQueue, int withoutZero)
    {
        await using var broker = await WithOneMessageAsync(release);
        var empty = new QueryConsumerOffsetRequestHeader(Group, "empty", 0);
        var noZero = new QueryConsumerOffsetRequestHeader(Group, "orders", 0) { SetZeroIfNotFound = false };

        Assert.Equal(inEmptyQueue, (await broker.InvokeAsync(RequestCode.QueryConsumerOffset, empty)).Code);
        Assert.Equal(withoutZero, (await broker.InvokeAsync(RequestCode.QueryConsumerOffset, noZero)).Code);
    }

    [Theory]
    [InlineData("4.9", ResponseCode.Success, 5)]
    [InlineData("5.3", ResponseCode.SubscriptionGroupNotExist, -1)]
    public async Task Only_4_9_stores_the_offset_of_an_unknown_group(string release, int code, long stored)
    {
        await using var broker = await ReleaseBroker.StartAsync(release);

        var header = new UpdateConsumerOffsetRequestHeader(Group, "orders", 0, 5);
        var response = await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, header);

        Assert.Equal((code, stored), (response.Code, OffsetOf(broker)));
    }

    [Theory]
    [InlineData(null, -1)]
    [InlineData("4.9", 1)]
    [InlineData("5.3", -1)]
    public async Task On_4_9_the_offsets_of_a_deleted_topic_stay(string? release, long left)
    {
        await using var broker = await WithOneMessageAsync(release);
        await broker.CommittedAsync(Group, "orders", 0, 1);

        await broker.DeleteTopicAsync("orders");

        Assert.Null(broker.Node.Tables.Topics.Find("orders"));
        Assert.Equal(left, OffsetOf(broker));
    }

    [Theory]
    [InlineData("4.9", "removeOffset", -1)]
    [InlineData("4.9", "cleanOffset", 1)]
    [InlineData("5.3", "removeOffset", 1)]
    [InlineData("5.3", "cleanOffset", -1)]
    public async Task Each_release_reads_its_own_field_for_deleting_the_offsets_of_a_group(string release, string field, long left)
    {
        await using var broker = await WithOneMessageAsync(release);
        await broker.CommittedAsync(Group, "orders", 0, 1);

        await broker.InvokeAsync(RequestCode.DeleteSubscriptiongroup, new() { { "groupName", Group }, { field, true } });

        Assert.Equal(left, OffsetOf(broker));
    }

    [Theory]
    [InlineData(null, null, "1")]
    [InlineData("4.9", null, "0")]
    [InlineData(null, "LOWER", "1")]
    [InlineData("4.9", "LOWER", "0")]
    [InlineData("5.3", null, "1")]
    public async Task A_time_after_the_last_message_finds_that_message_on_4_9_and_the_end_on_5_3(
        string? release, string? boundary, string offset)
    {
        await using var broker = await WithOneMessageAsync(release);
        var header = new SearchOffsetRequestHeader("orders", 0, long.MaxValue / 2, boundary);

        Assert.Equal(offset, (await broker.InvokeAsync(RequestCode.SearchOffsetByTimestamp, header)).ExtFields["offset"]);
    }

    [Fact]
    public async Task On_5_3_the_broker_applies_a_reset_and_tells_it_to_the_next_pull()
    {
        await using var broker = await WithOneMessageAsync("5.3");
        Assert.Equal(ResponseCode.SubscriptionGroupNotExist, await ResetAsync(broker));
        await broker.CommittedAsync(Group, "orders", 0, 1);

        Assert.Equal(ResponseCode.Success, await ResetAsync(broker));
        var commit = new UpdateConsumerOffsetRequestHeader(Group, "orders", 0, 1);
        var ignored = await broker.InvokeAsync(RequestCode.UpdateConsumerOffset, commit);

        Assert.Equal((ResponseCode.Success, "Offset has been previously reset"), ignored.Outcome());
        Assert.Equal(0, OffsetOf(broker));
        var moved = await broker.PullAsync(PullHeader("orders", offset: 1));
        Assert.Equal((ResponseCode.PullOffsetMoved, "0"), (moved.Code, moved.ExtFields["nextBeginOffset"]));
        Assert.Single(await broker.PulledAsync("orders"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task On_5_3_a_reset_waits_for_a_pull_until_the_group_pops(bool inOrder)
    {
        await using var broker = await WithOneMessageAsync("5.3");
        var pop = Popping.PopClient.PopHeader("orders", queueId: 0, max: 1, group: Group) with { BornTime = broker.NowMs, Order = inOrder };
        await broker.InvokeAsync(RequestCode.PopMessage, pop);
        var offsets = broker.Node.Tables.ConsumerOffsets;

        Assert.Equal(ResponseCode.Success, await ResetAsync(broker));
        // As the timer that commits the progress of pops does.
        offsets.TakeReset(Group, "orders", 0, out _);
        Assert.True(offsets.Resets.Has(Group, "orders", 0));
        await broker.InvokeAsync(RequestCode.PopMessage, pop);
        Assert.False(offsets.Resets.Has(Group, "orders", 0));
    }

    [Theory]
    [InlineData(null, "")]
    [InlineData(null, "useServerSideResetOffset=true")]
    [InlineData("4.9", "useServerSideResetOffset=true")]
    [InlineData("5.3", "useServerSideResetOffset=false")]
    public async Task Elsewhere_a_reset_needs_a_consumer(string? release, string setting)
    {
        await using var broker = await WithOneMessageAsync(release, setting);
        await broker.CommittedAsync(Group, "orders", 0, 1);

        Assert.Equal((ResponseCode.ConsumerNotOnline, 1), (await ResetAsync(broker), OffsetOf(broker)));
    }

    [Fact]
    public async Task On_4_9_a_reset_needs_an_offset_and_ignores_the_queue()
    {
        await using var broker = await WithOneMessageAsync("4.9");
        broker.Node.Tables.Groups.Find(Group);
        Assert.Equal(ResponseCode.SystemError, await ResetAsync(broker));
        await broker.CommittedAsync(Group, "orders", 0, 1);

        Assert.Equal((ResponseCode.ConsumerNotOnline, 1), (await ResetAsync(broker, queueId: 0), OffsetOf(broker)));
    }

    [Theory]
    [InlineData("4.9", "a CONTAINS 'b'", "CONTAINS 'b'")]
    [InlineData("5.3", "a = 1 OR b LIKE 'c%'", "LIKE 'c%'")]
    public async Task The_log_names_the_end_of_a_filter_that_a_release_ignores(string release, string filter, string ignored)
    {
        var logs = new CollectedLogs();
        await using var broker = await ReleaseBroker.StartAsync(release, logs, "enablePropertyFilter=true");
        Assert.True(SubscriptionData.TryBuild("orders", filter, "SQL92", out var subscription));

        await broker.HeartbeatAsync(broker.Client, "one", Group, subscription);

        Assert.Contains(logs.Warnings, line => line.Contains($"without its end, \"{ignored}\"", StringComparison.Ordinal));
    }

    private static async Task<TestBroker> WithOneMessageAsync(string? release, params string[] lines)
    {
        var broker = await ReleaseBroker.StartAsync(release, lines);
        await broker.CreateTopicAsync("orders", queues: 1);
        await broker.SentAsync("orders", "m");
        return broker;
    }

    private static long OffsetOf(TestBroker broker) => broker.Node.Tables.ConsumerOffsets.Query(Group, "orders", 0);

    private static async Task<int> ResetAsync(TestBroker broker, int? queueId = null)
    {
        var header = new ResetOffsetRequestHeader("orders", Group, Timestamp: 0, IsForce: true) { QueueId = queueId };
        return (await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, header)).Code;
    }
}
