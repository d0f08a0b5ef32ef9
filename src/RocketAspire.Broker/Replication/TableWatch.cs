using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Replication;

/// <summary>
/// Counts the changes of a master's tables and wakes the waiting slaves. Changes of topics and groups wake them at once, since a client may
/// use them on a slave immediately. Offsets change all the time, so they are batched briefly.
/// </summary>
internal sealed class TableWatch : IDisposable
{
    /// <summary>How long changes of offsets are batched.</summary>
    public static readonly TimeSpan OffsetDelay = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan CleanInterval = TimeSpan.FromSeconds(10);

    private readonly Entry[] _entries;
    private readonly ITimer _delayTimer;
    private readonly ITimer _clean;
    private readonly Lock _lock = new();
    private TaskCompletionSource _changed = NewSource();
    private bool _delaying;

    public TableWatch(IEnumerable<IReplicatedTable> tables, Func<IReplicatedTable, bool> isUrgent, TimeProvider time)
    {
        _entries = [.. tables.Select(table => new Entry(table, isUrgent(table), time))];
        Transfers = new(time);
        _clean = time.CreateTimer(static watch => ((TableWatch)watch!).Clean(), this, CleanInterval, CleanInterval);
        _delayTimer = time.CreateTimer(
            static watch => ((TableWatch)watch!).Wake(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        foreach (var entry in _entries)
        {
            entry.Handler = () => OnChanged(entry);
            entry.Table.Changed += entry.Handler;
        }
    }

    /// <summary>Tells this run of this node from another: versions only compare within one.</summary>
    public string Instance { get; } = Guid.NewGuid().ToString("N");

    /// <summary>Completes when the next change is reported.</summary>
    public Task NextChange
    {
        get
        {
            lock (_lock) return _changed.Task;
        }
    }

    internal TableTransfers Transfers { get; }

    /// <inheritdoc cref="OffsetCopies.AreWithheld"/>
    internal bool WithholdsOffsets => Array.Exists(_entries, static entry => entry.IsWithheld);

    public void Dispose()
    {
        foreach (var entry in _entries) entry.Table.Changed -= entry.Handler;
        _delayTimer.Dispose();
        _clean.Dispose();
        Wake();
    }

    /// <summary>The tables whose version differs from the known one; in a table's place its changes, if its history has them.</summary>
    internal List<TableCopy> NewerThan(IReadOnlyDictionary<string, long> known)
    {
        var newer = new List<TableCopy>();
        foreach (var entry in _entries)
        {
            if (entry.IsWithheld) continue;
            // The version is read first: a change between the two is sent once more, never missed.
            var version = Interlocked.Read(ref entry.Version);
            var seen = known.GetValueOrDefault(entry.Table.FileName, -1);
            if (entry.History?.Since(seen, out version) is { } delta)
            {
                newer.Add(new(TableBundle.Changes, version, TableDeltaCodec.Encode(delta)));
            }
            else if (seen != version)
            {
                newer.Add(new(entry.Table.FileName, version, entry.Table.ToJson()));
            }
        }
        return newer;
    }

    private void Clean()
    {
        Transfers.RemoveAbandoned();
        foreach (var entry in _entries) entry.History?.Collect();
    }

    private void OnChanged(Entry entry)
    {
        Interlocked.Increment(ref entry.Version);
        if (entry.IsUrgent)
        {
            Wake();
            return;
        }
        lock (_lock)
        {
            if (!_delaying)
            {
                _delaying = true;
                _delayTimer.Change(OffsetDelay, Timeout.InfiniteTimeSpan);
            }
        }
    }

    private void Wake()
    {
        TaskCompletionSource changed;
        lock (_lock)
        {
            _delaying = false;
            changed = _changed;
            _changed = NewSource();
        }
        changed.TrySetResult();
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed class Entry(IReplicatedTable table, bool isUrgent, TimeProvider time)
    {
        public readonly IReplicatedTable Table = table;
        public readonly TableHistory? History = table is ILoggedTable logged ? new(logged, time) : null;
        public readonly bool IsUrgent = isUrgent;
        public Action? Handler;
        public long Version = 1;

        public bool IsWithheld => Table is ConsumerOffsetTable { Copies.AreWithheld: true };
    }
}
