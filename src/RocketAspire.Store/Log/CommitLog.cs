using System.Buffers.Binary;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;

namespace RocketAspire.Store.Log;

/// <summary>The one log: gives each record its place and writes it once.</summary>
/// <remarks>
/// Appends that come together are encoded one behind the other and make one pwrite, all under one lock. What was answered is in the
/// page cache. A record never crosses a file: a blank record of
/// 8 bytes claims the rest when less than the record and another 8 bytes are left, as at Apache.
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/CommitLog.java
/// </remarks>
internal sealed class CommitLog(
    FileSeries files, StoreOptions options, TimeProvider time, TermTable terms, QueueOffsets next, Invariants invariants,
    IStoreListener? listener)
{
    /// <summary>The space that must remain after a record: the size of a blank record's header.</summary>
    public const int BlankHeadSize = 8;

    /// <summary>What a record may take beyond its body, as Apache's encoder allows.</summary>
    public const int MaxOverhead = 64 * 1024;

    private const int Ungated = -1;
    private const int Shut = 0;

    private readonly AppendRules _rules = new(files.FileSize);
    private readonly ReplicaTail _replica = new(MaxRecordSizeOf(options));
    private readonly AppendRun _run = new(next);

    // One past the last whole record. Written under the lock, after the bytes.
    private long _max;
    private AppendStatus _refusal = AppendStatus.Ok;
    private volatile AppendStatus _lastWrite;

    // The term in which producers may append. Ungated: always, there is no consensus here. Shut: not at all. Guarded by Gate.
    private int _openTerm = Ungated;
    private TaskCompletionSource? _appended;

    // The records from here on were appended by this process, not copied or found at its start.
    private long _ownFrom;

    private long RoomInFile => files.FileSize - (_max % files.FileSize);

    /// <summary>Guards appends, copies and cuts.</summary>
    public Lock Gate { get; } = new();

    /// <summary>Held during a sync of the files, so that no thread takes a sync for done that another one has only begun.</summary>
    public Lock SyncGate { get; } = new();

    public FileSeries Files => files;

    public Invariants Invariants => invariants;

    public long Min => files.MinOffset;

    public long Max => Volatile.Read(ref _max);

    /// <summary>One past the last byte received from a master; beyond <see cref="Max"/> stands part of a record.</summary>
    public long RawEnd => Max + _replica.PartialLength;

    /// <summary>The last write came from a master, not from a producer.</summary>
    public bool IsCopying { get; private set; }

    public int MaxRecordSize { get; } = MaxRecordSizeOf(options);

    /// <summary>Whether this process has given the record its queue offset.</summary>
    public bool IsOwn(long physicalOffset) => physicalOffset >= Volatile.Read(ref _ownFrom);

    public LogScanner ScanFrom(long physicalOffset)
    {
        var scanner = new LogScanner(files, MaxRecordSize);
        scanner.Seek(physicalOffset);
        return scanner;
    }

    /// <summary>Store time of the record that begins at the offset; 0 when none does.</summary>
    public long StoreTimestampOf(long physicalOffset) =>
        ScanFrom(physicalOffset).Next(Max, checkCrc: false, out var record) == ScanResult.Record ? record.StoreTimestamp : 0;

    /// <summary>Appends one message; when it returns, the message is written.</summary>
    public AppendResult Append(MessageRecord message) => Append(new PendingAppend(message));

    public AppendResult Append(PendingAppend append)
    {
        Append([append]);
        return append.Result;
    }

    /// <summary>
    /// Appends in order, with one write for all that stand side by side in a file. Each one has its own result: the messages of a write
    /// that fails are not in the log, and the others are.
    /// </summary>
    public void Append(IReadOnlyList<PendingAppend> appends)
    {
        for (var i = 0; i < appends.Count; i++) Judge(appends[i]);
        long before, after;
        lock (Gate)
        {
            before = _max;
            AppendLocked(appends);
            after = _max;
        }

        if (after != before) Publish();
    }

    /// <summary>Appends records about the queues' next offsets, which stay meanwhile. False unless all are written.</summary>
    public bool AppendFromOffsets(Func<QueueOffsets, IEnumerable<MessageRecord>> describe)
    {
        List<PendingAppend> appends;
        lock (Gate)
        {
            appends = [.. describe(next).Select(static record => new PendingAppend(record) { IsAccepted = true })];
            appends.ForEach(Judge);
            AppendLocked(appends);
        }

        Publish();
        return appends.TrueForAll(static append => append.Result.IsOk);
    }

    /// <summary>No producer appends from now on, until a term is opened. Copies of a leader's bytes go on.</summary>
    public void CloseAppends()
    {
        lock (Gate) _openTerm = Shut;
    }

    /// <summary>Writes the term's marker and opens the log for producers, in one step.</summary>
    public AppendResult OpenAppends(int term, MessageRecord marker)
    {
        var append = new PendingAppend(marker);
        Judge(append);
        lock (Gate)
        {
            if (term < terms.Last) throw new ArgumentOutOfRangeException(nameof(term), term, $"The log has term {terms.Last} already.");
            _openTerm = term;
            AppendLocked([append]);
            if (!append.Result.IsOk) _openTerm = Shut;
        }

        if (append.Result.IsOk) Publish();
        return append.Result;
    }

    /// <summary>Copies a master's bytes to the end; see <see cref="MessageStore.AppendRaw"/>.</summary>
    public void AppendRaw(long physicalOffset, ReadOnlySpan<byte> bytes)
    {
        lock (Gate)
        {
            if (_refusal != AppendStatus.Ok) throw new StoreException($"The store takes no more bytes ({_refusal}).");
            if (_openTerm > Shut)
                throw new InvalidOperationException($"The log is open for the producers of term {_openTerm}: no other writer may append.");
            if (invariants.Broken.IsCompleted) throw new StoreException("The store takes no more bytes: an internal check has failed.");
            var end = Max + _replica.PartialLength;
            if (physicalOffset != end && !(files.IsEmpty && end == 0 && physicalOffset % files.FileSize == 0))
                throw new ReplicaStreamException($"The master sends from {physicalOffset}, this log ends at {end}.");

            if (files.IsEmpty) Volatile.Write(ref _max, physicalOffset);
            try
            {
                CopyLocked(physicalOffset, bytes);
            }
            catch (IOException e) when (e is not StoreException)
            {
                // The next file of the log couldn't be created.
                NoteFailure(e);
                throw;
            }
        }

        Publish();
    }

    public void Refuse(AppendStatus why)
    {
        lock (Gate)
        {
            if (_refusal == AppendStatus.Ok) _refusal = why;
        }
    }

    /// <summary>Sets the end after recovery, or a cut; the lock is held, or no other thread uses the log yet.</summary>
    public void SetEnd(long end)
    {
        _replica.Clear();
        Volatile.Write(ref _ownFrom, end);
        Volatile.Write(ref _max, end);
    }

    /// <inheritdoc cref="MessageStore.LastWrite"/>
    public AppendStatus LastWrite => _lastWrite;

    /// <summary>The table of next queue offsets; only under the lock.</summary>
    public QueueOffsets NextOffsets => next;

    /// <inheritdoc cref="MessageStore.WaitForAppendAsync"/>
    public async ValueTask WaitForAppendAsync(long physicalOffset, CancellationToken ct)
    {
        while (Max <= physicalOffset)
        {
            TaskCompletionSource waiter;
            lock (Gate)
            {
                if (Max > physicalOffset) return;
                waiter = _appended ??= new TaskCompletionSource();
            }

            await waiter.Task.WaitAsync(ct);
        }
    }

    private void Judge(PendingAppend append)
    {
        var maxBodyBytes = append.IsAccepted ? MaxRecordSize - MaxOverhead : options.MaxMessageSizeBytes;
        var status = _rules.Check(append.Messages, maxBodyBytes, out var size);
        append.Size = size;
        append.Result = AppendResult.Failed(status);
    }

    private void AppendLocked(IReadOnlyList<PendingAppend> appends)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        try
        {
            for (var i = 0; i < appends.Count; i++)
            {
                if (appends[i].Size > 0) AddToRun(appends[i], now);
            }

            WriteRun();
        }
        finally
        {
            // An error other than the disk's: the records still in the run were not written.
            if (!_run.IsEmpty) _run.Fail(AppendStatus.WriteFailed);
        }
    }

    private void AddToRun(PendingAppend append, long now)
    {
        var needed = append.Size + (_openTerm == Ungated ? 0 : TermMarker.RoomBehind(append.First));
        if (!_run.Takes(append.Size) || _run.Length + needed + BlankHeadSize > RoomInFile) WriteRun();
        if (_run.IsEmpty && WhyNoRoom(needed) is { } failure)
        {
            append.Result = AppendResult.Failed(failure);
            return;
        }

        _run.Add(append, _max, now);
        // A marker takes effect for the next record already.
        if (LogMarker.IsTopic(append.First.Topic)) WriteRun();
    }

    private void WriteRun()
    {
        if (_run.IsEmpty) return;
        var end = _max + _run.Length;
        if (!TryWrite(_max, _run.Bytes, out var status))
        {
            _run.Fail(status);
            return;
        }

        _run.Complete(terms);
        IsCopying = false;
        Volatile.Write(ref _max, end);
    }

    /// <summary>Prepares the log's end for records of so many bytes; null when they can be written there.</summary>
    private AppendStatus? WhyNoRoom(int size)
    {
        if (_refusal != AppendStatus.Ok) return _refusal;
        if (invariants.Broken.IsCompleted) return AppendStatus.Closed;
        if (_openTerm == Shut) return AppendStatus.NotLeader;
        try
        {
            DropPartial();
            return MakeRoom(size);
        }
        catch (IOException e)
        {
            return NoteFailure(e);
        }
    }

    /// <summary>A replica that becomes master drops the part of a record that its old master didn't finish.</summary>
    private void DropPartial()
    {
        if (_replica.PartialLength == 0) return;
        files.CutTo(_max);
        _replica.Clear();
    }

    /// <summary>Fills the file's end and opens the next one when the records don't fit.</summary>
    private AppendStatus? MakeRoom(int total)
    {
        if (total + BlankHeadSize > files.FileSize) return AppendStatus.MessageTooLarge;
        var room = RoomInFile;
        if (total + BlankHeadSize > room)
        {
            Span<byte> blank = stackalloc byte[BlankHeadSize];
            BinaryPrimitives.WriteInt32BigEndian(blank, (int)Math.Min(room, int.MaxValue));
            BinaryPrimitives.WriteInt32BigEndian(blank[4..], MessageRecordCodec.BlankMagic);
            files.Ensure(_max);
            if (!TryWrite(_max, blank, out var status)) return status;
            Volatile.Write(ref _max, _max + room);
        }

        files.Ensure(_max);
        return null;
    }

    /// <summary>Writes at the end. After an error the file reads as before, or the log is broken for good.</summary>
    private bool TryWrite(long offset, ReadOnlySpan<byte> bytes, out AppendStatus status)
    {
        status = AppendStatus.Ok;
        try
        {
            files.Write(offset, bytes);
            if (_lastWrite != AppendStatus.Ok) _lastWrite = AppendStatus.Ok;
            return true;
        }
        catch (IOException e)
        {
            status = NoteFailure(e);
            try
            {
                // The file may hold part of the write, even a whole record. Recovery must not find it, even after a power loss. The gate is
                // held because the cut may delete a new file that another thread is syncing.
                lock (SyncGate)
                {
                    files.CutTo(offset);
                    files.Flush();
                }
            }
            catch (IOException undo)
            {
                _refusal = status = AppendStatus.Poisoned;
                listener?.OnLogBroken(undo);
            }

            return false;
        }
    }

    private void CopyLocked(long physicalOffset, ReadOnlySpan<byte> bytes)
    {
        // Judged before it is written: a wrong byte from the wire never reaches the disk.
        var plan = _replica.Accept(_max, files.FileSize, bytes);
        var from = physicalOffset;
        var rest = bytes;
        while (!rest.IsEmpty)
        {
            files.Ensure(from);
            var part = (int)Math.Min(rest.Length, files.FileSize - (from % files.FileSize));
            if (!TryWrite(from, rest[..part], out var status))
                throw new StoreException($"Copying from the master failed at {from}: {status}.");
            from += part;
            rest = rest[part..];
        }

        foreach (var seen in plan.Records)
        {
            if (seen.Queued) next.Set(seen.Queue, seen.QueueOffset + 1);
            seen.Marker?.Apply(terms, next);
        }

        _replica.Commit(plan, bytes);
        IsCopying = true;
        Volatile.Write(ref _ownFrom, plan.End);
        Volatile.Write(ref _max, plan.End);
    }

    private void Publish()
    {
        TaskCompletionSource? waiter = null;
        if (Volatile.Read(ref _appended) is not null)
        {
            lock (Gate)
            {
                waiter = _appended;
                _appended = null;
            }
        }

        // The listener comes first, so that the disk syncs while a waiter sends to replicas.
        listener?.OnAppended();
        waiter?.SetResult();
    }

    // Not the setting alone: it may have been larger when the record was written. No frame carries more than 16 MiB.
    private static int MaxRecordSizeOf(StoreOptions options) => Math.Max(options.MaxMessageSizeBytes, 1 << 24) + MaxOverhead;

    private AppendStatus NoteFailure(IOException e)
    {
        _lastWrite = e is StorageFullException ? AppendStatus.DiskFull : AppendStatus.WriteFailed;
        return _lastWrite;
    }
}
