using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>
/// Remembers the messages of a failed save or transaction until the next save succeeds. Code that is repeated after a failure adds its
/// entities again without effect, because the context still tracks them. So the equal message of the failed attempt stands for the new one,
/// which would have another id and an effect of its own.
/// </summary>
internal sealed class FailedWork(DbContext db)
{
    // The rows that stand for an equal new message.
    private List<PublishedRow> _repeatable = [];

    // The rows that were published before a transaction that didn't commit. An equal new message may or may not repeat one.
    private List<PublishedRow> _earlier = [];

    // The entities whose changes were part of the last failed save.
    private List<object> _changes = [];

    /// <summary>Whether messages of the failed attempt remain that the application hasn't published again.</summary>
    public bool HasUnrepeatedRows => _repeatable.Count > 0;

    /// <summary>Returns the row that stands for this new message, and uses each row only once.</summary>
    /// <returns>Null: the message is new.</returns>
    public PublishedRow? TakeRowFor(OutboxRow message)
    {
        var repeated = _repeatable.Find(row => row.HasContentOf(message) && db.IsAdded(row));
        if (repeated is not null) _repeatable.Remove(repeated);
        return repeated;
    }

    /// <summary>Returns the rows from before the failed transaction that this new message may repeat.</summary>
    public IEnumerable<PublishedRow> EarlierRowsLike(OutboxRow message) => _earlier.Where(row => row.HasContentOf(message));

    /// <summary>Whether the application has reloaded or detached an entity of the failed save.</summary>
    public bool HasLostChange(IEnumerable<object> currentChanges) =>
        _changes.Except(currentChanges, ReferenceEqualityComparer.Instance).Any();

    public void SaveFailed(IEnumerable<PublishedRow> rows, IEnumerable<object> changes)
    {
        _repeatable = [.. rows];
        _changes = [.. changes];
    }

    /// <summary>A transaction that had messages has ended without a commit.</summary>
    public void TransactionFailed(IEnumerable<PublishedRow> rows) => _repeatable = [.. rows];

    /// <summary>A transaction that had no messages has ended without a commit.</summary>
    public void TransactionFailedAfter(IEnumerable<PublishedRow> earlier) => _earlier = [.. earlier];

    public void RolledBack(IEnumerable<PublishedRow> undone, IEnumerable<PublishedRow> withdrawn) =>
        _repeatable = [.. _repeatable.Union(undone).Except(withdrawn)];

    public void Forget() => (_repeatable, _earlier, _changes) = ([], [], []);
}
