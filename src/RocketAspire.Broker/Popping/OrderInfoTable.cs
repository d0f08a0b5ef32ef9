using System.Collections.Concurrent;
using System.Globalization;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.Popping;

internal enum OrderAck
{
    /// <summary>The group's offset is to be moved.</summary>
    Commit,

    /// <summary>It belongs to an earlier pop, or to another node's: nothing changes, and the message comes again.</summary>
    Stale,

    /// <summary>No consumer was given that message.</summary>
    Unknown,
}

/// <summary>
/// The in-flight messages of ordered groups, by queue. Saved to config/consumerOrderInfo.json, as in Apache. It isn't replicated, because
/// its loss only causes redelivery.
/// </summary>
internal sealed class OrderInfoTable : IReplicatedTable
{
    private readonly Lock _gate = new();

    // Only Has looks at the keys without the lock.
    private readonly ConcurrentDictionary<(string Topic, string Group), SortedList<int, OrderInfo>> _table = new();
    private readonly PriorityQueue<(string Topic, string Group, int QueueId), long> _free = new();

    public string FileName => "consumerOrderInfo.json";

    public event Action? Changed;

    /// <summary>Whether <see cref="TakeFree"/> may yet return a queue.</summary>
    public bool HasDeadlines
    {
        get
        {
            lock (_gate) return _free.Count > 0;
        }
    }

    /// <summary>Whether messages of the queue are in hand, so that no more may be handed out.</summary>
    public bool Blocks(string? attemptId, string topic, string group, int queueId, long nowMs)
    {
        lock (_gate) return Find(topic, group, queueId) is { } info && info.Blocks(attemptId, nowMs);
    }

    /// <summary>How many messages of the queue are in hand, and which comes after them; null when none is.</summary>
    public (long Next, long Messages)? InHand(string topic, string group, int queueId, long nowMs)
    {
        lock (_gate) return Find(topic, group, queueId) is { } info && nowMs < info.FreeAt ? (info.Offsets[^1] + 1, info.Left) : null;
    }

    /// <summary>Records these messages as in flight, and returns the earlier delivery counts of those that were delivered before.</summary>
    public IReadOnlyDictionary<long, int> Take(
        string? attemptId,
        string topic,
        string group,
        int queueId,
        long popTime,
        long invisibleTime,
        long[] offsets
    )
    {
        Dictionary<long, int> counts;
        lock (_gate)
        {
            var queues = _table.GetOrAdd((topic, group), static _ => new(capacity: 1));
            counts = queues.GetValueOrDefault(queueId)?.CountsFor(attemptId, offsets) ?? [];
            var info = new OrderInfo
            {
                AttemptId = attemptId,
                PopTime = popTime,
                InvisibleTime = invisibleTime,
                Offsets = offsets,
                Consumed = counts,
            };
            queues[queueId] = info;
            _free.Enqueue((topic, group, queueId), info.FreeAt);
        }

        Changed?.Invoke();
        return counts;
    }

    public void Forget(string topic, string group)
    {
        lock (_gate)
            if (!_table.TryRemove((topic, group), out _)) return;
        Changed?.Invoke();
    }

    /// <summary>
    /// Drops the group's in-flight messages of this queue. An entry that matches no receipt stays, because without an entry an
    /// acknowledgement would count as that of another node's pop.
    /// </summary>
    public void Release(string topic, string group, int queueId, long next)
    {
        lock (_gate)
        {
            if (!_table.TryGetValue((topic, group), out var queues)) return;
            queues[queueId] = new OrderInfo { PopTime = 0, InvisibleTime = 0, Offsets = [next - 1], Acknowledged = 1 };
        }

        Changed?.Invoke();
    }

    /// <summary>Releases the queues in which a group was given a message at or beyond the end that the queue has now.</summary>
    public void ReleaseBeyond(IReadOnlyDictionary<(string Topic, int QueueId), long> ends)
    {
        List<(string Topic, string Group, int QueueId, long Last)> given;
        lock (_gate)
        {
            given = [.. _table.SelectMany(static pair => pair.Value.Select(queue =>
                (pair.Key.Topic, pair.Key.Group, queue.Key, queue.Value.Offsets[^1])))];
        }

        foreach (var (topic, group, queueId, last) in given)
        {
            var end = ends.GetValueOrDefault((topic, queueId));
            if (last >= end) Release(topic, group, queueId, end);
        }
    }

    public bool Has(string topic, string group, int queueId)
    {
        // Each commit of an offset asks, and most groups never pop in order.
        if (!_table.ContainsKey((topic, group))) return false;
        lock (_gate) return Find(topic, group, queueId) is not null;
    }

    /// <param name="popTime">Of its receipt.</param>
    /// <param name="next">What the group's offset is to be.</param>
    public OrderAck Acknowledge(string topic, string group, int queueId, long offset, long popTime, long committed, out long next)
    {
        next = offset + 1;
        lock (_gate)
        {
            // Another node handed it out. The group still has earlier messages in hand, and an offset behind this one would skip them.
            if (Find(topic, group, queueId) is not { } info) return offset == committed ? OrderAck.Commit : OrderAck.Stale;
            if (info.PopTime != popTime) return OrderAck.Stale;
            var index = Array.IndexOf(info.Offsets, offset);
            if (index < 0) return OrderAck.Unknown;
            info.Acknowledged |= 1UL << index;
            next = info.NextOffset;
            // The messages that are left may become visible before the acknowledged one would have.
            if (info.NextVisible.Count > 0 && info.Left > 0) _free.Enqueue((topic, group, queueId), info.FreeAt);
        }

        Changed?.Invoke();
        return OrderAck.Commit;
    }

    /// <summary>Changes when an in-flight message becomes visible. Postponing it doesn't count as an attempt.</summary>
    public void SetNextVisible(string topic, string group, int queueId, long offset, long popTime, long nextVisible, bool isPutOff)
    {
        lock (_gate)
        {
            if (Find(topic, group, queueId) is not { } info || info.PopTime != popTime) return;
            info.NextVisible[offset] = nextVisible;
            if (isPutOff) info.PutOff.Add(offset);
            else info.PutOff.Remove(offset);
            _free.Enqueue((topic, group, queueId), info.FreeAt);
        }

        Changed?.Invoke();
    }

    /// <summary>Queues that became free by then because a consumer's time was over.</summary>
    public List<(string Topic, string Group, int QueueId)> TakeFree(long nowMs)
    {
        var free = new List<(string, string, int)>();
        lock (_gate)
        {
            while (_free.TryPeek(out var queue, out var at) && at <= nowMs)
            {
                _free.Dequeue();
                if (Find(queue.Topic, queue.Group, queue.QueueId) is { } info && info.FreeAt <= nowMs) free.Add(queue);
            }
        }

        return free;
    }

    /// <summary>The messages in hand, by queue.</summary>
    public List<InvisibleMessages> Invisible(long nowMs)
    {
        lock (_gate)
        {
            return [.. _table.SelectMany(pair => pair.Value.Values.Where(info => nowMs < info.FreeAt).Select(info =>
                new InvisibleMessages(
                    pair.Key.Topic, pair.Key.Group, info.Left, info.FreeAt, info.NextVisible.Count > 0, IsOrdered: true)))];
        }
    }

    /// <summary>Forgets queues of topics and groups that are gone.</summary>
    public void Clean(Func<string, string, bool> isThere)
    {
        var gone = 0;
        lock (_gate)
        {
            foreach (var (key, _) in _table)
            {
                if (!isThere(key.Topic, key.Group) && _table.TryRemove(key, out _)) gone++;
            }
        }

        if (gone > 0) Changed?.Invoke();
    }

    public byte[] ToJson()
    {
        var json = new FastJsonWriter(quoteKeys: true);
        lock (_gate)
        {
            json.StartObject();
            json.StartObject("table");
            var named = _table.Select(static pair => (Key: $"{pair.Key.Topic}@{pair.Key.Group}", Queues: pair.Value));
            foreach (var (key, queues) in named.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
            {
                json.StartObject(key);
                foreach (var (queueId, info) in queues)
                {
                    json.Key(queueId.ToString(CultureInfo.InvariantCulture));
                    info.Write(json);
                }

                json.EndObject();
            }

            json.EndObject();
            json.EndObject();
        }

        return json.ToArray();
    }

    public void ReplaceFromJson(ReadOnlySpan<byte> json)
    {
        var table = FastJson.Parse(json)["table"];
        lock (_gate)
        {
            _table.Clear();
            foreach (var (key, queues) in table.Properties)
            {
                var name = key.AsString() ?? "";
                var at = name.IndexOf('@');
                if (at < 0) continue;
                var infos = _table[(name[..at], name[(at + 1)..])] = [];
                foreach (var (queueId, value) in queues.Properties)
                {
                    if (OrderInfo.Read(value) is not { } info) continue;
                    infos[queueId.AsInt32()] = info;
                    _free.Enqueue((name[..at], name[(at + 1)..], queueId.AsInt32()), info.FreeAt);
                }
            }
        }
    }

    private OrderInfo? Find(string topic, string group, int queueId) =>
        _table.TryGetValue((topic, group), out var queues) && queues.TryGetValue(queueId, out var info) ? info : null;
}
