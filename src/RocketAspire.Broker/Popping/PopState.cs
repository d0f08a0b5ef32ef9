using RocketAspire.Protocol.Bodies;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>The in-flight popped messages, in memory. <see cref="PopLedger"/> builds this state from the revive log.</summary>
/// <remarks>
/// A pop moves the group past the popped messages, a reset moves it to the new offset, and a change of the invisible time leaves it.
/// </remarks>
internal sealed class PopState
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(string Topic, string Group, int QueueId), PopQueue> _queues = [];
    private readonly Dictionary<CheckPointKey, CheckPoint> _checkPoints = [];
    private readonly PriorityQueue<CheckPoint, long> _due = new();

    // Of each queue of the revive log the places of check points that are not done.
    private readonly Dictionary<int, SortedSet<long>> _needed = [];

    // The end of each queue of the revive log.
    private readonly Dictionary<int, long> _ends = [];

    /// <summary>Raised under the lock, when <see cref="HasQueues"/> has become true.</summary>
    public event Action? GotQueues;

    public bool HasQueues
    {
        get
        {
            lock (_gate) return _queues.Count > 0;
        }
    }

    /// <summary>Check points that are not done.</summary>
    public int Count
    {
        get
        {
            lock (_gate) return _checkPoints.Count;
        }
    }

    public PopQueue Queue(string topic, string group, int queueId)
    {
        lock (_gate) return QueueLocked(topic, group, queueId);
    }

    /// <summary>Null when the queue was not popped, or the group's offset is beyond what was popped.</summary>
    public PopPlace? Find(string topic, string group, int queueId, long committed)
    {
        lock (_gate)
        {
            // A client may hide a finished message again, in place of its retry. The messages after it stay finished.
            return _queues.TryGetValue((topic, group, queueId), out var queue) && queue.Next >= 0 && queue.Next >= committed
                ? new(Math.Max(queue.DoneUpTo, Math.Min(committed, queue.Next - queue.InFlight)), queue.Next, queue.InFlight)
                : null;
        }
    }

    /// <summary>By queue of the revive log: check points whose time was over then, and the earliest of their times.</summary>
    public Dictionary<int, (long Count, long Oldest)> Overdue(long unixMs)
    {
        var overdue = new Dictionary<int, (long Count, long Oldest)>();
        lock (_gate)
        {
            foreach (var checkPoint in _checkPoints.Values)
            {
                if (checkPoint.ReviveTime > unixMs) continue;
                var (count, oldest) = overdue.GetValueOrDefault(checkPoint.ReviveQueue, (0, long.MaxValue));
                overdue[checkPoint.ReviveQueue] = (count + 1, Math.Min(oldest, checkPoint.ReviveTime));
            }
        }

        return overdue;
    }

    public List<InvisibleMessages> Invisible()
    {
        lock (_gate)
        {
            return [.. _checkPoints.Values.Where(static open => open.Left > 0)
                .Select(static open => new InvisibleMessages(open.Key.Topic, open.Key.Group, open.Left, open.ReviveTime, open.IsChanged))];
        }
    }

    /// <summary>The first invisible message of each queue and group.</summary>
    public List<(string Topic, int QueueId, long Offset)> FirstInvisible()
    {
        lock (_gate)
        {
            return [.. _queues.Values.Where(static queue => queue.InFlight > 0).Select(static queue =>
                (queue.Topic, queue.QueueId, queue.Outstanding.SelectMany(static open => open.OffsetsLeft()).Append(long.MaxValue).Min()))];
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _queues.Clear();
            _checkPoints.Clear();
            _due.Clear();
            _needed.Clear();
            _ends.Clear();
        }
    }

    /// <summary>
    /// Applies a check point of the revive log. The running broker and the replay both call it, so that both reach the same state. Each
    /// record says where the group continues, because a replay may begin at any record.
    /// </summary>
    /// <param name="body">Without messages it is a reset to its start offset.</param>
    /// <param name="messages">The places of its messages, ascending.</param>
    public void Apply(PopCheckPointBody body, long[] messages, int reviveQueue, long reviveOffset)
    {
        lock (_gate)
        {
            var queue = QueueLocked(body.Topic, body.Group, body.QueueId);
            queue.Next = messages.Length == 0 ? body.StartOffset : body.IsChange ? body.Next : messages[^1] + 1;
            WroteLocked(reviveQueue, reviveOffset);
            if (messages.Length == 0) return;
            var key = new CheckPointKey(body.Topic, body.Group, body.QueueId, body.StartOffset, body.PopTime);
            Add(queue, new(key, messages, body.InvisibleTime, reviveQueue, reviveOffset, body.IsPutOff) { IsChanged = body.IsChange });
        }
    }

    /// <summary>Writes a check point and applies it, unless the write fails. Meanwhile the revive log doesn't count as finished.</summary>
    public AppendResult Record(ReviveLog log, PopCheckPointBody body, long[] messages)
    {
        var reviveQueue = log.QueueOf(body.Topic, body.Group, body.QueueId);
        lock (_gate)
        {
            var written = log.Write(body, reviveQueue);
            if (written.IsOk) Apply(body, messages, reviveQueue, written.QueueOffset);
            return written;
        }
    }

    public bool Has(CheckPointKey key)
    {
        lock (_gate) return _checkPoints.ContainsKey(key);
    }

    public void SetNext(PopQueue queue, long next)
    {
        lock (_gate) queue.Next = next;
    }

    public List<PopQueue> Popped()
    {
        lock (_gate) return [.. _queues.Values.Where(static queue => queue.Next >= 0 || queue.HasOutstanding)];
    }

    /// <summary>Whether the group has popped beyond the offset, or has invisible messages in the queue.</summary>
    public bool IsChangedByReset(PopQueue queue, long offset)
    {
        lock (_gate) return queue.Next > offset || queue.InFlight > 0;
    }

    public List<CheckPoint> Outstanding(PopQueue queue)
    {
        lock (_gate) return [.. queue.Outstanding];
    }

    /// <summary>Those of the messages that are invisible by that check point.</summary>
    public List<long> InvisibleOf(CheckPointKey key, IEnumerable<long> messages)
    {
        lock (_gate) return _checkPoints.TryGetValue(key, out var checkPoint) ? [.. messages.Where(checkPoint.IsLeft)] : [];
    }

    /// <summary>The check point when none of its messages is left, else null.</summary>
    public CheckPoint? Finish(CheckPointKey key, IEnumerable<long> messages)
    {
        lock (_gate)
        {
            if (!_checkPoints.TryGetValue(key, out var checkPoint)) return null;
            var finished = messages.Count(checkPoint.TryFinish);
            QueueLocked(key.Topic, key.Group, key.QueueId).Finished(finished);
            if (checkPoint.Left > 0) return null;
            _checkPoints.Remove(key);
            Remove(checkPoint);
            return checkPoint;
        }
    }

    /// <summary>Takes the next check point whose time was over then.</summary>
    public CheckPoint? TakeDue(long unixMs)
    {
        lock (_gate)
        {
            while (_due.TryPeek(out var checkPoint, out var dueAt) && dueAt <= unixMs)
            {
                _due.Dequeue();
                if (checkPoint.Left > 0 && _checkPoints.GetValueOrDefault(checkPoint.Key) == checkPoint) return checkPoint;
            }

            return null;
        }
    }

    public void PutOff(CheckPoint checkPoint, long untilUnixMs)
    {
        lock (_gate)
        {
            if (checkPoint.Left > 0) _due.Enqueue(checkPoint, untilUnixMs);
        }
    }

    public List<long> OffsetsLeft(CheckPoint checkPoint)
    {
        lock (_gate) return checkPoint.OffsetsLeft();
    }

    /// <inheritdoc cref="PopQueue.DoneUpTo"/>
    public long DoneUpTo(PopQueue queue)
    {
        lock (_gate) return queue.DoneUpTo;
    }

    /// <inheritdoc cref="PopInvariants.OfCount"/>
    public string? Contradiction(PopQueue queue)
    {
        lock (_gate) return PopInvariants.OfCount(queue);
    }

    public void Wrote(int reviveQueue, long reviveOffset)
    {
        lock (_gate) WroteLocked(reviveQueue, reviveOffset);
    }

    /// <summary>From where on each queue of the revive log is needed; at its end when nothing is.</summary>
    public List<(int QueueId, long From, bool IsNeeded)> Needed()
    {
        lock (_gate)
        {
            return
            [
                .. _ends.Select(end =>
                    _needed.TryGetValue(end.Key, out var needed) && needed.Count > 0
                        ? (end.Key, needed.Min, true)
                        : (end.Key, end.Value, false)
                ),
            ];
        }
    }

    private PopQueue QueueLocked(string topic, string group, int queueId)
    {
        if (_queues.TryGetValue((topic, group, queueId), out var queue)) return queue;
        _queues[(topic, group, queueId)] = queue = new PopQueue(topic, group, queueId);
        if (_queues.Count == 1) GotQueues?.Invoke();
        return queue;
    }

    private void Add(PopQueue queue, CheckPoint checkPoint)
    {
        // Two pops of one place in one millisecond have the same receipt: an acknowledgement then counts for the later one.
        if (_checkPoints.Remove(checkPoint.Key, out var before)) Remove(before);
        _checkPoints[checkPoint.Key] = checkPoint;
        queue.Add(checkPoint);
        if (!_needed.TryGetValue(checkPoint.ReviveQueue, out var needed)) _needed[checkPoint.ReviveQueue] = needed = [];
        needed.Add(checkPoint.ReviveOffset);
        _due.Enqueue(checkPoint, checkPoint.ReviveTime);
    }

    private void WroteLocked(int reviveQueue, long reviveOffset) =>
        _ends[reviveQueue] = Math.Max(_ends.GetValueOrDefault(reviveQueue), reviveOffset + 1);

    private void Remove(CheckPoint checkPoint)
    {
        QueueLocked(checkPoint.Key.Topic, checkPoint.Key.Group, checkPoint.Key.QueueId).Remove(checkPoint);
        _needed[checkPoint.ReviveQueue].Remove(checkPoint.ReviveOffset);
    }
}
