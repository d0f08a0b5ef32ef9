using System.Collections.Concurrent;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Broker.Tables;

/// <summary>
/// Settings by name, with a version that grows with each change. The derived table defines the entries and the rules for changes.
/// </summary>
/// <typeparam name="TConfig">One entry's settings; never changed in place.</typeparam>
internal abstract class ConfigTable<TConfig>(TimeProvider time) : ILoggedTable, IPacedTable
    where TConfig : class
{
    // Readers go without the lock; every write holds it, so that version and content move together.
    private readonly ConcurrentDictionary<string, TConfig> _entries = new(StringComparer.Ordinal);
    private readonly ChangedKeys<string> _changes = new();
    private DataVersion _version = new(time.GetUtcNow().ToUnixTimeMilliseconds(), 0);
    private UnsavedKeys? _unsaved;
    private int _count;
    private int _counted;
    private long _urgentChanges;

    public event Action? Changed;

    public abstract string FileName { get; }

    public bool HasChanges => _changes.Any;

    public ICollection<string> Names => _entries.Keys;

    public DataVersion Version
    {
        get
        {
            lock (Gate) return _version;
        }
    }

    int IPacedTable.Count => Volatile.Read(ref _count);

    long IPacedTable.UrgentChanges => Volatile.Read(ref _urgentChanges);

    private protected Lock Gate { get; } = new();

    /// <summary>Local changes must not be made. Read under the lock.</summary>
    private protected bool IsClosed => _changes.IsClosed;

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public abstract byte[] ToJson();

    public abstract void ReplaceFromJson(ReadOnlySpan<byte> json);

    public void RestoreFromJson(ReadOnlySpan<byte> json)
    {
        var own = _entries.ToArray();
        ReplaceFromJson(json);
        lock (Gate)
        {
            var isChanged = false;
            foreach (var (name, config) in own)
            {
                var copied = Get(name);
                var kept = copied is null ? config : Merge(name, config, copied);
                if (copied is not null && AreEqual(kept, copied)) continue;
                Set(name, kept);
                isChanged = true;
            }

            if (!isChanged) return;
            MoveOn();
        }

        RaiseChanged();
    }

    /// <summary>False when there was none, or no changes are taken here.</summary>
    public bool Remove(string name)
    {
        lock (Gate)
        {
            if (_changes.IsClosed || !Drop(name)) return false;
            _changes.Note(name);
            MoveOn();
        }

        RaiseChanged();
        return true;
    }

    public void Open()
    {
        lock (Gate) _changes.Open();
    }

    public IReadOnlyList<string> Close()
    {
        lock (Gate) return [.. _changes.Close()];
    }

    public void Note(IEnumerable<string>? keys = null)
    {
        lock (Gate)
        {
            foreach (var name in keys ?? _entries.Keys) _changes.Note(name);
        }
    }

    public TableDelta? TakeChanges()
    {
        lock (Gate) return _changes.Take() is { } names ? DescribeLocked(names) : null;
    }

    public TableDelta Describe(IEnumerable<string> keys)
    {
        lock (Gate) return DescribeLocked(keys);
    }

    public void Apply(TableDelta delta)
    {
        lock (Gate)
        {
            foreach (var (name, json) in delta.Entries)
            {
                if (json is not { } text) Drop(name);
                else if (TableDeltaEntries.TryParse(text, out var config)) Keep(name, Read(config, name));
            }

            _version = delta.Version ?? _version;
        }

        RaiseChanged(mayWait: delta.Entries.Count > 0 && delta.Entries.All(entry => entry.Json is not null && CopyMayWait(entry.Key)));
    }

    /// <summary>From now on it notes which entries its file lacks.</summary>
    internal void NoteUnsaved()
    {
        lock (Gate) _unsaved = new();
    }

    /// <summary>The number of the last change, the version, and the entries that the file lacks, unless they are too many.</summary>
    internal (long Change, DataVersion Version, TableDelta? Delta) Unsaved(int most)
    {
        lock (Gate)
        {
            var keys = _unsaved?.Keys ?? [];
            return (_unsaved?.Last ?? 0, _version, keys.Count <= most ? DescribeLocked(keys) : null);
        }
    }

    /// <summary>The file holds all changes up to that one.</summary>
    internal void Saved(long change)
    {
        lock (Gate) _unsaved?.ForgetUpTo(change);
    }

    private protected abstract byte[] Encode(TConfig config);

    private protected abstract TConfig Read(FastJsonElement json, string name);

    /// <summary>The entry of a master whose slave has sent back one of the same name. What an administrator has set stays.</summary>
    private protected abstract TConfig Merge(string name, TConfig own, TConfig copied);

    /// <summary>A request names only the attributes that it changes, so the other ones come from the copy.</summary>
    private protected static SortedDictionary<string, string>? MergeAttributes(
        SortedDictionary<string, string>? own, SortedDictionary<string, string>? copied)
    {
        if (own is null || copied is null) return own ?? copied;
        var merged = new SortedDictionary<string, string>(copied, StringComparer.Ordinal);
        foreach (var (key, value) in own) merged[key] = value;
        return merged;
    }

    private protected bool AreEqual(TConfig one, TConfig other) => Encode(one).AsSpan().SequenceEqual(Encode(other));

    /// <summary>Whether an entry of this name counts against the table's limit. The answer for a name never changes.</summary>
    private protected abstract bool IsCounted(string name);

    /// <summary>Whether those of the names that are new fit within the limit. Changing an entry needs no room. Under the lock.</summary>
    private protected bool HasRoomFor(IEnumerable<string> names, int limit) =>
        names.Distinct(StringComparer.Ordinal).Count(name => IsCounted(name) && Get(name) is null) is var more
        && (more == 0 || more <= limit - _counted);

    /// <summary>An entry was removed, here or at the node that this one follows. Under the lock.</summary>
    private protected virtual void OnRemoved(string name)
    {
    }

    /// <summary>Whether file and name servers may learn a moment later of this entry, which another node has set.</summary>
    private protected abstract bool CopyMayWait(string name);

    /// <summary>Called without the lock, because subscribers may read the table.</summary>
    /// <param name="mayWait">Nothing is lost when file and name servers learn of the change a moment later.</param>
    private protected void RaiseChanged(bool mayWait = false)
    {
        if (!mayWait) Interlocked.Increment(ref _urgentChanges);
        Changed?.Invoke();
    }

    private protected TConfig? Get(string name) => _entries.GetValueOrDefault(name);

    /// <summary>Adds a built-in entry that every node has. It doesn't count as a change.</summary>
    private protected void Provide(string name, TConfig config) => Keep(name, config);

    /// <summary>Under the lock, and followed by <see cref="MoveOn"/>.</summary>
    private protected void Set(string name, TConfig config)
    {
        Keep(name, config);
        _changes.Note(name);
    }

    /// <summary>The next version. Under the lock.</summary>
    private protected void MoveOn()
    {
        _version = _version.Next(Now);
        _changes.NoteVersion();
    }

    /// <summary>Under the lock, so that it belongs to the version.</summary>
    private protected (DataVersion Version, SortedDictionary<string, TConfig> Entries) CopyLocked() =>
        (_version, new SortedDictionary<string, TConfig>(_entries, StringComparer.Ordinal));

    /// <summary>Takes another table's content and version over, but for what this broker needs to run. Under the lock.</summary>
    private protected void ReplaceLocked(IReadOnlyDictionary<string, TConfig> entries, DataVersion version, Func<string, bool> isNeeded)
    {
        foreach (var name in _entries.Keys)
        {
            if (!entries.ContainsKey(name) && !isNeeded(name)) Drop(name);
        }

        foreach (var (name, config) in entries) Keep(name, config);
        _version = version;
    }

    private void Keep(string name, TConfig config)
    {
        var isNew = !_entries.ContainsKey(name);
        _entries[name] = config;
        _unsaved?.Note(name);
        if (!isNew) return;
        _count++;
        if (IsCounted(name)) _counted++;
    }

    private bool Drop(string name)
    {
        if (!_entries.TryRemove(name, out _)) return false;
        _unsaved?.Note(name);
        _count--;
        if (IsCounted(name)) _counted--;
        OnRemoved(name);
        return true;
    }

    private TableDelta DescribeLocked(IEnumerable<string> names) =>
        new(FileName, _version, [.. names.Select(name => new TableEntry(name, Get(name) is { } config ? Encode(config) : null))]);
}
