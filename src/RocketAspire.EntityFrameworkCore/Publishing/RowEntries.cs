using Microsoft.EntityFrameworkCore;

namespace RocketAspire.EntityFrameworkCore.Publishing;

/// <summary>Asks the change tracker about published rows. The application can clear it without any event, so no answer is kept.</summary>
internal static class RowEntries
{
    extension(DbContext db)
    {
        public bool IsAdded(PublishedRow row) => db.Entry(row.Row).State == EntityState.Added;

        public bool IsDetached(PublishedRow row) => db.Entry(row.Row).State == EntityState.Detached;

        public void Detach(PublishedRow row) => db.Entry(row.Row).State = EntityState.Detached;

        /// <summary>Whether the database has given the row its id.</summary>
        public bool HasId(PublishedRow row) => !db.Entry(row.Row).Property(static one => one.Id).IsTemporary;

        public long IdOf(PublishedRow row) => db.Entry(row.Row).Property(static one => one.Id).CurrentValue;

        /// <summary>Returns the other entities that the next save would write.</summary>
        public IEnumerable<object> ChangesBeside(List<PublishedRow> rows)
        {
            var own = rows.Select(static row => (object)row.Row).ToHashSet(ReferenceEqualityComparer.Instance);
            return db.ChangeTracker.Entries().Where(entry => entry.State != EntityState.Unchanged && !own.Contains(entry.Entity))
                .Select(static entry => entry.Entity);
        }

        /// <summary>Whether a save would store only these rows, and no doubt exists about any of them.</summary>
        public bool CanSaveAlone(List<PublishedRow> rows) =>
            rows.TrueForAll(static row => row.Doubt == Doubt.None) && !db.ChangesBeside(rows).Any();
    }
}
