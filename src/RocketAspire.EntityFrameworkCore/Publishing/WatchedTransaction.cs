using Microsoft.EntityFrameworkCore.Storage;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>What a context has done in one transaction. Steps number the events of that context.</summary>
/// <param name="id">EF's id of the transaction, or the transaction of a TransactionScope.</param>
internal sealed class WatchedTransaction(object id, long firstStep)
{
    public object Id => id;

    public long FirstStep => firstStep;

    public object? Strategy { get; } = ExecutionStrategy.Current;

    /// <summary>The application may commit it outside of EF, so its result is unknown.</summary>
    public bool IsForeign { get; set; }

    public bool IsOpenScope { get; set; }

    /// <summary>Whether a strict outbox has seen it end without a commit through its context.</summary>
    public bool IsUndone { get; set; }

    public bool IsCommitted { get; private set; }

    /// <summary>Whether it has a change that the context won't repeat by itself: a statement, or an accepted save.</summary>
    public bool HasWritten { get; set; }

    /// <summary>The step of the last accepted save of the application's entities; 0: none.</summary>
    public long LastSaveStep { get; set; }

    /// <summary>The step of each savepoint.</summary>
    public List<long> Savepoints { get; } = [];

    public long LastReleaseStep { get; set; }

    /// <summary>The steps that a rollback has undone if it went past the last savepoint. EF doesn't name the savepoint.</summary>
    public (long After, long Until) MaybeUndone { get; set; } = (long.MaxValue, 0);

    /// <summary>The messages since the last save, in the order of their steps.</summary>
    public Stack<PublishedRow> Unsaved { get; } = [];

    public Stack<(long Step, long Id, PublishedRow Message)> Saved { get; } = [];

    /// <summary>A message that is gone, although this transaction may still commit what it announces.</summary>
    public PublishedRow? Dropped { get; set; }

    /// <summary>The first message of a strict outbox that was unsaved at a savepoint; null: none.</summary>
    public PublishedRow? UnsavedAtSavepoint { get; set; }

    /// <summary>Whether the context has published in it.</summary>
    public bool HasMessages { get; set; }

    public static void WakeRelays(IEnumerable<(long Step, long Id, PublishedRow Message)> committed)
    {
        foreach (var same in committed.GroupBy(static one => one.Message.Target))
            same.Key?.Committed([.. same.Select(static one => (one.Id, one.Message.Row))]);
    }

    /// <summary>Removes the messages that were saved after a step, and returns them, the latest first.</summary>
    public List<PublishedRow> TakeSavedAfter(long step)
    {
        List<PublishedRow> undone = [];
        while (Saved.TryPeek(out var saved) && saved.Step > step) undone.Add(Saved.Pop().Message);
        return undone;
    }

    /// <returns>The message that the commit lacks; null: none.</returns>
    public OutboxRow? Commit()
    {
        IsCommitted = true;
        if (Saved.Count > 0) WakeRelays(Saved.Reverse());
        Saved.Clear();
        return Dropped?.Row;
    }
}
