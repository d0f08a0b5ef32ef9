using Microsoft.Extensions.Logging;
using RocketAspire.Store.Devices;

namespace RocketAspire.Store.Log;

/// <summary>Makes the log durable. One thread syncs everything appended so far, then wakes all waiters at once.</summary>
/// <remarks>
/// With SYNC_FLUSH the thread runs whenever something was appended, so a single writer waits for one fdatasync, and many
/// writers share the next one. With ASYNC_FLUSH it runs every flush interval while the log grows. After a failed sync nothing is
/// tried again: the kernel may have dropped the pages and would report the next sync as good.
/// </remarks>
internal sealed class GroupCommit : IDisposable
{
    private readonly CommitLog _log;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly IStoreListener _listener;
    private readonly int _intervalMs;
    private readonly ZeroedRoom? _room;
    private readonly Signal _signal = new();

    // With ASYNC_FLUSH the next interval begins only after this signal, so that the thread sleeps while the log is idle.
    private readonly Signal _work = new();
    private readonly Lock _waiting = new();
    private readonly Thread _thread;
    private long _flushed;
    private volatile Exception? _poison;
    private volatile bool _stopping;

    // Guarded by _waiting.
    private bool _stopped;

    // Shared by the waiters that came since the last sync began; completed at the end of the next sync. Guarded by _waiting.
    private TaskCompletionSource? _generation;

    public GroupCommit(CommitLog log, StoreOptions options, TimeProvider time, ILogger logger, IStoreListener listener)
    {
        _log = log;
        _time = time;
        _logger = logger;
        _listener = listener;
        _intervalMs = options.Flush == FlushMode.Sync ? Timeout.Infinite : options.FlushIntervalMs;
        _room = options.Flush == FlushMode.Sync ? new ZeroedRoom(log) : null;
        _thread = new Thread(Run, 256 * 1024) { IsBackground = true, Name = "store-flush" };
    }

    /// <summary>Held during a sync, and while the log is cut.</summary>
    public Lock Gate => _log.SyncGate;

    public long Flushed => Volatile.Read(ref _flushed);

    public Exception? Poison => _poison;

    public void Start() => _thread.Start();

    /// <summary>Asks for a sync soon; never blocks.</summary>
    public void Request()
    {
        _signal.Set();
        _work.Set();
    }

    /// <summary>Asks for a sync within the flush interval; never blocks.</summary>
    public void RequestInTime() => _work.Set();

    public async ValueTask<bool> WaitAsync(long endOffset, TimeSpan timeout, CancellationToken ct)
    {
        if (Flushed >= endOffset) return true;
        var started = _time.GetTimestamp();
        while (true)
        {
            Task done;
            lock (_waiting)
            {
                if (Flushed >= endOffset) return true;
                if (_poison is { } cause) throw new StorePoisonedException(cause);
                if (_stopped) throw new StoreException("The store is closed.");
                _generation ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                done = _generation.Task;
            }

            var left = timeout == Timeout.InfiniteTimeSpan ? timeout : timeout - _time.GetElapsedTime(started);
            if (left < TimeSpan.Zero && timeout != Timeout.InfiniteTimeSpan) return false;
            // A sync doesn't cover a record that isn't fully written yet, so this waits for the append first.
            if (_log.Max < endOffset) done = _log.WaitForAppendAsync(endOffset - 1, ct).AsTask();
            else Request();
            try
            {
                await done.WaitAsync(left, _time, ct);
            }
            catch (TimeoutException)
            {
                return Flushed >= endOffset;
            }
        }
    }

    /// <summary>Syncs now, on the caller's thread. False when the log is (or becomes) poisoned.</summary>
    public bool Flush()
    {
        TaskCompletionSource? generation;
        bool moved;
        lock (Gate)
        {
            var before = Flushed;
            var wasWell = _poison is null;
            lock (_waiting)
            {
                generation = _generation;
                _generation = null;
            }

            if (_poison is null) Sync();
            moved = Flushed != before || (wasWell && _poison is not null);
        }

        // Outside the gate, because a cut takes the log's lock before this gate.
        if (_poison is not null) _log.Refuse(AppendStatus.Poisoned);
        // Waiters look at Flushed and at the poison themselves.
        generation?.SetResult();
        if (moved) _listener.OnFlushed();
        return _poison is null;
    }

    /// <summary>Makes a cut or a repair durable. The caller holds the log's lock and the gate.</summary>
    /// <exception cref="StorePoisonedException">The sync failed.</exception>
    public void SyncChange()
    {
        try
        {
            _log.Files.Flush();
        }
        catch (IOException e)
        {
            Fail(e);
            _log.Refuse(AppendStatus.Poisoned);
            throw new StorePoisonedException(e);
        }
    }

    /// <summary>Poisons the log: nothing more is reported as stored.</summary>
    public void Fail(Exception cause)
    {
        if (_poison is not null) return;
        _poison = cause;
        StoreLog.Poisoned(_logger, Flushed, cause);
        RequestInTime();
    }

    /// <summary>After a cut, with both locks held; or at opening.</summary>
    public void SetFlushed(long offset) => Volatile.Write(ref _flushed, offset);

    public void Dispose()
    {
        _stopping = true;
        Request();
        if (_thread.IsAlive) _thread.Join();
    }

    private void Sync()
    {
        // The end first, then the sync: what is appended meanwhile waits for the next one.
        var end = _log.Max;
        if (end == Flushed && _log.RawEnd == end) return;
        try
        {
            _log.Files.Flush();
            Volatile.Write(ref _flushed, end);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            Fail(e);
        }
    }

    private void Run()
    {
        while (!_stopping)
        {
            if (_intervalMs != Timeout.Infinite) _work.Wait(Timeout.Infinite);
            _signal.Wait(_intervalMs, _time);
            var before = Flushed;
            if (Flush()) _room?.Synced(Flushed - before);
            // The log is poisoned. The thread stays only to wake later waiters, which then fail.
            else WakeAll();
        }

        lock (_waiting) _stopped = true;

        WakeAll();
    }

    private void WakeAll()
    {
        lock (_waiting)
        {
            _generation?.SetResult();
            _generation = null;
        }
    }
}
