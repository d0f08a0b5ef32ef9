namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>The saved messages that a context may still track. After SaveChanges(false), its next save stores them again.</summary>
internal sealed class SavedRows(TrackedChanges changes)
{
    private readonly List<PublishedRow> _rows = [];

    public bool HasUnaccepted => _rows.Exists(changes.IsAdded);

    /// <summary>Takes the rows that a save has written out of the list. Their commit wakes the relays.</summary>
    public List<PublishedRow> TakeFrom(List<PublishedRow> unsaved, WatchedTransaction? transaction, long step)
    {
        List<(long Step, long Id, PublishedRow Message)> saved = [];
        foreach (var row in unsaved)
        {
            if (changes.IdOf(row) is { } id) saved.Add((step, id, row));
        }

        var rows = saved.ConvertAll(static one => one.Message);
        unsaved.RemoveAll(rows.ToHashSet().Contains);
        _rows.AddRange(rows);
        if (transaction is null) WatchedTransaction.WakeRelays(saved);
        else saved.ForEach(transaction.Saved.Push);
        if (transaction is { IsForeign: true }) saved.ForEach(static one => one.Message.Target?.MayCommit(one.Id));
        return rows;
    }

    /// <summary>Gives back those of the undone rows that the context would save again.</summary>
    public List<PublishedRow> TakeUnaccepted(List<PublishedRow> undone)
    {
        if (undone.Count == 0) return [];
        var unaccepted = _rows.Intersect(undone).Where(changes.IsAdded).ToList();
        _rows.RemoveAll(unaccepted.ToHashSet().Contains);
        return unaccepted;
    }

    /// <summary>Each later save would pass over these rows again, and a long transaction would keep their bodies in memory.</summary>
    public void ReleaseAccepted()
    {
        if (_rows.Count == 0) return;
        var accepted = _rows.Where(row => !changes.IsAdded(row)).ToHashSet();
        foreach (var row in accepted)
        {
            changes.Detach(row);
            if (row.Target is not { UsesTables: false }) row.ForgetContent();
        }

        _rows.RemoveAll(accepted.Contains);
    }
}
