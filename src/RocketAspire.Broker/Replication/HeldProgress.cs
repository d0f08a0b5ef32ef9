using System.Globalization;
using RocketAspire.Broker.Tables;

namespace RocketAspire.Broker.Replication;

/// <summary>The offsets of one table that a slave has received, and that wait until its log has all that the master's had then.</summary>
/// <remarks>
/// A delay, a transaction check and a retry each write a copy and then move on. With their progress and without the copy, a slave that
/// replaces its master would never deliver the message. Only a step forward waits: a removal or a step back is taken at once, and a first
/// offset begins at 0, because a group without one may start at the queue's end.
/// </remarks>
internal sealed class HeldProgress(ILoggedTable table)
{
    // The first offsets wait for a fixed end of the log, so that they also arrive at a slave that never catches up completely.
    private Dictionary<string, long> _first = [];
    private Dictionary<string, long> _later = [];
    private long _firstLogEnd;
    private long _laterLogEnd;

    public bool IsEmpty => _first.Count == 0 && _later.Count == 0;

    public void AddWholeTable(ReadOnlySpan<byte> json, long logEnd)
    {
        var entries = EntriesOf(json);
        var gone = EntriesOf(table.ToJson()).ExceptBy(entries.Select(static entry => entry.Key), static entry => entry.Key);
        Add([.. entries, .. gone.Select(static entry => entry with { Json = null })], logEnd);
    }

    public void Add(IReadOnlyList<TableEntry> entries, long logEnd)
    {
        var taken = table.Describe(entries.Select(static entry => entry.Key)).Entries.ToDictionary(static entry => entry.Key, OffsetOf);
        List<TableEntry> atOnce = [];
        foreach (var entry in entries)
        {
            var before = taken.GetValueOrDefault(entry.Key);
            if (OffsetOf(entry) is not { } offset || offset <= (before ?? 0))
            {
                _first.Remove(entry.Key);
                _later.Remove(entry.Key);
                atOnce.Add(entry);
                continue;
            }

            if (before is null) atOnce.Add(EntryOf(entry.Key, 0));
            if (_first.GetValueOrDefault(entry.Key) > offset) _first.Remove(entry.Key);
            _later[entry.Key] = offset;
        }

        _laterLogEnd = logEnd;
        if (atOnce.Count > 0) table.Apply(new(table.FileName, null, atOnce));
    }

    /// <summary>Takes the offsets that a log with this end covers.</summary>
    public void Release(long logEnd)
    {
        while (!IsEmpty)
        {
            if (_first.Count == 0)
            {
                (_first, _later) = (_later, _first);
                _firstLogEnd = _laterLogEnd;
            }

            if (logEnd < _firstLogEnd) return;
            table.Apply(new(table.FileName, null, [.. _first.Select(static held => EntryOf(held.Key, held.Value))]));
            _first.Clear();
        }
    }

    public void Clear()
    {
        _first.Clear();
        _later.Clear();
    }

    private static TableEntry EntryOf(string key, long offset) => new(key, OffsetJson.Of(offset));

    private static long? OffsetOf(TableEntry entry) => entry.Json is null ? null : long.Parse(entry.Json, CultureInfo.InvariantCulture);

    private IReadOnlyList<TableEntry> EntriesOf(ReadOnlySpan<byte> json)
    {
        ILoggedTable copy = table is ConsumerOffsetTable ? new ConsumerOffsetTable() : new DelayOffsetTable();
        copy.ReplaceFromJson(json);
        copy.Open();
        copy.Note();
        return copy.TakeChanges()?.Entries ?? [];
    }
}
