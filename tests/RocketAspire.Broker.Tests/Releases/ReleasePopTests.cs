using System.Text;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Broker.Timers;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Popping.PopClient;
using static RocketAspire.Broker.Tests.Popping.PopTests;
using static RocketAspire.Broker.Tests.TestBroker;

namespace RocketAspire.Broker.Tests.Releases;

public sealed class ReleasePopTests : IDisposable
{
    private readonly CollectedLogs _logs = new();
    private readonly TemporaryFolder _folder = new();

    public void Dispose()
    {
        _logs.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(null, false, "")]
    [InlineData("5.3", false, "m0 m1")]
    [InlineData("5.3", true, "m0 m1")]
    public async Task On_5_3_invisible_messages_return_after_a_skip_to_the_end(string? release, bool restarts, string returned)
    {
        await using (var broker = await StartAsync(release))
        {
            await FillAsync(broker, 3);
            await broker.ChangedAsync((await TakeAsync(broker, Pop with { MaxMsgNums = 2 }))[1], 60_000);
            ExtFields skip =
                new() { ["topic"] = "orders", ["group"] = Group, ["timestamp"] = "-1", ["isForce"] = "true", ["queueId"] = "0" };
            Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, skip)).Code);
            Assert.Empty(await TakeAsync(broker, Pop));
            Assert.Equal(release is not null, _logs.Contains("its 2 popped and unfinished messages still return"));
            if (!restarts) Assert.Equal(returned, await ReturnedAsync(broker, Pop));
        }

        if (!restarts) return;
        await using var again = await StartAsync(release);
        Assert.Equal(returned, await ReturnedAsync(again, Pop));
    }

    [Theory]
    [InlineData(null, "orders", 1, 0, ResponseCode.MessageIllegal)]
    [InlineData(null, "orders", 0, 77, ResponseCode.NoMessage)]
    [InlineData(null, "gone", 0, 0, ResponseCode.TopicNotExist)]
    [InlineData("5.3", "orders", 1, 0, ResponseCode.Success)]
    [InlineData("5.3", "orders", 0, 77, ResponseCode.Success)]
    public async Task A_batch_acknowledges_the_rest_and_only_5_3_hides_what_is_missing(
        string? release, string topic, int queueId, long offset, int code)
    {
        await using var broker = await StartAsync(release);
        await FillAsync(broker, 3);
        var receipt = (await TakeAsync(broker, Pop))[0].Receipt;
        var valid = new BatchAck(Group, "orders", "0", 0, 0, receipt.ReviveQid, receipt.PopTime, receipt.InvisibleTime, [0, 2]);
        var body = new BatchAckBody("broker-a", [valid with { Topic = topic, QueueId = queueId, Offsets = [offset] }, valid]);

        Assert.Equal(code, (await broker.InvokeAsync(RequestCode.BatchAckMessage, null, body.Encode())).Code);

        Assert.Equal("m1", await ReturnedAsync(broker, Pop));
    }

    [Fact]
    public async Task On_5_3_a_new_topic_inherits_no_invisible_messages()
    {
        await using var broker = await StartAsync("5.3");
        await FillAsync(broker, 1);
        await TakeAsync(broker, Pop);

        var deleted = await broker.DeleteTopicAsync("orders");
        Assert.Equal(ResponseCode.Success, deleted.Code);
        await FillAsync(broker, 1);
        await broker.CommittedAsync(Group, "orders", 0, 1);

        Assert.Equal("", await ReturnedAsync(broker, Pop));
    }

    [Theory]
    [InlineData(null, "TAG", "b", "a b")]
    [InlineData("5.3", "TAG", "b", "b")]
    [InlineData("5.3", "TAG", "a || b", "a b")]
    [InlineData("5.3", "SQL92", "TAGS = 'b'", "b")]
    public async Task On_5_3_a_new_filter_drops_waiting_retries(string? release, string type, string filter, string returned)
    {
        await using var broker = await StartAsync(release, "enablePropertyFilter=true");
        foreach (var tag in (string[])["a", "b"]) await broker.SentAsync("orders", tag, properties: Properties(("TAGS", tag)));
        Assert.Equal(2, (await TakeAsync(broker, Pop)).Count);

        Assert.Equal(returned, await ReturnedAsync(broker, Pop with { ExpType = type, Exp = filter }));

        Assert.Empty(await TakeAsync(broker, Pop));
        Assert.Equal(returned == "b", _logs.Contains("loses retries of orders"));
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("5.3", 3)]
    public async Task On_5_3_the_offset_passes_messages_when_they_are_popped(string? release, int offset)
    {
        await using (var first = await StartAsync(release))
        {
            await FillAsync(first, 3);
            await TakeAsync(first, Pop);
        }

        await using var broker = await StartAsync(release);
        var query = new QueryConsumerOffsetRequestHeader(Group, "orders", 0).ToExtFields();
        Assert.Equal($"{offset}", (await broker.InvokeAsync(RequestCode.QueryConsumerOffset, query)).ExtFields["offset"]);
        var stats = await broker.InvokeAsync(RequestCode.GetConsumeStats, new GetConsumeStatsRequestHeader(Group, "orders"));
        Assert.Contains($"\"consumerOffset\":{offset}", Encoding.UTF8.GetString(stats.Body.Span), StringComparison.Ordinal);
        await broker.InvokeAsync(
            RequestCode.CloneGroupOffset, new() { ["srcGroup"] = Group, ["destGroup"] = "copy", ["offline"] = "true" });
        Assert.Equal((0, offset), (broker.OffsetOf("orders"), broker.OffsetOf("orders", group: "copy")));
        Assert.Equal(3 - offset, (await TakeAsync(broker, Pop with { Order = true })).Count);
    }

    [Fact]
    public async Task On_5_3_popped_messages_return_only_to_pops_after_a_consumer_with_queues_took_over()
    {
        await using var broker = await StartAsync("5.3");
        await FillAsync(broker, 3);
        await TakeAsync(broker, Pop);

        await broker.CommittedAsync(Group, "orders", 0, 3);

        Assert.Equal("m0 m1 m2", await ReturnedAsync(broker, Pop));
        Assert.True(_logs.Contains("ReadPopRetries"), _logs.ToString());
    }

    [Theory]
    [InlineData(null, "0 1 2")]
    [InlineData("5.3", "2 1 0")]
    public async Task On_5_3_timed_messages_of_one_second_lose_their_order(string? release, string arrived)
    {
        await using (var broker = await StartAsync(release))
        {
            for (var i = 0; i < 3; i++) await broker.SentAsync("orders", $"{i}", properties: Properties(("TIMER_DELAY_SEC", "5")));
            await broker.AdvanceAsync(ms: 65_000);
            Assert.Equal(release is not null, _logs.Contains("out of order"));
        }

        await using var again = await StartAsync(release);
        await again.AdvanceAsync(ms: 65_000);
        Assert.Equal(arrived, string.Join(' ', (await again.PulledAsync("orders")).Select(Text)));
    }

    [Fact]
    public void A_reversed_second_that_fails_halfway_repeats_no_message()
    {
        var (reversed, tried) = (new ReversedDelivery(_logs), new List<long>());
        List<TimedMessage> range = [new(0, false), new(1, false), new(2, true), new(3, false)];

        Assert.False(reversed.TryDeliver(range, Try));
        Assert.True(reversed.TryDeliver(range, Try));

        Assert.Equal([3, 1, 1, 0], tried);

        bool Try(long offset)
        {
            tried.Add(offset);
            return tried.Count != 2;
        }
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("5.3", 8)]
    public async Task On_5_3_an_ordered_pop_takes_a_large_message_of_each_queue(string? release, int count)
    {
        await using var broker = await StartAsync(release);
        await broker.CreateTopicAsync("orders", queues: 8);
        for (var queueId = 0; queueId < 8; queueId++)
            Assert.Equal(ResponseCode.Success, (await broker.SendAsync(Header("orders", queueId), new byte[3 << 20])).Code);

        Assert.Equal(count, (await TakeAsync(broker, Pop with { Order = true })).Count);

        Assert.Equal(release is not null, _logs.Contains("close the connection above 16 MiB"));
    }

    [Theory]
    [InlineData(null, ResponseCode.SystemError, ResponseCode.PollingTimeout)]
    [InlineData("5.3", ResponseCode.InvalidParameter, ResponseCode.SystemError)]
    public async Task On_5_3_a_pop_has_the_refusals_of_the_release(string? release, int invalid, int withoutTimers)
    {
        await using (var broker = await StartAsync(release))
        {
            Assert.Equal(invalid, (await broker.PopAsync(Pop with { MaxMsgNums = 33 })).Code);
            Assert.Equal(invalid, (await broker.PopAsync(Pop with { QueueId = 1 })).Code);
        }

        await using var again = await StartAsync(release, "timerWheelEnable=false");
        Assert.Equal(withoutTimers, (await again.PopAsync(Pop)).Code);
    }

    private static PopMessageRequestHeader Pop => PopHeader("orders");

    private static async Task<List<Popped>> TakeAsync(TestBroker broker, PopMessageRequestHeader header)
    {
        var response = await broker.PopAsync(header);
        if (response.Code == ResponseCode.PollingTimeout) return [];
        Assert.Equal((ResponseCode.Success, "FOUND"), response.Outcome());
        return Read(response);
    }

    private async Task<TestBroker> StartAsync(string? release, params string[] lines)
    {
        var broker = await ReleaseBroker.StartAsync(release, _folder, _logs, lines);
        await broker.CreateGroupAsync();
        await broker.CreateTopicAsync("orders", queues: 1);
        return broker;
    }

    private static async Task<string> ReturnedAsync(TestBroker broker, PopMessageRequestHeader header)
    {
        await broker.AdvanceAsync(ms: 65_000);
        return string.Join(' ', (await TakeAsync(broker, header)).Select(static message => message.Text).Order());
    }
}
