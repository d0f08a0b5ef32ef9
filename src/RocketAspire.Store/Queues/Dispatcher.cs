using Microsoft.Extensions.Logging;
using RocketAspire.Platform;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Index;
using RocketAspire.Store.Log;

namespace RocketAspire.Store.Queues;

/// <summary>Follows the log up to the confirm offset: writes queue entries and the index, then announces the messages.</summary>
/// <remarks>One thread takes what is there in batches and announces it. A reader that can't wait for it takes a batch itself.</remarks>
internal sealed class Dispatcher : IDisposable
{
    private const int BatchRecords = 4096;
    private const int RetryMs = 1000;

    /// <summary>
    /// From this many records in a batch on, many senders are active, and waking this thread for each write would cost more than
    /// dispatching.
    /// </summary>
    private const int ManyRecords = 8;

    private const int PauseMs = 1;

    /// <summary>Consumers that wait for the next message do so at the master, so a busy slave or follower takes larger batches.</summary>
    private const int ReplicaPauseMs = 10;

    /// <summary>The gate is held this long only while the disk hangs. A reader then gets what the queues have.</summary>
    private const int ReaderTimeoutMs = 1000;

    private readonly CommitLog _log;
    private readonly QueueTable _queues;
    private readonly StoreOptions _options;
    private readonly Func<long> _confirm;
    private readonly IStoreListener? _listener;
    private readonly ILogger _logger;
    private readonly LogScanner _scanner;
    private readonly TopicNamesCache _topics = new();
    private readonly HashSet<ConsumeQueue> _touched = [];
    private readonly HashSet<QueueKey> _endInDamage = [];
    private readonly HashSet<long> _misplaced = [];

    // Where the last record of each queue began when the start first met it. Asking the queue costs a read.
    private readonly Dictionary<ConsumeQueue, long> _lastAtStart = [];
    private readonly Signal _signal = new();
    private readonly Thread _thread;
    private MessageArrival[] _arrivals = new MessageArrival[64];
    private MessageArrival[] _announcing = new MessageArrival[64];
    private int _arrivalCount;
    private int _found;
    private long _position;
    private long _scanned;
    private long _reportedBroken = -1;
    private bool _hasRestartPoint;
    private volatile bool _isStarted;
    private volatile bool _stopping;

    // Completed when the position moves. Guarded by the gate.
    private TaskCompletionSource? _moved;

    public Dispatcher(
        CommitLog log, QueueTable queues, MessageIndex? index, StoreOptions options, Func<long> confirm, IStoreListener? listener,
        ILogger logger)
    {
        _log = log;
        _queues = queues;
        Index = new IndexFeed(log, index, logger);
        _options = options;
        _confirm = confirm;
        _listener = listener;
        _logger = logger;
        _scanner = new LogScanner(log.Files, log.MaxRecordSize);
        _thread = new Thread(Run, 256 * 1024) { IsBackground = true, Name = "store-dispatch" };
    }

    /// <summary>Held while queues and index change.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Everything before it is in queues and index.</summary>
    public long Position => Volatile.Read(ref _position);

    /// <summary>Where the last record before <see cref="Position"/> begins; -1 when not known. Under the gate.</summary>
    public long LastRecord { get; private set; } = -1;

    /// <summary>Store time of that record. Under the gate.</summary>
    public long LastTimestamp { get; private set; }

    /// <summary>How far the index is. Under the gate.</summary>
    public IndexFeed Index { get; }

    /// <summary>The unreadable record at which the queues wait; null when they don't.</summary>
    public long? BlockedAt => Volatile.Read(ref _reportedBroken) is var broken && broken == Position ? broken : null;

    /// <summary>After <see cref="Recover"/>: the queues whose last record in the log has a damaged offset.</summary>
    public IReadOnlyCollection<QueueKey> QueuesThatEndInDamage => _endInDamage;

    public void Signal() => _signal.Set();

    /// <summary>Dispatches what a start finds in the log.</summary>
    /// <param name="hasRestartPoint">Whether the next start could dispatch these records again. If so, entries may stay in memory.</param>
    /// <param name="misplaced">Where records begin whose offset 0 is known to be wrong. They don't make a queue begin anew.</param>
    public void Recover(bool hasRestartPoint, IEnumerable<long> misplaced)
    {
        _hasRestartPoint = hasRestartPoint;
        _misplaced.UnionWith(misplaced);
        Drain();
        _lastAtStart.Clear();
    }

    /// <summary>Starts the thread. A restart point exists from now on.</summary>
    public void Start()
    {
        _hasRestartPoint = _isStarted = true;
        _thread.Start();
    }

    /// <summary>Sets where to go on, with the gate held, or before other threads start.</summary>
    public void Seek(long position, long lastRecord, long lastTimestamp, long indexFrom)
    {
        _touched.Clear();
        _arrivalCount = 0;
        _scanner.Seek(position);
        _scanned = position;
        LastRecord = lastRecord;
        LastTimestamp = lastTimestamp;
        Index.Seek(indexFrom);
        Volatile.Write(ref _position, position);
    }

    /// <summary>
    /// Dispatches everything that is confirmed. Runs on the dispatch thread, or on another one while that thread isn't running.
    /// </summary>
    public void Drain()
    {
        while (true)
        {
            int count;
            bool moved;
            lock (Gate)
            {
                moved = Step();
                (_arrivals, _announcing) = (_announcing, _arrivals);
                count = _arrivalCount;
                _arrivalCount = 0;
            }

            // Outside the gate: an observer may read.
            for (var i = 0; i < count; i++) Announce(_announcing[i]);
            if (!moved) return;
        }
    }

    /// <inheritdoc cref="MessageStore.CatchUp"/>
    public void CatchUp()
    {
        var confirmed = _confirm();
        if (Position >= confirmed || !Gate.TryEnter(ReaderTimeoutMs)) return;
        try
        {
            // A reader dispatches one batch, and no further one until that is announced, so that readers never work off a backlog.
            if (!_stopping && _position < confirmed && _arrivalCount < BatchRecords) Step();
        }
        catch (IOException)
        {
            // The dispatcher's thread meets the same error, reports it and tries again at its own pace.
            return;
        }
        finally
        {
            Gate.Exit();
        }

        _signal.Set();
    }

    /// <summary>Indexes the records that were skipped while the disk was full. Dispatching continues between its batches.</summary>
    public void MendIndex()
    {
        for (var goesOn = true; goesOn && !_stopping;)
        {
            lock (Gate) goesOn = Index.Mend(_scanned);
        }
    }

    public QueueEntry EntryOf(string topic, MessageRecordView record) =>
        new(record.PhysicalOffset, record.TotalSize, TagsCodes.Of(topic, record, _options));

    /// <summary>Completes when everything before the position is in queues and index.</summary>
    public async ValueTask WaitPassedAsync(long position, CancellationToken ct)
    {
        while (true)
        {
            Task moved;
            lock (Gate)
            {
                if (_position >= position) return;
                moved = (_moved ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await moved.WaitAsync(ct);
        }
    }

    public void Dispose()
    {
        _stopping = true;
        _signal.Set();
        if (_thread.IsAlive) _thread.Join();
    }

    private void Run()
    {
        var waitMs = Timeout.Infinite;
        while (!_stopping)
        {
            _signal.Wait(waitMs);
            waitMs = Timeout.Infinite;
            try
            {
                _found = 0;
                Drain();
                if (_found >= ManyRecords) SystemProcesses.Current.Sleep(_log.IsCopying ? ReplicaPauseMs : PauseMs);
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                if (_stopping) return;
                StoreLog.DispatchStalled(_logger, Position, RetryMs, e);
                waitMs = RetryMs;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // Without this thread no acknowledged message would reach its queue.
                _log.Invariants.Break($"the queues can't follow the log at {Position}: {e.GetType().Name}: {e.Message}", e);
                return;
            }
        }
    }

    /// <summary>One batch. After an error the next call goes on where this one stopped: entries stay pending in their queues.</summary>
    /// <returns>Whether the position moved.</returns>
    private bool Step()
    {
        if (_touched.Count == 0) Scan();
        // Without a restart point, recovery learns from the queues' files how far dispatching came, so every queue is written now.
        foreach (var queue in _touched)
        {
            if (!queue.IsGone) queue.Publish(write: !_hasRestartPoint, despiteFullDisk: _hasRestartPoint && !_isStarted);
        }

        _touched.Clear();
        if (_position == _scanned) return false;
        Volatile.Write(ref _position, _scanned);
        _moved?.SetResult();
        _moved = null;
        return true;
    }

    private void Scan()
    {
        var limit = _confirm();
        for (var i = 0; i < BatchRecords; i++)
        {
            var result = _scanner.Next(limit, checkCrc: false, out var record);
            // Past a blank record the position moves without a record.
            _scanned = _scanner.Position;
            if (result == ScanResult.Broken)
            {
                // A DLedger node gets the record from its group, and then goes on here.
                if (_options.Confirm != ConfirmMode.Manual && _scanner.TrySkipDamage(limit))
                {
                    StoreLog.DamageSkipped(_logger, _scanned, _scanner.Position);
                    continue;
                }

                if (_reportedBroken != _scanned) StoreLog.DispatchBroken(_logger, _scanned, limit);
                Volatile.Write(ref _reportedBroken, _scanned);
                _scanner.Seek(_scanned);
            }

            if (result != ScanResult.Record) return;
            var at = _scanner.LastRecord;
            var timestamp = record.StoreTimestamp;
            try
            {
                Take(record);
            }
            catch (IOException)
            {
                // A folder can't be created or deleted. The next step retries this record.
                _scanner.Seek(at);
                _scanned = at;
                throw;
            }

            _found++;
            LastRecord = at;
            LastTimestamp = timestamp;
        }
    }

    private void Take(MessageRecordView record)
    {
        var topic = _topics.Get(record.Topic);
        var deleted = LogMarker.Read(topic, record.Body, record.PhysicalOffset)?.DeletedTopic;
        // The damaged marker may name the wrong topic. If the deleted topic is created again, its queues restart at offset 0.
        if (deleted is not null && _options.Confirm != ConfirmMode.Manual && !record.HasGoodCrc) return;
        if (!QueueTable.CanName(deleted ?? topic))
        {
            StoreLog.TopicUnusable(_logger, record.PhysicalOffset, deleted ?? topic);
            return;
        }

        if (deleted is not null)
        {
            _queues.Delete(deleted);
            // This also drops the topic's entries that are not written yet.
            _touched.RemoveWhere(one => one.Topic == deleted);
            _endInDamage.RemoveWhere(one => one.Topic == deleted);
            return;
        }

        if (QueueOffsets.IsQueued(record.SysFlag) && QueueOf(topic, record) is { } queue)
        {
            var entry = EntryOf(topic, record);
            if (queue.Put(record.QueueOffset, entry))
            {
                _touched.Add(queue);
                if (_arrivalCount == _arrivals.Length) Array.Resize(ref _arrivals, _arrivalCount * 2);
                _arrivals[_arrivalCount++] = new MessageArrival(
                    topic,
                    record.QueueId,
                    record.QueueOffset,
                    entry.TagsCode,
                    record.StoreTimestamp,
                    record.QueueOffset + 1,
                    entry.Size
                );
            }
        }

        if (_options.IndexEnabled) Index.Take(topic, record);
    }

    /// <summary>Null when the queue has the record already, or when its place there is damaged.</summary>
    private ConsumeQueue? QueueOf(string topic, MessageRecordView record)
    {
        var queue = _queues.GetOrCreate(topic, record.QueueId);
        if (_isStarted && record.QueueOffset == queue.Next) return queue;
        if (LastPhysicalOf(queue) >= record.PhysicalOffset) return null;
        if (_endInDamage.Count > 0) _endInDamage.Remove(new QueueKey(topic, record.QueueId));
        if (record.QueueOffset == queue.Next) return queue;
        var isOwn = _log.IsOwn(record.PhysicalOffset);
        if (isOwn && PlaceCheck.Contradiction(queue, record) is { } reason)
        {
            _log.Invariants.Break(reason);
            return null;
        }

        // Only records that were read from a disk, this node's or another's, can have a damaged offset.
        var placing = isOwn ? Placing.Right : new PlaceCheck(_log).Judge(queue, record);
        if (placing == Placing.BeginsAnew && _misplaced.Remove(record.PhysicalOffset)) placing = Placing.Damaged;
        switch (placing)
        {
            case Placing.Damaged:
                StoreLog.RecordMisplaced(_logger, record.PhysicalOffset, topic, record.QueueId, record.QueueOffset);
                if (!_isStarted) _endInDamage.Add(new QueueKey(topic, record.QueueId));
                return null;
            case Placing.BeginsAnew:
                _queues.Delete(queue);
                _touched.Remove(queue);
                return _queues.GetOrCreate(topic, record.QueueId);
            default:
                if (queue.Next > 0 && record.QueueOffset > queue.Next)
                    StoreLog.MessagesMissing(_logger, queue.Next, record.QueueOffset - 1, topic, record.QueueId);
                return queue;
        }
    }

    private long LastPhysicalOf(ConsumeQueue queue)
    {
        if (_isStarted) return queue.LastPhysical();
        return _lastAtStart.TryGetValue(queue, out var last) ? last : _lastAtStart[queue] = queue.LastPhysical();
    }

    private void Announce(MessageArrival arrival)
    {
        try
        {
            _listener?.OnArrived(arrival);
        }
        catch (Exception e)
        {
            // A failing subscriber must not stop dispatching.
            StoreLog.ObserverFailed(_logger, e);
        }
    }
}
