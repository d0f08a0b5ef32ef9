using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Remembers the messages of a failed save or transaction until the next save succeeds. Code that is repeated after a failure adds its
/// entities again without effect, because the context still tracks them. So the equal message of the failed attempt stands for the new one,
/// which would have another id and an effect of its own.
/// </summary>
/// <remarks>
/// No inbox would recognize the second id, and dropping all unsaved messages would lose those that the code doesn't publish again. The
/// comparison leaves out the time and the trace that Publish adds. Within one execution strategy it also leaves out JSON timestamps from
/// between the two calls, and the row takes the new body. A new random id may belong to a new entity, so such an event is stored twice,
/// with a warning.
/// </remarks>
internal sealed class FailedWork(TrackedChanges changes, IEnumerable<PublishedRow> unsaved)
{
    // The rows from before the last failure, by their content. A key with a strategy leaves out the time stamps.
    private readonly Dictionary<(object? Strategy, string Content), LinkedList<PublishedRow>> _earlier = [];
    private readonly Stack<(LinkedList<PublishedRow> From, PublishedRow Row)> _taken = [];
    private readonly List<PublishedRow> _newer = [.. unsaved];
    private readonly Dictionary<PublishedRow, (bool MayBeCommitted, bool FollowsUndoneSave)> _withdrawn = [];

    // The entities whose changes were part of the failed saves.
    private readonly HashSet<object> _entities = new(ReferenceEqualityComparer.Instance);
    private object? _strategy;

    // Rows up to these steps stand for an equal message, and precede a transaction whose changes are undone.
    private long _failedStep;
    private long _undoneStep;

    public int Count { get; private set; }

    /// <summary>Whether the execution strategy of the failed transaction is still running.</summary>
    public bool IsRepeated => _strategy is not null && _strategy == ExecutionStrategy.Current;

    /// <summary>A message that a rollback has withdrawn, and that the application hasn't published again.</summary>
    public PublishedRow? Withdrawn => _withdrawn.Keys.FirstOrDefault();

    /// <summary>Such a message whose transaction was disposed, perhaps after a commit outside of EF.</summary>
    public PublishedRow? Disposed => _withdrawn.FirstOrDefault(static one => one.Value.MayBeCommitted).Key;

    /// <summary>Whether a disposal has undone the save that such a message announces.</summary>
    public bool HasUndoneSave => _withdrawn.Values.Any(static one => one.FollowsUndoneSave);

    public void Add(PublishedRow row) => _newer.Add(row);

    public void Withdraw(PublishedRow row, Ending ending, bool followsSave)
    {
        var isDisposed = ending == Ending.Disposal;
        _withdrawn[row] = (MayBeCommitted: isDisposed && row.Doubt == Doubt.None, FollowsUndoneSave: isDisposed && followsSave);
        changes.Detach(row);
        row.Distrust(Doubt.Withdrawn);
    }

    public void SaveFailed(long lastStep)
    {
        _entities.UnionWith(changes.Others());
        _failedStep = lastStep;
        Index(isFailure: true);
    }

    /// <param name="step">The transaction has lost all that followed this step.</param>
    /// <param name="hadMessages">False: an equal new message may or may not repeat an earlier one.</param>
    public void TransactionFailed(WatchedTransaction transaction, long step, long lastStep, bool hadMessages)
    {
        if (step == transaction.FirstStep)
        {
            _strategy = transaction.Strategy;
            if (transaction.HasWritten) _undoneStep = step;
            // The repeated code may begin before its transaction.
            if (hadMessages) _failedStep = lastStep;
        }

        Index(hadMessages, after: step == transaction.FirstStep ? 0 : step);
    }

    /// <summary>Returns the row that stands for this new message, and uses each row once for each failure.</summary>
    /// <returns>Null: the message is new.</returns>
    public PublishedRow? TakeRowFor(OutboxRow message)
    {
        var row = Take((null, RowContent.Of(message)), static _ => true);
        if (row is null && ExecutionStrategy.Current is { } strategy)
            row = Take((strategy, RowContent.WithoutTimes(message)), old => HasFailed(old) && RowContent.HasNewTimes(old.Row, message));
        if (row is null) return null;
        var wasWithdrawn = _withdrawn.Remove(row);
        if (wasWithdrawn || !HasFailed(row))
        {
            row.Distrust(Doubt.UndoneChanges);
            return null;
        }

        (row.Row.Body, row.Row.CreatedAtMs) = (message.Body, message.CreatedAtMs);
        return row;
    }

    /// <summary>After a reload, a detachment or a rollback, a message may announce a change that the application has given up.</summary>
    public void Distrust(List<PublishedRow> rows)
    {
        var hasLostChange = _entities.Count > 0 && !_entities.IsSubsetOf(changes.Others());
        if (hasLostChange) _entities.Clear();
        foreach (var row in rows.Where(row => (hasLostChange && row.Doubt != Doubt.None) || IsBeforeUndone(row)))
            row.Distrust(Doubt.UndoneChanges);

        bool IsBeforeUndone(PublishedRow row) => row is { Transaction: null, Announces: not Announced.InterceptedSave }
            && row.Step < _undoneStep;
    }

    private bool HasFailed(PublishedRow row) => row.Step <= _failedStep || row.Doubt != Doubt.None;

    private PublishedRow? Take((object?, string) key, Func<PublishedRow, bool> fits)
    {
        var rows = _earlier.GetValueOrDefault(key);
        while (rows?.First?.Value is { } gone && !changes.IsAdded(gone) && !_withdrawn.ContainsKey(gone)) rows.RemoveFirst();
        if (rows?.First?.Value is not { } row || !fits(row)) return null;
        rows.RemoveFirst();
        _taken.Push((rows, row));
        return row;
    }

    private void Index(bool isFailure, long after = 0)
    {
        Count++;
        while (isFailure && _taken.TryPeek(out var taken) && taken.Row.Step > after) taken.From.AddFirst(_taken.Pop().Row);
        var first = _newer.FindLastIndex(row => row.Step <= after) + 1;
        foreach (var row in _newer[first..])
        {
            RowsOf((null, RowContent.Of(row.Row))).AddLast(row);
            if (row.Strategy is not null) RowsOf((row.Strategy, RowContent.WithoutTimes(row.Row))).AddLast(row);
        }

        _newer.RemoveRange(first, _newer.Count - first);

        LinkedList<PublishedRow> RowsOf((object?, string) key) => _earlier.TryGetValue(key, out var rows) ? rows : _earlier[key] = [];
    }
}
