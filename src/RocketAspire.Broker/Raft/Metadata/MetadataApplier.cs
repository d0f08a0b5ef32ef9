using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Tables;
using RocketAspire.Platform;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Raft.Metadata;

/// <summary>Reads the committed records of the internal topic and applies them to the tables.</summary>
/// <param name="store">Uses manual confirmation.</param>
/// <param name="applied">Receives the next queue offset after each round that applied records.</param>
internal sealed class MetadataApplier(
    MessageStore store, MetadataTables tables, Action<long> applied, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private const int ReadCount = 256;
    private const int ReadBytes = 1 << 20;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    // The applier also polls, because a commit without a message, such as a file's end, raises no event.
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(10);

    private readonly WakeSignal _signal = new(time);
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();

    // Guarded by _gate; whether there are any is also read without it.
    private readonly List<(long Offset, TaskCompletionSource Done)> _waiters = [];
    private volatile bool _anyWaits;
    private volatile string? _problem;
    private Task _loop = Task.CompletedTask;

    /// <summary>Why nothing more can be applied (one line), or null. Tables that lack records of before need a base.</summary>
    public string? Problem => _problem;

    public void Start()
    {
        store.Arrived += OnArrived;
        _loop = Task.Run(RunAsync);
    }

    /// <summary>Completes when everything before the physical offset is committed and in the tables.</summary>
    /// <exception cref="StoreException">The records can't be read here.</exception>
    public async ValueTask WaitAppliedAsync(long physicalOffset, CancellationToken cancellationToken)
    {
        if (IsApplied(physicalOffset)) return;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            _waiters.Add((physicalOffset, done));
            _anyWaits = true;
        }

        _signal.Set();
        await done.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Looks again at once: the tables were replaced.</summary>
    public void Wake() => _signal.Set();

    public async ValueTask DisposeAsync()
    {
        store.Arrived -= OnArrived;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        _stop.Dispose();
        Release(new ObjectDisposedException(nameof(MetadataApplier)));
    }

    private void OnArrived(MessageArrival arrival)
    {
        if (_anyWaits || arrival.Topic == TopicNames.Metadata) _signal.Set();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            Step();
            var pause = _anyWaits ? LookAgain : _problem is null ? Timeout.InfiniteTimeSpan : RetryInterval;
            await _signal.WaitAsync(pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Step()
    {
        var before = tables.Next;
        string? problem;
        try
        {
            // Read before the queue's end: what is dispatched later is looked at next time.
            var dispatched = store.DispatchedOffset;
            problem = ApplyAvailable();
            if (problem is null) tables.Cover(dispatched);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            problem = e.Message;
        }

        var next = tables.Next;
        if (problem is not null && problem != _problem) MetadataEvents.Stalled(logger, next, problem);
        if (problem is null && _problem is not null) MetadataEvents.GoesOn(logger, next);
        _problem = problem;
        if (next != before) applied(next);
        Release(problem is null ? null : new StoreException(problem));
    }

    /// <summary>Null when everything that can be seen was applied.</summary>
    private string? ApplyAvailable()
    {
        if (tables.IsIncomplete) return $"the log begins at byte {store.MinPhysicalOffset}, and the tables of before are missing";
        while (true)
        {
            var next = tables.Next;
            var read = store.ReadQueue(TopicNames.Metadata, 0, next, ReadCount, ReadBytes, null);
            switch (read.Status)
            {
                case QueueReadStatus.Found:
                    if (ApplyAll(read.Body) is { } damage) return damage;
                    break;
                case QueueReadStatus.NoMatchedLogicQueue or QueueReadStatus.NoMessageInQueue or QueueReadStatus.OffsetOverflowOne:
                    return null;
                case QueueReadStatus.OffsetOverflowBadly:
                    // Tables of a base are ahead of the log until it has been copied so far.
                    return null;
                case QueueReadStatus.OffsetTooSmall:
                    return $"the log begins with record {read.MinOffset}; the ones before are needed";
                case QueueReadStatus.NoMatchedMessage:
                    // Without a filter, the store has passed over each record that it read.
                    return "the record is damaged on this disk";
                default:
                    return $"the record can't be read ({read.Status})";
            }
        }
    }

    private string? ApplyAll(ReadOnlyMemory<byte> body)
    {
        while (!body.IsEmpty)
        {
            // A record that the queue points to and that is not there, or is damaged, would be skipped by others.
            if (!MessageRecordCodec.TryDecode(body.Span, out var record) || record!.QueueOffset != tables.Next)
                return "the record is damaged on this disk";

            // The tables already cover that offset, so they belong to another log than the one that is here now.
            if (record.PhysicalOffset < tables.CoveredTo)
                return $"the record stands at byte {record.PhysicalOffset}, where the tables hold the log already";
            tables.Apply(Decode(record));
            body = body[record.TotalSize..];
        }

        return null;
    }

    private TableDelta? Decode(MessageRecord record)
    {
        try
        {
            return TableDeltaCodec.Decode(record.Body.Span);
        }
        catch (FastJsonException e)
        {
            // These bytes are what the leader wrote, so every node skips the same records.
            MetadataEvents.Unreadable(logger, record.QueueOffset, record.PhysicalOffset, e.Message);
            return null;
        }
    }

    /// <summary>
    /// Tables from a base may be ahead of the log. An offset counts as applied only once the queue has reached it too, because a leader
    /// continues at the queue's end.
    /// </summary>
    private bool IsApplied(long physicalOffset) => tables.CoveredTo >= physicalOffset && store.DispatchedOffset >= physicalOffset;

    private void Release(Exception? failure)
    {
        if (!_anyWaits) return;
        List<TaskCompletionSource> done = [];
        lock (_gate)
        {
            foreach (var (offset, waiter) in _waiters)
            {
                if (failure is not null || IsApplied(offset)) done.Add(waiter);
            }

            _waiters.RemoveAll(waiter => done.Contains(waiter.Done));
            _anyWaits = _waiters.Count > 0;
        }

        foreach (var waiter in done)
        {
            if (failure is null) waiter.TrySetResult();
            else waiter.TrySetException(failure);
        }
    }
}
