namespace RocketAspire.Broker.Timers;

/// <param name="Offset">Its place in the queue.</param>
/// <param name="TakesBack">The message is a recall of another one.</param>
internal readonly record struct TimedMessage(long Offset, bool TakesBack);

/// <summary>
/// Which timed messages come next. Only those of the nearest hour are kept in memory, 24 bytes each; the others are found again in the
/// queue's entries when their hour comes. No I/O and no clock: one thread feeds it.
/// </summary>
internal sealed class TimerWheel
{
    /// <summary>How far ahead messages are kept in memory.</summary>
    public const long WindowMs = 3_600_000;

    // How much further ahead messages are counted.
    private const long OutlookMs = 24 * WindowMs;

    // The next window is opened a little before this one ends.
    private const long MarginMs = 60_000;

    // An element is the offset and, in its lowest bit, whether it takes another one back.
    private readonly PriorityQueue<long, (long Due, long Offset)> _near = new();
    private TimerProgress _done;
    private long _low;

    /// <summary>When the messages of the next day are due.</summary>
    public TimerOutlook Outlook { get; } = new();

    /// <summary>First place of the queue that it has not been given yet.</summary>
    public long Next { get; private set; }

    /// <summary>Messages due before it are in memory.</summary>
    public long WindowEnd { get; private set; }

    /// <summary>Messages that wait, near or far.</summary>
    public long Waiting { get; private set; }

    /// <summary>Nothing before this place of the queue waits any more.</summary>
    public long Low => Waiting == 0 ? Next : _low;

    /// <summary>Begins anew behind what was delivered; the queue is to be given from <see cref="Next"/> on.</summary>
    public void Reset(TimerProgress done, long first, long nowMs)
    {
        _near.Clear();
        Outlook.Clear();
        _done = done;
        Waiting = 0;
        Next = _low = Math.Max(done.Low, first);
        WindowEnd = nowMs + WindowMs;
    }

    /// <summary>Takes the queue's next entry.</summary>
    public void Add(long offset, long due)
    {
        Next = offset + 1;
        if (_done.Covers(due & ~1L, offset)) return;
        if (Waiting++ == 0) _low = offset;
        if (due < WindowEnd) Enqueue(offset, due);
        Foresee(due, WindowEnd - WindowMs);
    }

    /// <summary>
    /// Whether the next window is to be opened: <see cref="BeginWindow"/>, then <see cref="Revisit"/> for all entries from
    /// <see cref="Low"/> to <see cref="Next"/>, then <see cref="EndWindow"/>.
    /// </summary>
    public bool NeedsWindow(long nowMs) => nowMs > WindowEnd - MarginMs;

    /// <summary>Answers where the window that was known so far ended.</summary>
    public long BeginWindow(long nowMs)
    {
        var before = WindowEnd;
        WindowEnd = nowMs + WindowMs;
        Outlook.Forget(nowMs);
        return before;
    }

    /// <summary>
    /// Examines an entry again, and loads it into memory if it is due in the new window. Returns true when it still waits.
    /// </summary>
    public bool Revisit(long offset, long due, long before)
    {
        if (_done.Covers(due & ~1L, offset)) return false;
        if (due >= before && due < WindowEnd) Enqueue(offset, due);
        Foresee(due, before + OutlookMs);
        return true;
    }

    /// <summary>The lowest place that was seen to wait.</summary>
    public void EndWindow(long low) => _low = Math.Max(_low, low);

    /// <summary>When the next message is due; <see cref="long.MaxValue"/> when none is near.</summary>
    public long NextDue => _near.TryPeek(out _, out var key) ? key.Due : long.MaxValue;

    /// <summary>All messages of the next due second, in the order of the queue; empty when it has not come yet.</summary>
    public List<TimedMessage> TakeDue(long nowMs, out long due)
    {
        var taken = new List<TimedMessage>();
        due = NextDue;
        if (due > nowMs) return taken;
        while (_near.TryPeek(out var element, out var key) && key.Due == due)
        {
            _near.Dequeue();
            taken.Add(new(key.Offset, (element & 1) != 0));
        }

        return taken;
    }

    /// <summary>Puts back what could not be delivered now.</summary>
    public void PutBack(long due, IEnumerable<TimedMessage> messages)
    {
        foreach (var message in messages) Enqueue(message.Offset, due | (message.TakesBack ? 1L : 0L));
    }

    /// <summary>Notes that messages were delivered or recalled, and returns the progress to record.</summary>
    /// <param name="offset">Place of the last one.</param>
    public TimerProgress Delivered(long due, long offset, int count)
    {
        Waiting -= count;
        return _done = _done.Then(new(due, offset, Next, Low));
    }

    /// <summary>Counts a message that is due within the next day and not before a time.</summary>
    private void Foresee(long due, long from)
    {
        if (due >= from && due < WindowEnd + OutlookMs) Outlook.Add(due, takesBack: (due & 1) != 0);
    }

    private void Enqueue(long offset, long due) => _near.Enqueue((offset << 1) | (due & 1), (due & ~1L, offset));
}
