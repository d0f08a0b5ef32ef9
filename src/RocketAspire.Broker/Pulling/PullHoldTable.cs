using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Pulling;

internal interface IHeldPullOwner
{
    /// <summary>The pull found a message or its time is over. Called on the thread pool.</summary>
    void AnswerHeld(HeldPull held);
}

/// <summary>A pull that found nothing and waits for a message.</summary>
internal sealed record HeldPull(
    IHeldPullOwner Owner,
    RemotingConnection Connection,
    RemotingCommand Request,
    PullMessageRequestHeader Header,
    IQueueFilter? Filter,
    long ExpiresAt
);

/// <summary>The held pulls, by queue. A new message wakes those whose filter matches it; the others end when they expire.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/longpolling/PullRequestHoldService.java
/// </remarks>
internal sealed class PullHoldTable : IAsyncDisposable
{
    // How late a held pull may end; Apache checks every 5 s.
    private static readonly TimeSpan ScanInterval = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Topic, int QueueId), List<HeldPull>> _held = [];
    private readonly TimeProvider _time;
    private readonly Sweeper _sweeper;
    private int _count;

    public PullHoldTable(TimeProvider time)
    {
        _time = time;
        _sweeper = new(ScanInterval, () => Count > 0, WakeExpired, time);
    }

    public int Count => Volatile.Read(ref _count);

    public bool TryHold(HeldPull pull, int capacity)
    {
        lock (_gate)
        {
            if (_count >= capacity) return false;
            var key = (pull.Header.Topic, pull.Header.QueueId);
            if (!_held.TryGetValue(key, out var pulls)) _held[key] = pulls = [];
            pulls.Add(pull);
            _count++;
            _sweeper.Wake();
            return true;
        }
    }

    public long ExpiryAfter(TimeSpan time) => _time.GetTimestamp() + (long)(time.TotalSeconds * _time.TimestampFrequency);

    public bool IsExpired(HeldPull pull) => _time.GetTimestamp() >= pull.ExpiresAt;

    /// <summary>A message became readable. Called on the store's dispatch thread: it only hands over.</summary>
    public void OnArrived(MessageArrival arrival)
    {
        // Most queues have no waiting request; a torn read costs one look under the lock.
        if (Count == 0) return;
        TakeAndWake((arrival.Topic, arrival.QueueId), pull =>
            arrival.MaxOffset > pull.Header.QueueOffset && (pull.Filter is null || pull.Filter.MatchesTagsCode(arrival.TagsCode)));
    }

    /// <summary>Wakes the pull if it is still held. For a message that arrived between its read and its being held.</summary>
    public void WakeNow(HeldPull pull) => TakeAndWake((pull.Header.Topic, pull.Header.QueueId), held => ReferenceEquals(held, pull));

    public void RemoveConnection(RemotingConnection connection)
    {
        lock (_gate)
        {
            foreach (var (key, pulls) in _held)
            {
                _count -= pulls.RemoveAll(pull => ReferenceEquals(pull.Connection, connection));
                if (pulls.Count == 0) _held.Remove(key);
            }
        }
    }

    public ValueTask DisposeAsync() => _sweeper.DisposeAsync();

    private void WakeExpired()
    {
        if (Count == 0) return;
        var now = _time.GetTimestamp();
        (string, int)[] keys;
        lock (_gate) keys = [.. _held.Keys];
        foreach (var key in keys) TakeAndWake(key, pull => now >= pull.ExpiresAt || !pull.Connection.IsOpen);
    }

    private void TakeAndWake((string Topic, int QueueId) key, Func<HeldPull, bool> matches)
    {
        List<HeldPull>? woken = null;
        lock (_gate)
        {
            if (!_held.TryGetValue(key, out var pulls)) return;
            for (var i = pulls.Count - 1; i >= 0; i--)
            {
                if (!matches(pulls[i])) continue;
                (woken ??= []).Add(pulls[i]);
                pulls.RemoveAt(i);
            }

            if (woken is null) return;
            _count -= woken.Count;
            if (pulls.Count == 0) _held.Remove(key);
        }

        foreach (var pull in woken)
            ThreadPool.UnsafeQueueUserWorkItem(static pull => pull.Owner.AnswerHeld(pull), pull, preferLocal: false);
    }
}
