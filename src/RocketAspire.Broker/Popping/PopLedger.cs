using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>
/// Hands messages out and takes acknowledgements. Each change is in the log before it counts, so another leader, or this broker after a
/// restart, knows the same.
/// </summary>
/// <remarks>
/// A group's offset follows the finished messages, not the delivered ones. A lost log tail therefore causes duplicates and no loss.
/// </remarks>
internal sealed class PopLedger(
    ReviveLog log, ReviveReplay replay, PopMetrics metrics, MessageStore store, ConsumerOffsetTable offsets, BrokerAddress address,
    PopImitation imitation)
{
    private readonly PopState _state = new();

    /// <inheritdoc cref="PopState.GotQueues"/>
    public event Action? GotQueues
    {
        add => _state.GotQueues += value;
        remove => _state.GotQueues -= value;
    }

    /// <summary>False until a group pops here: until then nothing is revived or committed.</summary>
    public bool HasQueues => _state.HasQueues;

    public string ReviveTopic => log.Topic;

    public PopQueue Queue(string topic, string group, int queueId) => _state.Queue(topic, group, queueId);

    /// <inheritdoc cref="PopState.Find"/>
    public PopPlace? Find(string topic, string group, int queueId, long committed) =>
        offsets.IsReset(group, topic, queueId) ? null : _state.Find(topic, group, queueId, committed);

    /// <inheritdoc cref="PopState.Overdue"/>
    public Dictionary<int, (long Count, long Oldest)> Overdue(long unixMs) => _state.Overdue(unixMs);

    public List<InvisibleMessages> Invisible() => _state.Invisible();

    public void Clear()
    {
        _state.Clear();
        offsets.EndWatches();
    }

    /// <summary>Rebuilds the state from the revive log. No other thread writes meanwhile.</summary>
    public void Load()
    {
        Clear();
        replay.Fill(_state);
        CommitOffsets();
    }

    /// <summary>
    /// Where the group goes on in the queue; null when it has no offset there yet. Takes a reset over. The queue's gate is held.
    /// </summary>
    public long? Position(PopQueue queue)
    {
        var committed = ApplyReset(queue);
        var next = queue.IsResetPending ? committed : Math.Max(committed, queue.Next);
        return next < 0 ? null : next;
    }

    /// <summary>The group's offset, or the place behind its popped messages when that is further; -1 when it has neither.</summary>
    public long PoppedUpTo(string group, string topic, int queueId)
    {
        var committed = offsets.Query(group, topic, queueId);
        if (Find(topic, group, queueId, committed) is null) return committed;
        var queue = _state.Queue(topic, group, queueId);
        lock (queue.Gate) return Position(queue) ?? -1;
    }

    /// <summary>The group's first offset in the queue, or its correction. The queue's gate is held.</summary>
    public void Begin(PopQueue queue, long offset)
    {
        offsets.CommitPopped(queue.Group, queue.Topic, queue.QueueId, offset);
        // The log may name the higher position, to which a replay would return.
        if (queue.Next > offset) queue.IsResetPending = !TryReset(queue, offset, keepsInvisible: false);
        else _state.SetNext(queue, offset);
    }

    /// <summary>False when it could not be written down: then no consumer has the messages. The queue's gate is held.</summary>
    /// <param name="start">Where the pop began.</param>
    /// <param name="messages">The messages' places, ascending.</param>
    /// <param name="popTime">Unix milliseconds.</param>
    /// <param name="invisibleTime">Milliseconds.</param>
    /// <param name="next">Where the next pop goes on.</param>
    /// <param name="written">The record in the log.</param>
    public bool TryHandOut(
        PopQueue queue, long start, long[] messages, long popTime, long invisibleTime, long next, out AppendResult written)
    {
        written = default;
        var key = new CheckPointKey(queue.Topic, queue.Group, queue.QueueId, start, popTime);
        if (queue.IsResetPending || !Holds(PopInvariants.OfHandOut(queue, start, messages, next))) return false;
        written = _state.Record(log, Body(key, messages, invisibleTime), messages);
        if (written.IsOk && next > queue.Next) Skip(queue, next);
        return written.IsOk;
    }

    /// <summary>Skips messages that the group's filter rejects. The queue's gate is held.</summary>
    public void Skip(PopQueue queue, long next) => _state.SetNext(queue, Math.Max(queue.Next, next));

    /// <summary>
    /// Finishes messages that were acknowledged or copied to the retry topic; those not in flight are ignored. Returns false when the
    /// record could not be written.
    /// </summary>
    public bool TryFinish(CheckPointKey key, IReadOnlyList<long> messages) => TryFinish(key, messages, out _);

    /// <inheritdoc cref="TryFinish(CheckPointKey, IReadOnlyList{long})"/>
    /// <param name="record">The record in the log; null when there was nothing to write down.</param>
    public bool TryFinish(CheckPointKey key, IReadOnlyList<long> messages, out AppendResult? record)
    {
        record = null;
        var left = _state.InvisibleOf(key, messages);
        if (left.Count == 0) return true;
        var reviveQueue = log.QueueOf(key.Topic, key.Group, key.QueueId);
        var written = log.Write(key, left, reviveQueue);
        if (!written.IsOk) return false;
        metrics.Settled(key.Topic, key.Group, PopMetrics.Acknowledgement, reviveQueue);
        if (_state.Finish(key, left) is { } done) metrics.Settled(key.Topic, key.Group, PopMetrics.CheckPoint, done.ReviveQueue);
        _state.Wrote(reviveQueue, written.QueueOffset);
        record = written;
        return true;
    }

    /// <summary>
    /// Keeps one message invisible for the given milliseconds. Postponing doesn't count as an attempt. Returns false when the record could
    /// not be written.
    /// </summary>
    /// <remarks>
    /// <para>
    /// As on Apache's brokers, the receipt need not be in flight: clients and tools bring a finished message back in this way. So the
    /// record names the group's position, which the message doesn't change.
    /// </para>
    /// <para>
    /// A renewal with a stale receipt therefore redelivers the message at the receipt's offset, even in a recreated topic of the same name.
    /// </para>
    /// </remarks>
    /// <param name="from">The new receipt's pop time. It grows until the receipt is that of no other check point.</param>
    public bool TryChange(CheckPointKey key, long message, ref long from, long invisibleTime, bool isPutOff, out AppendResult? record)
    {
        record = null;
        var queue = _state.Queue(key.Topic, key.Group, key.QueueId);
        lock (queue.Gate)
        {
            ApplyReset(queue);
            if (queue.IsResetPending) return false;
            var own = key with { StartOffset = message, PopTime = from };
            while (_state.Has(own)) own = own with { PopTime = ++from };
            long[] messages = [message];
            var body = Body(own, messages, invisibleTime) with { IsChange = true, Next = queue.Next, IsPutOff = isPutOff };
            if (_state.Record(log, body, messages) is not { IsOk: true } added || !TryFinish(key, messages, out var finished)) return false;
            record = finished ?? added;
            return true;
        }
    }

    /// <summary>
    /// Takes over a check point of Apache's broker. The group's offset has passed its messages, so the record leaves the group where it is.
    /// Returns false when the record could not be written.
    /// </summary>
    public bool TryAdopt(PopCheckPointBody checkPoint)
    {
        var messages = ReviveReplay.MessagesOf(checkPoint);
        if (messages.Length == 0) return true;
        var queue = _state.Queue(checkPoint.Topic, checkPoint.Group, checkPoint.QueueId);
        lock (queue.Gate)
        {
            ApplyReset(queue);
            return !queue.IsResetPending && _state.Record(log, checkPoint with { IsChange = true, Next = queue.Next }, messages).IsOk;
        }
    }

    /// <inheritdoc cref="PopState.TakeDue"/>
    /// <remarks>A reset or the topic's deletion comes first: the check point's places may hold other messages by now.</remarks>
    public CheckPoint? TakeDue(long unixMs)
    {
        if (_state.TakeDue(unixMs) is not { } due) return null;
        var queue = _state.Queue(due.Key.Topic, due.Key.Group, due.Key.QueueId);
        lock (queue.Gate) ApplyReset(queue);
        return due;
    }

    public void PutOff(CheckPoint checkPoint, long untilUnixMs) => _state.PutOff(checkPoint, untilUnixMs);

    public List<long> OffsetsLeft(CheckPoint checkPoint) => _state.OffsetsLeft(checkPoint);

    /// <summary>Tells the offset table how far groups are done, and from where on the revive log is still needed.</summary>
    public void CommitOffsets()
    {
        // Read first: the revive log must keep the records of progress that the offsets below don't contain yet.
        var needed = _state.Needed();
        foreach (var queue in _state.Popped())
        {
            lock (queue.Gate)
            {
                // A reset must reach the log also when no pop follows it. Otherwise a restart would undo it.
                var committed = ApplyReset(queue);
                var done = _state.DoneUpTo(queue);
                if (done > committed && !queue.IsResetPending && Holds(_state.Contradiction(queue)))
                    offsets.CommitPopped(queue.Group, queue.Topic, queue.QueueId, done);
            }
        }

        foreach (var (queueId, from, _) in needed)
        {
            if (from > offsets.Query(PopTopics.ReviveGroup, log.Topic, queueId))
                offsets.Commit(PopTopics.ReviveGroup, log.Topic, queueId, from);
        }
    }

    /// <summary>
    /// Where the log begins that holds check points which are not done and their messages, in bytes; <see cref="long.MaxValue"/> when
    /// there are none.
    /// </summary>
    public long NeedsFrom() => _state.Needed().Where(static queue => queue.IsNeeded)
        .Select(queue => (log.Topic, queue.QueueId, Offset: queue.From)).Concat(_state.FirstInvisible())
        .Select(first => UndeliveredBound.From(store, first.Topic, [(first.QueueId, first.Offset)])).Append(long.MaxValue).Min();

    /// <summary>
    /// Follows a tool, a consumer of the group that pulls, or the deletion of the topic or group. Returns the group's offset, or -1. The
    /// queue's gate is held.
    /// </summary>
    private long ApplyReset(PopQueue queue)
    {
        if (offsets.TakeReset(queue.Group, queue.Topic, queue.QueueId, out var committed) || queue.IsResetPending)
        {
            queue.IsResetPending =
                _state.IsChangedByReset(queue, committed) && !TryReset(queue, committed, imitation.KeepsInvisible(queue, committed));
        }

        return committed;
    }

    private bool Holds(string? contradiction)
    {
        if (contradiction is not null) store.Invariants.Break(contradiction);
        return contradiction is null;
    }

    private bool TryReset(PopQueue queue, long offset, bool keepsInvisible)
    {
        var reset = Body(new CheckPointKey(queue.Topic, queue.Group, queue.QueueId, offset, 0), [], 0);
        if (!_state.Record(log, reset, []).IsOk) return false;
        metrics.Settled(queue.Topic, queue.Group, PopMetrics.CheckPoint, log.QueueOf(queue.Topic, queue.Group, queue.QueueId));
        if (keepsInvisible) return true;
        foreach (var checkPoint in _state.Outstanding(queue)) TryFinish(checkPoint.Key, OffsetsLeft(checkPoint));
        return true;
    }

    private PopCheckPointBody Body(CheckPointKey key, long[] messages, long invisibleTime) => new()
    {
        Topic = key.Topic,
        Group = key.Group,
        QueueId = key.QueueId,
        StartOffset = key.StartOffset,
        Offsets = Array.ConvertAll(messages, message => (int)(message - key.StartOffset)),
        Count = messages.Length,
        PopTime = key.PopTime,
        InvisibleTime = invisibleTime,
        BrokerName = address.BrokerName,
    };
}
