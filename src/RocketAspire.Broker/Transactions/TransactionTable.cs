namespace RocketAspire.Broker.Transactions;

/// <summary>
/// Which half messages are ended and which stand in the queue as copies: what the log says, kept in memory while this node writes it.
/// </summary>
/// <remarks>
/// A half message is known by its offset in the half queue, a transaction by that of its first half message (its origin).
/// Everything here is read from the log again when the node begins a term, since what it knew may have been cut away.
/// </remarks>
internal sealed class TransactionTable
{
    // A commit may still come after a transaction's marks are settled: the producer's own, after its answer to a check.
    private const int RecentlyEnded = 1 << 16;

    private readonly Lock _gate = new();

    // Ended half messages whose marks are not settled yet.
    private readonly HashSet<long> _ended = [];

    // The origins among the ended and the recent ones whose message this node wrote in this term. A mark doesn't name its outcome.
    private readonly HashSet<long> _delivered = [];

    // Settled ones, oldest first, so that a late second end of them is known as one.
    private readonly HashSet<long> _recent = [];
    private readonly Queue<long> _recentInOrder = [];

    // Marks in the order of their queue: (offset in the op queue, half message that it ends).
    private readonly Queue<(long Op, long Half)> _marks = [];

    // Where the newest copy of a transaction stands, by origin. Only copies that were not looked at yet.
    private readonly Dictionary<long, long> _copies = [];
    private int _term = -1;

    /// <summary>False when this term's knowledge was not read from the log yet; everything of an earlier term is then forgotten.</summary>
    public bool IsLoaded(int term)
    {
        lock (_gate)
        {
            Enter(term);
            return Loaded;
        }
    }

    /// <summary>Those that are open, for metrics.</summary>
    public OpenTransactions Open { get; } = new();

    /// <summary>The next offset of the op queue that wasn't taken in yet.</summary>
    public long NextOp { get; private set; }

    private bool Loaded { get; set; }

    public void SetLoaded(long nextOp)
    {
        lock (_gate)
        {
            Loaded = true;
            NextOp = nextOp;
        }
    }

    public void Began(int term, long half, string topic)
    {
        lock (_gate)
        {
            Enter(term);
            Open.Add(half, topic);
        }
    }

    /// <summary>Takes out of <see cref="Open"/> what the marks read so far have ended.</summary>
    public void CloseEnded()
    {
        lock (_gate)
            Open.RemoveWhere(origin => _ended.Contains(origin) || (_copies.TryGetValue(origin, out var copy) && _ended.Contains(copy)));
    }

    /// <summary>Whether the transaction has an end, and whether its message is known to be in its topic.</summary>
    public (bool IsEnded, bool IsDelivered) StateOf(int term, long half, long origin)
    {
        lock (_gate)
        {
            Enter(term);
            return (_ended.Contains(half) || _ended.Contains(origin) || _recent.Contains(origin), _delivered.Contains(origin));
        }
    }

    /// <summary>The log has the mark of an end, and with <paramref name="isDelivered"/> the committed message.</summary>
    public void End(int term, long half, long origin, bool isDelivered)
    {
        lock (_gate)
        {
            if (_term != term) return;
            _ended.Add(half);
            _ended.Add(origin);
            if (isDelivered) _delivered.Add(origin);
            Open.Remove(origin);
        }
    }

    public bool IsEnded(long half, long origin)
    {
        lock (_gate) return _ended.Contains(half) || _ended.Contains(origin);
    }

    /// <summary>Takes in what the op queue holds next.</summary>
    public void AddMark(long op, IEnumerable<long> halves)
    {
        lock (_gate)
        {
            // A mark that ends nothing must still be passed.
            var any = false;
            foreach (var half in halves)
            {
                any = true;
                _ended.Add(half);
                _marks.Enqueue((op, half));
            }

            if (!any) _marks.Enqueue((op, -1));
            NextOp = op + 1;
        }
    }

    public void SkipTo(long op)
    {
        lock (_gate) NextOp = Math.Max(NextOp, op);
    }

    public void AddCopy(long origin, long copy)
    {
        lock (_gate) _copies[origin] = copy;
    }

    /// <summary>This half message has been dealt with; a newer copy of it may stand in the queue.</summary>
    public void Passed(long half, long origin)
    {
        lock (_gate)
        {
            if (_copies.TryGetValue(origin, out var copy) && copy <= half) _copies.Remove(origin);
        }
    }

    /// <summary>
    /// Forgets the marks of half messages before the offset that no copy needs; answers where the op queue is to be read from after a
    /// restart.
    /// </summary>
    public long Settle(long halfOffset)
    {
        lock (_gate)
        {
            while (_marks.TryPeek(out var mark) && mark.Half < halfOffset && !_copies.ContainsKey(mark.Half)) _marks.Dequeue();
            var needed = new HashSet<long>();
            foreach (var (_, half) in _marks) needed.Add(half);
            _ended.RemoveWhere(half => half < halfOffset && !needed.Contains(half) && !_copies.ContainsKey(half) && Remember(half));
            return _marks.TryPeek(out var first) ? first.Op : NextOp;
        }
    }

    /// <summary>Always true.</summary>
    private bool Remember(long half)
    {
        if (_recent.Add(half)) _recentInOrder.Enqueue(half);
        if (_recentInOrder.Count <= RecentlyEnded) return true;
        var oldest = _recentInOrder.Dequeue();
        _recent.Remove(oldest);
        _delivered.Remove(oldest);
        return true;
    }

    private void Enter(int term)
    {
        if (_term == term) return;
        _term = term;
        _ended.Clear();
        _delivered.Clear();
        _recent.Clear();
        _recentInOrder.Clear();
        _marks.Clear();
        _copies.Clear();
        Open.Clear();
        Loaded = false;
        NextOp = 0;
    }
}
