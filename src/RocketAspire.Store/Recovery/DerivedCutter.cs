using Microsoft.Extensions.Logging;
using RocketAspire.Store.Index;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Cuts queues and index to match the log. <see cref="LogCutter"/> calls it and holds the locks.</summary>
internal sealed class DerivedCutter(
    CommitLog log, QueueTable queues, MessageIndex? index, Dispatcher dispatcher, LogBoundaries boundaries, QueueMender mender,
    ILogger logger)
{
    public void CutTo(long offset)
    {
        if (dispatcher.Position <= offset) return;
        MendAround(offset);
        foreach (var queue in queues.All) queue.CutPhysical(offset);
        var indexFrom = offset;
        index?.Cut(offset, log.StoreTimestampOf, out indexFrom);
        var (last, timestamp) = boundaries.LastBefore(offset);
        // Where the index had to forget more, the records in between are dispatched again; queues skip what they have.
        dispatcher.Seek(Math.Max(log.Min, Math.Min(offset, indexFrom)), indexFrom < offset ? -1 : last, timestamp, indexFrom);
    }

    /// <summary>Checks the entries on both sides of a coming cut, while the log still has their records.</summary>
    public void MendAround(long offset)
    {
        foreach (var queue in queues.All) mender.MendAround(queue, offset);
    }

    public void Clear()
    {
        queues.Clear();
        index?.Clear();
    }

    public void DeleteBeforeLog()
    {
        foreach (var queue in queues.All)
        {
            queue.CorrectMin(log.Min);
            queue.Files.DeleteBefore(queue.Min * QueueEntry.Bytes);
        }

        index?.DeleteBefore(log.Min);
    }

    public int DeleteExpiredQueues(Func<string, bool> isForgotten)
    {
        var deleted = 0;
        foreach (var queue in queues.All)
        {
            var key = queue.Key;
            // A message that was appended and not dispatched yet has a higher place already.
            if (queue.Max == 0 || queue.Min < queue.Max || log.NextOffsets.Next(key) > queue.Max || !isForgotten(queue.Topic)) continue;
            queues.Delete(queue);
            log.NextOffsets.Set(key, 0);
            StoreLog.QueueDeleted(logger, queue.Topic, queue.QueueId);
            deleted++;
        }

        return deleted;
    }

    /// <summary>Restores a topic whose deletion marker was cut: rebuilds the queues and their next offsets from the log.</summary>
    public void UndoDeletions(long offset)
    {
        var places = queues.All.Select(static q => (Queue: q.Key, q.Next)).ToList();
        queues.Clear();
        dispatcher.Seek(log.Min, -1, 0, dispatcher.Index.From);
        log.NextOffsets.Clear();
        var topics = new TopicNamesCache();
        var scanner = log.ScanFrom(log.Min);
        while (scanner.Next(offset, checkCrc: false, out var record) == ScanResult.Record)
        {
            var topic = topics.Get(record.Topic);
            log.NextOffsets.Observe(topic, record);
            LogMarker.Read(topic, record.Body, record.PhysicalOffset)?.Apply(log.NextOffsets);
        }

        // Queues whose messages are all gone from the log keep their place.
        foreach (var (queue, next) in places)
        {
            if (log.NextOffsets.Next(queue) == 0) log.NextOffsets.Set(queue, next);
        }
    }
}
