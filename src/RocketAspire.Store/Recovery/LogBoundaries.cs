using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>
/// Finds the records before an offset. The log has no backward links, so it scans forward from a queue entry or a file's start.
/// </summary>
internal sealed class LogBoundaries(CommitLog log, QueueTable queues)
{
    private const long FirstStep = 256 * 1024;

    /// <summary>Where the last record before the offset begins, and its store time; -1 when there is none.</summary>
    public (long Offset, long StoreTimestamp) LastBefore(long offset)
    {
        if (Back(offset) is not { } last) return (-1, 0);
        var scanner = log.ScanFrom(last);
        return scanner.Next(offset, checkCrc: false, out var record) == ScanResult.Record ? (last, record.StoreTimestamp) : (-1, 0);
    }

    /// <summary>The last record's boundary at or before the offset, which may lie anywhere.</summary>
    public long AtOrBefore(long offset)
    {
        // A queue's entry is nearest; a damaged one leads to no record, a file's start always does.
        if (Walk(BoundaryBefore(offset), offset, out var boundary)) return boundary;
        Walk(Math.Max(log.Min, offset - (offset % log.Files.FileSize)), offset, out boundary);
        return boundary;
    }

    /// <summary>Where the last record before the offset begins. Null: there is none, or the offset is no record's boundary.</summary>
    private long? Back(long end)
    {
        var scanner = new LogScanner(log.Files, log.MaxRecordSize);
        for (var step = FirstStep; ; step *= 8)
        {
            var start = BoundaryBefore(end - step);
            scanner.Seek(start);
            long? last = null;
            while (scanner.NextBehindDamage(end, out var record)) last = record.PhysicalOffset;
            if (scanner.Position != end) return null;
            if (last is not null || start <= log.Min) return last;
        }
    }

    /// <summary>Goes over records up to the offset; false when something else than records comes before it.</summary>
    private bool Walk(long from, long offset, out long boundary)
    {
        var scanner = log.ScanFrom(from);
        boundary = from;
        while (boundary < offset)
        {
            var result = scanner.Next(log.Max, checkCrc: false, out _);
            if (result != ScanResult.Record) return result == ScanResult.End;
            if (scanner.Position > offset) return true;
            boundary = scanner.Position;
        }

        return true;
    }

    private long BoundaryBefore(long offset)
    {
        if (offset <= log.Min) return log.Min;
        var best = offset - (offset % log.Files.FileSize);
        foreach (var queue in queues.All)
        {
            var index = queue.FirstAtOrAfter(offset) - 1;
            if (
                index >= queue.Min
                && queue.ReadOne(index) is { IsBlank: false } entry
                && entry.PhysicalOffset > best
                && entry.PhysicalOffset < offset
            )
            {
                best = entry.PhysicalOffset;
            }
        }

        return best;
    }
}
