using System.Collections.Concurrent;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;
using RocketAspire.Protocol.Messages;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Popping;

/// <summary>
/// The messages that a consumer has in hand. It has room only for those that handlers can begin now, so that other members get the rest,
/// and messages of a higher priority don't wait behind a buffer. It gives back what a pause or the stop keeps from the handlers.
/// </summary>
/// <remarks>
/// It has <c>Concurrency</c> times the smallest batch size of the handlers as places. In an ordered group a place is a queue, with up to 32
/// messages. Large messages get fewer places. What finds no free handler within 2 to 4 s goes back.
/// </remarks>
/// <param name="offer">Schedules the delivery of a queue's messages.</param>
/// <param name="hung">Counts the handlers that have exceeded their timeout, and whose workers were replaced.</param>
internal sealed class PopInbox(
    PopSession session, RocketMQConsumerOptions options, LeaseKeeper keeper, SendBack sendBack, Action<PoppedQueue> offer, Func<int> hung)
{
    /// <summary>A message that finds no worker for one to two of these times goes back to the group.</summary>
    public static readonly TimeSpan StallTime = TimeSpan.FromSeconds(2);

    // Retries of paused topics share their queue with those of the others. They go to its end again after this time.
    private static readonly TimeSpan PausedRetryDelay = TimeSpan.FromSeconds(4);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<(MessageQueue Name, bool IsOrdered), PoppedQueue> _queues = new();
    private readonly SemaphoreSlim _line = new(1, 1);
    private readonly ChangeSignal _changed = new();
    private readonly string _retryTopic = TopicNames.Retry(session.Settings.Group);
    private readonly int _batchSize = options.Routes?.SmallestBatch ?? options.ConsumeBatchSize;
    private readonly BufferedBytes _buffered = new(PrefetchBudget.OfProcess.LimitBytes, PrefetchBudget.OfProcess);
    private volatile bool _isClosed;

    // The largest message of the last pop. At first it is the largest that brokers accept by default.
    private long _messageBytes = 4 * 1024 * 1024;
    private int _inHand;
    private int _reserved;

    /// <summary>The most messages that an ordered pop asks for.</summary>
    public int OrderlyBatchSize => (int)Math.Clamp(MessagesIn(_buffered.Room), 1, options.PullBatchSize);

    /// <summary>Free places: for messages or, in order, for queues.</summary>
    private long Room => _isClosed ? 0 : Math.Min(RoomAtHandlers, MessagesIn(_buffered.RoomWithReserve)) - Volatile.Read(ref _reserved);

    private long RoomAtHandlers => session.IsInOrder
        ? options.Concurrency + hung() - _queues.Count(static pair => pair.Value.IsBusy)
        : _batchSize > 1 && _queues.Sum(static pair => pair.Value.Running) >= options.Concurrency + hung() ? 0
        : ((long)options.Concurrency * _batchSize) - Volatile.Read(ref _inHand);

    /// <summary>Whether a pop may take messages of this queue now.</summary>
    public bool Wants(MessageQueue queue) =>
        !session.Pauses.Covers(queue) && !(session.IsInOrder && queue.Topic == _retryTopic && session.Pauses.HasTopics);

    /// <summary>Waits for room, and reserves up to that many places. Sources get them in the order in which they ask.</summary>
    public async Task<int> ReserveAsync(int most, CancellationToken cancellationToken)
    {
        using var turn = await SemaphoreTurn.TakeAsync(_line, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var (changed, room) = (_changed.Next, Room);
            if (room > 0)
            {
                var places = (int)Math.Min(room, most);
                Interlocked.Add(ref _reserved, places);
                return places;
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Takes the messages of a pop in place of its reservation.</summary>
    public void Put(List<PopLease> leases, int reserved)
    {
        if (leases.Count > 0) Volatile.Write(ref _messageBytes, leases.Max(static lease => lease.Message.Weigh()));
        _buffered.Add(leases.Sum(static lease => lease.Message.Weigh()));
        lock (_gate)
        {
            Interlocked.Add(ref _inHand, leases.Count);
            leases.ForEach(keeper.Add);
            Place(leases, NewBar());
        }

        Interlocked.Add(ref _reserved, -reserved);
        _changed.Raise();
    }

    public void Release(PopLease lease)
    {
        lease.Message.Finished = true;
        if (keeper.Remove(lease))
        {
            Interlocked.Decrement(ref _inHand);
            _buffered.Add(-lease.Message.Weigh());
        }

        _changed.Raise();
    }

    public void GiveBack(PopLease lease)
    {
        // A copy would break an order, and would escape the pause or the end of its topic's subscription.
        var isCopied = !lease.IsInOrder && (lease.Source.IsOfRetries
            || (session.SubscriptionOf(lease.Source.Topic) is not null
                && (session.Pauses.All || !session.Pauses.Covers(lease.Message.Queue))));
        if (isCopied) session.Returns.Settle(lease, () => RequeueAsync(lease));
        else session.Returns.GiveBack(lease);
        Release(lease);
    }

    /// <summary>A waiting pop can bring a message while all workers are busy. Another member may have time for it.</summary>
    public void GiveBackStalled()
    {
        lock (_gate)
        {
            foreach (var queue in _queues.Values) queue.RemoveStalled().ForEach(GiveBack);
        }

        _changed.Raise();
    }

    /// <summary>A closed inbox has no room and gives back all waiting messages: while all handlers hang, and after the stop.</summary>
    public void SetClosed(bool isClosed)
    {
        _isClosed = isClosed;
        Review();
    }

    /// <summary>Places the waiting messages anew, after pauses or subscriptions have changed.</summary>
    public void Review()
    {
        lock (_gate)
        {
            var isBarred = NewBar();
            Place([.. _queues.Values.SelectMany(queue => queue.Remove(isBarred))], isBarred);
        }

        _changed.Raise();
    }

    /// <summary>
    /// Returns the message as a copy with the same count. Apache 5.3 counts a message that is given back, and in its place in the retry
    /// topic it would hold back the others.
    /// </summary>
    private async Task RequeueAsync(PopLease lease)
    {
        var delay = MayKeep(lease) && session.Pauses.Covers(lease.Message) ? PausedRetryDelay : TimeSpan.Zero;
        var isCopied = !lease.IsExpired
            && await sendBack.TryCopyAsync(lease.Message, lease.Message.Record.ReconsumeTimes, delay).ConfigureAwait(false);
        lease.PutOff(delay);
        await (isCopied ? lease.AcknowledgeAsync() : lease.GiveBackAsync()).ConfigureAwait(false);
    }

    private long MessagesIn(long freeBytes) => freeBytes <= 0 ? 0 : Math.Max(1, freeBytes / Math.Max(1, Volatile.Read(ref _messageBytes)));

    private bool MayKeep(PopLease lease) =>
        !_isClosed && !session.Pauses.Covers(lease.Message.Queue) && session.SubscriptionOf(lease.Source.Topic) is not null;

    private bool MayDeliver(PopLease lease) => MayKeep(lease) && !session.Pauses.Covers(lease.Message);

    /// <summary>
    /// Selects the messages that handlers may not get. A pause can end at any moment, so in order it also selects all later messages of
    /// their queues.
    /// </summary>
    private Predicate<PopLease> NewBar()
    {
        if (!session.IsInOrder) return lease => !MayDeliver(lease);
        var barred = new HashSet<MessageQueue>();
        return lease => barred.Contains(lease.Message.Queue) || (!MayDeliver(lease) && barred.Add(lease.Message.Queue));
    }

    private void Place(List<PopLease> leases, Predicate<PopLease> isBarred)
    {
        // Offered only at the end, so that a batch handler gets the messages of one pop together.
        var filled = new HashSet<PoppedQueue>();
        foreach (var lease in leases)
        {
            if (!isBarred(lease))
            {
                var queue = _queues.GetOrAdd(
                    (lease.Message.Queue, lease.IsInOrder), key => new(key.Name, key.IsOrdered, Release, _changed.Raise));
                queue.Put(lease);
                filled.Add(queue);
            }
            else
            {
                GiveBack(lease);
            }
        }

        foreach (var queue in filled) offer(queue);
    }
}
