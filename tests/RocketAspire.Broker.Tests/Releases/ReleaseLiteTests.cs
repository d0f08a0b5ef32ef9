using RocketAspire.Broker.Tests.Lite;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;
using static RocketAspire.Broker.Tests.Lite.LiteConsumer;

namespace RocketAspire.Broker.Tests.Releases;

public sealed class ReleaseLiteTests
{
    private static readonly string[] Lmq = ["enableLmq=true", "enableMultiDispatch=true"];

    [Fact]
    public async Task A_message_that_came_without_the_two_settings_stays_lost_after_they_are_turned_on()
    {
        using var folder = new TemporaryFolder();
        await using (var before = await StartAsync("5.5", [], folder)) await SendAsync(before, "a", "lost");
        await using var broker = await StartAsync("5.5", Lmq, folder);
        var consumer = new LiteConsumer(broker);
        await consumer.SubscribeAsync("a");

        await SendAsync(broker, "a", "later");

        Assert.Equal(["later"], await consumer.TextsAsync());
    }

    /// <summary>The rows are those that 5.5.0 gave for three finished messages, after a client had stored offset 0 in the parent.</summary>
    [Fact]
    public async Task The_statistics_have_a_row_for_each_lite_topic_beside_the_unused_offsets_of_the_parent()
    {
        await using var broker = await StartAsync("5.5", Lmq);
        var consumer = new LiteConsumer(broker);
        await consumer.SubscribeAsync("a");
        await broker.CommittedAsync(Group, Topic, 0, 0);
        await SendAsync(broker, "a", "1", "2", "3");
        foreach (var message in await consumer.PoppedAsync()) await consumer.AckedAsync(message);
        (string, int, long, long)[] ofParent = [(Topic, 0, 3, 0), (Topic, 1, 0, 0), (Topic, 2, 0, 0), (Topic, 3, 0, 0)];

        var (all, ofTopic) = (await RowsAsync(broker, null), await RowsAsync(broker, Topic));

        Assert.Equal([("%LMQ%$chats$a", 0, 3, 3), .. ofParent], all);
        Assert.Equal(ofParent, ofTopic);
    }

    [Theory]
    [InlineData(null, "1 2")]
    [InlineData("5.5", "2")]
    public async Task A_reset_on_5_5_succeeds_and_moves_no_lite_topic(string? release, string afterReset)
    {
        await using var broker = await StartAsync(release, Lmq);
        var consumer = new LiteConsumer(broker);
        await consumer.SubscribeAsync("a");
        await SendAsync(broker, "a", "1");
        await consumer.AckedAsync(Assert.Single(await consumer.PoppedAsync()));
        await SendAsync(broker, "a", "2");

        var fields = new ExtFields { { "topic", Topic }, { "group", Group }, { "timestamp", 0L }, { "isForce", true } };
        Assert.Equal(ResponseCode.Success, (await broker.InvokeAsync(RequestCode.InvokeBrokerToResetOffset, fields)).Code);

        Assert.Equal(afterReset.Split(' '), await consumer.TextsAsync());
    }

    [Theory]
    [InlineData(null, LiteStartKind.TailN, 1, "2")]
    [InlineData("5.5", LiteStartKind.TailN, 1, "1 2")]
    [InlineData("5.5", LiteStartKind.Timestamp, long.MaxValue, "1 2")]
    internal async Task On_5_5_the_starts_last_N_and_at_a_time_begin_with_the_first_message(
        string? release, LiteStartKind kind, long value, string texts)
    {
        await using var broker = await StartAsync(release, Lmq);
        var consumer = new LiteConsumer(broker);
        await SendAsync(broker, "a", "1", "2");

        Assert.Equal(ResponseCode.Success, (await consumer.TellAsync(LiteAction.PartialAdd, new(kind, value), "a")).Code);

        Assert.Equal(texts.Split(' '), await consumer.TextsAsync());
    }

    [Theory]
    [InlineData(null, "1 2")]
    [InlineData("5.5", "2")]
    public async Task On_5_5_a_new_group_starts_at_the_last_message_when_the_first_is_not_cached(string? release, string texts)
    {
        await using var broker = await StartBrokerAsync(options => options with
        {
            BehaveLike = ImitatedRelease.Find(release),
            Lite = new() { FillsLmq = true },
            AccessMessageInMemoryMaxRatio = 0,
        });
        var consumer = new LiteConsumer(broker);
        await SendAsync(broker, "a", "1", "2");

        await consumer.SubscribeAsync("a");

        Assert.Equal(texts.Split(' '), await consumer.TextsAsync());
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("5.5", 1)]
    public async Task On_5_5_a_suspended_delivery_counts_as_an_attempt(string? release, int tries)
    {
        await using var broker = await StartAsync(release, Lmq);
        var consumer = new LiteConsumer(broker);
        await consumer.SubscribeAsync("a");
        await SendAsync(broker, "a", "1");

        await consumer.ChangedAsync(Assert.Single(await consumer.PoppedAsync()), invisibleMs: 1, suspend: true);
        await broker.AdvanceAsync(ms: 2);

        Assert.Equal(tries, Assert.Single(await consumer.PoppedAsync()).Tries);
    }

    private static async Task<TestBroker> StartAsync(string? release, string[] settings, TemporaryFolder? folder = null)
    {
        var broker = await ReleaseBroker.StartAsync(release, folder, null, settings);
        await CreateTopicAsync(broker);
        await CreateGroupAsync(broker);
        return broker;
    }

    private static async Task<(string, int, long, long)[]> RowsAsync(TestBroker broker, string? topic)
    {
        var header = new GetConsumeStatsRequestHeader(Group, topic);
        var answer = await broker.InvokeAsync(RequestCode.GetConsumeStats, header);
        return
        [
            .. ConsumeStats.Decode(answer.Body.Span).Queues
                .Select(static row => (row.Key.Topic, row.Key.QueueId, row.Value.BrokerOffset, row.Value.ConsumerOffset))
                .OrderBy(static row => row.Topic, StringComparer.Ordinal),
        ];
    }
}
