using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Asks the change tracker, which the application can clear without any event.</summary>
internal sealed class TrackedChanges(DbContext db)
{
    private readonly ChangeTracker _tracker = db.ChangeTracker;

    // These two repeat the last answer of HasOthers without a pass over all entries, so that a loop stays linear.
    private object? _lastChanged;
    private bool _hasOnlyMessages;

    public bool IsAdded(PublishedRow row) => db.Entry(row.Row).State == EntityState.Added;

    public void Add(PublishedRow row) => AddedColumns.Fill(db.Add(row.Row));

    public void Detach(PublishedRow row)
    {
        var entry = db.Entry(row.Row);
        // EF still lists the row under the id that it got in a failed save, and SQLite gives that id again. A new id ends that listing.
        var mayHaveHadId = row.Doubt != Doubt.None && entry.State == EntityState.Added && IdOf(row) is null;
        if (mayHaveHadId) entry.Property<long>(nameof(OutboxRow.Id)).CurrentValue = -1;
        entry.State = EntityState.Detached;
    }

    /// <summary>Null: the database hasn't given the row an id.</summary>
    public long? IdOf(PublishedRow row) =>
        db.Entry(row.Row).Property<long>(nameof(OutboxRow.Id)) is { IsTemporary: false } id ? id.CurrentValue : null;

    /// <summary>Returns the application's entities that the next save would write.</summary>
    public IEnumerable<EntityEntry> OtherEntries() => _tracker.Entries().Where(IsOtherChange);

    /// <summary>Returns the changes that EF has detected, including messages.</summary>
    public IEnumerable<EntityEntry> Detected() => Entries().Where(static entry => entry.State != EntityState.Unchanged);

    /// <summary>This still works while the context is disposed.</summary>
    public HashSet<object> AddedEntities() => Entries().Where(static entry => entry.State == EntityState.Added)
        .Select(static entry => entry.Entity).ToHashSet(ReferenceEqualityComparer.Instance);

    /// <summary>False while the context returns to its pool, or has a change that EF refuses.</summary>
    public bool CanAnswer()
    {
        try
        {
            _ = db.Database;
            _ = HasOthers();
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    public bool HasOthers()
    {
        if (_lastChanged is not null && IsOtherChange(db.Entry(_lastChanged))) return true;
        if (_hasOnlyMessages || !_tracker.HasChanges()) return false;
        var changed = Entries().FirstOrDefault(IsOtherChange);
        _lastChanged = changed is { Metadata.HasSharedClrType: false } ? changed.Entity : null;
        _hasOnlyMessages = changed is null && Entries().All(static entry => entry.Entity is OutboxRow);
        if (_hasOnlyMessages) _tracker.Tracked += OnTracked;
        return changed is not null;
    }

    /// <summary>False after SaveChanges(false), whose changes the context can save again.</summary>
    public bool AreAccepted() => !Undetected(static tracker => tracker.HasChanges());

    /// <summary>Returns any of the application's entities; null: the context tracks none.</summary>
    public object? AnyEntity() =>
        Entries().FirstOrDefault(static entry => entry is { Entity: not OutboxRow, Metadata.HasSharedClrType: false })?.Entity;

    /// <summary>Returns the entries without a search for changes.</summary>
    private IEnumerable<EntityEntry> Entries() => Undetected(static tracker => tracker.Entries());

    private static bool IsOtherChange(EntityEntry entry) =>
        entry is { Entity: not OutboxRow, State: not (EntityState.Unchanged or EntityState.Detached) };

    private T Undetected<T>(Func<ChangeTracker, T> ask)
    {
        var detects = _tracker.AutoDetectChangesEnabled;
        _tracker.AutoDetectChangesEnabled = false;
        var answer = ask(_tracker);
        _tracker.AutoDetectChangesEnabled = detects;
        return answer;
    }

    private void OnTracked(object? sender, EntityTrackedEventArgs tracked)
    {
        if (tracked.Entry.Entity is OutboxRow) return;
        _hasOnlyMessages = false;
        _tracker.Tracked -= OnTracked;
    }
}
