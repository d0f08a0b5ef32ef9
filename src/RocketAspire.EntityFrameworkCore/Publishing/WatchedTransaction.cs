namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>What a context has done in one transaction. Steps number the events of that context.</summary>
/// <param name="id">EF's id of the transaction, or the transaction of a TransactionScope.</param>
internal sealed class WatchedTransaction(object id, long firstStep)
{
    public object Id => id;

    public long FirstStep => firstStep;

    /// <summary>The application may commit it outside of EF, so its result is unknown.</summary>
    public bool IsForeign { get; set; }

    public bool IsOpenScope { get; set; }

    /// <summary>Whether it has ended without a commit through its context.</summary>
    public bool IsUndone { get; set; }

    public bool IsCommitted { get; private set; }

    /// <summary>The step of the last accepted save of the application's entities; 0: none.</summary>
    public long LastSaveStep { get; set; }

    public List<long> Savepoints { get; } = [];

    public Stack<(long Step, long Id, PublishedRow Message)> Saved { get; } = [];

    /// <summary>A message that is gone, although this transaction may still commit what it announces.</summary>
    public PublishedRow? Dropped { get; set; }

    /// <summary>The first message that was unsaved at a savepoint; null: none.</summary>
    public PublishedRow? UnsavedAtSavepoint { get; set; }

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

    public void Commit()
    {
        IsCommitted = true;
        if (Saved.Count > 0) WakeRelays(Saved.Reverse());
        Saved.Clear();
    }
}
