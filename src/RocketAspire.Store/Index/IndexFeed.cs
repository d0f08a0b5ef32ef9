using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Log;

namespace RocketAspire.Store.Index;

/// <summary>Enters the log's records into the index, and later those that found no room. Guarded by the dispatcher's gate.</summary>
/// <remarks>An index that can't be written doesn't block the queues, because delivery matters more than lookup by key.</remarks>
internal sealed class IndexFeed(CommitLog log, MessageIndex? index, ILogger logger)
{
    private const int BatchRecords = 4096;

    // Only a full disk is retried. After another error the file may lack earlier writes, and the next start repairs it.
    private bool _waitsForRoom;

    /// <summary>The index takes records from here on; those before are in it.</summary>
    public long From { get; private set; }

    /// <summary>First record that the index failed to take; <see cref="long.MaxValue"/> when all is well.</summary>
    public long BrokenAt { get; private set; } = long.MaxValue;

    public void Seek(long from)
    {
        From = from;
        if (BrokenAt != long.MaxValue) BrokenAt = Math.Min(BrokenAt, from);
    }

    public void Take(string topic, MessageRecordView record)
    {
        if (record.PhysicalOffset >= From && BrokenAt == long.MaxValue && Put(topic, record) is { } error)
            StoreLog.IndexFailed(logger, record.PhysicalOffset, error);
    }

    /// <summary>Enters some of the records that found no room. Returns whether another call would get further.</summary>
    /// <param name="end">The dispatcher has offered all records before it.</param>
    public bool Mend(long end)
    {
        if (BrokenAt == long.MaxValue || !_waitsForRoom) return false;
        var topics = new TopicNamesCache();
        var scanner = log.ScanFrom(Math.Max(BrokenAt, log.Min));
        for (var i = 0; i < BatchRecords; i++)
        {
            if (scanner.Position >= end || !scanner.NextBehindDamage(end, out var record))
            {
                BrokenAt = long.MaxValue;
                StoreLog.IndexMended(logger, end);
                return false;
            }

            if (Put(topics.Get(record.Topic), record) is not null) return false;
            BrokenAt = scanner.Position;
        }

        return true;
    }

    private IOException? Put(string topic, MessageRecordView record)
    {
        try
        {
            if (!record.Properties.IsEmpty) index?.Put(JavaString.Continue(JavaString.HashCode(topic), "#"), record);
            return null;
        }
        catch (IOException e)
        {
            (BrokenAt, _waitsForRoom) = (record.PhysicalOffset, e is StorageFullException);
            return e;
        }
    }
}
