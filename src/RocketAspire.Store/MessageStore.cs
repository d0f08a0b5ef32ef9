using System.Diagnostics;
using Microsoft.Extensions.Logging;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Index;
using RocketAspire.Store.Log;
using RocketAspire.Store.Queues;
using RocketAspire.Store.Recovery;

namespace RocketAspire.Store;

/// <summary>
/// The broker's log with its queues and index, in Apache RocketMQ's on-disk format. All members may be called from any thread.
/// </summary>
/// <remarks>
/// Positions in the log ("physical offsets") are in bytes and never reused; positions in a queue are in messages.
/// No reader goes beyond <see cref="ConfirmOffset"/>, except replication by <see cref="ReadRaw"/>.
/// </remarks>
internal sealed class MessageStore : IAsyncDisposable, IStoreListener
{
    private readonly StoreOptions _options;
    private readonly StoreFolder _folder;
    private readonly IDisposable _lock;
    private readonly CommitLog _log;
    private readonly GroupCommit _commit;
    private readonly QueueTable _queues;
    private readonly MessageIndex? _index;
    private readonly Dispatcher _dispatcher;
    private readonly RestartPoint _restartPoint;
    private readonly Checkpointer _checkpointer;
    private readonly LogBoundaries _boundaries;
    private readonly LogCutter _cutter;
    private readonly UndispatchedTail _tail;
    private readonly QueueReader _reader;
    private readonly ConfirmPoint _confirmed = new();
    private readonly TermsFile _termsFile;
    private readonly ILogger _logger;
    private LostPlaces _lostPlaces = LostPlaces.None;
    private ITimer? _timer;
    private int _closed;

    private MessageStore(
        StoreOptions options,
        IStorageDevice device,
        TimeProvider time,
        ILogger logger,
        StoreFolder folder,
        IDisposable folderLock
    )
    {
        _options = options;
        _folder = folder;
        _lock = folderLock;
        _logger = logger;
        _termsFile = new TermsFile(device, folder.Terms, Terms, logger);
        var files = new FileSeries(device, folder.CommitLog, options.CommitLogFileSizeBytes);
        _log = new CommitLog(files, options, time, Terms, new(), new Invariants(logger), this);
        _commit = new GroupCommit(_log, options, time, logger, this);
        _queues = new QueueTable(
            device,
            folder.ConsumeQueue,
            options.ConsumeQueueFileSizeBytes,
            options.MaxOpenQueueFiles ?? OpenFiles.OfProcess()
        );
        _index = options.IndexEnabled ? new MessageIndex(device, folder.Index, options, time) : null;
        _dispatcher = new Dispatcher(_log, _queues, _index, options, () => ConfirmOffset, this, logger);
        _restartPoint = new RestartPoint(new(device, folder.Checkpoint), new(device, folder.Mark), StoreFolder.CurrentBootId(options));
        _checkpointer = new Checkpointer(_commit, _queues, _index, _dispatcher, _restartPoint, _termsFile, logger);
        _tail = new UndispatchedTail(_log, _queues, _dispatcher);
        _boundaries = new LogBoundaries(_log, _queues);
        var mender = new QueueMender(_log, _dispatcher, logger);
        var derived = new DerivedCutter(_log, _queues, _index, _dispatcher, _boundaries, mender, logger);
        _cutter = new LogCutter(_log, _commit, _dispatcher, _checkpointer, derived, _termsFile, logger);
        Repair = new LogRepair(_log, _commit, _dispatcher);
        _reader = new QueueReader(_log, _queues, mender, Repair, () => ConfirmOffset, logger);
        Retention = new StoreRetention(_log, _queues, _cutter, mender);
        Deletion = new TopicDeletion(_log, _commit, _dispatcher, _checkpointer, time);
        Queries = new StoreQueries(_queues, _index, _reader);
    }

    /// <summary>A message has become readable. Raised on the dispatch thread; a handler must be quick and must not throw.</summary>
    public event Action<MessageArrival>? Arrived;

    /// <summary>The log has grown by an append or a copy. Raised on the writing thread; a handler may only signal.</summary>
    public event Action? Appended;

    /// <summary>
    /// <see cref="FlushedOffset"/> moved, or the log is poisoned. Called on the thread that synced, which may hold locks: only give a
    /// signal.
    /// </summary>
    public event Action? Flushed;

    /// <summary>The abort file was there: the last process was killed, or its machine stopped.</summary>
    public bool OpenedAfterUncleanStop { get; private set; }

    /// <summary>
    /// The last stop was unclean and the machine has rebooted since, or may have. Bytes that were not synced may be lost.
    /// </summary>
    public bool OpenedAfterMachineStop { get; private set; }

    public bool WasEmpty { get; private set; }

    /// <summary>Bytes that were durable at the last checkpoint and are missing now (a wiped or damaged disk); normally 0.</summary>
    public long LostBytes { get; private set; }

    /// <summary>First byte of the oldest file.</summary>
    public long MinPhysicalOffset => _log.Min;

    /// <summary>One past the last whole record.</summary>
    public long MaxPhysicalOffset => _log.Max;

    /// <summary>Everything before it is on the device.</summary>
    public long FlushedOffset => _commit.Flushed;

    /// <summary>A sync failed: nothing more is stored until a restart.</summary>
    public bool IsPoisoned => _commit.Poison is not null;

    /// <summary>How the last write to the log's files ended, of a message or of a leader's bytes.</summary>
    public AppendStatus LastWrite => _log.LastWrite;

    /// <summary>How far the log may be read.</summary>
    public long ConfirmOffset =>
        _options.Confirm == ConfirmMode.Manual ? Math.Min(_confirmed.Offset, _log.Max)
        : _options.Flush == FlushMode.Sync ? _commit.Flushed : _log.Max;

    /// <summary>Everything before it is in the queues, and was announced by <see cref="Arrived"/> or is about to be.</summary>
    public long DispatchedOffset => _dispatcher.Position;

    /// <summary>
    /// One past the last byte received by <see cref="AppendRaw"/>; beyond <see cref="MaxPhysicalOffset"/> lies part of a record.
    /// </summary>
    public long RawEndOffset => _log.RawEnd;

    public StoreQueries Queries { get; }

    public TermTable Terms { get; } = new();

    public StoreRetention Retention { get; }

    public TopicDeletion Deletion { get; }

    public LogRepair Repair { get; }

    /// <summary>Stops this node's writes when one of its checks fails.</summary>
    public Invariants Invariants => _log.Invariants;

    public IReadOnlyCollection<(string Topic, int QueueId)> Queues => Array.ConvertAll([.. _queues.All], static q => (q.Topic, q.QueueId));

    /// <summary>Opens the folder, recovers it, and dispatches what was missing.</summary>
    /// <exception cref="StoreLockedException">Another broker has it open.</exception>
    /// <exception cref="StoreException">It can't be used as it is; one line that says why.</exception>
    public static Task<MessageStore> OpenAsync(
        StoreOptions o,
        IStorageDevice device,
        TimeProvider time,
        ILoggerFactory lf,
        CancellationToken ct
    ) => Task.Run(() => Open(o, device, time, lf.CreateLogger("RocketAspire.Store")), ct);

    /// <summary>
    /// Gives the message its queue offset, physical offset and store time, and writes it: from then on a killed process doesn't lose it.
    /// Not yet durable: see <see cref="WaitFlushedAsync"/>.
    /// </summary>
    public AppendResult Append(MessageRecord m) => _log.Append(m);

    /// <summary>
    /// Appends a record to which <c>maxMessageSize</c> doesn't apply: a copy of a message that was accepted under an earlier limit, or a
    /// record of the broker's own.
    /// </summary>
    public AppendResult AppendAccepted(MessageRecord m) => _log.Append(new PendingAppend(m) { IsAccepted = true });

    /// <summary>Appends messages of one topic and queue side by side; all or none.</summary>
    public AppendResult AppendBatch(IReadOnlyList<MessageRecord> batch) => _log.Append(new PendingAppend(batch));

    /// <summary>
    /// Appends in this order and with as few writes as the files allow; when it returns, each one has its result. A failed write fails the
    /// messages that it held, and leaves the log as it was before them.
    /// </summary>
    public void AppendCombined(IReadOnlyList<PendingAppend> appends) => _log.Append(appends);

    /// <summary>Opens a term: a record of <see cref="TopicNames.TermMarker"/> whose body is the term, int32 big-endian.</summary>
    /// <remarks>Other records may follow it, which keep offsets that the start has found lost from being used again.</remarks>
    public AppendResult AppendTermMarker(int term)
    {
        var marker = _log.Append(LogMarker.OfTerm(term));
        if (marker.IsOk) new IdleQueues(_log, _queues).WriteLost(_lostPlaces);
        _lostPlaces = marker.IsOk ? LostPlaces.None : _lostPlaces;
        return marker;
    }

    /// <summary>
    /// From now on appends are answered with <see cref="AppendStatus.NotLeader"/>; when it returns none is under way.
    /// Copies by <see cref="AppendRaw"/> go on. For a log whose one writer is elected.
    /// </summary>
    public void CloseAppends() => _log.CloseAppends();

    /// <summary>
    /// Writes the term's marker and lets producers append behind it, in one step; copies are not possible until <see cref="CloseAppends"/>.
    /// Stays closed when the marker can't be written, or while damage hides where the queues end.
    /// </summary>
    /// <remarks>A term may be marked more than once.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The log has a later term already.</exception>
    public AppendResult OpenAppends(int term) =>
        _tail.TryComplete() ? _log.OpenAppends(term, LogMarker.OfTerm(term)) : AppendResult.Failed(AppendStatus.Damaged);

    /// <summary>
    /// True when everything before the offset is on the device, false after the timeout. Cancelling only stops the waiting.
    /// </summary>
    /// <exception cref="StorePoisonedException">A sync failed.</exception>
    public ValueTask<bool> WaitFlushedAsync(long endOffset, TimeSpan timeout, CancellationToken ct) =>
        _commit.WaitAsync(endOffset, timeout, ct);

    /// <summary>With <see cref="ConfirmMode.Manual"/>: everything before the offset may be read. Never goes back by this call.</summary>
    public void SetConfirmOffset(long physicalOffset)
    {
        if (_confirmed.Raise(physicalOffset)) _dispatcher.Signal();
    }

    /// <summary>
    /// Copies a master's bytes, split anywhere. Only whole records count in <see cref="MaxPhysicalOffset"/>; the first bytes of an empty
    /// store may begin at any file's start.
    /// </summary>
    /// <exception cref="ReplicaStreamException">They don't continue this log, or are damaged; nothing of them was written.</exception>
    /// <exception cref="StoreException">They could not be written.</exception>
    public void AppendRaw(long physicalOffset, ReadOnlySpan<byte> bytes) => _log.AppendRaw(physicalOffset, bytes);

    /// <summary>
    /// Reads the log's bytes up to <see cref="MaxPhysicalOffset"/>, not beyond the file's end; 0 when there is nothing (yet, or any more).
    /// </summary>
    public int ReadRaw(long physicalOffset, Span<byte> destination)
    {
        var left = _log.Max - physicalOffset;
        return left <= 0 || physicalOffset < _log.Min
            ? 0
            : _log.Files.Read(physicalOffset, destination.Length > left ? destination[..(int)left] : destination);
    }

    /// <summary>Completes when <see cref="MaxPhysicalOffset"/> lies beyond the offset.</summary>
    /// <remarks>The caller continues on the thread that wrote, because waking another one takes longer. It must not block there.</remarks>
    public ValueTask WaitForAppendAsync(long physicalOffset, CancellationToken ct) => _log.WaitForAppendAsync(physicalOffset, ct);

    /// <summary>
    /// Cuts everything from a record's boundary on out of log, queues, index, terms and checkpoint; durable when it completes.
    /// </summary>
    /// <exception cref="ArgumentException">No record's boundary, or not in the log.</exception>
    public Task TruncateAsync(long physicalOffset) => Task.Run(() => _cutter.Truncate(physicalOffset, _confirmed.Lower));

    /// <summary>
    /// Empties the store and restarts the log at a file's start. A replica uses it to follow a master that has deleted its oldest files.
    /// </summary>
    /// <param name="physicalOffset">A multiple of the files' size.</param>
    /// <param name="olderTerms">The terms that began before the offset, as the master reports them.</param>
    public Task ResetToAsync(long physicalOffset, IReadOnlyList<TermEntry>? olderTerms = null) =>
        Task.Run(() => _cutter.Reset(physicalOffset, olderTerms ?? [], _confirmed.Set));

    /// <summary>
    /// Deletes the log files that lie wholly before the offset (never the last one, nor what a bound protects: see
    /// <see cref="StoreRetention.AddBound"/>), with their queue and index entries; answers the new <see cref="MinPhysicalOffset"/>.
    /// </summary>
    public Task<long> DeleteBeforeAsync(long physicalOffset) =>
        Task.Run(() => _cutter.DeleteBefore(Math.Min(physicalOffset, Retention.LowestNeeded().Offset)));

    /// <summary>
    /// Enters the newest confirmed messages into queues and index now, so that the caller reads every message that was acknowledged before.
    /// Without it they appear a moment later. The caller holds no lock.
    /// </summary>
    /// <remarks>
    /// A test or script that sends and then queries so finds its message on a busy machine too, and no send waits for the queues. One call
    /// dispatches up to 4,096 records, and waits up to 1 s for a hanging disk. Apache's brokers give no such promise.
    /// </remarks>
    public void CatchUp() => _dispatcher.CatchUp();

    /// <summary>
    /// Reads a queue from an offset. The first matching message is returned whatever its size, further ones while both limits hold.
    /// </summary>
    public QueueReadResult ReadQueue(string topic, int queueId, long queueOffset, int maxMessages, int maxBytes, IQueueFilter? filter) =>
        _reader.Read(topic, queueId, queueOffset, maxMessages, maxBytes, filter);

    /// <summary>First readable message and one past the last; 0 and 0 for a queue that has none.</summary>
    public (long Min, long Max) QueueBounds(string topic, int queueId) =>
        _queues.Find(topic, queueId) is { } queue ? (queue.Min, queue.Max) : (0, 0);

    /// <summary>
    /// The offset that the next message of each queue gets in a new term; 0 for a queue that isn't listed. It follows from the log, so it
    /// also holds while the queues are still being filled.
    /// </summary>
    /// <param name="copiedEnds">What <see cref="StoreRetention.ContinueQueuesAt"/> will get in that term, if anything.</param>
    public Dictionary<(string Topic, int QueueId), long> NextQueueOffsets(byte[]? copiedEnds)
    {
        var next = new QueueOffsets();
        lock (_log.Gate)
        {
            foreach (var (queue, end) in _log.NextOffsets.All) next.Set(queue, end);
        }

        foreach (var (queue, end) in _lostPlaces.Ends.Concat(QueueEnds.Decode(copiedEnds))) next.AtLeast(queue, end);
        return next.All.ToDictionary(static one => (one.Queue.Topic, one.Queue.QueueId), static one => one.Next);
    }

    /// <summary>Store time of the queue's first message in Unix milliseconds; -1 when it has none.</summary>
    public long EarliestStoreTime(string topic, int queueId) => _reader.StoreTimeAt(topic, queueId, QueueBounds(topic, queueId).Min);

    /// <summary>Store time of a message in Unix milliseconds; -1 when it isn't there.</summary>
    public long StoreTimeAt(string topic, int queueId, long queueOffset) => _reader.StoreTimeAt(topic, queueId, queueOffset);

    /// <summary>
    /// Store time in Unix milliseconds of the last record that ends at or before a record's boundary; 0 when there is none.
    /// </summary>
    public long StoreTimeBefore(long physicalOffset) => _boundaries.LastBefore(physicalOffset).StoreTimestamp;

    /// <summary>The record that begins at the offset; null when none does, or it isn't confirmed or is damaged.</summary>
    public MessageRecord? ReadRecord(long physicalOffset) => _reader.ReadRecord(physicalOffset);

    /// <summary>Syncs everything, writes the checkpoint, and takes the abort file away when all went well.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _closed, 1) != 0) return;
        if (_timer is not null) await _timer.DisposeAsync();
        await Task.Run(Close);
    }

    private static MessageStore Open(StoreOptions options, IStorageDevice device, TimeProvider time, ILogger logger)
    {
        var started = Stopwatch.GetTimestamp();
        var folder = new StoreFolder(options, device);
        folder.Create();
        var folderLock = device.TryLock(folder.Lock) ?? throw new StoreLockedException(folder.Root);
        MessageStore? store = null;
        try
        {
            store = new MessageStore(options, device, time, logger, folder, folderLock);
            store.Recover(device);
            store.Start(time);
            var lastStop =
                store.OpenedAfterMachineStop ? "with the machine"
                : store.OpenedAfterUncleanStop ? "killed"
                : "orderly";
            StoreLog.Opened(
                logger,
                folder.Root,
                store.MinPhysicalOffset,
                store.MaxPhysicalOffset,
                store._queues.Count,
                (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds,
                lastStop
            );
            return store;
        }
        catch (Exception e)
        {
            store?.CloseFiles();
            folderLock.Dispose();
            if (e is UnauthorizedAccessException) throw new StoreException(e.Message, e);
            throw;
        }
    }

    private void Recover(IStorageDevice device)
    {
        var log = new LogRecovery(device, _log, Terms, _options, _logger);
        var derived = new DerivedRecovery(_log, _queues, _index, _dispatcher, _tail, _termsFile, _logger);
        var found = new StoreRecovery(_folder, _restartPoint, _log, _commit, log, derived, _checkpointer).Run(_confirmed.Set);
        OpenedAfterUncleanStop = found.Unclean;
        OpenedAfterMachineStop = found.MachineStop;
        WasEmpty = found.WasEmpty;
        LostBytes = found.LostBytes;
        _lostPlaces = found.Lost;
    }

    private void Start(TimeProvider time)
    {
        _commit.Start();
        _dispatcher.Start();
        var interval = TimeSpan.FromMilliseconds(_options.CheckpointIntervalMs);
        _timer = time.CreateTimer(static store => ((MessageStore)store!)._checkpointer.Run(clean: false), this, interval, interval);
    }

    void IStoreListener.OnAppended()
    {
        // SYNC_FLUSH: visibility follows the sync, so it is asked for also when the sender doesn't wait (WAIT=false).
        var isSync = _options.Flush == FlushMode.Sync;
        if (isSync) _commit.Request();
        else _commit.RequestInTime();
        if (!isSync && _options.Confirm == ConfirmMode.WhenStored) _dispatcher.Signal();
        Appended?.Invoke();
    }

    void IStoreListener.OnLogBroken(Exception cause) => _commit.Fail(cause);

    void IStoreListener.OnArrived(MessageArrival arrival) => Arrived?.Invoke(arrival);

    void IStoreListener.OnFlushed()
    {
        if (_options.Confirm == ConfirmMode.WhenStored) _dispatcher.Signal();
        Flushed?.Invoke();
    }

    private void Close()
    {
        _log.Refuse(AppendStatus.Closed);
        var flushed = _commit.Flush();
        _dispatcher.Dispose();
        var clean = false;
        try
        {
            if (flushed) _dispatcher.Drain();
            clean = flushed && _checkpointer.Run(clean: true, force: true);
        }
        catch (IOException e)
        {
            StoreLog.DispatchStalled(_logger, _dispatcher.Position, 0, e);
        }

        _commit.Dispose();
        CloseFiles();
        try
        {
            if (clean) _folder.DeleteAbort();
        }
        finally
        {
            _lock.Dispose();
        }
    }

    private void CloseFiles()
    {
        _log.Files.Dispose();
        _queues.Dispose();
        _index?.Dispose();
    }
}
