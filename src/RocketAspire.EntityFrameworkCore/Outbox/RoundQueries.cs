using Microsoft.EntityFrameworkCore;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>The statements of each round, compiled for one model. EF then needn't build and look up an expression.</summary>
internal sealed class RoundQueries
{
    public const int HeldKeysPerQuery = 100;

    /// <summary>A postponed row's HeldKey is this plus its time of delivery, so the index gives such rows last, and in order.</summary>
    public const long Postponed = 1L << 62;

    // A page then takes at most 8 MB.
    private const int MaxInlineBytes = 16 * 1024;

    public Func<DbContext, string, CancellationToken, Task<FirstRow?>> Peek { get; } = EF.CompileAsyncQuery(
        static (DbContext db, string connection, CancellationToken _) => db.Set<OutboxRow>().IgnoreQueryFilters()
            .Where(row => row.Connection == connection).OrderBy(static row => row.HeldKey).ThenBy(static row => row.Id)
            .Select(static row => new FirstRow(row.Id, row.HeldKey == 0, row.HeldKey >= Postponed ? row.HeldKey - Postponed : null))
            .FirstOrDefault());

    /// <summary>Takes the connection, the first and the last HeldKey, and the most rows.</summary>
    public Func<DbContext, string, long, long, int, IAsyncEnumerable<PendingMessage>> Read { get; } = EF.CompileAsyncQuery(
        static (DbContext db, string connection, long first, long last, int limit) => db.Set<OutboxRow>().IgnoreQueryFilters()
            .Where(row => row.Connection == connection && row.HeldKey >= first && row.HeldKey <= last)
            .OrderBy(static row => row.HeldKey).ThenBy(static row => row.Id).Take(limit)
            .Select(static row => new PendingMessage(row.Id, row.KeyHash, row.MessageId, row.Topic, row.Attempts, row.RetryAtMs)
            {
                Headers = row.SizeBytes <= MaxInlineBytes ? row.Headers : null,
                Body = row.SizeBytes <= MaxInlineBytes ? row.Body : null,
            }));

    /// <summary>Takes the connection and the first key.</summary>
    public Func<DbContext, string, long, IAsyncEnumerable<long>> HeldKeys { get; } = EF.CompileAsyncQuery(
        static (DbContext db, string connection, long first) => db.Set<OutboxRow>().IgnoreQueryFilters()
            .Where(row => row.Connection == connection && row.HeldKey >= first).OrderBy(static row => row.HeldKey)
            .Select(static row => row.HeldKey).Take(HeldKeysPerQuery));

    /// <summary>Takes the ids of the rows and of their messages.</summary>
    public Func<DbContext, List<long>, List<string>, CancellationToken, Task<int>> Delete { get; } = EF.CompileAsyncQuery(
        static (DbContext db, List<long> ids, List<string> messageIds, CancellationToken _) => db.Set<OutboxRow>().IgnoreQueryFilters()
            .Where(row => ids.Contains(row.Id) && messageIds.Contains(row.MessageId)).ExecuteDelete());
}
