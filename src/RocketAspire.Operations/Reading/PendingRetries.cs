using RocketAspire.Operations.Pops;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Operations.Reading;

/// <param name="Gap">Why there may be more; null when these are all.</param>
internal sealed record RetryCount(long Found, ReadGap? Gap);

/// <summary>Counts the messages of a topic that one broker will give a group again, although its offsets have passed them.</summary>
/// <remarks>
/// A failed message goes from its topic to a waiting queue, and from there to a retry topic. Each step adds before it removes. So the
/// caller reads the group's offsets, calls <see cref="ReadProgressAsync"/>, reads the ends of the retry topics, and then counts.
/// The timer's queue keeps delivered messages, and any of its messages can be the one that is due last. So while timers of other topics or
/// groups wait, the first count reads the whole queue once. On Apache's brokers, acknowledged pops are such timers until their invisible
/// time ends.
/// </remarks>
internal sealed class PendingRetries(BrokerReader broker, RetryCache cache, string topic, string group)
{
    /// <summary>A queue with up to this many messages is read whole. Of a longer timer queue, this many of the newest come first.</summary>
    private const int FewMessages = 1024;

    /// <summary>An acknowledgement can overtake its check point when both are due.</summary>
    private const int OvertakingRecords = 32;

    /// <summary>The clocks of two leaders differ a little, and each has written its own times to a queue.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromSeconds(5);

    private long _deliveredBefore;
    private long _newestFrom;
    private bool _reachedLimit;

    /// <summary>Only a master or leader knows which timers it has delivered.</summary>
    public bool Leads { get; init; }

    /// <summary>Whether a count that has found a retry among the newest timers leaves the older ones unread.</summary>
    public bool StopsAtFirst { get; init; }

    public static string[] SourcesOf(string topic, string group) =>
        [topic, TopicNames.Retry(group), PopTopics.StoredRetry(topic, group, v2: false), PopTopics.StoredRetry(topic, group, v2: true)];

    public async Task ReadProgressAsync()
    {
        var timers = await TimersAsync(from: 0).ConfigureAwait(false);
        if (timers.Count > FewMessages)
        {
            _newestFrom = timers.End - FewMessages;
            if (Leads) _deliveredBefore = await broker.DeliveredTimersAsync().ConfigureAwait(false);
        }

        // This comes last, because it also tells whether the queues show what the timers have delivered.
        await broker.Runtime.ConfigureAwait(false);
    }

    /// <param name="retries">The part of the group's retry topic that the caller counts itself.</param>
    public async Task<RetryCount> CountAsync(List<QueueRange> retries)
    {
        var found = await CountFromAsync(_newestFrom, retries).ConfigureAwait(false);
        var olderTimersMayWait = _deliveredBefore < _newestFrom;
        if (!olderTimersMayWait) return Result(found, _reachedLimit);
        if (found > 0 && StopsAtFirst) return Result(found, isCut: true);
        found = await CountFromAsync(_deliveredBefore, retries).ConfigureAwait(false);
        return Result(found, _reachedLimit);
    }

    private RetryCount Result(long found, bool isCut) => new(found, isCut ? broker.GapOf(GapReason.Limit) : null);

    private async Task<long> CountFromAsync(long firstTimer, List<QueueRange> retries)
    {
        var setup = await broker.Setup.ConfigureAwait(false);
        // A consumer sends a failed message back before it acknowledges it, so the acknowledgements are read first.
        // The offsets of the embedded engine pass a popped message only when it is finished.
        var popped = setup.IsEngine ? 0 : await CountPoppedAsync(setup, firstTimer).ConfigureAwait(false);
        var delayed = await CountDelayedAsync(setup).ConfigureAwait(false);
        var timed = await CountTimedAsync(firstTimer, retries).ConfigureAwait(false);
        return popped + delayed + timed;
    }

    private async Task<long> CountDelayedAsync(BrokerSetup setup)
    {
        var count = 0L;
        foreach (var level in await broker.DelayedAsync(BrokerReader.DelayLevelsOf(setup.Settings)).ConfigureAwait(false))
        {
            var records = await ReadAsync(level).ConfigureAwait(false);
            count += records.Count(IsRetry);
        }

        return count;
    }

    /// <summary>No offset says which timers have fired, so a timer counts until its message is in the retry topic.</summary>
    private async Task<long> CountTimedAsync(long firstTimer, List<QueueRange> retries)
    {
        var timers = await RecentTimersAsync(firstTimer, IsRetry).ConfigureAwait(false);
        if (timers.Count == 0) return 0;
        var waiting = timers.Select(static timer => timer.Attempt).ToHashSet();
        foreach (var queue in retries)
        {
            var first = await FirstDeliveryAsync(queue, timers).ConfigureAwait(false);
            var delivered = await ReadAsync(queue.From(first)).ConfigureAwait(false);
            waiting.ExceptWith(delivered.Select(static retry => retry.Attempt));
        }

        return waiting.Count;
    }

    /// <summary>
    /// Check points and acknowledgements wait in the timer and then go to the revive log; those that are already due go there directly.
    /// </summary>
    private async Task<long> CountPoppedAsync(BrokerSetup setup, long firstTimer)
    {
        var log = PopTopics.ReviveLog(setup.Settings.GetValueOrDefault(BrokerConf.BrokerClusterName.Name, ""));
        var sources = SourcesOf(topic, group);
        var pops = new OpenPops((popping, source) => popping == group && sources.Contains(source));
        // A renewal writes its check point before the old one's acknowledgement. The second round finds it in either topic.
        for (var round = 0; round < 2 && pops.Count == 0; round++)
        {
            var timers = await RecentTimersAsync(firstTimer, timer => timer.Target == log && pops.Wants(timer.Pop)).ConfigureAwait(false);
            foreach (var timer in timers) pops.Add(timer.Pop, isSettled: false);
            foreach (var queue in await broker.QueuesAsync(log).ConfigureAwait(false))
                await AddRevivedAsync(queue, timers, pops).ConfigureAwait(false);
        }

        return pops.Count;
    }

    /// <summary>Adds the records that the broker has yet to settle, and those that show which of the timers it has settled.</summary>
    private async Task AddRevivedAsync(QueueRange queue, List<RetryRecord> timers, OpenPops pops)
    {
        var offsets = await broker.Offsets.ConfigureAwait(false);
        var unsettledFrom = offsets.Unsettled(queue).First;
        var firstDelivery = await FirstDeliveryAsync(queue, timers).ConfigureAwait(false);
        var needed = queue.From(Math.Min(unsettledFrom - OvertakingRecords, firstDelivery));
        foreach (var record in await ReadAsync(needed).ConfigureAwait(false))
            pops.Add(record.Pop, isSettled: record.Offset < unsettledFrom);
    }

    /// <summary>Returns an offset before which the queue has no message that one of the timers has delivered.</summary>
    private async Task<long> FirstDeliveryAsync(QueueRange queue, List<RetryRecord> timers)
    {
        if (queue.Count <= FewMessages) return queue.First;
        if (timers.Count == 0) return queue.End;
        var earliest = DateTimeOffset.FromUnixTimeMilliseconds(timers.Min(static timer => timer.DueMs));
        return await broker.Call.Admin.Topics
            .SearchOffsetAsync(broker.Address, queue.Topic, queue.Id, earliest - ClockMargin, broker.Call.Token).ConfigureAwait(false);
    }

    private bool IsRetry(RetryRecord record) => record.Target == TopicNames.Retry(group) && (record.Origin ?? topic) == topic;

    private async Task<List<RetryRecord>> RecentTimersAsync(long from, Func<RetryRecord, bool> isWanted)
    {
        var range = await TimersAsync(from).ConfigureAwait(false);
        var timers = await ReadAsync(range).ConfigureAwait(false);
        return [.. timers.Where(timer => timer.IsRecentTimer && isWanted(timer))];
    }

    /// <summary>The timer has one queue. Brokers of 4.9 have none.</summary>
    private async Task<QueueRange> TimersAsync(long from)
    {
        var queues = await broker.QueuesAsync(TopicNames.Timer).ConfigureAwait(false);
        return queues.Count == 0 ? new(TopicNames.Timer, 0, 0, 0) : queues[0].From(from);
    }

    private async Task<IReadOnlyList<RetryRecord>> ReadAsync(QueueRange range)
    {
        var records = await cache.ReadAsync(broker, range).ConfigureAwait(false);
        return records.Read(onCut: () => _reachedLimit = true);
    }
}
