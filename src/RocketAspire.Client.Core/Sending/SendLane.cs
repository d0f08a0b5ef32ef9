using RocketAspire.Client.Messages;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>
/// The sends of one topic to one broker, and the messages that leave next. These leave when the thread pool has run the work that was
/// already waiting, which is where concurrent callers continue. They never wait for a broker's answer.
/// </summary>
internal sealed class SendLane(string address, Action<SendLane, List<SendLane.Waiting>> send) : IThreadPoolWorkItem
{
    /// <summary>So few concurrent sends gain nothing from combining.</summary>
    private const int FewSends = 4;

    /// <summary>So often may a broker refuse batches whose messages it takes one by one.</summary>
    private const int MostRefusals = 3;

    private readonly Lock _lock = new();
    private List<Waiting> _waiting = [];
    private int _sends;
    private int _refusals;

    // What the broker has stored of messages that travelled alone. It checks those more strictly: a compacted topic demands keys.
    private volatile bool _storesWithKeys;
    private volatile bool _storesWithoutKeys;

    public string Address => address;

    /// <summary>Counts a send until <see cref="Leave"/>. Null: the caller sends the message now, alone.</summary>
    public Waiting? Enter(OutgoingMessage message, MessageQueue queue, CallPatience silenceLimit, TimeSpan limit)
    {
        if (Interlocked.Increment(ref _sends) <= FewSends
            || Volatile.Read(ref _refusals) >= MostRefusals
            || !(_storesWithoutKeys || (_storesWithKeys && HasKeys(message))))
        {
            return null;
        }
        var waiting = new Waiting(message, queue, silenceLimit, limit);
        lock (_lock)
        {
            _waiting.Add(waiting);
            if (_waiting.Count > 1) return waiting;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        return waiting;
    }

    public void Leave() => Interlocked.Decrement(ref _sends);

    /// <summary>The broker has stored a message that travelled alone.</summary>
    public void Stored(OutgoingMessage message)
    {
        if (HasKeys(message)) _storesWithKeys = true;
        else _storesWithoutKeys = true;
    }

    /// <summary>The broker has refused a batch and then stored its messages.</summary>
    public void Refused() => Interlocked.Increment(ref _refusals);

    void IThreadPoolWorkItem.Execute()
    {
        List<Waiting> leaving;
        lock (_lock) (leaving, _waiting) = (_waiting, new(_waiting.Count));
        send(this, leaving);
    }

    private static bool HasKeys(OutgoingMessage message) => message.Original?.Keys is [{ Length: > 0 }, ..];

    internal sealed class Waiting(OutgoingMessage message, MessageQueue queue, CallPatience silenceLimit, TimeSpan limit)
        : QueuedCompletion<SendAnswer>
    {
        public OutgoingMessage Message => message;

        public MessageQueue Queue => queue;

        public CallPatience SilenceLimit => silenceLimit;

        public TimeSpan Limit => limit;
    }
}
