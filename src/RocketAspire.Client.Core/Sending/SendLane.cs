using RocketAspire.Client.Messages;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>The requests of one topic to one broker, and the messages that wait for the next one.</summary>
internal sealed class SendLane(string address, TimeProvider time)
{
    /// <summary>With fewer, a sender would wait for a whole answer before its own message leaves.</summary>
    private const int MostRequests = 4;

    /// <summary>So many messages don't wait for an answer: the broker stores them while the senders prepare further ones.</summary>
    private const int EnoughMessages = 32;

    /// <summary>Beyond these the broker is the slower side, and larger requests cost it less.</summary>
    private const int MostFullRequests = 8;

    private const int MostMessages = 256;
    private const int MostBytes = 256 * 1024;

    /// <summary>So often may a broker refuse batches whose messages it takes one by one.</summary>
    private const int MostRefusals = 3;

    private readonly Lock _lock = new();
    private readonly Queue<Waiting> _waiting = new();
    private readonly List<List<Waiting>> _underWay = [];
    private int _running;
    private int _refusals;

    // One timer for all messages, armed for the nearest deadline.
    private ITimer? _timer;
    private long _armedFor = long.MaxValue;

    public string Address => address;

    /// <summary>Null: the message may leave now, alone.</summary>
    /// <param name="message">The message.</param>
    /// <param name="queue">The queue that was chosen for it.</param>
    /// <param name="patience">See <see cref="CallPatience"/>.</param>
    /// <param name="limit">The time until the answer.</param>
    /// <param name="isFull">True: enough messages wait for a further request, which the caller starts by <see cref="TakeNext"/>.</param>
    public Waiting? Enter(OutgoingMessage message, MessageQueue queue, CallPatience patience, TimeSpan limit, out bool isFull)
    {
        isFull = false;
        lock (_lock)
        {
            if (_running < MostRequests || _refusals >= MostRefusals)
            {
                _running++;
                return null;
            }

            var deadline = time.GetTimestamp() + (long)(limit.TotalSeconds * time.TimestampFrequency);
            var waiting = new Waiting(message, queue, patience, limit, deadline);
            _waiting.Enqueue(waiting);
            if (waiting.Deadline < _armedFor) Arm(waiting.Deadline);
            isFull = _waiting.Count == EnoughMessages && _running < MostFullRequests;
            if (isFull) _running++;
            return waiting;
        }
    }

    /// <summary>The messages of the next request, which takes the place of the one that ended.</summary>
    /// <param name="ended">The messages of the request that ended; null: it had one, which never waited.</param>
    public List<Waiting> TakeNext(List<Waiting>? ended)
    {
        lock (_lock)
        {
            if (ended is not null) _underWay.Remove(ended);
            var next = new List<Waiting>(Math.Min(_waiting.Count, MostMessages));
            var bytes = 0;
            while (next.Count < MostMessages && _waiting.TryPeek(out var first))
            {
                // Its caller doesn't wait any more.
                if (first.IsDecided)
                {
                    _waiting.Dequeue();
                    continue;
                }

                bytes += first.Message.BatchBytes;
                if (next.Count > 0 && bytes > MostBytes) break;
                next.Add(_waiting.Dequeue());
            }

            if (next.Count == 0) _running--;
            else _underWay.Add(next);
            return next;
        }
    }

    public List<Waiting> TakeAll()
    {
        lock (_lock)
        {
            List<Waiting> all = [.. _waiting];
            _waiting.Clear();
            return all;
        }
    }

    public void Refused()
    {
        lock (_lock) _refusals++;
    }

    private void Arm(long deadline)
    {
        _armedFor = deadline;
        // Rounded up, so that the timer doesn't fire just before the deadline.
        var leftMs = Math.Ceiling(time.GetElapsedTime(time.GetTimestamp(), deadline).TotalMilliseconds);
        var due = TimeSpan.FromMilliseconds(Math.Max(0, leftMs));
        if (_timer is null) _timer = time.CreateTimer(static lane => ((SendLane)lane!).EndLate(), this, due, Timeout.InfiniteTimeSpan);
        else _timer.Change(due, Timeout.InfiniteTimeSpan);
    }

    private void EndLate()
    {
        List<Waiting> late = [];
        lock (_lock)
        {
            var now = time.GetTimestamp();
            var next = long.MaxValue;
            foreach (var waiting in _underWay.SelectMany(static members => members).Concat(_waiting))
            {
                if (waiting.IsDecided) continue;
                if (waiting.Deadline <= now) late.Add(waiting);
                else next = Math.Min(next, waiting.Deadline);
            }

            _armedFor = long.MaxValue;
            if (next != long.MaxValue) Arm(next);
        }

        foreach (var waiting in late)
            waiting.TrySetException(new RemotingTimeoutException(address, waiting.Message.Code, waiting.Limit));
    }

    /// <summary>A message whose sender waits for its answer.</summary>
    internal sealed class Waiting(OutgoingMessage message, MessageQueue queue, CallPatience patience, TimeSpan limit, long deadline)
        : QueuedCompletion<SendAnswer>
    {
        public OutgoingMessage Message => message;

        public MessageQueue Queue => queue;

        public CallPatience Patience => patience;

        public TimeSpan Limit => limit;

        public long Deadline => deadline;
    }
}
