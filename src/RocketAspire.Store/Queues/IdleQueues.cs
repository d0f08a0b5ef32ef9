using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Log;

namespace RocketAspire.Store.Queues;

/// <summary>Keeps the ends of idle queues in the log, so that their offsets outlive their messages on every node.</summary>
/// <remarks>
/// A node that builds its queues from a log without a message of some queue would begin that queue at 0 again, and its consumers would
/// skip the next messages.
/// </remarks>
internal sealed class IdleQueues(CommitLog log, QueueTable queues)
{
    private const int MostBodyBytes = 256 * 1024;

    // The start of the log file that was the last one when the ends were last written.
    private long _writtenIn = -1;

    private long LastFile => log.Max / log.Files.FileSize * log.Files.FileSize;

    private int MostBytes => (int)Math.Min(MostBodyBytes, log.Files.FileSize / 4);

    /// <summary>Appends the ends, once in each log file. False when the log refused them. One caller at a time.</summary>
    public bool Write()
    {
        // A node that lost the lead may have cut the ends off its log again.
        if (!AreConfirmedFrom(_writtenIn) && !ArePending()) _writtenIn = -1;
        // A second time when the log has moved to a new file meanwhile, and no third: the ends alone may fill a file.
        for (var (round, file) = (0, LastFile); file != _writtenIn; (round, file) = (round + 1, LastFile))
        {
            if (round < 2 && !Append(file)) return false;
            _writtenIn = file;
        }

        return true;
    }

    /// <summary>Whether the log has a confirmed record of ends at this position or behind it.</summary>
    public bool AreConfirmedFrom(long position) => queues.Find(TopicNames.QueueEnds, 0)?.Last()?.PhysicalOffset >= position;

    /// <summary>Appends the ends of queues whose last records are lost, and fills the log up to where it ended.</summary>
    public void WriteLost(LostPlaces lost)
    {
        // A slave may have sent some of the records back, which has lowered the offsets. The record of ends raises them again.
        if (lost.Ends.Count > 0)
        {
            log.AppendFromOffsets(next => lost.Ends.Where(end => end.Next >= next.Next(end.Queue) && IsUnfilled(end)).ToList()
                is { Count: > 0 } ends ? QueueEnds.Encode(ends, MostBytes).Select(LogMarker.OfQueueEnds) : []);
        }

        while (lost.LogEnd - log.Max is > 0 and var missing)
        {
            var emptyLines = new byte[Math.Min(missing, MostBytes)];
            Array.Fill(emptyLines, (byte)'\n');
            if (!log.AppendFromOffsets(_ => [LogMarker.OfQueueEnds(emptyLines)])) return;
        }
    }

    /// <summary>The ends of the queues that have no message in the log any more.</summary>
    public byte[] OfExpired()
    {
        var active = ActiveFrom(log.Min);
        lock (log.Gate) return QueueEnds.Encode(Idle(log.NextOffsets, active), int.MaxValue).Single();
    }

    /// <summary>Appends those of another node's ends that are beyond this log's. False when the log refused them.</summary>
    public bool WriteCopied(byte[] copied) =>
        log.AppendFromOffsets(next => QueueEnds.Decode(copied).FindAll(end => end.Next > next.Next(end.Queue))
            is { Count: > 0 } ends ? QueueEnds.Encode(ends, MostBytes).Select(LogMarker.OfQueueEnds) : []);

    /// <summary>At a start: each queue goes on where the log's records of ends say, unless it has a later message.</summary>
    /// <param name="readChecked">Reads an entry, and mends it if it is damaged.</param>
    public void Restore(Func<ConsumeQueue, long, QueueEntry?> readChecked)
    {
        if (queues.Find(TopicNames.QueueEnds, 0) is null) return;
        var deletedAt = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var (position, body) in Read(TopicNames.DeletedTopics, readChecked)) deletedAt[Encoding.UTF8.GetString(body)] = position;
        foreach (var (position, body) in Read(TopicNames.QueueEnds, readChecked))
        {
            foreach (var (queue, next) in QueueEnds.Decode(body))
            {
                var own = queues.Find(queue.Topic, queue.QueueId);
                if (next > (own?.Next ?? 0) && Math.Max(deletedAt.GetValueOrDefault(queue.Topic), own?.LastPhysical() ?? 0) < position)
                    log.NextOffsets.AtLeast(queue, next);
            }
        }
    }

    private static IEnumerable<(QueueKey Queue, long Next)> Idle(QueueOffsets next, HashSet<QueueKey> active) =>
        next.All.Where(end => end.Next > 0 && !active.Contains(end.Queue));

    private bool ArePending()
    {
        lock (log.Gate) return log.NextOffsets.Next(new(TopicNames.QueueEnds, 0)) > (queues.Find(TopicNames.QueueEnds, 0)?.Max ?? 0);
    }

    private bool Append(long lastFile)
    {
        var active = ActiveFrom(lastFile);
        return log.AppendFromOffsets(next => QueueEnds.Encode(Idle(next, active), MostBytes).Select(LogMarker.OfQueueEnds));
    }

    private HashSet<QueueKey> ActiveFrom(long position) =>
    [
        .. queues.All
            .Where(queue => queue.Last()?.PhysicalOffset >= position)
            .Select(static queue => new QueueKey(queue.Topic, queue.QueueId)),
    ];

    private bool IsUnfilled((QueueKey Queue, long Next) end) => end.Next > (queues.Find(end.Queue.Topic, end.Queue.QueueId)?.Max ?? 0);

    private IEnumerable<(long Position, byte[] Body)> Read(string topic, Func<ConsumeQueue, long, QueueEntry?> readChecked)
    {
        if (queues.Find(topic, 0) is not { } queue) yield break;
        var scanner = new LogScanner(log.Files, log.MaxRecordSize);
        for (var i = queue.Min; i < queue.Max; i++)
        {
            if (readChecked(queue, i) is not { IsValid: true, IsBlank: false } entry) continue;
            scanner.Seek(entry.PhysicalOffset);
            if (scanner.Next(log.Max, checkCrc: true, out var record) == ScanResult.Record && queue.Owns(i, record))
                yield return (entry.PhysicalOffset, record.Body.ToArray());
        }
    }
}
