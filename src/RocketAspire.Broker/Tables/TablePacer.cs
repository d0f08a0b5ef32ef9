namespace RocketAspire.Broker.Tables;

/// <summary>
/// Starts work that costs as much as a whole table, after a change of it. In a large table, changes that may wait share one run, which
/// begins after a pause that grows with the table. Many new consumers therefore cost a constant share of the processor.
/// </summary>
/// <remarks>
/// Files and registrations hold whole tables, so writing both for each new consumer would take quadratic time. From 256 entries on, the
/// groups and retry topics that consumers create wait for up to a second. Creating a topic, deleting a topic or a group, and saving changed
/// offsets (every 5 s) still write a whole table.
/// </remarks>
internal sealed class TablePacer : IDisposable
{
    /// <summary>The work for a smaller table begins at once.</summary>
    public const int LeastPacedEntries = 256;

    public static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PausePerEntry = TimeSpan.FromMicroseconds(200);

    private readonly IPacedTable _table;
    private readonly Action _work;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private long _urgentChanges;
    private bool _isWaiting;

    /// <param name="table">Watched from now on.</param>
    /// <param name="work">Only starts the work.</param>
    public TablePacer(IPacedTable table, Action work, TimeProvider time)
    {
        (_table, _work, _urgentChanges) = (table, work, table.UrgentChanges);
        _timer = time.CreateTimer(static pacer => ((TablePacer)pacer!).OnDue(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        table.Changed += OnChanged;
    }

    public void Dispose()
    {
        _table.Changed -= OnChanged;
        lock (_gate) _timer.Dispose();
    }

    private void OnChanged()
    {
        lock (_gate)
        {
            var (before, entries) = (_urgentChanges, _table.Count);
            _urgentChanges = _table.UrgentChanges;
            if (_urgentChanges == before && entries >= LeastPacedEntries)
            {
                var pause = PausePerEntry * entries;
                if (!_isWaiting) _timer.Change(pause < LongestPause ? pause : LongestPause, Timeout.InfiniteTimeSpan);
                _isWaiting = true;
                return;
            }
        }

        _work();
    }

    private void OnDue()
    {
        lock (_gate) _isWaiting = false;
        _work();
    }
}

/// <summary>What a <see cref="TablePacer"/> needs of its table. Both numbers are read without a lock.</summary>
internal interface IPacedTable : IReplicatedTable
{
    int Count { get; }

    long UrgentChanges { get; }
}
