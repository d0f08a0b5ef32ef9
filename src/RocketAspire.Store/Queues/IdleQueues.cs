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

    // A second time when the log has moved to a new file meanwhile, and no third: the ends alone may fill a file.
    private const int MostAppendsPerWrite = 2;

    private const long NotWritten = -1;

    // The start of the log file that was the last one when the ends were last written.
    private long _writtenIn = NotWritten;

    private long LastFile => log.Max / log.Files.FileSize * log.Files.FileSize;

    private int MostBytes => (int)Math.Min(MostBodyBytes, log.Files.FileSize / 4);

    /// <summary>Appends the ends, once in each log file. False when the log refused them. One caller at a time.</summary>
    public bool Write()
    {
        // A node that lost the lead may have cut the ends off its log again.
        var areInLog = AreConfirmedFrom(_writtenIn) || ArePending();
        if (!areInLog) _writtenIn = NotWritten;

        var appends = 0;
        var lastFile = LastFile;
        while (lastFile != _writtenIn)
        {
            if (appends < MostAppendsPerWrite)
            {
                var isAppended = Append(lastFile);
                if (!isAppended) return false;
                appends++;
            }

            _writtenIn = lastFile;
            lastFile = LastFile;
        }

        return true;
    }

    /// <summary>Whether the log has a confirmed record of ends at this position or behind it.</summary>
    public bool AreConfirmedFrom(long position)
    {
        var records = queues.Find(TopicNames.QueueEnds, 0);
        return records is not null && HasEntryFrom(records, position);
    }

    /// <summary>Appends the ends of queues whose last records are lost, and fills the log up to where it ended.</summary>
    public void WriteLost(LostPlaces lost)
    {
        if (lost.Ends.Count > 0) log.AppendFromOffsets(next => RecordsOfLost(lost, next));
        FillUpTo(lost.LogEnd);
    }

    /// <summary>The ends of the queues that have no message in the log any more.</summary>
    public byte[] OfExpired()
    {
        var active = ActiveFrom(log.Min);
        lock (log.Gate)
        {
            var expired = Idle(log.NextOffsets, active);
            return QueueEnds.Encode(expired, int.MaxValue).Single();
        }
    }

    /// <summary>Appends those of another node's ends that are beyond this log's. False when the log refused them.</summary>
    public bool WriteCopied(byte[] copied) => log.AppendFromOffsets(next => RecordsOfCopied(copied, next));

    /// <summary>At a start: each queue goes on where the log's records of ends say, unless it has a later message.</summary>
    /// <param name="readChecked">Reads an entry, and mends it if it is damaged.</param>
    public void Restore(Func<ConsumeQueue, long, QueueEntry?> readChecked)
    {
        if (queues.Find(TopicNames.QueueEnds, 0) is null) return;
        var deletedAt = ReadDeletions(readChecked);
        foreach (var (position, body) in Read(TopicNames.QueueEnds, readChecked))
        {
            foreach (var (queue, next) in QueueEnds.Decode(body))
            {
                var own = queues.Find(queue.Topic, queue.QueueId);
                var ownNext = own?.Next ?? 0;
                if (next <= ownNext) continue;

                var lastDeletion = deletedAt.GetValueOrDefault(queue.Topic);
                var lastMessage = own?.LastPhysical() ?? 0;
                var isLatest = position > lastDeletion && position > lastMessage;
                if (isLatest) log.NextOffsets.AtLeast(queue, next);
            }
        }
    }

    private static IEnumerable<(QueueKey Queue, long Next)> Idle(QueueOffsets next, HashSet<QueueKey> active) =>
        next.All.Where(end => end.Next > 0 && !active.Contains(end.Queue));

    private static bool HasEntryFrom(ConsumeQueue queue, long position) => queue.Last() is { } last && last.PhysicalOffset >= position;

    private bool ArePending()
    {
        lock (log.Gate)
        {
            var appended = log.NextOffsets.Next(new(TopicNames.QueueEnds, 0));
            var confirmed = queues.Find(TopicNames.QueueEnds, 0)?.Max ?? 0;
            return appended > confirmed;
        }
    }

    private bool Append(long lastFile)
    {
        var active = ActiveFrom(lastFile);
        return log.AppendFromOffsets(next => RecordsOf(Idle(next, active)));
    }

    private void FillUpTo(long logEnd)
    {
        while (true)
        {
            var missingBytes = logEnd - log.Max;
            if (missingBytes <= 0) return;

            var emptyLines = new byte[Math.Min(missingBytes, MostBytes)];
            Array.Fill(emptyLines, (byte)'\n');
            var isAppended = log.AppendFromOffsets(_ => [LogMarker.OfQueueEnds(emptyLines)]);
            if (!isAppended) return;
        }
    }

    /// <summary>At least one record, also without any end.</summary>
    private IEnumerable<MessageRecord> RecordsOf(IEnumerable<(QueueKey Queue, long Next)> ends) =>
        QueueEnds.Encode(ends, MostBytes).Select(LogMarker.OfQueueEnds);

    private IEnumerable<MessageRecord> RecordsOfLost(LostPlaces lost, QueueOffsets next)
    {
        // A slave may have sent some of the records back, which has lowered the offsets. The record of ends raises them again.
        var ends = lost.Ends.Where(end => end.Next >= next.Next(end.Queue) && IsUnfilled(end)).ToList();
        if (ends.Count == 0) return [];
        return RecordsOf(ends);
    }

    private IEnumerable<MessageRecord> RecordsOfCopied(byte[] copied, QueueOffsets next)
    {
        var ends = QueueEnds.Decode(copied);
        var beyond = ends.FindAll(end => end.Next > next.Next(end.Queue));
        if (beyond.Count == 0) return [];
        return RecordsOf(beyond);
    }

    private HashSet<QueueKey> ActiveFrom(long position)
    {
        HashSet<QueueKey> active = [];
        foreach (var queue in queues.All)
        {
            if (HasEntryFrom(queue, position)) active.Add(queue.Key);
        }

        return active;
    }

    private bool IsUnfilled((QueueKey Queue, long Next) end)
    {
        var own = queues.Find(end.Queue.Topic, end.Queue.QueueId);
        var filled = own?.Max ?? 0;
        return end.Next > filled;
    }

    /// <summary>The position in the log of each topic's last deletion.</summary>
    private Dictionary<string, long> ReadDeletions(Func<ConsumeQueue, long, QueueEntry?> readChecked)
    {
        var deletedAt = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var (position, body) in Read(TopicNames.DeletedTopics, readChecked))
        {
            var topic = Encoding.UTF8.GetString(body);
            deletedAt[topic] = position;
        }

        return deletedAt;
    }

    private IEnumerable<(long Position, byte[] Body)> Read(string topic, Func<ConsumeQueue, long, QueueEntry?> readChecked)
    {
        var queue = queues.Find(topic, 0);
        if (queue is null) yield break;

        var scanner = new LogScanner(log.Files, log.MaxRecordSize);
        for (var offset = queue.Min; offset < queue.Max; offset++)
        {
            var found = readChecked(queue, offset);
            if (found is not { } entry) continue;
            if (!entry.IsValid || entry.IsBlank) continue;

            scanner.Seek(entry.PhysicalOffset);
            var result = scanner.Next(log.Max, checkCrc: true, out var record);
            if (result != ScanResult.Record) continue;
            if (!queue.Owns(offset, record)) continue;
            yield return (entry.PhysicalOffset, record.Body.ToArray());
        }
    }
}
