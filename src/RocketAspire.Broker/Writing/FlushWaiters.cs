using RocketAspire.Broker.Replication;
using RocketAspire.Broker.Settings;
using RocketAspire.Store;

namespace RocketAspire.Broker.Writing;

/// <summary>Writes that wait for the disk. One loop follows the store's syncs, so that all answers of a sync leave together.</summary>
internal sealed class FlushWaiters
{
    private readonly Lock _lock = new();
    private readonly MessageStore _store;
    private readonly WaitingWrites<int> _writes;
    private bool _isFollowing;

    public FlushWaiters(MessageStore store, LiveOptions liveOptions, TimeProvider time)
    {
        _store = store;
        _writes = new(_lock, () => liveOptions.Current.SyncFlushTimeout, ResponseCode.FlushDiskTimeout, time);
    }

    /// <summary>The result is a response code: 0, 10 (disk too slow) or 1 (the log can't be synced).</summary>
    /// <inheritdoc cref="WaitingWrites{T}.Add" path="/param"/>
    public ValueTask<int> WaitAsync(long endOffset, bool onlyAnswers, CancellationToken cancellationToken)
    {
        if (_store.FlushedOffset >= endOffset) return new(ResponseCode.Success);
        ValueTask<int> flushed;
        lock (_lock)
        {
            flushed = _writes.Add(endOffset, onlyAnswers, cancellationToken);
            if (_isFollowing) return flushed;
            _isFollowing = true;
        }

        _ = FollowAsync();
        return flushed;
    }

    private async Task FollowAsync()
    {
        while (NextEnd() is { } end)
        {
            var failed = false;
            try
            {
                await _store.WaitFlushedAsync(end, Timeout.InfiniteTimeSpan, CancellationToken.None).ConfigureAwait(false);
            }
            catch (IOException)
            {
                failed = true;
            }

            Complete(_store.FlushedOffset, ResponseCode.Success);
            if (failed) Complete(long.MaxValue, ResponseCode.SystemError);
        }
    }

    private long? NextEnd()
    {
        lock (_lock)
        {
            _isFollowing = _writes.FirstEnd is not null;
            return _writes.FirstEnd;
        }
    }

    private void Complete(long offset, int code)
    {
        List<WaitingWrites<int>.Waiter>? waiters;
        lock (_lock) waiters = _writes.Take(offset);
        _writes.Complete(waiters, code);
    }
}
