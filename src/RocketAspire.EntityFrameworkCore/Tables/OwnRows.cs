using Microsoft.EntityFrameworkCore;

namespace RocketAspire.EntityFrameworkCore.Tables;

/// <summary>Reads and changes the rows of the outbox and the inbox, whatever the application and the database have switched on.</summary>
internal static class OwnRows
{
    /// <summary>A filter that the application gives to all entities, such as one for its tenant, must not hide these rows.</summary>
    public static IQueryable<T> Rows<T>(this DbContext db)
        where T : RocketMQRow => db.Set<T>().IgnoreQueryFilters();

    /// <summary>Returns the number of changed rows. With NOCOUNT, SQL Server reports -1, so the count before the change decides.</summary>
    public static async Task<int> ChangeAsync<T>(this IQueryable<T> rows, Func<IQueryable<T>, Task<int>> change, CancellationToken token)
    {
        var found = await rows.CountAsync(token).ConfigureAwait(false);
        if (found == 0) return 0;
        var changed = await change(rows).ConfigureAwait(false);
        return changed < 0 ? found : changed;
    }
}
