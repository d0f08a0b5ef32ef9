using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Log;

namespace RocketAspire.Store.Queues;

/// <summary>Judges a record whose queue offset is not its queue's next one.</summary>
/// <remarks>
/// <para>
/// No checksum covers a record's topic, queue id and queue offset. One wrong offset, taken for true, would hide all later messages of
/// the queue, or fill the memory with blanks. The queue's next record in the log tells whether the offset is right.
/// </para>
/// <para>An offset that this process assigned needs no such judgement.</para>
/// </remarks>
internal sealed class PlaceCheck(CommitLog log)
{
    private const long MostBytesAhead = 64 * 1024 * 1024;

    /// <summary>
    /// A gap up to this size is accepted even if the log has no room for its records, since a rebuilt queue keeps its former end.
    /// </summary>
    public const long SmallGap = 1024;

    /// <summary>The largest gap that is believed without a next record; its blanks take 20 MB.</summary>
    private const long LargestGap = 1 << 20;

    /// <summary>Its entry's position in bytes still fits a long.</summary>
    private const long LargestOffset = long.MaxValue / (2 * QueueEntry.Bytes);

    /// <summary>Checks a record that this process appended. Returns why consumers would miss it; null when they wouldn't.</summary>
    public static string? Contradiction(ConsumeQueue queue, MessageRecordView record) =>
        record.QueueOffset < queue.Next || (queue.Next > 0 && record.QueueOffset - queue.Next > LargestGap)
            ? $"the message at {record.PhysicalOffset} got offset {record.QueueOffset} of {queue.Topic}/{queue.QueueId}, which has given "
                + $"out the offsets below {queue.Next}"
            : null;

    /// <summary>For a record that was found at the start or copied from another node.</summary>
    public Placing Judge(ConsumeQueue queue, MessageRecordView record)
    {
        var (offset, next) = (record.QueueOffset, queue.Next);
        if (offset is < 0 or > LargestOffset) return Placing.Damaged;
        if (next == 0 && offset > LargestGap) return JudgeFarStart(queue, record);
        // After old files are deleted, a queue may begin at any offset. A wrong start shows with the second record.
        if (next == 0 && log.Min > 0) return Placing.Right;
        var following = FollowingOffset(queue, record);
        if (offset > next)
        {
            if (following >= next && following <= offset) return Placing.Damaged;
            // The lost records stood between the queue's last one and this one.
            var room = Math.Clamp((record.PhysicalOffset - queue.LastPhysical()) / MessageRecordView.MinSize, SmallGap, LargestGap);
            return next == 0 || following == offset + 1 || offset - next <= room ? Placing.Right : Placing.Damaged;
        }

        // Offset 0: an Apache master has deleted the topic, which its log doesn't say.
        if (offset == 0) return following >= Math.Max(next, 2) ? Placing.Damaged : Placing.BeginsAnew;
        return next - queue.Min == 1 && following == offset + 1 && following < next ? Placing.BeginsAnew : Placing.Damaged;
    }

    /// <summary>For the first record of an empty queue, when the blanks before it would fill the memory.</summary>
    private Placing JudgeFarStart(ConsumeQueue queue, MessageRecordView record)
    {
        var (offset, following) = (record.QueueOffset, FollowingOffset(queue, record));
        var shouldBeginAtZero = log.Min == 0 || !queue.Files.IsEmpty;
        // One flipped bit turns offset 0 into a power of two.
        var isFlipped = shouldBeginAtZero && long.IsPow2(offset) && following != offset + 1;
        var isContradicted = log.Min == 0 && following >= 0 && following <= offset;
        if (isFlipped || isContradicted) return Placing.Damaged;
        // Only a queue without files can begin in the middle.
        return queue.Files.IsEmpty ? Placing.Right : Placing.BeginsAnew;
    }

    /// <summary>The queue offset of the queue's next record; -1 when none follows soon.</summary>
    private long FollowingOffset(ConsumeQueue queue, MessageRecordView record)
    {
        var from = record.PhysicalOffset + record.TotalSize;
        var scanner = log.ScanFrom(from);
        while (scanner.Position - from < MostBytesAhead && scanner.NextBehindDamage(log.Max, out var later))
        {
            if (queue.Owns(later)) return later.QueueOffset;
        }

        return -1;
    }
}

internal enum Placing
{
    /// <summary>The places between the queue's end and the record have lost their messages.</summary>
    Right,

    /// <summary>The queue restarts: its entries belong to a deleted topic, or to one damaged record.</summary>
    BeginsAnew,

    /// <summary>The record doesn't belong to this place.</summary>
    Damaged,
}
