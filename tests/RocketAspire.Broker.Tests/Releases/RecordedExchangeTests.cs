using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Releases;

/// <summary>With <c>behaveLike=5.5</c>, the broker answers as the official jars of 5.5.0 did.</summary>
public sealed class RecordedExchangeTests
{
    private static readonly string[] Lmq = ["enableLmq=true", "enableMultiDispatch=true"];

    [Theory]
    [InlineData("group-long-name")]
    [InlineData("group-name-over-120")]
    [InlineData("topic-values")]
    [InlineData("transaction-commit")]
    public async Task The_broker_repeats_the_recorded_answers(string name)
    {
        await using var broker = await ReleaseBroker.StartAsync("5.5");
        await new Replay(broker).RunAsync(name);
    }

    [Theory]
    [InlineData("pop-returns")]
    [InlineData("timer-retried")]
    public async Task The_broker_repeats_the_recorded_answers_that_follow_a_wait(string name)
    {
        await using var broker = await ReleaseBroker.StartAsync("5.5", "messageDelayLevel=1s 1s 1s");
        await new Replay(broker).RunAsync(name);
    }

    [Theory]
    [InlineData("lite-quota-ignored", null)]
    [InlineData("lite-unbound-group", null)]
    [InlineData("lite-unsubscribe-still-delivers", "although it has unsubscribed")]
    public async Task The_broker_repeats_the_recorded_answers_about_lite_topics(string name, string? warning)
    {
        var logs = new CollectedLogs();
        await using var broker = await StartWithLiteGroupsAsync(logs, Lmq);

        await new Replay(broker).RunAsync(name);

        Assert.Equal(warning is not null, logs.Contains(warning ?? "behaveLike"));
    }

    [Theory]
    [InlineData("enableLmq=true")]
    [InlineData("enableMultiDispatch=true")]
    public async Task One_of_the_two_settings_is_not_enough_for_lite_topics(string setting)
    {
        var logs = new CollectedLogs();
        await using var broker = await StartWithLiteGroupsAsync(logs, [setting]);

        await new Replay(broker).RunAsync("lite-without-enableLmq");

        Assert.Single(logs.Warnings, static line => line.Contains("acknowledged and never delivered", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_ordered_message_that_is_given_back_uses_up_an_attempt()
    {
        await using var broker = await ReleaseBroker.StartAsync("5.5");
        var properties = TestBroker.Properties(("__SHARDINGKEY", "k"), (MessageProperties.UniqKey, "id"), ("WAIT", "true"));
        foreach (var body in (string[])["1", "2", "3"]) await broker.SentAsync("Steps2", body, properties: properties);

        await new Replay(broker).RunAsync("ordered-give-back-counts");
    }

    [Fact]
    public async Task A_batch_with_a_delivery_time_never_arrives()
    {
        var logs = new CollectedLogs();
        await using var broker = await ReleaseBroker.StartAsync("5.5", logs);

        await new Replay(broker).RunAsync("send-batch-with-delay");

        await broker.AdvanceAsync(ms: 3000);
        Assert.True(logs.Contains("never reaches Tdad04n014"), logs.ToString());
        Assert.Equal(0, broker.Store.QueueBounds("Tdad04n014", 0).Max);
    }

    /// <summary>Creates what the recordings had before they began.</summary>
    private static async Task<TestBroker> StartWithLiteGroupsAsync(CollectedLogs logs, string[] settings)
    {
        var broker = await ReleaseBroker.StartAsync("5.5", logs, settings);
        await broker.CreateTopicAsync("Chats", attributes: "+message.type=LITE");
        var group = new SubscriptionGroupConfig { GroupName = "unbound" };
        broker.Node.Tables.Groups.Put(group);
        broker.Node.Tables.Groups.Put(group with { GroupName = "lite1", Attributes = new() { ["+lite.bind.topic"] = "Chats" } });
        return broker;
    }
}
