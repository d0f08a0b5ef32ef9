using Microsoft.EntityFrameworkCore;
using RocketAspire.Client.Common;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// Adopts the rows of contexts that were made with <c>new</c>. Such a context doesn't know its application's connections, so it stores a
/// placeholder for the connection.
/// </summary>
internal sealed class UnassignedRows(OutboxTarget target)
{
    private readonly List<string> _names = target.IsDefault ? [NameFor(target.Connection), NameFor(null)] : [NameFor(target.Connection)];
    private long? _lookedAt;
    private bool _hasWarned;

    /// <param name="connection">Null: the default outbox.</param>
    public static string NameFor(string? connection) => "?" + connection?.ToUpperInvariant();

    public async Task<bool> ExistAsync(CancellationToken token) =>
        target.UsesTables && await target.Contexts.RunAsync(db => In(db).AnyAsync(token)).ConfigureAwait(false);

    /// <summary>Returns the placeholder of a row that no relay has adopted in this time; null: there is none.</summary>
    public Task<string?> FindForgottenAsync(TimeSpan age, CancellationToken token)
    {
        // A context that is made with new doesn't know the application's clock.
        var (start, beforeMs) = (NameFor(null), (SystemClock.Current.GetUtcNow() - age).ToUnixTimeMilliseconds());
        return target.Contexts.RunAsync(db => db.Rows<OutboxRow>()
            .Where(row => row.Connection.StartsWith(start) && row.CreatedAtMs < beforeMs)
            .OrderBy(static row => row.Id).Select(static row => (string?)row.Connection).FirstOrDefaultAsync(token));
    }

    /// <summary>Looks for such rows once in each poll interval.</summary>
    public async Task AdoptAsync(CancellationToken token)
    {
        if (_lookedAt is { } last && target.Time.GetElapsedTime(last) < target.Settings.PollInterval) return;
        var began = target.Time.GetTimestamp();
        if (await ExistAsync(token).ConfigureAwait(false))
        {
            var name = target.Connection;
            await target.Contexts.RunAsync(db =>
                In(db).ExecuteUpdateAsync(set => set.SetProperty(static row => row.Connection, name), token)).ConfigureAwait(false);
            target.Signal.Set();
            if (!_hasWarned) Log.RowsAdopted(target.Logger, target);
            _hasWarned = true;
        }

        _lookedAt = began;
    }

    private IQueryable<OutboxRow> In(DbContext db)
    {
        var names = _names;
        return db.Rows<OutboxRow>().Where(row => names.Contains(row.Connection));
    }
}
