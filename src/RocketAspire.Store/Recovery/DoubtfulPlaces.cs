using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Finds the queue offsets that damaged records past the restart point may have had, so that no queue uses them again.</summary>
/// <remarks>
/// <para>
/// Only the record itself says to which queue it belonged, and no checksum covers that. A consumer that has read it would skip the next
/// message at the same offset. An offset that is left out needlessly only costs a blank.
/// </para>
/// <para>
/// When a record doesn't fit the queue that it names, a bit of that name may have flipped. Each queue whose name differs by one bit, and
/// that ends at the record's offset, skips that offset. After unreadable bytes, each queue without a later record skips as many offsets as
/// records fit into those bytes, up to 1,024.
/// </para>
/// <para>
/// A record with a changed queue id may still displace one message of that queue. It leaves no trace when it is the last record of its own
/// queue and exactly continues another one as that one's last. Its own queue then uses the offset again.
/// </para>
/// </remarks>
internal sealed class DoubtfulPlaces(CommitLog log, ILogger logger)
{
    // The offset that the next record of each queue should have.
    private readonly Dictionary<QueueKey, long> _expected = [];

    // Queues that have a folder, which the dispatcher makes for a first message, but no record of offset 0.
    private readonly HashSet<QueueKey> _withoutFirst = [];

    // How many records fit into the unreadable bytes after each queue's last record.
    private readonly Dictionary<QueueKey, long> _unreadable = [];

    // Queues with messages before the restart point, in a log that records deletions. Apache's masters don't.
    private readonly HashSet<QueueKey> _begun = [];
    private readonly List<(QueueKey Named, long Offset, long Expected, long Position)> _strays = [];

    /// <summary>Where the records begin that seem to restart a queue at offset 0 because their queue or their offset is damaged.</summary>
    public IEnumerable<long> FalseFirsts => _strays
        .Where(stray => stray.Offset == 0
            && ((long.IsPow2(stray.Expected) && _begun.Contains(stray.Named))
                || _withoutFirst.Any(queue => queue != stray.Named && IsNear(queue, stray.Named))))
        .Select(static stray => stray.Position);

    /// <summary>Reads the log from a record's boundary on, while the queues still end there.</summary>
    /// <param name="mark">Tells whether the queues have all earlier records. If not, a sound record may seem out of order.</param>
    /// <param name="machineStop">The folders of new queues may be lost.</param>
    public void Read(long from, QueueTable queues, StoreMark? mark, bool machineStop)
    {
        if (from >= log.Max) return;
        foreach (var queue in queues.All) _expected[queue.Key] = queue.Next;
        _withoutFirst.UnionWith(_expected.Where(static queue => queue.Value == 0).Select(static queue => queue.Key));
        if (queues.Find(TopicNames.TermMarker, 0) is not null) _begun.UnionWith(_expected.Keys.Except(_withoutFirst));
        var topics = new TopicNamesCache();
        var scanner = log.ScanFrom(from);
        while (scanner.Next(log.Max, checkCrc: false, out var record) is var result and not ScanResult.End)
        {
            if (result == ScanResult.Record)
            {
                Take(new QueueKey(topics.Get(record.Topic), record.QueueId), record, machineStop);
                continue;
            }

            var damage = scanner.Position;
            if (!scanner.TrySkipDamage(log.Max)) break;
            AddUnreadable((scanner.Position - damage) / MessageRecordView.MinSize);
        }

        var (count, ends, _) = queues.Totals();
        if (count != mark?.QueueCount || ends != mark.QueueEnds) _strays.Clear();
    }

    /// <summary>Moves the next offsets past the doubtful ones, and returns the queues for which it did so.</summary>
    public List<QueueKey> Skip(QueueOffsets next)
    {
        var ends = _unreadable.ToDictionary(static queue => queue.Key, queue => next.Next(queue.Key) + queue.Value);
        var byNext = _expected.Keys.ToLookup(next.Next);
        foreach (var (named, offset, _, position) in _strays)
        {
            foreach (var queue in byNext[offset].Where(queue => IsNear(queue, named)))
            {
                if (ends.TryAdd(queue, offset + 1)) StoreLog.OffsetSkipped(logger, position, queue.Topic, queue.QueueId, offset);
            }
        }

        foreach (var (queue, end) in ends) next.AtLeast(queue, end);
        return [.. ends.Keys];
    }

    /// <summary>Whether at most one flipped bit turns one queue into the other.</summary>
    private static bool IsNear(QueueKey one, QueueKey other)
    {
        if (one.Topic == other.Topic) return int.PopCount(one.QueueId ^ other.QueueId) <= 1;
        if (one.QueueId != other.QueueId || one.Topic.Length != other.Topic.Length) return false;
        var after = one.Topic.AsSpan().CommonPrefixLength(other.Topic) + 1;
        return one.Topic.AsSpan(after).SequenceEqual(other.Topic.AsSpan(after));
    }

    private void Take(QueueKey queue, MessageRecordView record, bool machineStop)
    {
        if (LogMarker.Read(queue.Topic, record.Body, record.PhysicalOffset)?.DeletedTopic is { } deleted)
        {
            if (record.HasGoodCrc) Forget(deleted);
            return;
        }

        if (!QueueTable.CanName(queue.Topic))
        {
            AddUnreadable(1);
            return;
        }

        var (offset, isQueued) = (record.QueueOffset, QueueOffsets.IsQueued(record.SysFlag));
        var isExpected = (_expected.TryGetValue(queue, out var expected) || machineStop) && offset == expected;
        if (!isExpected || !isQueued) _strays.Add((queue, offset, expected, record.PhysicalOffset));
        if (!isQueued || offset < expected) return;
        _expected[queue] = offset + 1;
        _unreadable.Remove(queue);
        if (offset == 0) _withoutFirst.Remove(queue);
    }

    /// <summary>A later start would take a larger gap for a damaged offset.</summary>
    private void AddUnreadable(long records)
    {
        foreach (var queue in _expected.Keys)
            _unreadable[queue] = Math.Min(_unreadable.GetValueOrDefault(queue) + records, PlaceCheck.SmallGap);
    }

    private void Forget(string topic)
    {
        _strays.RemoveAll(stray => stray.Named.Topic == topic);
        foreach (var queue in _expected.Keys.Where(queue => queue.Topic == topic).ToList())
        {
            _expected[queue] = 0;
            _unreadable.Remove(queue);
        }
    }
}
