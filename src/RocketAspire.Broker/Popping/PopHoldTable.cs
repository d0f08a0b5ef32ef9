using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

internal interface IHeldPopOwner
{
    /// <summary>Retries the request, which may be held again until it expires. Called on the thread pool.</summary>
    void AnswerHeld(HeldPop held);
}

/// <summary>A pop or notification that found nothing and waits.</summary>
/// <param name="QueueId">Negative: any queue.</param>
/// <param name="ExpiresAtMs">Unix milliseconds.</param>
/// <param name="Filter">The subscription's filter; null matches all messages.</param>
internal sealed record HeldPop(
    IHeldPopOwner Owner,
    RemotingConnection Connection,
    RemotingCommand Request,
    string Topic,
    string Group,
    int QueueId,
    long ExpiresAtMs,
    IQueueFilter? Filter
)
{
    /// <summary>
    /// Stamps a request that has no born time with the current time, so that a retry of the held request keeps its deadline.
    /// </summary>
    public static void NoteBirth(RemotingCommand request, TimeProvider time)
    {
        if (request.ExtFields["bornTime"] is null or "0") request.ExtFields.Add("bornTime", time.GetUtcNow().ToUnixTimeMilliseconds());
    }
}

internal enum PopHold
{
    Held,

    /// <summary>Too many wait already.</summary>
    Full,

    /// <summary>Its time is over.</summary>
    Timeout,
}

/// <summary>
/// The pops that wait, by topic, group and queue. Each new message wakes one of each group: with more messages than pops, none is left
/// waiting.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/longpolling/PopLongPollingService.java
/// </remarks>
internal sealed class PopHoldTable : IAsyncDisposable
{
    // A held request is answered this long before the consumer's own timeout.
    private const long AnswerEarlyMs = 50;
    private static readonly TimeSpan ScanInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Topic, string Group, int QueueId), List<HeldPop>> _held = [];

    // The groups that wait for each topic, and the group that owns each retry topic.
    private readonly Dictionary<string, HashSet<string>> _groups = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Topic, string Group)> _retries = new(StringComparer.Ordinal);
    private readonly TimeProvider _time;
    private readonly Sweeper _sweeper;
    private int _count;

    public PopHoldTable(TimeProvider time)
    {
        _time = time;
        _sweeper = new(ScanInterval, () => Count > 0, WakeExpired, time);
    }

    public int Count => Volatile.Read(ref _count);

    /// <param name="retryTopics">The group's retry topics: a message in one of them wakes it too.</param>
    /// <param name="options">How many may wait.</param>
    /// <param name="followsTopic">False: only <see cref="Notify"/> wakes it.</param>
    public PopHold TryHold(HeldPop pop, ReadOnlySpan<string> retryTopics, PopOptions options, bool followsTopic = true)
    {
        if (_time.GetUtcNow().ToUnixTimeMilliseconds() > pop.ExpiresAtMs - AnswerEarlyMs) return PopHold.Timeout;
        lock (_gate)
        {
            if (_count >= options.MaxPopPollingSize) return PopHold.Full;
            var key = (pop.Topic, pop.Group, pop.QueueId);
            if (!_held.TryGetValue(key, out var pops)) _held[key] = pops = [];
            if (pops.Count >= options.PopPollingSize) return PopHold.Full;
            // By deadline, as on Apache's brokers. A pop that was woken in vain keeps its turn, or one member could get all messages.
            pops.Insert(pops.FindLastIndex(other => other.ExpiresAtMs <= pop.ExpiresAtMs) + 1, pop);
            Volatile.Write(ref _count, _count + 1);
            _sweeper.Wake();
            if (!followsTopic) return PopHold.Held;
            if (!_groups.TryGetValue(pop.Topic, out var groups)) _groups[pop.Topic] = groups = new(StringComparer.Ordinal);
            groups.Add(pop.Group);
            foreach (var retry in retryTopics) _retries[retry] = (pop.Topic, pop.Group);
        }

        return PopHold.Held;
    }

    public int CountOf(string topic, string group, int queueId)
    {
        lock (_gate) return _held.TryGetValue((topic, group, queueId), out var pops) ? pops.Count : 0;
    }

    /// <summary>A message became readable. Called on the store's dispatch thread: it only hands over.</summary>
    public void OnArrived(MessageArrival arrival)
    {
        if (Count == 0) return;
        List<HeldPop>? woken = null;
        lock (_gate)
        {
            if (_retries.TryGetValue(arrival.Topic, out var owner)) Add(ref woken, TakeAny(owner.Topic, owner.Group));
            if (_groups.TryGetValue(arrival.Topic, out var groups))
            {
                foreach (var group in groups)
                {
                    Add(ref woken, Take((arrival.Topic, group, -1), arrival.TagsCode));
                    Add(ref woken, Take((arrival.Topic, group, arrival.QueueId), arrival.TagsCode));
                }
            }
        }

        WakeAll(woken);
    }

    /// <summary>Wakes one request that waits for any queue of the topic, or else one that waits for this queue.</summary>
    public void Notify(string topic, string group, int queueId)
    {
        if (Count == 0) return;
        List<HeldPop>? woken = null;
        lock (_gate) Add(ref woken, Take((topic, group, -1), null) ?? Take((topic, group, queueId), null));
        WakeAll(woken);
    }

    /// <summary>Wakes the request if it is still held. For a change that happened between its read and its being held.</summary>
    public void WakeNow(HeldPop pop)
    {
        lock (_gate)
        {
            if (!_held.TryGetValue((pop.Topic, pop.Group, pop.QueueId), out var pops) || !pops.Remove(pop)) return;
            Removed((pop.Topic, pop.Group, pop.QueueId), pops);
        }

        WakeAll([pop]);
    }

    public void RemoveConnection(RemotingConnection connection) => TakeAll(pop => ReferenceEquals(pop.Connection, connection));

    public ValueTask DisposeAsync() => _sweeper.DisposeAsync();

    private static void Add(ref List<HeldPop>? woken, HeldPop? pop)
    {
        if (pop is not null) (woken ??= []).Add(pop);
    }

    private void WakeExpired()
    {
        if (Count == 0) return;
        var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        WakeAll(TakeAll(pop => now > pop.ExpiresAtMs - AnswerEarlyMs));
    }

    private HeldPop? TakeAny(string topic, string group)
    {
        if (Take((topic, group, -1), null) is { } any) return any;
        foreach (var key in _held.Keys)
        {
            if (key.Topic == topic && key.Group == group) return Take(key, null);
        }

        return null;
    }

    /// <summary>Takes the first request whose filter matches the tags code. A null code matches every filter.</summary>
    private HeldPop? Take((string Topic, string Group, int QueueId) key, long? tagsCode)
    {
        if (!_held.TryGetValue(key, out var pops)) return null;
        for (var i = 0; i < pops.Count; i++)
        {
            var pop = pops[i];
            if (tagsCode is { } code && pop.Filter is { } filter && !filter.MatchesTagsCode(code)) continue;
            pops.RemoveAt(i);
            Removed(key, pops);
            return pop;
        }

        return null;
    }

    private List<HeldPop> TakeAll(Func<HeldPop, bool> matches)
    {
        var taken = new List<HeldPop>();
        lock (_gate)
        {
            foreach (var (key, pops) in _held.ToList())
            {
                taken.AddRange(pops.Where(matches));
                var before = pops.Count;
                pops.RemoveAll(pop => matches(pop));
                if (pops.Count < before) Removed(key, pops, before - pops.Count);
            }
        }

        return taken;
    }

    private void Removed((string Topic, string Group, int QueueId) key, List<HeldPop> pops, int count = 1)
    {
        Volatile.Write(ref _count, _count - count);
        if (pops.Count == 0) _held.Remove(key);
    }

    private static void WakeAll(List<HeldPop>? woken)
    {
        foreach (var pop in woken ?? [])
            ThreadPool.UnsafeQueueUserWorkItem(static pop => pop.Owner.AnswerHeld(pop), pop, preferLocal: false);
    }
}
