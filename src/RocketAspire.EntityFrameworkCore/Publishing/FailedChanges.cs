using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Metadata;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>The changes of a failed save. Its messages are true only for a save that writes the same values.</summary>
internal sealed class FailedChanges(IEnumerable<EntityEntry> entries)
{
    private readonly Dictionary<object, Change> _failed =
        entries.ToDictionary(static entry => entry.Entity, static entry => new Change(entry), ReferenceEqualityComparer.Instance);

    public bool AreAmong(IEnumerable<EntityEntry> current) => current.Count(Contains) == _failed.Count;

    public bool Contains(EntityEntry now) => _failed.TryGetValue(now.Entity, out var change) && change.Matches(now);

    private sealed class Change(EntityEntry entry)
    {
        private readonly EntityState _state = entry.State;

        private readonly Dictionary<IProperty, object?> _values = entry.CurrentValues.Properties
            .Where(property => IsChosenByApplication(entry, property))
            .ToDictionary(static property => property, property => property.GetValueComparer().Snapshot(entry.CurrentValues[property]));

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
