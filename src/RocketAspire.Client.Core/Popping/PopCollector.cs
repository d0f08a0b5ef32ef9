using System.Runtime.ExceptionServices;
using RocketAspire.Client.Common;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Popping;

/// <summary>
/// Collects messages for the calls of a receiver. It asks the sources in turn for exactly the wanted number. When none has
/// messages, it waits at all of them for one. What such a pop brings after the call has ended goes to the next call, or back to the group.
/// </summary>
internal sealed class PopCollector(Func<PopSession> sessionOf, Func<PopSettlement> settlementOf) : IPopOwner
{
    // A message that no call takes within this time goes back.
    private static readonly TimeSpan ShelfTime = TimeSpan.FromSeconds(1);

    // A call that has messages doesn't wait longer than this for a slow broker.
    private static readonly TimeSpan SlowBrokerWait = TimeSpan.FromMilliseconds(250);

    // Only a group that once had handlers, and tools, put messages into the retry topic of pulling clients.
    private static readonly TimeSpan RetryTopicInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly List<PopLease> _shelf = [];

    // The sources with a pop under way, and whether the broker may hold it.
    private readonly Dictionary<PopSource, bool> _popping = [];

    // How many messages each running call wants.
    private readonly List<int> _calls = [];
    private readonly ChangeSignal _changed = new();
    private bool _isClosed;
    private int _turn;
    private long _retryTopicReadAt;

    public IEnumerable<PopLease> InHand
    {
        get
        {
            lock (_gate) return [.. _shelf];
        }
    }

    private PopSession Session => sessionOf();

    private TimeProvider Time => Session.Client.Time;

    private int Count
    {
        get
        {
            lock (_gate) return _shelf.Count;
        }
    }

    public void SourceAdded(PopSource source) => _changed.Raise();

    public void TakeLate(List<PopLease> leases) => Session.Returns.Track(ShelveAsync(Task.FromResult(leases), null));

    /// <summary>Gives back the messages of a Lite topic that no call has taken.</summary>
    public void Drop(string liteTopic) => GiveBack(lease => lease.Message.LiteTopic == liteTopic);

    /// <summary>Returns up to that many messages, as soon as there is one.</summary>
    /// <exception cref="RocketMQException">No broker could be asked.</exception>
    public async Task<List<PopLease>> CollectAsync(int max, TimeSpan wait, CancellationToken cancellationToken)
    {
        var started = Time.GetTimestamp();
        lock (_gate) _calls.Add(max);
        try
        {
            for (var isFirst = true; ; isFirst = false)
            {
                var changed = _changed.Next;
                var sources = SourcesInTurn();
                if (isFirst || Count > 0) await AskInTurnAsync(sources, max, cancellationToken).ConfigureAwait(false);
                if (Take(max) is { Count: > 0 } leases) return leases;
                var left = wait - Time.GetElapsedTime(started);
                if (left <= TimeSpan.Zero && await WaitForAnswersAsync(cancellationToken).ConfigureAwait(false)) return Take(max);
                ThrowIfAllFail(sources, isOver: left <= TimeSpan.Zero);
                if (left <= TimeSpan.Zero) return [];
                await changed.WaitAsync(WaitAtAll(sources, left), Time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        finally
        {
            lock (_gate) _calls.Remove(max);
            // Another call may have left a run to this one.
            if (Count > 0) _changed.Raise();
            ExpireShelf();
        }
    }

    /// <summary>Gives back all messages that no call has taken, also those that arrive later.</summary>
    public void Close()
    {
        lock (_gate) _isClosed = true;
        GiveBack(static _ => true);
    }

    private List<PopSource> SourcesInTurn()
    {
        List<PopSource> all = [.. Session.Sources.All.OrderBy(static source => source.Queues[0])];
        var first = (Interlocked.Increment(ref _turn) & int.MaxValue) % Math.Max(1, all.Count);
        return [.. all.Skip(first), .. all.Take(first)];
    }

    private async Task AskInTurnAsync(List<PopSource> sources, int max, CancellationToken cancellationToken)
    {
        var readsRetryTopic = _retryTopicReadAt == 0 || Time.GetElapsedTime(_retryTopicReadAt) > RetryTopicInterval;
        foreach (var source in sources)
        {
            var isRetryTopic = PopTopics.IsRetry(source.Topic);
            if (isRetryTopic && !readsRetryTopic && !source.HasMore) continue;
            while (Count < max && TryPop(source, max - Count, TimeSpan.Zero) is { } pop)
            {
                if (isRetryTopic) _retryTopicReadAt = Time.GetTimestamp();
                await pop.WaitAsync(SlowBrokerWait, Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                if (!source.HasMore) break;
            }
        }
    }

    /// <summary>Starts a waiting pop at each idle source. Returns the time until the collector must look again.</summary>
    private TimeSpan WaitAtAll(List<PopSource> sources, TimeSpan left)
    {
        var wait = left < PopSource.LongestWait ? left : PopSource.LongestWait;
        foreach (var source in sources) TryPop(source, 1, wait);
        var next = sources.Select(static source => source.RestLeft).Where(static rest => rest > TimeSpan.Zero).Append(wait).Min();
        // A timer of less than a millisecond would end at once.
        return next + TimeSpan.FromMilliseconds(1);
    }

    /// <summary>
    /// Waits until a message arrives or the slow brokers have answered: no messages must mean that the brokers have none. True: a message
    /// has arrived.
    /// </summary>
    private async Task<bool> WaitForAnswersAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = _changed.Next;
            lock (_gate)
            {
                if (_shelf.Count > 0) return true;
                if (_popping.Values.All(static waits => waits)) return false;
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A lasting refusal ends the call at once. Other failures may pass while it waits.</summary>
    private static void ThrowIfAllFail(List<PopSource> sources, bool isOver)
    {
        var failures = sources.Where(static source => !PopTopics.IsRetry(source.Topic))
            .Select(source => isOver ? source.Failure : source.Refusal).ToList();
        if (failures is [{ } first, ..] && !failures.Contains(null)) ExceptionDispatchInfo.Throw(first);
    }

    /// <summary>Null: the source has a pop under way, or rests.</summary>
    private Task? TryPop(PopSource source, int max, TimeSpan wait)
    {
        lock (_gate)
        {
            var rests = source.RestLeft > TimeSpan.Zero && (wait > TimeSpan.Zero || source.Failure is not null);
            if (_isClosed || rests || _popping.ContainsKey(source)) return null;
            var pop = Task.Run(() => ShelveAsync(source.PopAsync(max, wait), source));
            _popping[source] = wait > TimeSpan.Zero;
            Session.Returns.TrackPop(pop, wait > TimeSpan.Zero && !source.IsAwaitedAtStop);
            return pop;
        }
    }

    /// <param name="source">The source that is free for its next pop afterwards.</param>
    private async Task ShelveAsync(Task<List<PopLease>> pop, PopSource? source)
    {
        var admitted = new List<PopLease>();
        try
        {
            foreach (var lease in await pop.ConfigureAwait(false))
                if (await settlementOf().AdmitAsync(lease).ConfigureAwait(false)) admitted.Add(lease);
        }
        finally
        {
            lock (_gate)
            {
                _shelf.AddRange(admitted);
                if (source is not null) _popping.Remove(source);
                if (_isClosed) GiveBack(static _ => true);
            }

            _changed.Raise();
            if (admitted.Count > 0) ExpireShelf();
        }
    }

    private List<PopLease> Take(int max)
    {
        lock (_gate)
        {
            _shelf.RemoveAll(static lease => lease.IsExpired);
            // The receiver may have left or lost a Lite topic since its messages arrived.
            if (Session.Lite is { } lite) GiveBack(lease => lite.IsForeign(lease.Message));
            if (Session.IsInOrder) return TakeRuns(max);
            var taken = _shelf.GetRange(0, Math.Min(max, _shelf.Count));
            _shelf.RemoveRange(0, taken.Count);
            return taken;
        }
    }

    /// <summary>
    /// Two calls never share a run, because the second would overtake the first. The end of a run that no running call has room for goes
    /// back to the broker, which keeps it until the messages before it are finished.
    /// </summary>
    private List<PopLease> TakeRuns(int max)
    {
        var taken = new List<PopLease>();
        foreach (var run in _shelf.GroupBy(static lease => lease.Run).ToList())
        {
            var fits = taken.Count + run.Count() <= max;
            if (!fits && (taken.Count > 0 || _calls.Max() > max)) continue;
            taken.AddRange(run.Take(max));
            _shelf.RemoveAll(taken.Contains);
            if (!fits) GiveBack(lease => lease.Run == run.Key);
        }

        return taken;
    }

    private void ExpireShelf()
    {
        if (InHand.ToHashSet() is not { Count: > 0 } waiting) return;
        // Most of the invisible time must be left for the application.
        var time = ShelfTime < Session.InvisibleTime / 4 ? ShelfTime : Session.InvisibleTime / 4;
        DelayedAction.Run(Time, time, () => GiveBack(lease => _calls.Count == 0 && waiting.Contains(lease)));
    }

    private void GiveBack(Predicate<PopLease> match)
    {
        lock (_gate)
        {
            var leaving = _shelf.FindAll(match);
            _shelf.RemoveAll(leaving.Contains);
            foreach (var lease in leaving) Session.Returns.Settle(lease, () => settlementOf().GiveBackAsync(lease));
        }
    }
}
