using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Decides where a consumer starts in a queue: at the group's offset, and without one by default at the first message, which no crash can
/// lose. A later <see cref="ConsumeFromWhere"/> applies to a group that is new to the topic. A group that has progress in other queues then
/// reads a young queue from its first message, and an old one from the time of that progress.
/// </summary>
/// <remarks>
/// <para>
/// Brokers don't record when a group or a queue began. So the first member that finds no progress in a topic stores a start in all its
/// queues. In a topic with progress, a queue without any is read from its first message if that has offset 0, or with <c>NewOnly</c>.
/// Otherwise it is read from two minutes before the group's oldest progress, or from the member's subscription if that is earlier. A member
/// asks each broker for the progress in one queue, and stores missing starts before it consumes, because afterwards no other member can
/// tell how long the group was stopped.
/// </para>
/// <para>
/// A master without progress counts the group as new for its own queues even while another master is away, or no new group could start
/// during an outage. A newly elected master is trusted, even if it hasn't copied all offsets. When no broker shows progress and one fails,
/// the member waits up to 30 s for it.
/// </para>
/// <para>
/// A broker that is away at a group's first start therefore delivers some messages from before that start. If all members fail to reach it
/// for over two minutes while producers do, and are then replaced, the group passes over these messages, with a warning. A start that
/// couldn't be stored is only in memory: after a restart, only the progress at another broker tells where the group began. A stored offset
/// always wins over such a start, because no member can tell another one's later start from its progress.
/// </para>
/// </remarks>
/// <param name="readsWholeTopics">False: the application selects single queues, so the other queues say nothing about one.</param>
internal sealed class QueueStarts(
    RocketMQClient client, FetchSettings settings, IOffsetStore offsets, ConsumerGroupCalls calls, bool readsWholeTopics, ILogger logger)
{
    // Another member that has just found the group new stores the starts of all queues within this time.
    private static readonly TimeSpan OtherMemberDelay = TimeSpan.FromSeconds(2);

    // A broker that restarts answers again within this time. After it, the group counts as new.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    // A returning broker takes messages before members find it in a route, and they advance in the other queues meanwhile.
    private static readonly TimeSpan UnnoticedReturn = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Subscribed> _topics = new(StringComparer.Ordinal);

    // The configured starts of the queues that wait for their master.
    private readonly ConcurrentDictionary<MessageQueue, long> _startsAtSlave = new();

    private readonly FirstStartReport _waiting = new(calls, logger);
    private readonly GroupProgressTime _progressTime = new(offsets, calls);

    private bool IsRemote => offsets is RemoteOffsetStore;

    public void Subscribe(string topic, IReadOnlyList<MessageQueue> queues)
    {
        ConcurrentDictionary<MessageQueue, long> starts = [];
        var joined = new Lazy<Task<bool?>>(() => Failures.Observed(FirstJoinAsync()));
        var isGroupNew = new Lazy<Task<bool>>(() => Failures.Observed(IsGroupNewAsync()));
        var isFixed = new Lazy<Task>(() => Failures.Observed(FixAsync(topic, queues, joined)));
        var progressTime = new Lazy<Task<DateTimeOffset?>>(() => Failures.Observed(_progressTime.OldestAsync(AllQueues(topic, queues))));
        _topics.TryAdd(topic, new(client.Time.GetUtcNow(), starts, isGroupNew, isFixed, progressTime));

        async Task<bool?> FirstJoinAsync()
        {
            var isNew = await JoinAsync(topic, queues, starts).ConfigureAwait(false);
            if (isNew is false) starts.Clear();
            return isNew;
        }

        // A master has answered by the time that a queue needs to know.
        async Task<bool> IsGroupNewAsync() =>
            await joined.Value.ConfigureAwait(false) ?? await JoinAsync(topic, queues, starts).ConfigureAwait(false) ?? false;
    }

    /// <summary>
    /// Stores the starts at brokers that have no progress of the group, once, and whichever queues this member gets. Otherwise a later
    /// member would begin behind the messages that were sent meanwhile. Brokers must know the group.
    /// </summary>
    public Task FixAsync(string topic) =>
        readsWholeTopics && IsRemote && settings.From != ConsumeFromWhere.FirstOffset && !PopTopics.IsRetry(topic)
        && _topics.TryGetValue(topic, out var subscribed)
            ? subscribed.IsFixed.Value
            : Task.CompletedTask;

    /// <summary>Returns the first offset, and whether it is the group's stored progress.</summary>
    /// <exception cref="OffsetAtMasterException">Only the absent master knows whether the group has progress.</exception>
    public async ValueTask<(long Offset, bool IsStored)> FindAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        var start = await ChooseAsync(queue, cancellationToken).ConfigureAwait(false);
        // A master takes new messages before this consumer notices its return.
        var hasWaited = _startsAtSlave.TryRemove(queue, out var noted);
        if (start.IsStored) return start;
        var offset = hasWaited ? Math.Min(start.Offset, noted) : start.Offset;
        await ReportAsync(queue, offset).ConfigureAwait(false);
        return (offset, false);
    }

    public Task ReportWaitingAsync(MessageQueue queue)
    {
        if (!IsRemote || settings.From != ConsumeFromWhere.FirstOffset || PopTopics.IsRetry(queue.Topic)) return Task.CompletedTask;
        var others = readsWholeTopics ? client.Routes.Find(queue.Topic)?.Readable : null;
        return _waiting.ReportAsync(queue, others ?? []);
    }

    private async ValueTask<(long Offset, bool IsStored)> ChooseAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        var stored = await StoredAsync(queue, cancellationToken).ConfigureAwait(false);
        if (stored is 0 or -1) await ReportWaitingAsync(queue).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (stored >= 0)
        {
            _progressTime.Note(queue, stored);
            // Other queues may start at the time of this progress, so it must not advance before they have their starts.
            if (stored > 0) await FixAsync(queue.Topic).WaitAsync(cancellationToken).ConfigureAwait(false);
            return (stored, true);
        }

        // Retries are never skipped.
        if (queue.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)) return (0, false);
        if (stored == ConsumerGroupCalls.NotAtSlave && settings.ChosenStart != ConsumeFromWhere.FirstOffset)
        {
            // The configured start could skip the group's backlog, and the first message could repeat days of messages.
            if (!_startsAtSlave.TryGetValue(queue, out var noted))
                _startsAtSlave[queue] = noted = await ConfiguredAsync(queue, cancellationToken).ConfigureAwait(false);
            return noted == 0 ? (0, false) : throw new OffsetAtMasterException(calls.Group, queue);
        }

        if (settings.From == ConsumeFromWhere.FirstOffset)
            return (await calls.MinOffsetAsync(queue, cancellationToken).ConfigureAwait(false), false);
        var topic = readsWholeTopics ? _topics.GetValueOrDefault(queue.Topic) : null;
        var isNew = topic is null || await topic.IsGroupNew.Value.WaitAsync(cancellationToken).ConfigureAwait(false);
        var configured = await ConfiguredAsync(queue, cancellationToken).ConfigureAwait(false);
        if (!isNew && configured == 0) return (0, false);
        if (!isNew && IsRemote)
        {
            await Task.Delay(OtherMemberDelay, client.Time, cancellationToken).ConfigureAwait(false);
            await FixAsync(queue.Topic).WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        // Also, Apache 5 returns the 0 of a young queue only once the queue has a message.
        if (await StoredAsync(queue, cancellationToken).ConfigureAwait(false) is >= 0 and var start) return (start, true);
        if (topic is null) return (configured, false);
        var choice = isNew
            ? StartOfNewGroupAsync(queue, topic, configured, cancellationToken)
            : StartOfOldGroupAsync(queue, topic, cancellationToken);
        return (await choice.ConfigureAwait(false), false);
    }

    private async ValueTask<long> StartOfNewGroupAsync(MessageQueue queue, Subscribed topic, long configured, CancellationToken token)
    {
        var hasChosen = topic.Starts.TryGetValue(queue, out var chosen);
        var start = hasChosen ? chosen : configured;
        // The queue has appeared, begun again or had no master since the subscription, so that offset may lie behind new messages.
        var isOutdated = settings.From != ConsumeFromWhere.Timestamp && (!hasChosen || IsRemote);
        if (isOutdated) start = Math.Min(start, await SearchAsync(queue, topic.At, token).ConfigureAwait(false));
        topic.Starts.TryRemove(queue, out _);
        return start;
    }

    /// <summary>The queue was added later, was away at the group's first start, or its broker has lost the group's offsets.</summary>
    private async ValueTask<long> StartOfOldGroupAsync(MessageQueue queue, Subscribed topic, CancellationToken token)
    {
        var first = await calls.MinOffsetAsync(queue, token).ConfigureAwait(false);
        if (first == 0 || settings.From == ConsumeFromWhere.NewOnly) return first;
        // An old queue can hold days of messages from before the group. Members that use other clients store no starts in advance.
        if (await topic.ProgressTime.Value.WaitAsync(token).ConfigureAwait(false) is not { } progress) return first;
        List<DateTimeOffset> times = [progress - UnnoticedReturn, topic.At];
        if (settings.From == ConsumeFromWhere.Timestamp) times.Add(settings.FromTime);
        return await SearchAsync(queue, times.Min(), token).ConfigureAwait(false);
    }

    private async ValueTask<long> SearchAsync(MessageQueue queue, DateTimeOffset time, CancellationToken token)
    {
        try
        {
            return await calls.SearchOffsetAsync(queue, time, token).ConfigureAwait(false);
        }
        catch (RocketMQResponseException e) when (!e.IsTransient)
        {
            // An account may have the right to consume, but not to search.
            var probe = new QueueProbe(calls, calls.ReaderOf(queue.BrokerName).Address, queue);
            var bounds = await probe.ReadAsync(0, token).ConfigureAwait(false);
            var beforeMs = time.ToUnixTimeMilliseconds() - 1;
            return await probe.FirstAfterAsync(beforeMs, bounds.MinOffset, bounds.MaxOffset, token).ConfigureAwait(false);
        }
    }

    /// <summary>A group whose offsets no broker has any more looks like a new one, so each start at the brokers is a warning.</summary>
    private async ValueTask ReportAsync(MessageQueue queue, long start)
    {
        if (start == 0 || settings.From == ConsumeFromWhere.FirstOffset) return;
        var first = await TryAsync(() => calls.MinOffsetAsync(queue, CancellationToken.None)).ConfigureAwait(false) ?? 0;
        var level = IsRemote ? LogLevel.Warning : LogLevel.Information;
        if (start > first) Log.StartPassesOver(logger, level, calls.Group, queue, start, start - first);
    }

    /// <summary>Adds the queues of the present route, whose brokers may have been away at the subscription.</summary>
    private IEnumerable<MessageQueue> AllQueues(string topic, IReadOnlyList<MessageQueue> subscribed) =>
        subscribed.Union(client.Routes.Find(topic)?.Readable ?? []);

    private ValueTask<long> ConfiguredAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        settings.From == ConsumeFromWhere.Timestamp
            ? calls.SearchOffsetAsync(queue, settings.FromTime, cancellationToken)
            : calls.MaxOffsetAsync(queue, cancellationToken);

    /// <summary>Returns a negative number when it finds no progress of the group in the queue.</summary>
    private ValueTask<long> StoredAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        IsRemote && settings.From == ConsumeFromWhere.NewOnly
            ? calls.StoredOffsetAsync(queue, cancellationToken)
            : offsets.LoadAsync(queue, cancellationToken);

    /// <summary>Most groups have progress at each broker, which one request to each shows.</summary>
    private async Task<bool> FixAsync(string topic, IReadOnlyList<MessageQueue> queues, Lazy<Task<bool?>> joined)
    {
        if (queues.Count == 0) return true;
        var brokers = queues.GroupBy(static queue => queue.BrokerName).Where(broker => calls.IsAnswering(broker.Key)).ToList();
        var progress = await Task.WhenAll(brokers.Select(broker => TryAsync(() => ProgressAsync(broker.First())))).ConfigureAwait(false);
        var isOld = progress.Any(static offset => offset >= 0) || await joined.Value.ConfigureAwait(false) is false;
        if (!isOld || settings.From == ConsumeFromWhere.NewOnly) return true;
        var lacking = brokers.Where((_, i) => progress[i] == -1).SelectMany(static broker => broker);
        await Task.WhenAll(lacking.Select(queue => TryAsync(() => StoreOldStartAsync(queue, _topics[topic])))).ConfigureAwait(false);
        return true;
    }

    private async ValueTask<long> StoreOldStartAsync(MessageQueue queue, Subscribed topic)
    {
        // Each member would start a young queue at its first message.
        if (await calls.MinOffsetAsync(queue, CancellationToken.None).ConfigureAwait(false) == 0) return 0;
        await Task.Delay(OtherMemberDelay, client.Time).ConfigureAwait(false);
        var start = await StartOfOldGroupAsync(queue, topic, CancellationToken.None).ConfigureAwait(false);
        return await StoreStartAsync(queue, start).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns whether the group is new. A new group stores its start in all queues, also in those of other members, so that these aren't
    /// taken for added ones. The starts are chosen first, so that waiting for a broker skips no message.
    /// </summary>
    /// <returns>Null: only slaves have answered, and they know no progress.</returns>
    private async Task<bool?> JoinAsync(string topic, IReadOnlyList<MessageQueue> queues, ConcurrentDictionary<MessageQueue, long> starts)
    {
        var began = client.Time.GetTimestamp();
        await Task.WhenAll(queues.Except(starts.Keys).Select(queue => TryAsync(async () =>
            starts[queue] = await ConfiguredAsync(queue, CancellationToken.None).ConfigureAwait(false)))).ConfigureAwait(false);
        while (true)
        {
            var questions = AllQueues(topic, queues).Select(queue => TryAsync(() => ProgressAsync(queue)));
            var progress = await Task.WhenAll(questions).ConfigureAwait(false);
            if (progress.Any(static offset => offset >= 0)) return false;
            if (progress.Contains(ConsumerGroupCalls.NotAtSlave) && !progress.Contains(-1)) return null;
            // A broker that doesn't answer may have the group's progress.
            if (!progress.Contains(null) || client.Time.GetElapsedTime(began) >= LongestWait) break;
            await Task.Delay(RetryDelay, client.Time).ConfigureAwait(false);
        }

        // The owner of a queue stores a start that can't be stored here.
        if (IsRemote) await Task.WhenAll(starts.ToArray().Select(start => StoreAsync(start.Key, start.Value))).ConfigureAwait(false);
        return true;

        async Task StoreAsync(MessageQueue queue, long start)
        {
            if (await TryAsync(() => StoreStartAsync(queue, start)).ConfigureAwait(false) >= 0) starts.TryRemove(queue, out _);
        }
    }

    private ValueTask<long> ProgressAsync(MessageQueue queue) =>
        IsRemote ? calls.StoredOffsetAsync(queue, CancellationToken.None) : offsets.LoadAsync(queue, CancellationToken.None);

    /// <summary>Returns the group's offset afterwards, or <see cref="ConsumerGroupCalls.NotAtSlave"/>.</summary>
    private async ValueTask<long> StoreStartAsync(MessageQueue queue, long start)
    {
        var stored = await StoredAsync(queue, CancellationToken.None).ConfigureAwait(false);
        // Members would take a start at the slave for the group's progress, and carry it to the master.
        if (stored is >= 0 or ConsumerGroupCalls.NotAtSlave) return stored;
        await calls.UpdateOffsetAsync(queue, start, CancellationToken.None).ConfigureAwait(false);
        await ReportAsync(queue, start).ConfigureAwait(false);
        return start;
    }

    /// <summary>Null: the broker failed.</summary>
    private static async Task<long?> TryAsync(Func<ValueTask<long>> call)
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (Exception e) when (Failures.IsCluster(e))
        {
            return null;
        }
    }

    /// <param name="At">The time of the subscription.</param>
    /// <param name="Starts">The starts of a new group that no broker stores.</param>
    /// <param name="IsGroupNew">Decided once, before this consumer stores a start, which would make the group look older.</param>
    /// <param name="IsFixed">Completes when the member has stored the starts that brokers lack.</param>
    /// <param name="ProgressTime">Found once for all queues. An outdated time only repeats messages.</param>
    private sealed record Subscribed(
        DateTimeOffset At, ConcurrentDictionary<MessageQueue, long> Starts, Lazy<Task<bool>> IsGroupNew, Lazy<Task> IsFixed,
        Lazy<Task<DateTimeOffset?>> ProgressTime);
}
