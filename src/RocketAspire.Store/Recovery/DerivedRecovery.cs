using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Index;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;

namespace RocketAspire.Store.Recovery;

/// <param name="DispatchFrom">Queues hold all records before it.</param>
/// <param name="IndexFrom">The index holds all records before it.</param>
/// <param name="Confirmed">With <see cref="ConfirmMode.Manual"/>: what was confirmed for certain.</param>
internal sealed record RecoveredViews(long DispatchFrom, long IndexFrom, long Confirmed);

/// <summary>Brings queues and index back to the restart point; the dispatcher then follows the log from there.</summary>
/// <remarks>What doesn't match the mark's counts is written anew from the log; queues that are whole keep what they have.</remarks>
internal sealed class DerivedRecovery(
    CommitLog log, QueueTable queues, MessageIndex? index, Dispatcher dispatcher, UndispatchedTail tail, TermsFile termsFile,
    ILogger logger)
{
    private readonly QueueMender _mender = new(log, dispatcher, logger);
    private readonly Dictionary<QueueKey, long> _formerEnds = [];
    private readonly DoubtfulPlaces _doubtful = new(log, logger);

    public LostPlaces Run(RecoveredLog recovered, bool unclean, bool machineStop, CheckpointTimes times, Action<long> confirm)
    {
        var views = Open(recovered, unclean, machineStop, times);
        var boundaries = new LogBoundaries(log, queues);
        confirm(views.Confirmed);
        // Queues and index may say where they end, but not where the next record begins.
        var from = boundaries.AtOrBefore(Math.Max(log.Min, Math.Min(views.DispatchFrom, views.IndexFrom)));
        var (last, timestamp) = boundaries.LastBefore(from);
        dispatcher.Seek(from, last, timestamp, views.IndexFrom);
        var hasRestartPoint = recovered.Mark is { QueueEnds: >= 0 } && views.DispatchFrom >= recovered.ScannedFrom;
        dispatcher.Recover(hasRestartPoint, _doubtful.FalseFirsts);
        return Complete(recovered);
    }

    private RecoveredViews Open(RecoveredLog recovered, bool unclean, bool machineStop, CheckpointTimes times)
    {
        if (log.Files.IsEmpty)
        {
            queues.Clear();
            index?.Open();
            index?.Clear();
            return new RecoveredViews(0, 0, 0);
        }

        var mark = recovered.Mark;
        var cut = mark is not null || !unclean ? recovered.End : recovered.ScannedFrom;
        if (mark is not null) cut = Math.Min(mark.Safe, recovered.End);
        // The system keeps what a killed process wrote. Only a power loss can leave stale entries after a queue's end.
        if (IsTailLost(recovered)) OpenKeepingEnds(recovered.End + recovered.LostBytes, cut, machineStop);
        else queues.Open(cut, cutAlways: machineStop);
        _doubtful.Read(Math.Max(cut, log.Min), queues, mark, machineStop);
        var from = QueuesFrom(recovered, cut);
        var confirmed = Math.Min(cut, recovered.End);
        var indexFrom = index is null ? recovered.End : IndexFrom(recovered, unclean, machineStop, times, cut);
        return new RecoveredViews(from, indexFrom, Math.Max(confirmed, log.Min));
    }

    /// <summary>
    /// Sets the next queue offsets from the queues' ends and the undispatched records, and the terms from their file and the scan.
    /// </summary>
    private LostPlaces Complete(RecoveredLog recovered)
    {
        // The scan believes each record's offset, and the dispatcher has checked them.
        log.NextOffsets.Clear();
        foreach (var queue in queues.All) log.NextOffsets.AtLeast(queue.Key, queue.Next);

        // A consumer may have read the damaged message, so its place stays used.
        foreach (var key in dispatcher.QueuesThatEndInDamage)
            log.NextOffsets.AtLeast(key, (queues.Find(key.Topic, key.QueueId)?.Next ?? 0) + 1);
        new IdleQueues(log, queues).Restore(_mender.ReadChecked);
        var deleted = tail.Follow(dispatcher.Position, log.NextOffsets);
        foreach (var (key, end) in _formerEnds.Where(former => !deleted.Contains(former.Key.Topic)))
        {
            // An end far beyond the rebuilt one is that of another log, and the next start would take the gap for damage.
            var rebuilt = log.NextOffsets.Next(key);
            if (rebuilt == 0 || end - rebuilt <= PlaceCheck.SmallGap) log.NextOffsets.AtLeast(key, end);
        }

        AddTerms(recovered, termsFile.Terms, termsFile);
        var ahead = _formerEnds.Keys.Union(dispatcher.QueuesThatEndInDamage).Union(_doubtful.Skip(log.NextOffsets))
            .Select(key => (Queue: key, Next: log.NextOffsets.Next(key)))
            .Where(end => end.Next > (queues.Find(end.Queue.Topic, end.Queue.QueueId)?.Next ?? 0));
        return new LostPlaces(IsTailLost(recovered) ? recovered.End + recovered.LostBytes : 0, [.. ahead]);
    }

    private static bool IsTailLost(RecoveredLog recovered) => recovered.LostBytes is > 0 and <= LostPlaces.MostBytes;

    private void OpenKeepingEnds(long formerLogEnd, long cut, bool machineStop)
    {
        queues.Open(formerLogEnd, cutAlways: machineStop);
        foreach (var queue in queues.All)
        {
            var end = queue.Next;
            _mender.MendAround(queue, cut, cut);
            queue.CutPhysical(cut);
            if (queue.Next < end) _formerEnds[queue.Key] = end;
        }
    }

    private long QueuesFrom(RecoveredLog recovered, long cut)
    {
        // The totals are unknown after a cut. Each queue's own start and end count then, as without a mark.
        if (recovered.Mark is { QueueEnds: >= 0 } mark && mark.Safe <= recovered.End)
        {
            foreach (var queue in queues.All) queue.CorrectMin(log.Min);
            var (count, ends, begins) = queues.Totals();
            if (count != mark.QueueCount || ends != mark.QueueEnds) return RebuildQueues();
            // Retention also deletes files when a full disk keeps the restart point from noting the new starts.
            return begins == mark.QueueBegins || (begins > mark.QueueBegins && QueuesBeginWithLog(cut)) ? cut : RebuildQueues();
        }

        if (queues.All.Any(queue => EndsAtDamage(queue, cut))) return RebuildQueues();
        foreach (var queue in queues.All)
        {
            _mender.MendAround(queue, log.Min, cut);
            queue.CorrectMin(log.Min);
        }

        if (recovered.Mark is not null) return cut;
        long last = -1;
        long end = -1;
        foreach (var queue in queues.All)
        {
            if (queue.Last() is not { } entry || entry.PhysicalOffset < last) continue;
            last = entry.PhysicalOffset;
            end = last + entry.Size;
        }

        if (end <= log.Min) return log.Min;
        if (end <= cut && EndOf(last) == end) return end;
        // The queues were built from another log.
        return RebuildQueues();
    }

    /// <summary>Whether no message of the log precedes the start of its queue. It reads the log, but writes nothing.</summary>
    private bool QueuesBeginWithLog(long end)
    {
        var topics = new TopicNamesCache();
        var scanner = log.ScanFrom(log.Min);
        while (scanner.Next(end, checkCrc: false, out var record) == ScanResult.Record)
        {
            if (QueueOffsets.IsQueued(record.SysFlag) && record.QueueOffset < queues.Find(topics.Get(record.Topic), record.QueueId)?.Min)
                return false;
        }

        return scanner.Position >= end;
    }

    /// <summary>A sound entry is removed only because it leads to a record at the cut or beyond it.</summary>
    private bool EndsAtDamage(ConsumeQueue queue, long cut) =>
        queue.RemovedAtLoad is { } removed
        && (removed.PhysicalOffset < cut || _mender.FromRecord(queue, queue.Loaded, removed) is null);

    private long RebuildQueues()
    {
        StoreLog.QueuesRebuilt(logger, log.Min);
        // Queues whose messages are all gone from the log keep their place.
        foreach (var queue in queues.All) _formerEnds.TryAdd(queue.Key, queue.Next);
        queues.Clear();
        return log.Min;
    }

    private long IndexFrom(RecoveredLog recovered, bool unclean, bool machineStop, CheckpointTimes times, long cut)
    {
        index!.Open();
        if (recovered.Mark is not { } mark) return ForeignIndexFrom(unclean, times, recovered.End);
        var wanted = Math.Min(mark.IndexFrom, cut);
        if (machineStop)
        {
            // Only its older, full files are known to be durable.
            index.DropFrom(mark.IndexLastBegin);
            if (mark.IndexLastBegin >= 0) wanted = Math.Clamp(mark.IndexLastBegin, log.Min, wanted);
        }

        if (!index.Cut(wanted, log.StoreTimestampOf, out var forgottenFrom)) return Rebuilt(Math.Max(log.Min, forgottenFrom));
        if (machineStop || mark.IndexTotal < 0 || mark.IndexTotal == index.EntryTotal) return wanted;
        index.Clear();
        return Rebuilt(log.Min);
    }

    /// <summary>
    /// Without a mark: Apache drops index files newer than its checkpoint after an unclean stop; so do we, and index their records again.
    /// </summary>
    private long ForeignIndexFrom(bool unclean, CheckpointTimes times, long end)
    {
        index!.Cut(end, log.StoreTimestampOf, out _);
        if (unclean) index.DropNewerThan(times.Index);
        var last = index.EndPhysical;
        if (last < log.Min) return log.Min;
        // The last record is entered anew: a file that is full, or was dropped, may have only some of its keys.
        if (EndOf(last) >= 0 && index.Cut(last, log.StoreTimestampOf, out last)) return last;
        if (EndOf(last) >= 0) return Rebuilt(Math.Max(log.Min, last));
        index.Clear();
        return Rebuilt(log.Min);
    }

    private long Rebuilt(long from)
    {
        StoreLog.IndexRebuilt(logger, from);
        return from;
    }

    /// <summary>Where the record that begins at the offset ends; -1 when none does.</summary>
    private long EndOf(long physicalOffset)
    {
        var scanner = log.ScanFrom(physicalOffset);
        return scanner.Next(log.Max, checkCrc: false, out _) == ScanResult.Record && scanner.LastRecord == physicalOffset
            ? scanner.Position
            : -1;
    }

    private void AddTerms(RecoveredLog recovered, TermTable terms, TermsFile file)
    {
        if (log.Files.IsEmpty) return;
        var written = file.Read(out var isWhole);
        // The file was durable before the mark was.
        var isComplete = isWhole && recovered.Mark is not null;
        var before = isComplete ? recovered.ScannedFrom : log.Min;
        var found = written.Where(term => term.StartOffset < before).ToList();
        if (!isComplete)
        {
            var noted = written.Where(term => term.StartOffset >= log.Min && term.StartOffset < log.Max).ToList();
            var marked = OfMarkers(queues.Find(TopicNames.TermMarker, 0));
            found.AddRange(marked is not null && noted.TrueForAll(marked.Contains) ? marked : OfLog(noted));
        }

        // The scan has already added the terms after the restart point. The older ones are sorted in before them.
        found.AddRange(terms.Entries);
        terms.CutFrom(0);
        found.Sort(static (a, b) => a.StartOffset.CompareTo(b.StartOffset));
        if (file.Damage is { } damage && log.Min > 0 && (found.Count == 0 || found[0].StartOffset > log.Min))
        {
            // The first term's marker was deleted with an old file, so the node would report a wrong history to its group.
            throw new StoreException(
                $"the terms of the log's beginning are lost: {damage}; put a copy in its place, or delete it and its .bak if no other "
                    + "node has this log");
        }

        foreach (var (term, start) in found) terms.Add(term, start);
    }

    /// <summary>Reads the terms through the markers' queue; null when an entry doesn't point to its marker.</summary>
    private List<TermEntry>? OfMarkers(ConsumeQueue? markers)
    {
        var found = new List<TermEntry>();
        var scanner = new LogScanner(log.Files, log.MaxRecordSize);
        for (var i = markers?.Min ?? 0; i < (markers?.Max ?? 0); i++)
        {
            if (markers!.ReadOne(i) is not { IsValid: true, IsBlank: false } entry) return null;
            scanner.Seek(entry.PhysicalOffset);
            if (
                scanner.Next(log.Max, checkCrc: true, out var record) != ScanResult.Record
                || scanner.LastRecord != entry.PhysicalOffset
                || !markers.Owns(i, record)
                || record.Body.Length < 4
            )
            {
                return null;
            }
            found.Add(new TermEntry(BinaryPrimitives.ReadInt32BigEndian(record.Body), entry.PhysicalOffset));
        }

        return found;
    }

    /// <summary>Reads the terms by scanning the whole log.</summary>
    /// <param name="noted">Terms of a file that may be outdated. They count where damage hides what the log says.</param>
    private List<TermEntry> OfLog(List<TermEntry> noted)
    {
        var found = new List<TermEntry>();
        var scanner = log.ScanFrom(log.Min);
        while (scanner.Next(log.Max, checkCrc: true, out var record) is var result and not ScanResult.End)
        {
            if (result == ScanResult.Record)
            {
                if (TermMarker.Read(record) is { } term) found.Add(new TermEntry(term, record.PhysicalOffset));
                continue;
            }

            var damage = scanner.Position;
            var end = scanner.TrySkipDamage(log.Max) ? scanner.Position : log.Max;
            found.AddRange(noted.Where(term => term.StartOffset >= damage && term.StartOffset < end));
            if (end == log.Max) break;
        }

        return found;
    }
}
