using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;
using static RocketAspire.Client.Tests.Scripted.ScriptedCluster;

namespace RocketAspire.Client.Tests;

/// <summary>Where a group starts in queues whose first message has expired. Each message's text is its age in hours.</summary>
public sealed class OldQueueStartTests
{
    private const string Group = "consumers";

    private readonly Received _received = new();
    private readonly CollectedLogs _logs = new();

    /// <param name="progress">The group's offset at broker-a: 3 follows a message that is 5 hours old, and 1 follows none.</param>
    /// <param name="expected">The messages that the group gets from broker-b.</param>
    [Theory]
    [InlineData(3, "4", "1")]
    [InlineData(1, "30", "20", "4", "1")]
    public async Task A_group_with_progress_at_another_broker_starts_at_the_time_of_that_progress(int progress, params string[] expected)
    {
        await using var cluster = await StartAgedAsync();
        cluster["broker-a"].Content.SetProgress(Group, 0, progress);

        await using var consumer = await JoinAsync(cluster);

        await Eventually.TrueAsync("the end of broker-b", () => cluster["broker-b"].Content.Progress(Group, 0) == 5);
        var fromB = _received.Messages.Where(static message => message.Queue.BrokerName == "broker-b");
        Assert.Equal(expected, fromB.OrderBy(static message => message.QueueOffset).Select(Received.Text));
        Assert.Equal(expected.Length < 4, _logs.Warnings.Any(static line => line.Contains("passes over 2 ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_member_stores_the_starts_of_other_members_queues_before_it_advances_in_its_own()
    {
        await using var cluster = await StartAgedAsync();
        var (own, other) = (cluster["broker-a"].Content, cluster["broker-b"].Content);
        cluster["broker-a"].Content.SetProgress(Group, 0, 3);
        own.NowMs = TestClock.Now.ToUnixTimeMilliseconds();
        own.Store(0, "0");
        foreach (var broker in new[] { own, other }) broker.Join(Group, "~later");

        await using var consumer = await JoinAsync(cluster);

        await _received.HasAsync(1);
        Assert.Equal(3, other.Progress(Group, 0));
    }

    [Fact]
    public async Task A_member_that_started_without_a_route_finds_the_progress_of_its_group_later()
    {
        await using var cluster = await StartAgedAsync();
        cluster["broker-a"].Content.SetProgress(Group, 0, 3);
        cluster.Hidden["broker-a"] = cluster.Hidden["broker-b"] = true;
        await using var consumer = await JoinAsync(cluster);

        cluster.Hidden.Clear();

        await _received.HasAsync(2);
        Assert.Equal(["1", "4"], _received.Texts.Order());
    }

    [Fact]
    public async Task A_new_group_starts_at_the_ends_and_warns_of_each_start_with_the_number_of_earlier_messages()
    {
        await using var cluster = await StartAgedAsync();

        await using var consumer = await JoinAsync(cluster);
        cluster["broker-b"].Content.Store(0, "new");

        await _received.HasAsync(1);
        Assert.Equal(["new"], _received.Texts);
        Assert.Collection(
            _logs.Warnings.Where(static line => line.Contains("passes over", StringComparison.Ordinal)).Order(),
            static line => Assert.Contains("starts at offset 3, and passes over 2 earlier messages", line, StringComparison.Ordinal),
            static line => Assert.Contains("starts at offset 5, and passes over 4 earlier messages", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(MessageModel.Clustering, "1", "20", "30", "4", "5", "6", "new")]
    [InlineData(MessageModel.Broadcasting, "new")]
    public async Task By_default_a_group_starts_at_the_first_message_and_a_broadcast_at_the_end(MessageModel model, params string[] texts)
    {
        await using var cluster = await StartAgedAsync();
        var options = cluster.Consumer() with { ConsumeFromWhere = null, MessageModel = model, LoggerFactory = _logs };

        await using var consumer = await RocketMQConsumer.StartAsync(options, _received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        cluster["broker-b"].Content.Store(0, "new");

        await Eventually.TrueAsync("the messages", () => !texts.Except(_received.Texts).Any());
        Assert.Equal(texts, _received.Texts.Order());
        Assert.Equal(model == MessageModel.Clustering, _logs.Contains("at broker broker-a, where 2 messages wait"));
    }

    [Fact]
    public async Task A_healthy_consumer_reads_one_earlier_message_at_its_start_and_then_only_pulls_and_commits()
    {
        await using var cluster = await StartAgedAsync();
        var broker = cluster["broker-b"];
        cluster["broker-a"].Content.SetProgress(Group, 0, 3);
        broker.Content.SetProgress(Group, 0, 5);
        await using var consumer = await JoinAsync(cluster);

        for (var end = 6; end < 16; end++)
        {
            broker.Content.Store(0, "new");
            await Eventually.TrueAsync("a commit", () => broker.Content.Progress(Group, 0) == end);
        }

        Assert.Single(broker.Requests, static request => request.ExtFields["maxMsgNums"] == "1");
    }

    private async Task<RocketMQConsumer> JoinAsync(ScriptedCluster cluster)
    {
        var options = cluster.Consumer() with { ConsumeFromWhere = ConsumeFromWhere.LastOffset, LoggerFactory = _logs };
        var consumer = await RocketMQConsumer.StartAsync(options, _received.HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        return consumer;
    }

    private static async Task<ScriptedCluster> StartAgedAsync()
    {
        var cluster = await StartAsync(nameServers: 1, queues: 1, "broker-a", "broker-b");
        Store(cluster["broker-a"], 80, 6, 5);
        Store(cluster["broker-b"], 80, 30, 20, 4, 1);
        return cluster;
    }

    private static void Store(ScriptedBroker broker, params int[] ages)
    {
        foreach (var hours in ages)
        {
            broker.Content.NowMs = TestClock.Now.AddHours(-hours).ToUnixTimeMilliseconds();
            broker.Content.Store(0, $"{hours}");
        }

        broker.Content.Change(0, static queue => queue.Begin = 1);
    }
}
