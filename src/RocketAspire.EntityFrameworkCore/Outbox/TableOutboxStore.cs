using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using RocketAspire.Client.Common;
using RocketAspire.EntityFrameworkCore.Tables;
using static RocketAspire.EntityFrameworkCore.Outbox.RoundQueries;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// The statements on the rows of one connection. Each is a transaction of its own and can be repeated, so a paused relay holds no lock,
/// and a lost answer does no harm.
/// </summary>
/// <remarks>
/// <para>
/// The relay's queries select a range of <see cref="OutboxRow.HeldKey"/> and sort by it, so that only the index gives their order. With
/// an equality, planners choose the primary key, and then pass over all held rows in each query.
/// </para>
/// <para>
/// One index on connection, <c>HeldKey</c> and id serves ready and held rows, so the query for ready rows reads one range however many are
/// held. Row locks, such as those of SKIP LOCKED, would last as long as the connection of a paused process.
/// </para>
/// </remarks>
internal sealed class TableOutboxStore(ContextSource contexts, string connection, TimeProvider time) : IOutboxStore
{
    private readonly ConditionalWeakTable<IModel, RoundQueries> _queries = [];

    public Task<FirstRow?> PeekAsync(CancellationToken token) => contexts.RunAsync(db => QueriesOf(db).Peek(db, connection, token));

    public Task<List<PendingMessage>> ReadReadyAsync(CancellationToken token) => ReadAsync(long.MinValue, 0, IOutboxStore.PageRows, token);

    public Task<List<PendingMessage>> ReadHeldAsync(long fromKey, CancellationToken token) =>
        ReadAsync(fromKey, Postponed - 1, IOutboxStore.PageRows, token);

    public Task<List<PendingMessage>> ReadPostponedAsync(DateTimeOffset until, int limit, CancellationToken token) =>
        ReadAsync(Postponed, Postponed + until.ToUnixTimeMilliseconds(), limit, token);

    /// <summary>This skips through the index, so the number of rows doesn't matter.</summary>
    public async Task<HashSet<long>> FindHeldKeysAsync(IEnumerable<long> keys, CancellationToken token)
    {
        HashSet<long> held = [];
        for (var open = keys.Distinct().Order().ToList(); open is [var first, ..];)
        {
            var found = await contexts.RunAsync(db => QueriesOf(db).HeldKeys(db, connection, first).ToListAsync(token).AsTask())
                .ConfigureAwait(false);
            held.UnionWith(found.Where(key => open.BinarySearch(key) >= 0));
            if (found.Count < HeldKeysPerQuery) break;
            open.RemoveAll(key => key <= found[^1]);
        }

        return held;
    }

    public Task<PendingMessage?> ReadLargeAsync(PendingMessage message, CancellationToken token) => contexts.RunAsync(async db =>
        await Only(db, [message]).Select(static row => new { row.Headers, row.Body }).SingleOrDefaultAsync(token).ConfigureAwait(false)
            is { } row ? message with { Headers = row.Headers, Body = row.Body } : null);

    public Task DeleteAsync(IReadOnlyCollection<PendingMessage> messages, CancellationToken token) => contexts.RunAsync(db =>
    {
        if (MySqlStatements.AreNeeded(db)) return MySqlStatements.DeleteAsync(db, messages, token);
        var (ids, messageIds) = IdsOf(messages);
        return QueriesOf(db).Delete(db, ids, messageIds, token);
    });

    public Task HoldAsync(IReadOnlyCollection<PendingMessage> messages, CancellationToken token) => contexts.RunAsync(db =>
        MySqlStatements.AreNeeded(db) ? MySqlStatements.HoldAsync(db, messages, [], token) : Only(db, messages)
            .ExecuteUpdateAsync(static set => set.SetProperty(static row => row.HeldKey, static row => row.KeyHash), token));

    public Task FailAsync(IReadOnlyList<PendingMessage> messages, string error, bool isRefused, TimeSpan delay, CancellationToken token)
    {
        var (attempts, retryAtMs) = (messages[0].Attempts + 1, (WaitClock.Of(time).GetUtcNow() + delay).ToUnixTimeMilliseconds());
        return contexts.RunAsync(db =>
        {
            var text = ModelCheck.Cut<OutboxRow>(db, nameof(OutboxRow.Error), error);
            (string, object)[] values =
            [
                (nameof(OutboxRow.Attempts), attempts), (nameof(OutboxRow.RetryAtMs), retryAtMs), (nameof(OutboxRow.Error), text),
                (nameof(OutboxRow.IsRefused), isRefused),
            ];
            if (MySqlStatements.AreNeeded(db)) return MySqlStatements.HoldAsync(db, messages, values, token);
            return Only(db, messages).ExecuteUpdateAsync(
                set => set.SetProperty(static row => row.HeldKey, static row => row.KeyHash)
                    .SetProperty(static row => row.Attempts, attempts).SetProperty(static row => row.RetryAtMs, retryAtMs)
                    .SetProperty(static row => row.Error, text).SetProperty(static row => row.IsRefused, isRefused),
                token);
        });
    }

    /// <summary>Each row has its own time, and EF would need a statement for each.</summary>
    public Task PostponeAsync(IReadOnlyCollection<(PendingMessage Row, DateTimeOffset DueAt)> messages, CancellationToken token) =>
        contexts.RunAsync(db =>
        {
            var names = new SqlNames(db, typeof(OutboxRow));
            var keys = messages.Select(static one => $"WHEN {one.Row.Id} THEN {Postponed + one.DueAt.ToUnixTimeMilliseconds()}");
            var update = $"UPDATE {names.Table} {(MySqlStatements.AreNeeded(db) ? "FORCE INDEX (PRIMARY) " : "")}"
                + $"SET {names.Column(nameof(OutboxRow.HeldKey))} = "
                + $"CASE {names.Column(nameof(OutboxRow.Id))} {string.Join(' ', keys)} END, "
                + $"{names.Column(nameof(OutboxRow.Attempts))} = 0, {names.Column(nameof(OutboxRow.RetryAtMs))} = 0, "
                + $"{names.Column(nameof(OutboxRow.Error))} = NULL, {names.Column(nameof(OutboxRow.IsRefused))} = {{0}}";
            return MySqlStatements.RunAsync(db, names, update, [false], [.. messages.Select(static one => one.Row)], token);
        });

    public async Task CheckTablesAsync(CancellationToken token)
    {
        await PeekAsync(token).ConfigureAwait(false);
        await contexts.RunAsync(db => db.Rows<OutboxLeaseRow>().AnyAsync(token)).ConfigureAwait(false);
    }

    public async Task<RocketMQOutboxStatus> GetStatusAsync(CancellationToken token)
    {
        var sums = await RunAsync(rows => rows.GroupBy(static row => row.Connection).Select(static all => new
        {
            Pending = all.LongCount(),
            Failed = all.LongCount(static row => row.Attempts > 0),
            Refused = all.LongCount(static row => row.IsRefused),
            OldestMs = all.Min(static row => row.HeldKey >= Postponed ? row.HeldKey - Postponed : row.CreatedAtMs),
        }).SingleOrDefaultAsync(token)).ConfigureAwait(false);
        if (sums is null) return new(0, 0, 0, TimeSpan.Zero);
        var ageMs = Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - sums.OldestMs);
        return new(sums.Pending, sums.Failed, sums.Refused, TimeSpan.FromMilliseconds(ageMs));
    }

    public async Task<IReadOnlyList<RocketMQOutboxFailure>> GetFailuresAsync(int limit, CancellationToken token) =>
        await RunAsync(rows => rows.Where(static row => row.HeldKey > 0 && row.Attempts > 0).OrderBy(static row => row.Id).Take(limit)
            .Select(static row => new RocketMQOutboxFailure(
                row.Id, row.MessageId, row.Topic, OutboxCodec.ShardingKeyOf(row.Headers), TimeOf(row.CreatedAtMs), row.Attempts, row.Error!,
                row.IsRefused))
            .ToListAsync(token)).ConfigureAwait(false);

    public async Task<bool> RetryAsync(long id, CancellationToken token) =>
        await ChangeFailedAsync(
            id, rows => rows.ExecuteUpdateAsync(static set => set.SetProperty(static row => row.RetryAtMs, 0), token), token)
            .ConfigureAwait(false) > 0;

    public async Task<bool> DiscardAsync(long id, CancellationToken token) =>
        await ChangeFailedAsync(id, rows => rows.ExecuteDeleteAsync(token), token).ConfigureAwait(false) > 0;

    private static DateTimeOffset TimeOf(long ms) => DateTimeOffset.FromUnixTimeMilliseconds(ms);

    /// <summary>A database that was restored or has failed over can give an id again, so the message's id must match too.</summary>
    private static (List<long> Ids, List<string> MessageIds) IdsOf(IReadOnlyCollection<PendingMessage> messages) =>
        ([.. messages.Select(static one => one.Id)], [.. messages.Select(static one => one.MessageId)]);

    private static IQueryable<OutboxRow> Only(DbContext db, IReadOnlyCollection<PendingMessage> messages)
    {
        var (ids, messageIds) = IdsOf(messages);
        return db.Rows<OutboxRow>().Where(row => ids.Contains(row.Id) && messageIds.Contains(row.MessageId));
    }

    private Task<int> ChangeFailedAsync(long id, Func<IQueryable<OutboxRow>, Task<int>> change, CancellationToken token) =>
        RunAsync(rows => rows.Where(row => row.Id == id && row.Attempts > 0).ChangeAsync(change, token));

    private RoundQueries QueriesOf(DbContext db) => _queries.GetOrCreateValue(db.Model);

    private Task<List<PendingMessage>> ReadAsync(long firstKey, long lastKey, int limit, CancellationToken token) =>
        contexts.RunAsync(db => QueriesOf(db).Read(db, connection, firstKey, lastKey, limit).ToListAsync(token).AsTask());

    private Task<T> RunAsync<T>(Func<IQueryable<OutboxRow>, Task<T>> query)
    {
        var name = connection;
        return contexts.RunAsync(db => query(db.Rows<OutboxRow>().Where(row => row.Connection == name)));
    }
}
