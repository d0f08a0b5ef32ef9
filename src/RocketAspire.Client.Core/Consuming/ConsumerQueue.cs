namespace RocketAspire.Client.Consuming;

/// <summary>
/// One assigned queue with its fetched, unfinished messages in order. Its progress is the offset of the first unfinished message, even when
/// later messages are finished. A dropped queue neither hands out messages nor changes its progress.
/// </summary>
/// <param name="pauses">The pauses of the consumer; null: it has none.</param>
/// <param name="buffered">Counts the messages of all queues; null: the sum has no limit.</param>
internal sealed class ConsumerQueue(MessageQueue queue, Pauses? pauses = null, BufferedBytes? buffered = null) : IDeliveryQueue
{
    private const int MostSparePlaces = 4096;

    private readonly Lock _gate = new();

    // Guarded by _gate. _unfinished also has the places of finished messages behind the first unfinished one; _pending contains the
    // messages that no handler has received; _held contains those whose topic is paused, although the queue isn't.
    private readonly Queue<QueuePlace> _unfinished = [];
    private readonly Queue<RocketMQReceivedMessage> _pending = [];
    private readonly List<RocketMQReceivedMessage> _returned = [];
    private readonly List<RocketMQReceivedMessage> _held = [];
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _room;
    private TaskCompletionSource? _idle;
    private (int Count, long Bytes, int Span) _limits;
    private int _count;
    private long _bytes;
    private long _next = -1;
    private int _running;
    private bool _dropped;
    private bool _wasReset;
    private bool _ready;

    public MessageQueue Queue { get; } = queue;

    public bool IsOrdered { get; init; }

    public CancellationTokenSource Fetching { get; } = new();

    public bool IsDropped => Volatile.Read(ref _dropped);

    public bool IsPaused { get; set; }

    /// <summary>The application has paused the consumer, the topic or the queue: it neither fetches nor hands out messages.</summary>
    public bool IsPausedByConsumer => pauses?.Covers(Queue) == true;

    /// <summary>Orderly only: the queue hands out nothing during the pause after a failure.</summary>
    public bool IsSuspended { get; set; }

    /// <summary>Why the broker refuses to deliver this queue, for a cause that doesn't pass by itself; null: it doesn't.</summary>
    public RocketMQResponseException? Refusal { get; set; }

    /// <summary>Unix milliseconds, for the running info.</summary>
    public long LastPullMs { get; set; }

    /// <inheritdoc cref="LastPullMs"/>
    public long LastConsumeMs { get; set; }

    /// <summary>The offset after the queue's last message, as of the last pull.</summary>
    public long BrokerEnd { get; set; }

    /// <summary>The number of messages that are not consumed, as of the last pull; 0 while unknown.</summary>
    public long Lag => Progress is >= 0 and var progress ? Math.Max(0, BrokerEnd - progress) : 0;

    /// <summary>Orderly only: when the broker last confirmed the lock, as a timestamp of the monotonic clock; 0: not locked.</summary>
    public long LockedAt { get; set; }

    /// <summary>The offset of the next pull; -1 while unknown.</summary>
    public long NextOffset
    {
        get
        {
            lock (_gate) return _next;
        }
    }

    /// <summary>The offset up to which all messages are finished; -1 while unknown.</summary>
    public long Progress
    {
        get
        {
            lock (_gate) return _unfinished.TryPeek(out var first) ? first.Offset : _next;
        }
    }

    /// <summary>The number and bytes of the unfinished messages, and their first and last offset.</summary>
    public (int Count, long Bytes, long First, long Last) Cached
    {
        get
        {
            lock (_gate) return (_count, _bytes, _unfinished.TryPeek(out var first) ? first.Offset : 0, _count == 0 ? 0 : _next - 1);
        }
    }

    /// <summary>Completes when the group's start in this queue can't change any more, or when the queue is dropped.</summary>
    public Task Started => _started.Task;

    public void SetStarted() => _started.TrySetResult();

    public void Begin(long offset)
    {
        lock (_gate)
        {
            if (_next < 0) _next = offset;
        }
    }

    /// <summary>
    /// Continues fetching at <paramref name="next"/>, because the requested offset is outside the broker's queue. Handlers still receive
    /// the fetched messages. Messages from <paramref name="next"/> on no longer count for the progress, because the broker assigns their
    /// offsets to new messages.
    /// </summary>
    public void Correct(long asked, long next)
    {
        lock (_gate)
        {
            if (_dropped || _next != asked) return;
            _next = next;
            for (var left = _unfinished.Count; left > 0; left--)
            {
                var place = _unfinished.Dequeue();
                if (place.Offset < next) _unfinished.Enqueue(place);
                else place.Message?.IsGoneAtBroker = true;
            }
        }
    }

    /// <summary>
    /// Adds the messages of a pull from offset <paramref name="asked"/>. False: the queue was dropped or moved meanwhile.
    /// </summary>
    public bool Put(long asked, IReadOnlyList<RocketMQReceivedMessage> messages, long next)
    {
        lock (_gate)
        {
            if (_dropped || _next != asked) return false;
            var bytes = 0L;
            foreach (var message in messages)
            {
                message.Place = new(message);
                _unfinished.Enqueue(message.Place);
                _pending.Enqueue(message);
                bytes += message.Weigh();
            }

            _bytes += bytes;
            buffered?.Add(bytes);
            _count += messages.Count;
            _next = next;
            return true;
        }
    }

    /// <summary>Whether the consumer has room for another pull.</summary>
    public bool HasShare()
    {
        if (buffered is null || buffered.Room > 0) return true;
        lock (_gate) return _count == 0 && buffered.RoomWithReserve > 0;
    }

    /// <summary>Completes when the queue has room for more messages, or is dropped.</summary>
    public Task WaitForRoomAsync(int maxCount, long maxBytes, int maxSpan)
    {
        lock (_gate)
        {
            _limits = (maxCount, maxBytes, maxSpan);
            if (_dropped || HasRoom()) return Task.CompletedTask;
            _room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _room.Task;
        }
    }

    public bool TryBecomeReady()
    {
        lock (_gate)
        {
            if (_ready || _dropped || IsSuspended || (_pending.Count == 0 && _returned.Count == 0)) return false;
            return _ready = true;
        }
    }

    public List<RocketMQReceivedMessage> Take(int max, bool exclusively)
    {
        lock (_gate)
        {
            _ready = false;
            var taken = new List<RocketMQReceivedMessage>(Math.Min(max, 32));
            if (_dropped || IsSuspended || (exclusively && _running > 0)) return taken;
            var returned = 0;
            while (taken.Count < max && returned < _returned.Count) Add(_returned[returned++]);
            _returned.RemoveRange(0, returned);
            while (taken.Count < max && _pending.TryDequeue(out var message)) Add(message);
            if (taken.Count > 0) _running++;
            return taken;

            void Add(RocketMQReceivedMessage message) => (pauses?.Covers(message) == true ? _held : taken).Add(message);
        }
    }

    /// <summary>A pause has ended: messages that waited for it are handed out before all others.</summary>
    public void Resumed()
    {
        lock (_gate)
        {
            _returned.InsertRange(0, _held);
            _held.Clear();
        }
    }

    public void Ended()
    {
        lock (_gate)
        {
            if (--_running == 0) (_idle, _) = (null, _idle?.TrySetResult());
        }
    }

    /// <summary>Marks messages as finished and notes the queue's progress. A dropped queue ignores the call.</summary>
    /// <param name="messages">Messages of this queue.</param>
    /// <param name="offsets">The store that notes the progress; null: none.</param>
    /// <param name="evenIfDropped">True for an orderly queue whose lock is still held.</param>
    public void Finish(IReadOnlyList<RocketMQReceivedMessage> messages, IOffsetStore? offsets, bool evenIfDropped = false)
    {
        lock (_gate)
        {
            if (_wasReset || (_dropped && !evenIfDropped)) return;
            // An enumerator would be allocated for each delivery.
            for (var i = 0; i < messages.Count; i++)
            {
                var message = messages[i];
                if (message.Finished) continue;
                message.Finished = true;
                _count--;
                message.Place?.Message = null;
                _bytes -= message.Weigh();
                if (!_dropped) buffered?.Add(-message.Weigh());
            }

            while (_unfinished.TryPeek(out var first) && first.Message is null) _unfinished.Dequeue();
            if (_unfinished.Count > (2 * _count) + MostSparePlaces) ForgetFinished();
            // Inside the lock, so that of two concurrent calls the later progress is kept.
            offsets?.Note(Queue, _unfinished.TryPeek(out var unfinished) ? unfinished.Offset : _next);
            if (_room is not null && HasRoom()) WakeFetcher();
        }
    }

    /// <summary>A dropped queue ignores the call.</summary>
    public void NoteProgress(IOffsetStore offsets) => Finish([], offsets);

    public void Return(IReadOnlyList<RocketMQReceivedMessage> messages)
    {
        lock (_gate)
        {
            if (!_dropped) _returned.InsertRange(0, messages.Where(static message => !message.Finished));
        }
    }

    public void Drop()
    {
        lock (_gate)
        {
            if (_dropped) return;
            _dropped = true;
            buffered?.Add(-_bytes);
            _pending.Clear();
            _returned.Clear();
            _held.Clear();
            WakeFetcher();
        }

        _started.TrySetResult();
        Fetching.Cancel();
    }

    /// <summary>Drops the queue for good: not even an ordered handler that still runs notes a progress over the new offset.</summary>
    public void DropForReset()
    {
        lock (_gate) _wasReset = true;
        Drop();
    }

    /// <summary>Completes when no handler processes a message of this queue.</summary>
    public Task WhenIdleAsync()
    {
        lock (_gate)
        {
            if (_running == 0) return Task.CompletedTask;
            _idle ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _idle.Task;
        }
    }

    private void ForgetFinished()
    {
        for (var left = _unfinished.Count; left > 0; left--)
        {
            if (_unfinished.Dequeue() is { Message: not null } place) _unfinished.Enqueue(place);
        }
    }

    private bool HasRoom() =>
        _count < _limits.Count && _bytes < _limits.Bytes
        && (!_unfinished.TryPeek(out var first) || _next - first.Offset <= _limits.Span);

    private void WakeFetcher()
    {
        _room?.TrySetResult();
        _room = null;
    }
}
