using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store.Devices;
using RocketAspire.Store.Log;

namespace RocketAspire.Store.Queues;

/// <param name="PhysicalOffset">Where the record stands in the log.</param>
/// <param name="TagsCode">Java's hash of its tags, or a scheduled message's delivery time.</param>
internal readonly record struct QueueEntry(long PhysicalOffset, int Size, long TagsCode)
{
    public const int Bytes = 20;

    /// <summary>Fills the places before the first message of a queue that doesn't begin at 0, as at Apache.</summary>
    public static readonly QueueEntry Blank = new(0, int.MaxValue, 0);

    /// <summary>It leads to no message.</summary>
    public bool IsBlank => Size == int.MaxValue;

    /// <summary>A blank between messages. It has the physical offset of the next one, so that a queue's offsets still ascend.</summary>
    public bool IsGap => IsBlank && PhysicalOffset > 0;

    public bool IsValid => PhysicalOffset >= 0 && Size > 0;

    /// <summary>Whether the log has room for such a record at that place.</summary>
    public bool LiesIn(CommitLog log) =>
        Size > 0 && Size <= log.MaxRecordSize && PhysicalOffset >= log.Min && PhysicalOffset <= log.Max - Size;

    public static QueueEntry Read(ReadOnlySpan<byte> bytes) => new(
        BinaryPrimitives.ReadInt64BigEndian(bytes),
        BinaryPrimitives.ReadInt32BigEndian(bytes[8..]),
        BinaryPrimitives.ReadInt64BigEndian(bytes[12..]));

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64BigEndian(bytes, PhysicalOffset);
        BinaryPrimitives.WriteInt32BigEndian(bytes[8..], Size);
        BinaryPrimitives.WriteInt64BigEndian(bytes[12..], TagsCode);
    }
}

/// <summary>Entries of one queue: int64 physicalOffset, int32 size, int64 tagsCode each, in files of one size.</summary>
/// <remarks>
/// <para>
/// Only the dispatcher writes, under its lock; all threads read up to <see cref="Max"/>. The newest entries stay in memory until one write
/// takes many of them to the file. After a kill, recovery rebuilds them from the log. Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/store/src/main/java/org/apache/rocketmq/store/ConsumeQueue.java
/// </para>
/// <para>The entries in memory are written when 4 KiB have accumulated, and before each checkpoint.</para>
/// </remarks>
internal sealed class ConsumeQueue(IStorageDevice device, string folder, string topic, int queueId, int fileSize, OpenFiles openFiles)
    : IDisposable
{
    /// <summary>4 KiB of entries.</summary>
    private const int MostInMemory = 4096 / QueueEntry.Bytes;

    private const int MostKnownTags = 64;

    private readonly long _perFile = fileSize / QueueEntry.Bytes;
    private readonly byte[] _topic = Encoding.UTF8.GetBytes(topic);
    private volatile QueueTail? _tail;
    private volatile long[] _knownTags = [];
    private long _min;
    private long _max;

    public string Topic { get; } = topic;

    public int QueueId { get; } = queueId;

    public QueueKey Key => new(Topic, QueueId);

    public FileSeries Files { get; } =
        new(device, Path.Combine(folder, queueId.ToString(CultureInfo.InvariantCulture)), fileSize, openFiles);

    /// <summary>First entry that leads to a record.</summary>
    public long Min => Volatile.Read(ref _min);

    /// <summary>One past the last readable entry.</summary>
    public long Max => Volatile.Read(ref _max);

    /// <summary>One past the last entry given to <see cref="Put"/>; only the dispatcher asks.</summary>
    public long Next { get; private set; }

    /// <summary>The entries before it were written by an earlier process.</summary>
    public long Loaded { get; private set; }

    /// <summary>The entry that <see cref="Load"/> found after the queue's end and removed; null when zeros were there.</summary>
    public QueueEntry? RemovedAtLoad { get; private set; }

    /// <summary>The queue's folder is deleted or about to be, so errors of a sync are ignored.</summary>
    public bool IsGone { get; set; }

    /// <summary>Takes an entry; false when the queue has it already. Readable after <see cref="Publish"/>.</summary>
    public bool Put(long queueOffset, QueueEntry entry)
    {
        if (queueOffset < Next) return false;
        if (queueOffset > Next)
        {
            // A queue whose older messages are gone begins in the middle of a file.
            var wasEmpty = Next == 0;
            if (Files.IsEmpty && _tail is null) Next = queueOffset - (queueOffset % _perFile);
            var blank = wasEmpty ? QueueEntry.Blank : QueueEntry.Blank with { PhysicalOffset = entry.PhysicalOffset };
            while (Next < queueOffset) Add(blank);
            if (wasEmpty) Volatile.Write(ref _min, queueOffset);
        }

        Add(entry);
        return true;
    }

    /// <summary>Makes the added entries readable. It can be called again after an error.</summary>
    /// <param name="write">Write the entries now. Otherwise they wait until there are many, or until a checkpoint.</param>
    /// <param name="despiteFullDisk">Keep any number of entries in memory when the disk is full, so that a broker can start.</param>
    public void Publish(bool write, bool despiteFullDisk = false)
    {
        if (_tail is not { } tail)
        {
            // After an error here, a checkpoint may have written the entries first.
            Volatile.Write(ref _max, Next);
            return;
        }

        EnsureFiles(tail);
        // Entries may stay in memory only for the last file, because only that file is never deleted.
        var mustWrite = write || tail.First / _perFile != (Next - 1) / _perFile;
        try
        {
            if (mustWrite || tail.Count >= MostInMemory) WriteOut();
        }
        catch (StorageFullException) when (despiteFullDisk && !mustWrite)
        {
            // The next checkpoint writes them.
        }

        Volatile.Write(ref _max, Next);
    }

    /// <summary>Takes everything to the file; under the dispatcher's gate. After an error it can be called again.</summary>
    public void WriteOut()
    {
        if (_tail is not { } tail) return;
        EnsureFiles(tail);
        Files.Write(tail.First * QueueEntry.Bytes, tail.Bytes);
        _tail = null;
    }

    /// <summary>Reads whole entries from one on; answers how many. Fewer than asked at a file's end or the queue's.</summary>
    public int Read(long index, int count, Span<byte> buffer)
    {
        var left = Max - index;
        if (index < 0 || left <= 0) return 0;
        var wanted = (int)Math.Min(Math.Min(count, left), buffer.Length / QueueEntry.Bytes);
        // The tail is read after the end, so each entry before that end is in this tail or already in the file.
        if (_tail is { } tail)
        {
            if (index >= tail.First) return tail.Read(index, wanted, buffer);
            wanted = (int)Math.Min(wanted, tail.First - index);
        }

        return Files.Read(index * QueueEntry.Bytes, buffer[..(wanted * QueueEntry.Bytes)]) / QueueEntry.Bytes;
    }

    public QueueEntry? ReadOne(long index)
    {
        Span<byte> bytes = stackalloc byte[QueueEntry.Bytes];
        if (_tail is { } tail && index >= tail.First)
            return index < tail.First + tail.Count && tail.Read(index, 1, bytes) == 1 ? QueueEntry.Read(bytes) : null;
        return Files.ReadExactly(index * QueueEntry.Bytes, bytes) ? QueueEntry.Read(bytes) : null;
    }

    /// <summary>
    /// Finds the queue's end at a start: the first entry that is invalid, points to or beyond the offset, or points backwards.
    /// <see cref="Min"/> is the start of the files until <see cref="CorrectMin"/> runs.
    /// </summary>
    /// <param name="cutPhysical">Entries from this physical offset on are not kept.</param>
    /// <param name="cutAlways">Cut the files even when the next entry is zero: after a loss of power anything may stand behind.</param>
    public void Load(long cutPhysical, bool cutAlways)
    {
        if (Files.IsEmpty) return;
        var file = Files.EndOfFiles - Files.FileSize;
        while (file > Files.MinOffset && !Holds(ReadOne(file / QueueEntry.Bytes), cutPhysical, -1)) file -= Files.FileSize;
        var index = file / QueueEntry.Bytes;
        Span<byte> chunk = stackalloc byte[QueueEntry.Bytes * 200];
        long last = -1;
        var ended = false;
        while (!ended)
        {
            var read = Files.Read(index * QueueEntry.Bytes, chunk) / QueueEntry.Bytes;
            if (read == 0 || index * QueueEntry.Bytes >= file + Files.FileSize) break;
            for (var i = 0; i < read; i++)
            {
                var entry = QueueEntry.Read(chunk[(i * QueueEntry.Bytes)..]);
                ended = !Holds(entry, cutPhysical, last);
                if (ended) break;
                if (!entry.IsBlank) last = entry.PhysicalOffset;
                index++;
            }
        }

        if (index * QueueEntry.Bytes < Files.EndOfFiles && ReadOne(index) is { } next && next != default) RemovedAtLoad = next;
        SetEnd(index, cutAlways || RemovedAtLoad is not null || Files.EndOfFiles - Files.FileSize > index * QueueEntry.Bytes);
        Loaded = Next;
        Volatile.Write(ref _min, Files.MinOffset / QueueEntry.Bytes);
    }

    public bool KnowsTag(long tagsCode) => _knownTags.Contains(tagsCode);

    /// <summary>Any thread may call it. A code that gets lost in a race is only checked again.</summary>
    public void NoteTag(long tagsCode)
    {
        if (_knownTags is { Length: < MostKnownTags } known && !known.Contains(tagsCode)) _knownTags = [.. known, tagsCode];
    }

    /// <summary>Whether the bytes that an entry leads to are this queue's record at that offset. It doesn't check the CRC.</summary>
    public bool Owns(long offset, QueueEntry entry, ReadOnlySpan<byte> bytes, out MessageRecordView record) =>
        MessageRecordView.Read(bytes, entry.Size, out var size, out record) == RecordStatus.Ok
        && size == entry.Size
        && record.PhysicalOffset == entry.PhysicalOffset
        && Owns(offset, record);

    /// <summary>Whether a record of the log is this queue's at that offset.</summary>
    public bool Owns(long offset, MessageRecordView record) => record.QueueOffset == offset && Owns(record);

    public bool Owns(MessageRecordView record) =>
        record.QueueId == QueueId && QueueOffsets.IsQueued(record.SysFlag) && record.Topic.SequenceEqual(_topic);

    /// <summary>Writes an entry anew that the queue has already; under the dispatcher's gate, durable at the next checkpoint.</summary>
    public void Rewrite(long offset, QueueEntry entry)
    {
        WriteOut();
        Span<byte> bytes = stackalloc byte[QueueEntry.Bytes];
        entry.Write(bytes);
        Files.Write(offset * QueueEntry.Bytes, bytes);
    }

    /// <summary>Takes away the entries that lead to or beyond the offset; durable at the next checkpoint.</summary>
    public void CutPhysical(long physicalOffset)
    {
        var end = FirstAtOrAfter(physicalOffset);
        _tail = _tail?.Before(end);
        SetEnd(end, true);
    }

    /// <summary>Moves <see cref="Min"/> behind entries whose records are gone.</summary>
    public void CorrectMin(long minPhysical) => Volatile.Write(ref _min, FirstAtOrAfter(minPhysical));

    /// <summary>Where the record of the last entry given to <see cref="Put"/> begins; -1 without one. Only the dispatcher asks.</summary>
    public long LastPhysical()
    {
        var last = _tail?.Last ?? Last();
        return last is { IsBlank: false } entry ? entry.PhysicalOffset : -1;
    }

    /// <summary>The last entry; null when the queue leads nowhere.</summary>
    public QueueEntry? Last() => Max > Min && ReadOne(Max - 1) is { IsBlank: false } last ? last : null;

    /// <summary>The first entry from <see cref="Min"/> on that leads to the offset or behind it, or else <see cref="Max"/>.</summary>
    public long FirstAtOrAfter(long physicalOffset)
    {
        var low = Math.Max(Min, Files.MinOffset / QueueEntry.Bytes);
        var high = Max;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            if (ReadOne(middle) is ({ IsBlank: false } or { IsGap: true }) and { } entry && entry.PhysicalOffset >= physicalOffset)
                high = middle;
            else low = middle + 1;
        }

        return low;
    }

    public void Dispose() => Files.Dispose();

    private static bool Holds(QueueEntry? entry, long cutPhysical, long last) =>
        entry is { IsValid: true } e && (e == QueueEntry.Blank || (e.PhysicalOffset < cutPhysical && e.PhysicalOffset > last));

    private void SetEnd(long index, bool cut)
    {
        Volatile.Write(ref _max, index);
        Next = index;
        if (Min > index) Volatile.Write(ref _min, index);
        if (cut) Files.CutTo(index * QueueEntry.Bytes);
        if (index == 0 || ReadOne(index - 1) is { IsBlank: false } or { IsGap: true }) return;
        // The queue has only blanks, or its earlier files are deleted, so the next entry may have any offset.
        Files.Clear();
        _tail = null;
        Volatile.Write(ref _max, 0);
        Volatile.Write(ref _min, 0);
        Next = 0;
    }

    private void EnsureFiles(QueueTail tail)
    {
        var end = (tail.First + tail.Count) * QueueEntry.Bytes;
        for (var at = tail.First * QueueEntry.Bytes; at < end; at += Files.FileSize - (at % Files.FileSize)) Files.Ensure(at);
    }

    private void Add(QueueEntry entry)
    {
        _tail = (_tail ?? new QueueTail(Next)).With(entry);
        Next++;
    }
}
