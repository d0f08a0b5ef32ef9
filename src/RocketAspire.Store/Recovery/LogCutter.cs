using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <summary>Takes away the log's end, its beginning, or all of it, together with queues and index.</summary>
/// <remarks>
/// Locks in the store's one order: checkpoint, log, dispatcher, group commit. The restart point is lowered (and synced) before anything is
/// cut, so a crash in between leaves a log that recovery reads on from there.
/// </remarks>
internal sealed class LogCutter(
    CommitLog log, GroupCommit commit, Dispatcher dispatcher, Checkpointer checkpointer, DerivedCutter derived, TermsFile termsFile,
    ILogger logger)
{
    // The restart point at which a file behind it was deleted although the queues were not written; -1 for none.
    private long _madeRoomAt = -1;

    public void Truncate(long offset, Action<long> confirmAtMost) =>
        Change(() =>
        {
            var max = log.Max;
            if (offset < log.Min || offset > max)
                throw new ArgumentOutOfRangeException(nameof(offset), offset, $"The log holds {log.Min} to {max}.");
            if (commit.Poison is { } cause) throw new StorePoisonedException(cause);
            var firsts = FirstsBehind(offset, max, out var deletions);
            checkpointer.LowerTo(deletions ? log.Min : offset);
            confirmAtMost(offset);
            derived.CutTo(offset);
            log.Files.CutTo(offset);
            commit.SyncChange();
            if (deletions)
            {
                derived.UndoDeletions(offset);
            }
            else
            {
                foreach (var (queue, first) in firsts) log.NextOffsets.Set(queue, first);
            }
            termsFile.Terms.CutFrom(offset);
            log.SetEnd(offset);
            commit.SetFlushed(offset);
            StoreLog.Truncated(logger, max, offset);
        });

    public void Reset(long offset, IReadOnlyList<TermEntry> older, Action<long> confirmAt)
    {
        if (offset < 0 || offset % log.Files.FileSize != 0)
        {
            throw new ArgumentOutOfRangeException(
                nameof(offset),
                offset,
                $"A log begins at a multiple of its file size, {log.Files.FileSize}."
            );
        }
        Change(() =>
        {
            checkpointer.LowerTo(0);
            // The terms are written before the log is deleted. A start that still finds the old log ignores those that began within it.
            termsFile.Terms.CutFrom(0);
            foreach (var (term, start) in older)
            {
                if (start < offset) termsFile.Terms.Add(term, start);
            }

            termsFile.Write();
            derived.Clear();
            log.Files.Clear();
            log.Files.Ensure(offset);
            commit.SyncChange();
            log.NextOffsets.Clear();
            log.SetEnd(offset);
            commit.SetFlushed(offset);
            confirmAt(offset);
            dispatcher.Seek(offset, -1, 0, offset);
            StoreLog.Reset(logger, offset);
        });
    }

    public long DeleteBefore(long offset)
    {
        lock (checkpointer.Gate)
        {
            offset = Deletable(offset);
            lock (dispatcher.Gate)
            {
                termsFile.Write();
                offset = Math.Min(offset, Math.Min(dispatcher.Position, commit.Flushed));
                // The last file always stays.
                var first = Math.Min(offset - (offset % log.Files.FileSize), log.Files.EndOfFiles - log.Files.FileSize);
                if (first <= log.Min) return log.Min;
                derived.MendAround(first);
                log.Files.DeleteBefore(first);
                derived.DeleteBeforeLog();
            }

            checkpointer.Run(clean: false, force: true);
            return log.Min;
        }
    }

    public int DeleteExpiredQueues(Func<string, bool> isForgotten)
    {
        var deleted = 0;
        Change(() => deleted = derived.DeleteExpiredQueues(isForgotten));
        return deleted;
    }

    /// <summary>
    /// After the restart point, queue entries may be in memory only. If they can't be written, one log file may be deleted to make room for
    /// them, but no second one, because the queues may be on another disk.
    /// </summary>
    private long Deletable(long offset)
    {
        var (firstEnd, safe) = (log.Min + log.Files.FileSize, checkpointer.Safe);
        if (offset < firstEnd || offset <= safe) return offset;
        if (checkpointer.TryWriteQueues())
        {
            _madeRoomAt = -1;
            return offset;
        }

        if (safe >= firstEnd || _madeRoomAt == safe) return safe;
        _madeRoomAt = safe;
        return firstEnd;
    }

    private void Change(Action change)
    {
        lock (checkpointer.Gate)
        {
            lock (log.Gate)
            {
                lock (dispatcher.Gate)
                {
                    lock (commit.Gate) change();
                }
            }

            checkpointer.Run(clean: false, force: true);
        }

        // The dispatcher may have to process records again.
        dispatcher.Signal();
    }

    private Dictionary<QueueKey, long> FirstsBehind(long offset, long max, out bool deletions)
    {
        deletions = false;
        var firsts = new Dictionary<QueueKey, long>();
        var topics = new TopicNamesCache();
        var scanner = log.ScanFrom(offset);
        while (scanner.Next(max, checkCrc: false, out var record) == ScanResult.Record)
        {
            var topic = topics.Get(record.Topic);
            deletions |= topic == TopicNames.Deletion;
            if (QueueOffsets.IsQueued(record.SysFlag)) firsts.TryAdd(new QueueKey(topic, record.QueueId), record.QueueOffset);
        }

        if (scanner.Position != max) throw new ArgumentException($"{offset} is no record's boundary.", nameof(offset));
        return firsts;
    }
}
