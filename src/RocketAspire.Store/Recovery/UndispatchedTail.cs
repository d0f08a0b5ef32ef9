using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Counts the queue offsets of records that no queue has yet, because they wait for their commit or for a repair.</summary>
internal sealed class UndispatchedTail(CommitLog log, QueueTable queues, Dispatcher dispatcher)
{
    // The last count passed over damage, so it may lack the last offsets of any queue.
    private volatile bool _isIncomplete;

    /// <summary>Moves the offsets behind the records from a place on, and returns the topics that these records delete.</summary>
    public HashSet<string> Follow(long from, QueueOffsets next)
    {
        var (scanner, topics, deleted) = (new LogScanner(log.Files, log.MaxRecordSize), new TopicNamesCache(), new HashSet<string>());
        var (end, isDamaged) = (log.Max, false);
        scanner.Seek(from);
        while (scanner.Next(end, checkCrc: false, out var record) is var result and not ScanResult.End)
        {
            if (result == ScanResult.Broken)
            {
                isDamaged = true;
                if (scanner.TrySkipDamage(end)) continue;
                break;
            }

            var key = new QueueKey(topics.Get(record.Topic), record.QueueId);
            if (QueueOffsets.IsQueued(record.SysFlag)) next.Set(key, PlaceOf(key, record.QueueOffset, next.Next(key)) + 1);
            if (!record.HasGoodCrc || LogMarker.Read(key.Topic, record.Body, record.PhysicalOffset) is not { } marker) continue;
            marker.Apply(next);
            if (marker.DeletedTopic is { } topic) deleted.Add(topic);
        }

        _isIncomplete = isDamaged;
        return deleted;
    }

    /// <summary>Whether the next offsets are known. After damage it counts again, since the group may have mended it.</summary>
    public bool TryComplete()
    {
        if (!_isIncomplete) return true;
        lock (log.Gate)
        {
            lock (dispatcher.Gate)
            {
                var counted = new QueueOffsets();
                foreach (var queue in queues.All) counted.Set(queue.Key, queue.Max);
                Follow(dispatcher.Position, counted);
                foreach (var (queue, next) in counted.All) log.NextOffsets.AtLeast(queue, next);
            }
        }

        return !_isIncomplete;
    }

    /// <summary>No checksum covers a record's offset, so one that is implausible counts as the expected one.</summary>
    private long PlaceOf(QueueKey queue, long offset, long expected)
    {
        var beginsAnew = expected == 0 || (offset == 0 && queues.Find(queue.Topic, queue.QueueId)?.Last() is null);
        return beginsAnew || offset - expected is >= 0 and <= PlaceCheck.SmallGap ? offset : expected;
    }
}
