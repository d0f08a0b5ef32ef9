using System.Text;
using RocketAspire.Clusters.Waits;
using RocketAspire.Operations;
using RocketAspire.Operations.Reading;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Messages;

/// <summary>What a poll of a wait costs and finds when the timer's queue is long. The cost is the number of pulled messages.</summary>
public sealed class OldTimersTests
{
    /// <summary>The newest timers, and the last known message, which shows that the log is the same.</summary>
    private const int FirstPoll = 1100;

    private const int LaterPoll = 5;

    private static readonly TimeSpan Later = TimeSpan.FromHours(1);
    private static readonly MessagesLeft Consumed = new(0, null);

    [Fact]
    public async Task A_wait_does_not_read_the_delivered_timers_and_finds_the_retry_after_them()
    {
        await using var cluster = await TimerCluster.StartAsync();
        await cluster.AddOldTimersAsync(3000);

        await AssertPollAsync(cluster, Consumed, FirstPoll);
        await AssertPollAsync(cluster, Consumed, LaterPoll);

        cluster.AddRetry(Later);
        await AssertPollAsync(cluster, new(1, "at least 1 messages are left"), LaterPoll);
        await AssertPollAsync(cluster, new(1, "at least 1 messages are left"), LaterPoll);
    }

    [Theory]
    [InlineData(0, 10_000)]
    [InlineData(3000, 3000)]
    public async Task Each_wait_finds_a_retry_behind_delivered_timers_and_only_the_first_reads_them(int before, int after)
    {
        await using var cluster = await TimerCluster.StartAsync();
        if (before > 0) await cluster.AddOldTimersAsync(before);
        cluster.AddRetry(Later);
        await cluster.AddOldTimersAsync(after);

        await AssertPollAsync(cluster, new(1, null), before + after + FirstPoll);
        await AssertPollAsync(cluster, new(1, null), LaterPoll);

        cluster.AddRetry(Later);
        await AssertPollAsync(cluster, new(1, "at least 1 messages are left"), LaterPoll);
        Assert.Contains("Group parcels in topic Orders: backlog 0, waiting for a retry 2.", await cluster.ExplainAsync());
    }

    [Fact]
    public async Task A_waiting_timer_of_another_topic_does_not_hold_up_a_wait()
    {
        await using var cluster = await TimerCluster.StartAsync();
        cluster.AddReminder(Later);
        await cluster.AddOldTimersAsync(3000);

        await AssertPollAsync(cluster, Consumed, 3000 + FirstPoll);
        await AssertPollAsync(cluster, Consumed, LaterPoll);
    }

    [Fact]
    public async Task A_count_that_reaches_its_limit_has_a_gap_and_later_counts_continue_it()
    {
        await using var cluster = await TimerCluster.StartAsync();
        cluster.AddRetry(Later);
        await cluster.AddOldTimersAsync(3000);
        var cache = new RetryCache(mostPages: 2);

        List<RetryCount> counts = [];
        for (var poll = 0; poll < 6; poll++) counts.Add(await CountAsync(cluster, cache));

        Assert.Equal(new(0, new(GapReason.Limit, Node: cluster.Nodes.Address())), counts[0]);
        Assert.DoesNotContain(new(0, null), counts);
        Assert.Equal(new(1, null), counts[^1]);
    }

    [Fact]
    public async Task A_timer_no_longer_counts_when_its_message_is_in_a_long_retry_topic()
    {
        await using var cluster = await TimerCluster.StartAsync();
        var retries = await cluster.Nodes.TopicAsync(queues: 1, TopicNames.Retry(TimerCluster.Group));
        await cluster.AddOldTimersAsync(2000, retries);
        var cache = new RetryCache();

        cluster.AddRetry(TimeSpan.FromMilliseconds(100));
        await Eventually.TrueAsync("the timer to fire", () => cluster.Nodes.Broker().Store.QueueBounds(retries, 0).Max == 2001);

        Assert.Equal(new(0, null), await CountAsync(cluster, cache));
    }

    [Fact]
    public async Task A_wait_finds_a_retry_that_has_taken_the_offset_of_a_lost_timer()
    {
        await using var cluster = await TimerCluster.StartAsync();
        var store = cluster.Nodes.Broker().Store;
        cluster.AddReminder(Later);
        var kept = store.MaxPhysicalOffset;
        cluster.AddReminder(Later);
        await AssertPollAsync(cluster, Consumed, LaterPoll);

        await store.TruncateAsync(kept);
        // The new message must differ in its time, because it gets the same place in the log.
        var truncatedAt = DateTimeOffset.UtcNow;
        await Eventually.TrueAsync("the next millisecond", () => DateTimeOffset.UtcNow > truncatedAt.AddMilliseconds(1));
        cluster.AddRetry(Later);

        await AssertPollAsync(cluster, new(1, null), LaterPoll);
        Assert.Equal(2, store.QueueBounds(TopicNames.Timer, 0).Max);
    }

    [Fact]
    public async Task The_timed_retries_of_one_message_count_in_each_of_their_groups()
    {
        await using var cluster = await TimerCluster.StartAsync();
        cluster.AddRetry(Later, "billing", id: "order-1");
        cluster.AddRetry(Later, "parcels", id: "order-1");
        cluster.Nodes.Broker().Store.CatchUp();

        var counts = await WaitingCounts.ReadAsync(cluster.Reader().Call);

        Assert.Empty(counts.Gaps);
        Assert.Equal(1, counts.Of(TopicNames.Retry("billing")));
        Assert.Equal(1, counts.Of(TopicNames.Retry("parcels")));
    }

    [Theory]
    [InlineData("%RETRY%parcels", 1, true)]
    [InlineData("rmq_sys_REVIVE_LOG_shop", 1, true)]
    [InlineData("%RETRY%parcels", 0, false)]
    [InlineData("Newsletter", 1, false)]
    public void A_surplus_recall_does_not_hide_a_retry_in_Apaches_counts_by_topic(string topic, int count, bool hasRetry)
    {
        var metrics = $$"""{"timingCount":{"Reminders":{"count":-1,"timeStamp":1},"{{topic}}":{"count":{{count}},"timeStamp":1} } }""";
        Assert.Equal(hasRetry, BrokerReader.CountsRetryTimers(Encoding.UTF8.GetBytes(metrics)));
    }

    private static async Task AssertPollAsync(TimerCluster cluster, MessagesLeft expected, int mostPulled)
    {
        var (left, pulled) = await cluster.PollAsync();
        Assert.Equal(expected, left);
        Assert.InRange(pulled, 1, mostPulled);
    }

    private static async Task<RetryCount> CountAsync(TimerCluster cluster, RetryCache cache)
    {
        var reader = cluster.Reader();
        var pending = new PendingRetries(reader, cache, TimerCluster.Topic, TimerCluster.Group) { Leads = true };
        await pending.ReadProgressAsync();
        return await pending.CountAsync(await reader.QueuesAsync(TopicNames.Retry(TimerCluster.Group)));
    }
}
