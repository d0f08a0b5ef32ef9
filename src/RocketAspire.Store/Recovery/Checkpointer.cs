using Microsoft.Extensions.Logging;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Index;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Moves the restart point: log, queues and index durable up to it, then the mark and Apache's checkpoint.</summary>
internal sealed class Checkpointer(
    GroupCommit commit, QueueTable queues, MessageIndex? index, Dispatcher dispatcher, RestartPoint point, TermsFile terms, ILogger logger)
{
    private bool _failed;

    // A checkpoint could not be written, so the next one is written even when nothing was dispatched since.
    private bool _isOwed;

    /// <summary>Held during a checkpoint, a cut and a deletion. Taken before any other lock.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The restart point: a start after a kill needs the log from here on.</summary>
    public long Safe => point.Mark?.Safe ?? 0;

    /// <summary>
    /// Writes a checkpoint, unless nothing was dispatched and the kind of mark is the same. Returns false when this one or an earlier one
    /// failed.
    /// </summary>
    /// <remarks>
    /// After a failed sync it never moves again: the kernel may have dropped what it could not write, so the old point is the last true
    /// one. A write that found no room has dropped nothing, and the next call repeats it.
    /// </remarks>
    public bool Run(bool clean, bool force = false)
    {
        lock (Gate)
        {
            var isForced = force || _isOwed;
            _isOwed = true;
            // Also without a checkpoint the queues' files must keep their ends, since retention goes on deleting the log.
            if (commit.Poison is not null || !TryWriteQueues() || _failed) return false;
            try
            {
                dispatcher.MendIndex();
                _isOwed = !TryWrite(clean, isForced);
                return !_isOwed;
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                _failed = e is not StorageFullException;
                StoreLog.CheckpointFailed(logger, Safe, e);
                return false;
            }
        }
    }

    /// <summary>Before a cut: the restart point must not lie beyond what will be left. The gate is held.</summary>
    public void LowerTo(long offset)
    {
        if (point.Mark is not { } last || last.Safe <= offset) return;
        // Counts of that point are not known; -1 lets the next start rebuild what it can't match.
        point.Save(
            last with
            {
                Sequence = last.Sequence + 1,
                IsClean = false,
                Safe = offset,
                LastRecord = -1,
                QueueEnds = -1,
                IndexFrom = Math.Min(last.IndexFrom, offset),
                IndexTotal = -1,
                IndexLastBegin = index?.BeginBefore(offset) ?? -1,
                TimesBefore = point.Times,
            },
            point.Times
        );
    }

    /// <summary>A full disk leaves the queues' newest entries in memory, and the restart point where it is until there is room.</summary>
    public bool TryWriteQueues()
    {
        try
        {
            lock (dispatcher.Gate) queues.WriteOut();
            return true;
        }
        catch (IOException e)
        {
            StoreLog.CheckpointFailed(logger, Safe, e);
            return false;
        }
    }

    /// <returns>False when a queue has kept its entries in memory, so that a later checkpoint can write them.</returns>
    private bool TryWrite(bool clean, bool force)
    {
        StoreMark mark;
        long timestamp;
        lock (dispatcher.Gate)
        {
            var safe = dispatcher.Position;
            if (!force && point.Mark is { } last && last.Safe == safe && last.IsClean == clean && last.QueueEnds >= 0) return true;
            // Only the few entries that were added since the first write remain.
            if (!TryWriteQueues()) return false;
            index?.WriteOut();
            timestamp = dispatcher.LastTimestamp;
            var (count, ends, begins) = queues.Totals();
            mark = new StoreMark((point.Mark?.Sequence ?? 0) + 1, clean, point.BootId, safe, dispatcher.LastRecord, count, ends, begins,
                Math.Min(safe, dispatcher.Index.BrokenAt), index?.EntryTotal ?? 0, index?.LastBegin ?? -1, default, point.Times);
        }

        if (commit.Flushed < mark.Safe && !commit.Flush()) throw new StorePoisonedException(commit.Poison);
        queues.Flush();
        index?.Flush();
        terms.Write();
        var times = new CheckpointTimes(
            Math.Max(timestamp, point.Times.Physical),
            Math.Max(timestamp, point.Times.Logical),
            Math.Max(index?.FullTimestamp ?? 0, point.Times.Index)
        );
        point.Save(mark with { Times = times }, times);
        return true;
    }
}
