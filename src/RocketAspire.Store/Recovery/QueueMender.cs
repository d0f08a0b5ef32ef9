using System.Buffers;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>
/// Writes entries anew that don't match their messages: the queue's file was damaged, and the log has all that is needed.
/// </summary>
/// <remarks>
/// An entry has no checksum, so the store compares it with its record before it acts on it, and logs a warning when they differ. Readers
/// read the record anyway, so a sound queue costs no more.
/// </remarks>
internal sealed class QueueMender(CommitLog log, Dispatcher dispatcher, ILogger logger)
{
    private const int MostRemembered = 10_000;

    // Entries whose records are missing from the log too, so that reads don't search for them again. Guarded by the dispatcher's gate.
    private readonly HashSet<(ConsumeQueue Queue, long Offset)> _hopeless = [];

    /// <summary>Returns true when at least one of the entries leads to its record now.</summary>
    public bool Mend(ConsumeQueue queue, IEnumerable<long> offsets)
    {
        var mended = false;
        lock (dispatcher.Gate)
        {
            foreach (var offset in offsets)
            {
                if (offset < queue.Min || offset >= queue.Max || queue.ReadOne(offset) is not { IsGap: false } entry) continue;
                // The first entry is in the log by definition. Later ones aren't when damage has made the queue begin too early.
                if (offset > queue.Min && HasExpired(queue, offset, entry)) continue;
                mended |= Restore(queue, offset, entry, dispatcher.Position) is not null;
            }
        }

        return mended;
    }

    /// <summary>The entry, mended if it didn't match its record; null when the queue doesn't have it.</summary>
    public QueueEntry? ReadChecked(ConsumeQueue queue, long offset)
    {
        if (offset < queue.Min || offset >= queue.Max || queue.ReadOne(offset) is not { } entry) return null;
        return entry.IsGap || FromRecord(queue, offset, entry) == entry || !Mend(queue, [offset]) ? entry : queue.ReadOne(offset);
    }

    /// <summary>
    /// Makes <see cref="ConsumeQueue.FirstAtOrAfter"/> right for this physical offset. Entries ascend, so a search that damage has misled
    /// ends beside a damaged entry, and only the two entries at its result need a check.
    /// </summary>
    /// <param name="logEnd">The queue has the records before it; null: those that are dispatched.</param>
    public void MendAround(ConsumeQueue queue, long physicalOffset, long? logEnd = null)
    {
        lock (dispatcher.Gate)
        {
            for (var changed = true; changed;)
            {
                var found = queue.FirstAtOrAfter(physicalOffset);
                changed = Changes(found - 1) || Changes(found);
            }
        }

        bool Changes(long offset) =>
            offset >= queue.Min
            && offset < queue.Max
            && queue.ReadOne(offset) is { IsBlank: false } entry
            && !HasExpired(queue, offset, entry)
            && Restore(queue, offset, entry, logEnd ?? dispatcher.Position) is { } right
            && right != entry;
    }

    /// <summary>The entry as the record that it leads to would make it; null when that isn't the queue's record at this offset.</summary>
    public QueueEntry? FromRecord(ConsumeQueue queue, long offset, QueueEntry entry)
    {
        if (!entry.LiesIn(log)) return null;
        var buffer = ArrayPool<byte>.Shared.Rent(entry.Size);
        var record = buffer.AsSpan(0, entry.Size);
        QueueEntry? right = log.Files.ReadExactly(entry.PhysicalOffset, record) && queue.Owns(offset, entry, record, out var view)
            ? dispatcher.EntryOf(queue.Topic, view)
            : null;
        ArrayPool<byte>.Shared.Return(buffer);
        return right;
    }

    /// <summary>Its message went with the log's oldest files, as far as the order of the entries tells.</summary>
    private bool HasExpired(ConsumeQueue queue, long offset, QueueEntry entry) =>
        entry.IsValid
        && entry.PhysicalOffset < log.Min
        && (offset == 0 || queue.ReadOne(offset - 1) is not { } before || before.PhysicalOffset <= entry.PhysicalOffset);

    /// <summary>Returns the right entry, which the queue has from now on; null when the log lacks the message.</summary>
    private QueueEntry? Restore(ConsumeQueue queue, long offset, QueueEntry entry, long logEnd)
    {
        if ((FromRecord(queue, offset, entry) ?? Search(queue, offset, logEnd)) is not { } right) return null;
        if (right == entry) return right;
        queue.Rewrite(offset, right);
        if (!IsApachesTimerEntry(queue, entry, right))
            StoreLog.EntryMended(logger, queue.Topic, queue.QueueId, offset, right.PhysicalOffset);
        return right;
    }

    /// <summary>Apache's broker writes the tag's hash in place of the due time. No flipped bit makes a time that small.</summary>
    private static bool IsApachesTimerEntry(ConsumeQueue queue, QueueEntry entry, QueueEntry right) =>
        queue.Topic == TopicNames.Timer
        && entry.TagsCode is >= int.MinValue and <= int.MaxValue
        && entry == right with { TagsCode = entry.TagsCode };

    private QueueEntry? Search(ConsumeQueue queue, long offset, long logEnd)
    {
        if (_hopeless.Contains((queue, offset))) return null;
        var previous = offset > queue.Min && queue.ReadOne(offset - 1) is { } before ? FromRecord(queue, offset - 1, before) : null;
        var scanner = log.ScanFrom(previous?.PhysicalOffset ?? log.Min);
        QueueEntry? found = null;
        while (scanner.NextBehindDamage(logEnd, out var record))
        {
            if (!queue.Owns(record) || record.QueueOffset < offset) continue;
            if (record.QueueOffset == offset) found = dispatcher.EntryOf(queue.Topic, record);
            // Without a place to start from, the log may hold the same offset of an older topic of this name, which was deleted: the last
            // one counts.
            if (previous is not null) break;
        }

        if (found is null && _hopeless.Count < MostRemembered) _hopeless.Add((queue, offset));
        return found;
    }
}
