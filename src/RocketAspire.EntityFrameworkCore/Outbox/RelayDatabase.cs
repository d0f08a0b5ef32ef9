using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>Tells whether a context saves into the database that the relay reads, and not into that of a tenant.</summary>
/// <remarks>
/// A context with the relay's own address needs no statement. Another address proves nothing, because a failover or a login changes it. So
/// the relay writes a growing number, the mark, into a row of the lease table, and such a context must see it. A copy of the database has
/// an older mark.
/// </remarks>
internal sealed class RelayDatabase(ContextSource contexts, TimeProvider time)
{
    private const string MarkName = "~";

    // An address can contain a password that keeps changing.
    private const int MostAddresses = 100;

    private readonly ConcurrentDictionary<Address, bool> _addresses = new();
    private long _firstMark;

    /// <summary>Takes a context that was made outside any request, as those of the relay are.</summary>
    public void NoteRelay(DbContext db) => Remember(Address.Of(db));

    /// <summary>A transaction that reads a snapshot sees only a mark that precedes it.</summary>
    public async Task MarkOnceAsync(CancellationToken token)
    {
        if (Volatile.Read(ref _firstMark) != 0) return;
        await contexts.RunAsync(db =>
        {
            // The relay's connection is open here. A save in a transaction would need a second connection to learn this address.
            NoteRelay(db);
            return MarkAsync(db, token);
        }).ConfigureAwait(false);
    }

    /// <param name="isAsync">False: the result is complete, and the context has run no asynchronous call.</param>
    /// <exception cref="InvalidOperationException">The relay reads another database.</exception>
    public async Task DemandAsync(DbContext db, bool isAsync, CancellationToken token)
    {
        var address = Address.Of(db);
        if (!_addresses.ContainsKey(address)) await OutsideAsync(() => contexts.RunAsync(LocateAsync), isAsync).ConfigureAwait(false);
        var isKnown = _addresses.ContainsKey(address);
        // An interceptor can change the connection string or the schema when the connection opens.
        var mayBeRedirected = db.GetService<IInterceptors>().Aggregate<IDbConnectionInterceptor>() is not null;
        if (isKnown && !mayBeRedirected) return;
        if (!await IsSameAsync(db, isKnown, isAsync, token).ConfigureAwait(false))
        {
            throw new InvalidOperationException(
                $"this {db.GetType().Name} would save messages in another database than the one that its relay reads, so nothing would "
                + "send them. The relay makes its contexts outside any request: publish only in that database, or run an instance for each "
                + "database and set DisableRelay in this one");
        }

        Remember(address);
    }

    /// <summary>Runs work without the request's ambient values, such as its tenant and its TransactionScope.</summary>
    private static Task<T> OutsideAsync<T>(Func<Task<T>> work, bool isAsync)
    {
        Task<T> running;
        using (ExecutionContext.SuppressFlow()) running = Task.Run(work);
        return isAsync ? running : Task.FromResult(running.GetAwaiter().GetResult());
    }

    private static async Task<bool> SeesAsync(DbContext db, long mark, bool isAsync, CancellationToken token)
    {
        var rows = db.Rows<OutboxLeaseRow>().Where(row => row.Connection == MarkName && row.Version >= mark);
        try
        {
            return isAsync ? await rows.AnyAsync(token).ConfigureAwait(false) : rows.Any();
        }
        catch (Exception e) when (ContextSource.WhyTableIsMissing(db, e) is { } remedy)
        {
            throw new InvalidOperationException(remedy, e);
        }
    }

    private async Task<bool> IsSameAsync(DbContext db, bool isKnown, bool isAsync, CancellationToken token)
    {
        var isInTransaction = db.Database.CurrentTransaction is not null || System.Transactions.Transaction.Current is not null;
        // That transaction may lock the whole file against a new mark.
        if (db.Database.CurrentTransaction is not null && Providers.IsSqlite(db))
        {
            var file = await OutsideAsync(() => contexts.RunAsync(LocateAsync), isAsync).ConfigureAwait(false);
            return file == db.Database.GetDbConnection().DataSource;
        }

        var first = Volatile.Read(ref _firstMark);
        var takesOldMark = first > 0 && (isKnown || isInTransaction);
        if (takesOldMark && await SeesAsync(db, first, isAsync, token).ConfigureAwait(false)) return true;
        // The old mark may also be gone with a restored database.
        var fresh = await OutsideAsync(() => contexts.RunAsync(own => MarkAsync(own, token)), isAsync).ConfigureAwait(false);
        return await SeesAsync(db, fresh, isAsync, token).ConfigureAwait(false);
    }

    /// <summary>Notes the relay's current address, also without the password, which drivers hide once a connection is open.</summary>
    /// <returns>The server, or the full path of a SQLite file.</returns>
    private async Task<string> LocateAsync(DbContext db)
    {
        NoteRelay(db);
        await db.Database.OpenConnectionAsync().ConfigureAwait(false);
        NoteRelay(db);
        return db.Database.GetDbConnection().DataSource;
    }

    private async Task<long> MarkAsync(DbContext db, CancellationToken token)
    {
        var least = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), Volatile.Read(ref _firstMark) + 1);
        var stored = db.Rows<OutboxLeaseRow>().Where(static row => row.Connection == MarkName);
        try
        {
            if (!await stored.AnyAsync(token).ConfigureAwait(false))
                await RowInsert.RunAsync(db, [new OutboxLeaseRow { Connection = MarkName }], token).ConfigureAwait(false);
        }
        catch (Exception e) when (RowInsert.MayBeDuplicate(e))
        {
            // Another relay may have inserted the row first.
            if (!await stored.AnyAsync(token).ConfigureAwait(false)) throw;
        }

        await stored.ExecuteUpdateAsync(
            set => set.SetProperty(static row => row.Version, row => row.Version < least ? least : row.Version + 1), token)
            .ConfigureAwait(false);
        var mark = await stored.Select(static row => row.Version).SingleAsync(token).ConfigureAwait(false);
        Interlocked.CompareExchange(ref _firstMark, mark, 0);
        return mark;
    }

    private void Remember(Address address)
    {
        if (_addresses.Count >= MostAddresses) _addresses.Clear();
        _addresses[address] = true;
    }

    /// <summary>A model for each tenant can give the table another name or schema.</summary>
    private sealed record Address(string ConnectionString, string Database, string? Table)
    {
        public static Address Of(DbContext db)
        {
            var connection = db.Database.GetDbConnection();
            var table = db.Model.FindEntityType(typeof(OutboxRow))!.GetSchemaQualifiedTableName();
            return new(connection.ConnectionString, connection.Database, table);
        }
    }
}
