using RocketAspire.Client;
using RocketAspire.Console.Cluster;
using RocketAspire.Operations.Lag;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;

namespace RocketAspire.Console.Tests;

/// <summary>An offset that stands still or jumps has several possible causes, which the diagnosis tells apart.</summary>
public sealed class TrueDiagnosisTests
{
    private const string Group = "parcels";

    /// <summary>It begins in the past, so that the client's last call is still recent after the reader has watched two minutes.</summary>
    private readonly ManualTimeProvider _time = new(TimeProvider.System.GetUtcNow().AddSeconds(-90));

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    public async Task An_ordered_group_whose_handler_throws_is_failing_and_not_stuck(int successes)
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await SendAsync(cluster, successes + 2);
        var failures = 0;
        var options = cluster.Consumer(topic, Group) with { Orderly = true };
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            if (message.QueueOffset < successes) return new(ConsumeResult.Success);
            Interlocked.Increment(ref failures);
            throw new InvalidOperationException("no stock");
        }, Ct);
        await Eventually.TrueAsync("the handler has failed twice", () => Volatile.Read(ref failures) >= 2);
        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, Group, successes, Ct);
        var reader = new LagReader(Group, _time) { IsDetailed = true };
        await LagTests.ReadAsync(cluster, reader);

        _time.Advance(TimeSpan.FromSeconds(125));
        var lag = await LagTests.ReadAsync(cluster, reader);

        var finding = LagCause.Of(lag);
        Assert.Equal((LagState.Failing, "a message fails again and again, and holds up its queue:"), (finding.State, finding.Text));
        Assert.All(lag.Queues, queue => Assert.Null(queue.Stuck(lag.At)));
    }

    [Fact]
    public void A_handler_that_has_failed_and_then_hangs_is_stuck()
    {
        var now = _time.GetUtcNow();
        var info = new ProcessQueueInfo { CachedMsgCount = 1, LastConsumeTimestamp = now.AddMinutes(-2).ToUnixTimeMilliseconds() };
        var held = new HeldQueue("a", info, now, now.AddMinutes(-3), TimeSpan.Zero) { IsHeldUpByFailures = true };
        var queue = new QueueLag(new("orders", "broker-a", 0), new(2, 0, 0)) { Held = held, WaitsSince = now.AddMinutes(-3) };
        var clients = new ConsumerConnections { Connections = [new("a", "127.0.0.1:5", "JAVA", 409)] };

        Assert.Equal(LagState.Stuck, LagCause.Of(new() { At = now, Clients = clients, Queues = [queue] }).State);
    }

    [Fact]
    public async Task A_skip_and_its_undo_are_no_consumption_of_a_group_without_clients()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await SendAsync(cluster, 50);
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = Group }, cancellationToken: Ct);
        var reader = new LagReader(Group, _time);

        foreach (var (offset, state) in ((int, LagState)[])[(0, LagState.Stopped), (50, LagState.Idle), (0, LagState.Stopped)])
        {
            await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, Group, offset, Ct);
            _time.Advance(TimeSpan.FromSeconds(5));
            var lag = await LagTests.ReadAsync(cluster, reader);
            Assert.Equal((state, 0), (LagCause.Of(lag).State, lag.ConsumeRate));
        }
    }

    [Fact]
    public async Task A_group_without_listed_clients_has_a_rate_while_brokers_deliver_to_it_and_a_reset_measures_it_anew()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await SendAsync(cluster, 50);
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = Group }, cancellationToken: Ct);
        var reader = new LagReader(Group, _time);

        foreach (var (offset, rate) in ((int, double?)[])[(0, null), (40, 8), (0, null), (5, 1)])
        {
            await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, Group, offset, Ct);
            _time.Advance(TimeSpan.FromSeconds(5));
            Assert.Equal(rate, (await LagTests.ReadAsync(cluster, reader, deliveries: 3)).ConsumeRate);
        }
    }

    [Fact]
    public async Task The_chart_of_a_topic_shows_what_was_consumed_and_not_what_was_skipped()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await SendAsync(cluster, 50);
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = Group }, cancellationToken: Ct);
        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, Group, 0, Ct);
        await using var console = await ConsoleServices.StartAsync(cluster.NameServers);
        await ShowsAsync(static row => row is { Backlog: 50, Clients: 0 });

        await cluster.Admin.Groups.SetOffsetAsync(cluster.Address(), topic, 0, Group, 40, Ct);
        await ShowsAsync(static row => row.Backlog == 10);
        Assert.False(console.History.Has(SeriesPrefix.TopicOut + topic));

        var release = new TaskCompletionSource();
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(topic, Group), async (_, stop) =>
        {
            await release.Task.WaitAsync(stop);
            return ConsumeResult.Success;
        }, Ct);
        await ShowsAsync(static row => row.Clients == 1);
        release.SetResult();
        await ShowsAsync(static row => row.Backlog == 0);
        Assert.True(console.History.Has(SeriesPrefix.TopicOut + topic));

        Task ShowsAsync(Func<GroupRow, bool> isExpected) => Eventually.TrueAsync("the row of the group", () =>
        {
            console.Poller.PollNow();
            return console.Poller.Current.GroupRows.TryGetValue(Group, out var row) && isExpected(row);
        });
    }

    private static async Task<string> SendAsync(EmbeddedCluster cluster, int count)
    {
        var topic = await cluster.TopicAsync(queues: 1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        for (var i = 0; i < count; i++) await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct);
        await cluster.ReadAsync(topic, count);
        return topic;
    }
}
