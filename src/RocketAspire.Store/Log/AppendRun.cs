using RocketAspire.Protocol.Messages;

namespace RocketAspire.Store.Log;

/// <summary>Records that are encoded one behind the other, so that one write takes them to the log. Guarded by the log's lock.</summary>
/// <remarks>
/// A record gets its queue offset when it enters the run, because the next record of that queue follows it. A failed write releases these
/// offsets.
/// </remarks>
internal sealed class AppendRun(QueueOffsets next)
{
    /// <summary>A longer run is slower: its bytes leave the processor's cache before the system has copied them.</summary>
    private const int MostBytes = 256 * 1024;

    private readonly List<(PendingAppend Append, AppendResult Place)> _appends = [];
    private byte[] _bytes = new byte[4096];

    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, Length);

    public int Length { get; private set; }

    public bool IsEmpty => _appends.Count == 0;

    /// <summary>Whether more records may follow in the same write.</summary>
    public bool Takes(int size) => IsEmpty || Length + size <= MostBytes;

    /// <param name="append">A validated append of known size.</param>
    /// <param name="start">Where the run will stand in the log.</param>
    /// <param name="now">Store time in Unix milliseconds.</param>
    public void Add(PendingAppend append, long start, long now)
    {
        var first = append.First;
        var queued = QueueOffsets.IsQueued(first.SysFlag);
        var queue = new QueueKey(first.Topic, first.QueueId);
        var queueOffset = queued ? next.Next(queue) : 0;
        var physicalOffset = start + Length;
        Reserve(append.Size);
        var at = Length;
        for (var i = 0; i < append.Messages.Length; i++)
        {
            var message = append.Messages[i];
            message.QueueOffset = queued ? queueOffset + i : 0;
            message.PhysicalOffset = start + at;
            message.StoreTimestamp = now;
            at += MessageRecordCodec.Encode(ZeroCount.AddTo(message), _bytes.AsSpan(at));
        }

        if (queued) next.Set(queue, queueOffset + append.Messages.Length);
        Length = at;
        _appends.Add((append, new AppendResult(AppendStatus.Ok, physicalOffset, start + at, queueOffset, now)));
    }

    public void Complete(TermTable terms)
    {
        foreach (var (append, place) in _appends)
        {
            LogMarker.Read(append.First.Topic, append.First.Body.Span, place.PhysicalOffset)?.Apply(terms, next);
            append.Result = place with { Term = terms.Last };
        }

        Clear();
    }

    /// <summary>Fails the appends; no byte of the run is in the log.</summary>
    public void Fail(AppendStatus status)
    {
        for (var i = _appends.Count - 1; i >= 0; i--)
        {
            var (append, place) = _appends[i];
            append.Result = AppendResult.Failed(status);
            var first = append.First;
            if (QueueOffsets.IsQueued(first.SysFlag)) next.Set(new QueueKey(first.Topic, first.QueueId), place.QueueOffset);
        }

        Clear();
    }

    private void Clear()
    {
        _appends.Clear();
        Length = 0;
    }

    private void Reserve(int size)
    {
        if (Length + size <= _bytes.Length) return;
        var larger = new byte[Math.Max(Length + size, Math.Min(_bytes.Length * 2, MostBytes))];
        Bytes.CopyTo(larger);
        _bytes = larger;
    }
}
