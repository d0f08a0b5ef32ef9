using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Globalization;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.Tables;

/// <summary>How far each consumer group has come in each queue, in messages. <see cref="OffsetStorage"/> stores it.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/offset/ConsumerOffsetManager.java
/// </remarks>
internal sealed class ConsumerOffsetTable : ILoggedTable
{
    // An entry's key is topic@group@queue: a topic's name can't hold the separator, and the queue is a number.
    private const char Separator = '@';

    private readonly Lock _gate = new();
    private readonly ChangedKeys<(string Topic, string Group, int QueueId)> _changes = new();
    private readonly OffsetWatches _watches = new();

    // The keys of the offsets by group, under the lock.
    private readonly Dictionary<string, HashSet<string>> _topicsOf = new(StringComparer.Ordinal);

    // The groups of which this run has set an offset on request, moved one back or removed all, under the lock.
    private readonly HashSet<string> _rewound = new(StringComparer.Ordinal);
    private long _rewrites;

    // Readers go without the lock; every write holds it.
    private ConcurrentDictionary<(string Topic, string Group), ConcurrentDictionary<int, long>> _offsets = new();

    public ConsumerOffsetTable() => Copies = new(Pulled);

    public string FileName => OffsetStorage.PlainName;

    /// <summary>What consumers have pulled, which is neither written down nor replicated.</summary>
    public PulledOffsets Pulled { get; } = new();

    internal PendingResets Resets { get; } = new();

    internal OffsetCopies Copies { get; }

    public IEnumerable<(string Topic, string Group)> Keys => _offsets.Select(static pair => pair.Key);

    public event Action? Changed;

    /// <summary>A request has set an offset with <see cref="Reset"/>: group, topic, queue and offset.</summary>
    internal event Action<string, string, int, long>? WasReset;

    /// <summary>Raised by <see cref="PrepareReset"/>, which returns its result.</summary>
    internal event Func<bool>? Resetting;

    internal event Action<string>? GroupRemoved;

    internal event Action? TopicRemoved;

    /// <summary>Grows when offsets were removed or taken from another node, so that any of them may have moved back.</summary>
    internal long Rewrites => Volatile.Read(ref _rewrites);

    public bool HasChanges => _changes.Any;

    /// <summary>False at a node that only follows its group's leader.</summary>
    public bool TakesChanges
    {
        get
        {
            lock (_gate) return !_changes.IsClosed;
        }
    }

    /// <summary>
    /// Sets the offset, also backwards. A group that pops the queue continues there, unless the offset is unchanged. Returns false when
    /// this node accepts no changes.
    /// </summary>
    public bool Commit(string group, string topic, int queueId, long offset) => Write(group, topic, queueId, offset, Writer.Consumer);

    /// <summary>Prepares the groups that pop for a reset or a removal of offsets. False: they would miss such a change now.</summary>
    internal bool PrepareReset() => Resetting?.Invoke() ?? true;

    /// <summary>Like <see cref="Commit"/>, but a group that pops also returns to an unchanged offset: it may have popped more.</summary>
    internal bool Reset(string group, string topic, int queueId, long offset)
    {
        if (!PrepareReset() || !Write(group, topic, queueId, offset, Writer.Operator)) return false;
        WasReset?.Invoke(group, topic, queueId, offset);
        return true;
    }

    /// <summary>Takes an offset that was committed at a slave, unless it moves the group back or may undo a reset.</summary>
    internal void Advance(string group, string topic, int queueId, long offset) => Write(group, topic, queueId, offset, Writer.Slave);

    /// <summary>Moves an offset back to its queue's end. That is no reset, so a slave's progress in other queues still counts.</summary>
    internal void Lower(string group, string topic, int queueId, long end) => Write(group, topic, queueId, end, Writer.Opening);

    internal TableDelta DeltaOf(string group, string topic, int queueId, long offset) =>
        new(FileName, null, [new(Key(topic, group, queueId), OffsetJson.Of(offset))]);

    /// <summary>Takes the progress of pops, unless it would overwrite a reset that <see cref="TakeReset"/> hasn't reported yet.</summary>
    internal void CommitPopped(string group, string topic, int queueId, long offset) => Write(group, topic, queueId, offset, Writer.Pop);

    /// <summary>Reads an offset and watches it from now on.</summary>
    /// <returns>Whether a writer other than <see cref="CommitPopped"/> has set or removed it since the previous call.</returns>
    internal bool TakeReset(string group, string topic, int queueId, out long offset)
    {
        lock (_gate)
        {
            offset = Query(group, topic, queueId);
            return _watches.Take((topic, group, queueId));
        }
    }

    internal bool IsReset(string group, string topic, int queueId)
    {
        lock (_gate) return _watches.IsReset((topic, group, queueId));
    }

    internal void EndWatches()
    {
        lock (_gate) _watches.Clear();
    }

    /// <summary>The group's next message in the queue, or -1 when it never committed there.</summary>
    public long Query(string group, string topic, int queueId) =>
        _offsets.TryGetValue((topic, group), out var queues) && queues.TryGetValue(queueId, out var offset) ? offset : -1;

    public List<string> TopicsOf(string group)
    {
        lock (_gate) return _topicsOf.TryGetValue(group, out var topics) ? [.. topics] : [];
    }

    public List<string> GroupsOf(string topic)
    {
        var groups = new List<string>();
        foreach (var key in _offsets.Keys)
        {
            if (key.Topic == topic) groups.Add(key.Group);
        }

        return groups;
    }

    public SortedDictionary<int, long> Offsets(string group, string topic) =>
        _offsets.TryGetValue((topic, group), out var queues) ? new(queues) : [];

    public void RemoveGroup(string group)
    {
        PrepareReset();
        lock (_gate) _rewound.Add(group);
        Remove(key => key.Group == group);
        GroupRemoved?.Invoke(group);
    }

    public void RemoveTopic(string topic)
    {
        PrepareReset();
        Remove(key => key.Topic == topic);
        TopicRemoved?.Invoke();
    }

    public void RemoveTopics(Func<string, bool> matches) => Remove(key => matches(key.Topic));

    public byte[] ToJson() => ToJson(null);

    /// <summary>With a version, for slaves that copy it.</summary>
    public byte[] ToJson(DataVersion? version)
    {
        var table = new List<KeyValuePair<(string Topic, string Group), SortedDictionary<int, long>>>();
        foreach (var (key, queues) in _offsets) table.Add(new(key, new(queues)));
        table.Sort(static (a, b) =>
        {
            var byTopic = string.CompareOrdinal(a.Key.Topic, b.Key.Topic);
            return byTopic != 0 ? byTopic : string.CompareOrdinal(a.Key.Group, b.Key.Group);
        });
        return ConsumerOffsets.Encode(table, version);
    }

    public void ReplaceFromJson(ReadOnlySpan<byte> json)
    {
        var table = new ConcurrentDictionary<(string, string), ConcurrentDictionary<int, long>>();
        foreach (var (key, queues) in ConsumerOffsets.Decode(json))
        {
            var copy = table[key] = NewQueues();
            foreach (var (queueId, offset) in queues) copy[queueId] = offset;
        }

        lock (_gate)
        {
            _watches.ResetWhere(key => Query(key.Group, key.Topic, key.QueueId) != NewOffset(key.Topic, key.Group, key.QueueId));
            _offsets = table;
            _topicsOf.Clear();
            foreach (var ((topic, group), _) in table) IndexLocked(topic, group);
            _rewrites++;
        }

        Changed?.Invoke();

        long NewOffset(string topic, string group, int queueId) =>
            table.TryGetValue((topic, group), out var queues) ? queues.GetValueOrDefault(queueId, -1) : -1;
    }

    public void Open()
    {
        lock (_gate) _changes.Open();
    }

    public IReadOnlyList<string> Close()
    {
        lock (_gate) return [.. _changes.Close().Select(static key => Key(key.Topic, key.Group, key.QueueId))];
    }

    public void Note(IEnumerable<string>? keys = null)
    {
        lock (_gate)
        {
            if (keys is null)
            {
                foreach (var (key, queues) in _offsets) NoteLocked(key, queues);
                return;
            }

            foreach (var key in keys)
            {
                if (TrySplit(key, out var topic, out var group, out var queueId)) _changes.Note((topic, group, queueId));
            }
        }
    }

    public TableDelta? TakeChanges()
    {
        lock (_gate)
        {
            return _changes.Take() is { } keys
                ? new(FileName, null, [.. keys.Select(key => EntryLocked(key.Topic, key.Group, key.QueueId))])
                : null;
        }
    }

    public TableDelta Describe(IEnumerable<string> keys)
    {
        lock (_gate)
        {
            var entries = new List<TableEntry>();
            foreach (var key in keys)
            {
                if (TrySplit(key, out var topic, out var group, out var queueId)) entries.Add(EntryLocked(topic, group, queueId));
            }

            return new(FileName, null, entries);
        }
    }

    public void Apply(TableDelta delta)
    {
        lock (_gate)
        {
            foreach (var (key, json) in delta.Entries)
            {
                if (!TrySplit(key, out var topic, out var group, out var queueId)) continue;
                var before = Query(group, topic, queueId);
                if (json is not { } text)
                {
                    if (!_offsets.TryGetValue((topic, group), out var queues)) continue;
                    queues.TryRemove(queueId, out _);
                    if (queues.IsEmpty) RemoveLocked((topic, group));
                }
                else if (Utf8Parser.TryParse(text, out long offset, out _))
                {
                    QueuesLocked(topic, group)[queueId] = offset;
                }

                if (Query(group, topic, queueId) != before) _watches.Reset((topic, group, queueId));
            }

            _rewrites++;
        }

        Changed?.Invoke();
    }

    // One writer at a time, and a lite topic has one queue: the defaults would take a lock per core and 37 buckets for each.
    private static ConcurrentDictionary<int, long> NewQueues() => new(concurrencyLevel: 1, capacity: 1);

    private static string Key(string topic, string group, int queueId) =>
        string.Create(CultureInfo.InvariantCulture, $"{topic}{Separator}{group}{Separator}{queueId}");

    private static bool TrySplit(string key, out string topic, out string group, out int queueId)
    {
        var first = key.IndexOf(Separator);
        var last = key.LastIndexOf(Separator);
        topic = first > 0 ? key[..first] : "";
        group = last > first ? key[(first + 1)..last] : "";
        queueId = 0;
        return topic.Length > 0
            && last > first
            && int.TryParse(key.AsSpan(last + 1), NumberStyles.None, CultureInfo.InvariantCulture, out queueId);
    }

    private bool Write(string group, string topic, int queueId, long offset, Writer writer)
    {
        var key = (topic, group, queueId);
        lock (_gate)
        {
            if (_changes.IsClosed || !AcceptsLocked(writer, key, offset)) return false;
            var queues = QueuesLocked(topic, group);

            // Clients tell the same offset every few seconds while nothing comes.
            var isSame = queues.TryGetValue(queueId, out var before) && before == offset;
            var movesPops = writer == Writer.Operator || (writer != Writer.Pop && !isSame);
            var rewinds = writer == Writer.Operator || (writer != Writer.Opening && offset < before);
            if (movesPops) _watches.Reset(key);
            if (rewinds) _rewound.Add(group);
            if (isSame) return true;
            queues[queueId] = offset;
            _changes.Note(key);
        }

        Changed?.Invoke();
        return true;
    }

    private bool AcceptsLocked(Writer writer, (string Topic, string Group, int QueueId) key, long offset) => writer switch
    {
        Writer.Pop => !_watches.IsReset(key),
        Writer.Slave => !_rewound.Contains(key.Group) && offset > Query(key.Group, key.Topic, key.QueueId),
        Writer.Opening => offset < Query(key.Group, key.Topic, key.QueueId),
        _ => true,
    };

    private TableEntry EntryLocked(string topic, string group, int queueId)
    {
        var offset = Query(group, topic, queueId);
        return new(Key(topic, group, queueId), offset < 0 ? null : OffsetJson.Of(offset));
    }

    private void Remove(Func<(string Topic, string Group), bool> matches)
    {
        Pulled.RemoveWhere(matches);
        Resets.RemoveWhere(matches);
        var removed = false;
        lock (_gate)
        {
            if (_changes.IsClosed) return;
            _watches.ResetWhere(key => matches((key.Topic, key.Group)));
            foreach (var (key, queues) in _offsets)
            {
                if (!matches(key)) continue;
                RemoveLocked(key);
                NoteLocked(key, queues);
                removed = true;
            }

            if (removed) _rewrites++;
        }

        if (removed) Changed?.Invoke();
    }

    private ConcurrentDictionary<int, long> QueuesLocked(string topic, string group)
    {
        if (_offsets.TryGetValue((topic, group), out var queues)) return queues;
        IndexLocked(topic, group);
        return _offsets[(topic, group)] = NewQueues();
    }

    private void IndexLocked(string topic, string group)
    {
        if (!_topicsOf.TryGetValue(group, out var topics)) _topicsOf[group] = topics = new(StringComparer.Ordinal);
        topics.Add(topic);
    }

    private void RemoveLocked((string Topic, string Group) key)
    {
        _offsets.TryRemove(key, out _);
        if (_topicsOf.TryGetValue(key.Group, out var topics) && topics.Remove(key.Topic) && topics.Count == 0) _topicsOf.Remove(key.Group);
    }

    private void NoteLocked((string Topic, string Group) key, ConcurrentDictionary<int, long> queues)
    {
        foreach (var queueId in queues.Keys) _changes.Note((key.Topic, key.Group, queueId));
    }

    private enum Writer
    {
        Consumer,
        Operator,
        Pop,
        Slave,
        Opening,
    }
}
