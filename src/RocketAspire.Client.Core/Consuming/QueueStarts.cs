using System.Collections.Concurrent;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Decides where a consumer starts in a queue. <see cref="ConsumeFromWhere"/> applies to a group that is new to the topic. A queue that was
/// added later is read from its first message, because all of its messages are newer than the group.
/// </summary>
/// <param name="client">The client with the routes.</param>
/// <param name="settings">The configured start.</param>
/// <param name="offsets">The group's progress.</param>
/// <param name="calls">The group's requests.</param>
/// <param name="readsWholeTopics">False: the application selects single queues, so the other queues say nothing about one.</param>
internal sealed class QueueStarts(
    RocketMQClient client, FetchSettings settings, IOffsetStore offsets, ConsumerGroupCalls calls, bool readsWholeTopics)
{
    // Another member that has just found the group new stores the starts of all queues within this time.
    private static readonly TimeSpan OtherMemberDelay = TimeSpan.FromSeconds(2);

    // A broker that restarts answers again within this time. After it, the group counts as new.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Subscribed> _topics = new(StringComparer.Ordinal);

    // The configured starts of the queues that wait for their master.
    private readonly ConcurrentDictionary<MessageQueue, long> _startsAtSlave = new();

    private bool IsRemote => offsets is RemoteOffsetStore;

    /// <summary>Notes the queues that a topic has at its first subscription.</summary>
    public void Subscribe(string topic, IReadOnlyList<MessageQueue> queues)
    {
        ConcurrentDictionary<MessageQueue, long> starts = [];
        var joined = new Lazy<Task<bool?>>(() => Failures.Observed(JoinAsync(queues, starts)));
        var isGroupNew = new Lazy<Task<bool>>(() => Failures.Observed(IsGroupNewAsync()));
        var isFixed = new Lazy<Task>(() => Failures.Observed(FixAsync(queues, joined)));
        _topics.TryAdd(topic, new(client.Time.GetUtcNow(), starts, isGroupNew, isFixed));

        // A master has answered by the time that a queue needs to know.
        async Task<bool> IsGroupNewAsync() =>
            await joined.Value.ConfigureAwait(false) ?? await JoinAsync(queues, starts).ConfigureAwait(false) ?? false;
    }

    /// <summary>
    /// Stores the starts of a group that is new to the topic, once, and whichever queues this member gets. Otherwise a later member would
    /// begin behind the messages that were sent meanwhile. Brokers must know the group.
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
        return hasWaited && !start.IsStored ? (Math.Min(start.Offset, noted), false) : start;
    }

    private async ValueTask<(long Offset, bool IsStored)> ChooseAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        var stored = await StoredAsync(queue, cancellationToken).ConfigureAwait(false);
        if (stored >= 0) return (stored, true);
        // Retries are never skipped.
        if (queue.Topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)) return (0, false);
        if (settings.From == ConsumeFromWhere.FirstOffset)
            return (await calls.MinOffsetAsync(queue, cancellationToken).ConfigureAwait(false), false);
        if (stored == ConsumerGroupCalls.NotAtSlave)
        {
            // The configured start could skip the group's backlog, and the first message could repeat days of messages.
            if (!_startsAtSlave.TryGetValue(queue, out var noted))
                _startsAtSlave[queue] = noted = await ConfiguredAsync(queue, cancellationToken).ConfigureAwait(false);
            return noted == 0 ? (0, false) : throw new OffsetAtMasterException(calls.Group, queue);
        }

        var topic = readsWholeTopics ? _topics.GetValueOrDefault(queue.Topic) : null;
        var isNew = topic is null || await topic.IsGroupNew.Value.WaitAsync(cancellationToken).ConfigureAwait(false);
        var configured = await ConfiguredAsync(queue, cancellationToken).ConfigureAwait(false);
        if (!isNew && configured == 0) return (0, false);
        if (!isNew && IsRemote) await Task.Delay(OtherMemberDelay, client.Time, cancellationToken).ConfigureAwait(false);
        // Also, Apache 5 returns the 0 of a young queue only once the queue has a message.
        if (await StoredAsync(queue, cancellationToken).ConfigureAwait(false) is >= 0 and var start) return (start, true);
        if (!isNew)
        {
            var first = await calls.MinOffsetAsync(queue, cancellationToken).ConfigureAwait(false);
            // Members that use other clients store no starts in advance, so their old queues must not count as added ones.
            if (first == 0 || settings.From == ConsumeFromWhere.NewOnly) return (first, false);
        }

        if (topic is null || !isNew) return (configured, false);
        if (topic.Starts.TryRemove(queue, out var chosen)) return (chosen, false);
        // The queue has appeared or begun again since the subscription, so its end may lie behind new messages.
        if (settings.From == ConsumeFromWhere.Timestamp) return (configured, false);
        try
        {
            return (await calls.SearchOffsetAsync(queue, topic.At, cancellationToken).ConfigureAwait(false), false);
        }
        catch (RocketMQResponseException e) when (RefusedCodes.AreAboutAccount(e.Code, e.Remark))
        {
            // The account may consume, but not search.
            return (await calls.MinOffsetAsync(queue, cancellationToken).ConfigureAwait(false), false);
        }
    }

    private ValueTask<long> ConfiguredAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        settings.From == ConsumeFromWhere.Timestamp
            ? calls.SearchOffsetAsync(queue, settings.FromTime, cancellationToken)
            : calls.MaxOffsetAsync(queue, cancellationToken);

    /// <summary>Returns a negative number when it finds no progress of the group in the queue.</summary>
    private ValueTask<long> StoredAsync(MessageQueue queue, CancellationToken cancellationToken) =>
        IsRemote && settings.From == ConsumeFromWhere.NewOnly
            ? calls.StoredOffsetAsync(queue, cancellationToken)
            : offsets.LoadAsync(queue, cancellationToken);

    /// <summary>Most groups aren't new, which one request shows.</summary>
    private async Task<bool> FixAsync(IReadOnlyList<MessageQueue> queues, Lazy<Task<bool?>> joined) =>
        queues is [var first, ..] && await TryAsync(() => ProgressAsync(first)).ConfigureAwait(false) is not >= 0
        && await joined.Value.ConfigureAwait(false) is true;

    /// <summary>
    /// Returns whether the group is new. A new group stores its start in all queues, also in those of other members, so that these aren't
    /// taken for added ones. The starts are chosen first, so that waiting for a broker skips no message.
    /// </summary>
    /// <returns>Null: only slaves have answered, and they know no progress.</returns>
    private async Task<bool?> JoinAsync(IReadOnlyList<MessageQueue> queues, ConcurrentDictionary<MessageQueue, long> starts)
    {
        var began = client.Time.GetTimestamp();
        await Task.WhenAll(queues.Except(starts.Keys).Select(queue => TryAsync(async () =>
            starts[queue] = await ConfiguredAsync(queue, CancellationToken.None).ConfigureAwait(false)))).ConfigureAwait(false);
        while (true)
        {
            var progress = await Task.WhenAll(queues.Select(queue => TryAsync(() => ProgressAsync(queue)))).ConfigureAwait(false);
            if (progress.Any(static offset => offset >= 0)) return false;
            if (progress.Contains(ConsumerGroupCalls.NotAtSlave) && !progress.Contains(-1)) return null;
            // A broker that doesn't answer may have the group's progress.
            if (!progress.Contains(null) || client.Time.GetElapsedTime(began) >= LongestWait) break;
            await Task.Delay(RetryDelay, client.Time).ConfigureAwait(false);
        }

        // The owner of a queue stores a start that can't be stored here.
        if (IsRemote) await Task.WhenAll(starts.Keys.Select(queue => TryAsync(() => StoreStartAsync(queue, starts)))).ConfigureAwait(false);
        return true;
    }

    private ValueTask<long> ProgressAsync(MessageQueue queue) =>
        IsRemote ? calls.StoredOffsetAsync(queue, CancellationToken.None) : offsets.LoadAsync(queue, CancellationToken.None);

    private async ValueTask<long> StoreStartAsync(MessageQueue queue, ConcurrentDictionary<MessageQueue, long> starts)
    {
        var stored = await StoredAsync(queue, CancellationToken.None).ConfigureAwait(false);
        // Members would take a start at the slave for the group's progress, and carry it to the master.
        if (stored == ConsumerGroupCalls.NotAtSlave) return stored;
        if (stored < 0) await calls.UpdateOffsetAsync(queue, starts[queue], CancellationToken.None).ConfigureAwait(false);
        starts.TryRemove(queue, out var start);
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
    /// <param name="IsFixed">Completes when a new group has stored its starts.</param>
    private sealed record Subscribed(
        DateTimeOffset At, ConcurrentDictionary<MessageQueue, long> Starts, Lazy<Task<bool>> IsGroupNew, Lazy<Task> IsFixed);
}
