using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Housekeeping;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Store;

namespace RocketAspire.Broker.Timers;

/// <summary>Delivers timed messages at their seconds, on the one broker of its group that takes writes.</summary>
/// <remarks>
/// <para>
/// They wait in the internal topic's queue, whose entries say when each is due; a record of the log behind each delivered second says
/// how far delivery has come. So a broker that starts, or takes over, goes on from the log alone; what was delivered without its
/// record behind it comes twice.
/// Source of the behaviour:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/store/src/main/java/org/apache/rocketmq/store/timer/TimerMessageStore.java
/// </para>
/// <para>
/// Apache's broker keeps a separate wheel file, which can be lost or differ between nodes. A second with many messages gets a record after
/// each thousand.
/// </para>
/// </remarks>
internal sealed class TimerMessageService(
    MessageStore store, MessageWriter writer, TimerDelivery delivery, TimerProgressLog progress, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    private const int ReadCount = 4096;

    // Within one second, progress is recorded after this many messages.
    private const int ProgressEvery = 1000;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    private readonly TimerWheel _wheel = new();
    private readonly DeliveryLoop _loop = new(store, TopicNames.Timer, "Delivering timed messages", time, logger);

    // The term whose log the wheel was read from; -1 when it wasn't.
    private int _term = -1;

    // The recalled keys of a second that was only partly delivered.
    private (long Due, HashSet<string> TakenBack)? _unfinished;

    // The second that is being delivered; long.MaxValue when none is.
    private long _delivering = long.MaxValue;

    // Place of the queue before which nothing waits; -1 while this broker doesn't deliver.
    private long _low = -1;

    private volatile TimerCheckpoint? _checkpoint;

    /// <summary>Messages that wait, as far as this broker knows.</summary>
    public long Waiting => _wheel.Waiting;

    public long BehindSeconds => BehindMs / 1000;

    public long BehindMs => Math.Max(0, Now() - Volatile.Read(ref _delivering));

    /// <summary>Messages in the queue of which this broker doesn't know yet; 0 while it doesn't deliver.</summary>
    public long NotTaken => Volatile.Read(ref _low) < 0 ? 0 : Math.Max(0, store.QueueBounds(TopicNames.Timer, 0).Max - _wheel.Next);

    /// <summary>For how long the first of those has been stored.</summary>
    public long NotTakenMs =>
        NotTaken > 0 && store.StoreTimeAt(TopicNames.Timer, 0, _wheel.Next) is > 0 and var storedAt ? Math.Max(0, Now() - storedAt) : 0;

    /// <summary>How far delivery has come, for a slave that may have to go on with it; null while this broker doesn't deliver.</summary>
    public TimerCheckpoint? Checkpoint => _checkpoint;

    /// <summary>How many messages are due in each span of time from now on.</summary>
    /// <param name="bounds">Where the spans end, in seconds from now up to a day. Each begins where the one before ends.</param>
    public IEnumerable<(int Bound, long Messages)> DueWithin(IEnumerable<int> bounds)
    {
        var now = Now() / TimerProperties.PrecisionMs;
        var from = 0;
        foreach (var bound in bounds)
        {
            yield return (bound, Volatile.Read(ref _low) < 0 ? 0 : _wheel.Outlook.Count(now + from, now + bound));
            from = bound;
        }
    }

    public void Start(ITimedReceiver receiver)
    {
        delivery.Receiver = receiver;
        _loop.Start(Step);
    }

    /// <summary>Where the log begins that holds messages that wait, in bytes; <see cref="long.MaxValue"/> when none does.</summary>
    public long NeedsFrom()
    {
        var low = Volatile.Read(ref _low);
        return UndeliveredBound.From(store, TopicNames.Timer, [(0, low >= 0 ? low : progress.Read().Low)]);
    }

    /// <summary>Looks at once whether something is due, and may be delivered now.</summary>
    public void Wake() => _loop.Wake();

    /// <inheritdoc cref="DeliveryLoop.StepAsync"/>
    internal Task StepAsync() => _loop.StepAsync();

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    /// <summary>Delivers what is due, and returns the time until the next message is due.</summary>
    private TimeSpan Step()
    {
        if (!writer.AcceptsWrites(out _))
        {
            Volatile.Write(ref _low, -1);
            _checkpoint = null;
            return DeliveryLoop.PauseAfterRefusal(writer);
        }

        // What was delivered by others, or before the last start, is known when the queues have come to where this term begins.
        // Within a term the log alone would not say it all: a record just appended is not in the queues yet.
        if (store.Terms.Entries is [.., var current] && store.DispatchedOffset < current.StartOffset) return RetryInterval;
        var term = store.Terms.Last;
        if (_term != term)
        {
            _wheel.Reset(progress.Read(), store.QueueBounds(TopicNames.Timer, 0).Min, Now());
            _term = term;
            _unfinished = null;
            delivery.BeginTerm();
        }

        var now = Now();
        TakeArrivals();
        if (_wheel.NeedsWindow(Now()))
        {
            // A read that fails leaves the window half filled, and then the wheel is read anew.
            _term = -1;
            OpenWindow();
            _term = term;
        }

        var delivered = DeliverDue();
        Volatile.Write(ref _low, _wheel.Low);
        if (!delivered) return RetryInterval;
        _checkpoint = new TimerCheckpoint(now / TimerProperties.PrecisionMs * TimerProperties.PrecisionMs, _wheel.Next);
        var next = _wheel.NextDue;
        return next == long.MaxValue ? DeliveryLoop.LongestSleep : TimeSpan.FromMilliseconds(Math.Max(0, next - Now()));
    }

    private void TakeArrivals()
    {
        while (store.Queries.ReadEntries(TopicNames.Timer, 0, _wheel.Next, ReadCount) is { Count: > 0 } entries)
        {
            foreach (var entry in entries) _wheel.Add(_wheel.Next, DueOf(_wheel.Next, entry));
        }
    }

    /// <summary>
    /// What the entry says if that is a whole second, else what its message says. In a store that Apache's broker wrote, entries hold the
    /// tag's hash, and no flipped bit turns one whole second into another.
    /// </summary>
    private long DueOf(long offset, QueueEntryInfo entry) =>
        entry.TagsCode > int.MaxValue && entry.TagsCode % TimerProperties.PrecisionMs == 0 ? entry.TagsCode
        : delivery.Read(offset) is { } record ? TimerProperties.DueCode(record.Properties.Span)
        : 0;

    private void OpenWindow()
    {
        var before = _wheel.BeginWindow(Now());
        var low = long.MaxValue;
        for (var at = Math.Max(_wheel.Low, store.QueueBounds(TopicNames.Timer, 0).Min); at < _wheel.Next;)
        {
            if (
                store.Queries.ReadEntries(TopicNames.Timer, 0, at, (int)Math.Min(ReadCount, _wheel.Next - at))
                is not { Count: > 0 } entries
            )
            {
                break;
            }
            foreach (var entry in entries)
            {
                if (_wheel.Revisit(at, DueOf(at, entry), before)) low = Math.Min(low, at);
                at++;
            }
        }

        _wheel.EndWindow(Math.Min(low, _wheel.Next));
    }

    /// <summary>False when the log took no more: to be tried again.</summary>
    private bool DeliverDue()
    {
        while (!_loop.IsStopping)
        {
            var now = Now();
            if (_wheel.NextDue <= now)
            {
                // A recall that was answered before this moment may not have reached the wheel yet.
                store.CatchUp();
                TakeArrivals();
            }

            var messages = _wheel.TakeDue(now, out var due);
            if (messages.Count == 0)
            {
                Volatile.Write(ref _delivering, long.MaxValue);
                return true;
            }

            Volatile.Write(ref _delivering, due);
            if (DeliverSecond(due, messages) is not (>= 0 and var left)) continue;
            _wheel.PutBack(due, messages[left..]);
            return false;
        }

        return true;
    }

    /// <summary>Delivers what is due at one time; answers the first that it couldn't, -1 when there is none.</summary>
    private int DeliverSecond(long due, List<TimedMessage> messages)
    {
        HashSet<string> takenBack;
        try
        {
            takenBack = delivery.ReadTakenBack(messages);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            Log.BackgroundFailed(logger, "Reading what is taken back", e.Message, e);
            return 0;
        }

        if (_unfinished is { } earlier && earlier.Due == due) takenBack.UnionWith(earlier.TakenBack);
        _unfinished = null;
        for (var i = 0; i < messages.Count;)
        {
            // A recall applies to its whole second, so such a second is recorded in one piece.
            var part = takenBack.Count > 0 ? messages.Count - i : Math.Min(ProgressEvery, messages.Count - i);
            var done = delivery.Deliver(messages, i, part, takenBack);
            if (done > 0)
            {
                var reached = _wheel.Delivered(due, messages[i + done - 1].Offset, done);
                if (done == part || takenBack.Count == 0) progress.Write(reached);
            }

            i += done;
            if (done == part) continue;
            _unfinished = (due, takenBack);
            return i;
        }

        return -1;
    }

    private long Now() => time.GetUtcNow().ToUnixTimeMilliseconds();
}
