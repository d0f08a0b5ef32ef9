using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RocketAspire.EntityFrameworkCore.Publishing.Strict;

/// <summary>The changes of a failed save. Its messages are true only for a save that writes the same values.</summary>
internal sealed class FailedChanges(TrackedChanges changes)
{
    private readonly List<Change> _failed = [.. changes.OtherEntries().Select(static entry => new Change(entry))];

    public bool AreUnchanged()
    {
        var current = changes.OtherEntries().ToDictionary(static entry => entry.Entity, ReferenceEqualityComparer.Instance);
        return _failed.TrueForAll(change => current.TryGetValue(change.Entity, out var entry) && change.Matches(entry));
    }

    private sealed class Change(EntityEntry entry)
    {
        private readonly EntityState _state = entry.State;

        private readonly Dictionary<IProperty, object?> _values = entry.CurrentValues.Properties
            .Where(property => IsChosenByApplication(entry, property))
            .ToDictionary(static property => property, property => property.GetValueComparer().Snapshot(entry.CurrentValues[property]));

        public object Entity { get; } = entry.Entity;

        public bool Matches(EntityEntry now) =>
            now.State == _state && _values.All(old => old.Key.GetValueComparer().Equals(old.Value, now.CurrentValues[old.Key]));

        /// <summary>A retry after a conflict takes a new version. The database generates new values for each attempt.</summary>
        private static bool IsChosenByApplication(EntityEntry entry, IProperty property)
        {
            var isVersion = property.IsConcurrencyToken && property.ValueGenerated != ValueGenerated.Never;
            var mayBeGeneratedKey = entry.State == EntityState.Added && property.IsKey() && property.ValueGenerated != ValueGenerated.Never;
            return !isVersion && !mayBeGeneratedKey;
        }
    }
}
