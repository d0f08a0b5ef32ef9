using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;
using RocketAspire.Store.Recovery;

namespace RocketAspire.Store;

/// <summary>A log file that nothing is appended to any more.</summary>
/// <param name="EndOffset">One past its last byte: what to give to <see cref="MessageStore.DeleteBeforeAsync"/>.</param>
/// <param name="LastStored">
/// When its last message was stored, in Unix milliseconds. It may be as late as the next file's first message.
/// </param>
internal sealed record LogFile(long EndOffset, long LastStored);

/// <summary>
/// Finds the files that may be deleted, and the parts of the broker that still need them. The broker decides when to delete.
/// </summary>
/// <remarks>A file is as old as the store time of its last message, because its own time stamp changes when the folder is copied.</remarks>
internal sealed class StoreRetention
{
    private readonly CommitLog _log;
    private readonly QueueTable _queues;
    private readonly LogCutter _cutter;
    private readonly QueueMender _mender;
    private readonly IdleQueues _idle;

    // Replaced whole: readers take no lock.
    private volatile (string Who, Func<long> NeedsFrom)[] _bounds = [];

    internal StoreRetention(CommitLog log, QueueTable queues, LogCutter cutter, QueueMender mender)
    {
        _log = log;
        _queues = queues;
        _cutter = cutter;
        _mender = mender;
        _idle = new IdleQueues(log, queues);
    }

    /// <summary>
    /// Registers a part of the broker for which bytes of the log must stay: nothing from the answered physical offset on is deleted.
    /// <see cref="long.MaxValue"/>: nothing is needed now.
    /// </summary>
    /// <param name="who">The part's name, for the message that explains why files are kept.</param>
    /// <param name="needsFrom">Called from any thread before each deletion; quick, and doesn't throw.</param>
    public void AddBound(string who, Func<long> needsFrom)
    {
        lock (_log) _bounds = [.. _bounds, (who, needsFrom)];
    }

    /// <summary>
    /// The lowest offset that is still needed, and the name of the part that needs it; <see cref="long.MaxValue"/> and null without any.
    /// </summary>
    public (long Offset, string? Who) LowestNeeded()
    {
        var (lowest, by) = (long.MaxValue, (string?)null);
        foreach (var (who, needsFrom) in _bounds)
        {
            var from = needsFrom();
            if (from < lowest) (lowest, by) = (from, who);
        }

        return (lowest, by);
    }

    /// <summary>
    /// Deletes the queues of these topics that lead to no message of the log any more; answers how many. Should the topic come back, its
    /// queues begin at 0.
    /// </summary>
    public Task<int> DeleteExpiredQueuesAsync(Func<string, bool> isForgotten) => Task.Run(() => _cutter.DeleteExpiredQueues(isForgotten));

    /// <summary>
    /// Writes the ends of idle queues to the log, unless its last file has them. Only for the node that takes writes. False when the log
    /// refused them.
    /// </summary>
    public bool KeepQueueEnds() => _idle.Write();

    /// <summary>Whether the confirmed log from this physical offset on tells the ends of the queues that have no message there.</summary>
    public bool HasQueueEndsFrom(long physicalOffset) => _idle.AreConfirmedFrom(physicalOffset);

    /// <summary>The ends of the queues whose messages have all expired. A copy of the log may not tell them.</summary>
    public byte[] EndsOfExpiredQueues() => _idle.OfExpired();

    /// <summary>
    /// Continues queues where another node's <see cref="EndsOfExpiredQueues"/> says, unless they are further. Only for the node that takes
    /// writes. False when the log refused the ends.
    /// </summary>
    public bool ContinueQueuesAt(byte[] ends) => _idle.WriteCopied(ends);

    /// <summary>The oldest files, without the one that is written to.</summary>
    public IReadOnlyList<LogFile> OldestFiles(int most)
    {
        var found = new List<LogFile>();
        var scanner = new LogScanner(_log.Files, _log.MaxRecordSize);
        for (var end = _log.Min + _log.Files.FileSize; found.Count < most && end < _log.Max; end += _log.Files.FileSize)
        {
            // Times grow along the log: the next file's first message is as old as this one's last, or younger.
            scanner.Seek(end);
            if (!scanner.NextBehindDamage(_log.Max, out var next)) break;
            found.Add(new LogFile(end, next.StoreTimestamp));
        }

        return found;
    }

    /// <summary>The queue's first message that stays when the log before the physical offset is deleted.</summary>
    public long FirstKept(string topic, int queueId, long physicalOffset)
    {
        if (_queues.Find(topic, queueId) is not { } queue) return 0;
        _mender.MendAround(queue, physicalOffset);
        return queue.FirstAtOrAfter(physicalOffset);
    }

    /// <summary>Where the record of a queue's message begins; -1 when the queue doesn't hold it.</summary>
    public long PhysicalOffsetOf(string topic, int queueId, long queueOffset) =>
        _queues.Find(topic, queueId) is { } queue
        && _mender.ReadChecked(queue, queueOffset) is ({ IsBlank: false } or { IsGap: true }) and { } entry
            ? entry.PhysicalOffset
            : -1;
}
