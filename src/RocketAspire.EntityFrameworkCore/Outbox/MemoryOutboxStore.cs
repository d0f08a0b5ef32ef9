using RocketAspire.Client.Common;
using RocketAspire.EntityFrameworkCore.Tables;

namespace RocketAspire.EntityFrameworkCore.Outbox;

/// <summary>
/// The unsent messages for a test's database in memory, which the relay must not use. Each commit hands its rows over, and the table keeps
/// them for the test to read. Such a database ends with its process, so this store loses nothing that the table would keep.
/// </summary>
internal sealed class MemoryOutboxStore(TimeProvider time) : IOutboxStore
{
    private readonly Lock _gate = new();
    private readonly List<Entry> _entries = [];
    private long _lastId;

    /// <returns>The id that the last row has in this store.</returns>
    public long Add(IEnumerable<OutboxRow> rows)
    {
        lock (_gate)
        {
            foreach (var row in rows)
            {
                _lastId++;
                var message = new PendingMessage(_lastId, row.KeyHash, row.MessageId, row.Topic, 0, 0);
                _entries.Add(new(message with { Headers = row.Headers, Body = row.Body }, row.CreatedAtMs));
            }

            return _lastId;
        }
    }

    public Task<FirstRow?> PeekAsync(CancellationToken token) => ReadAsync(static all =>
        all.OrderBy(static one => (one.DueAtMs, one.IsHeld))
            .Select(static one => new FirstRow(one.Message.Id, one.IsReady, one.DueAtMs)).FirstOrDefault());

    public Task<List<PendingMessage>> ReadReadyAsync(CancellationToken token) =>
        ReadAsync(static all => PageOf(all.Where(static one => one.IsReady)));

    public Task<List<PendingMessage>> ReadHeldAsync(long fromKey, CancellationToken token) => ReadAsync(all =>
        PageOf(all.Where(one => one.IsHeld && one.Message.KeyHash >= fromKey).OrderBy(static one => one.Message.KeyHash)));

    public Task<List<PendingMessage>> ReadPostponedAsync(DateTimeOffset until, int limit, CancellationToken token) => ReadAsync(all =>
        PageOf(all.Where(one => one.DueAtMs <= until.ToUnixTimeMilliseconds()).OrderBy(static one => one.DueAtMs).Take(limit)));

    public Task<HashSet<long>> FindHeldKeysAsync(IEnumerable<long> keys, CancellationToken token) =>
        ReadAsync(all => all.Where(static one => one.IsHeld).Select(static one => one.Message.KeyHash).Intersect(keys).ToHashSet());

    public Task<PendingMessage?> ReadLargeAsync(PendingMessage message, CancellationToken token) =>
        ReadAsync(all => all.Find(one => one.Message.Id == message.Id)?.Message);

    public Task DeleteAsync(IReadOnlyCollection<PendingMessage> messages, CancellationToken token) =>
        ChangeAsync(Among(messages), one => _entries.Remove(one));

    public Task HoldAsync(IReadOnlyCollection<PendingMessage> messages, CancellationToken token) =>
        ChangeAsync(Among(messages), static one => one.IsHeld = true);

    public Task FailAsync(IReadOnlyList<PendingMessage> messages, string error, bool isRefused, TimeSpan delay, CancellationToken token) =>
        ChangeAsync(Among(messages), one =>
        {
            var retryAtMs = (WaitClock.Of(time).GetUtcNow() + delay).ToUnixTimeMilliseconds();
            one.Message = one.Message with { Attempts = one.Message.Attempts + 1, RetryAtMs = retryAtMs };
            (one.IsHeld, one.Error, one.IsRefused, one.DueAtMs) = (true, error, isRefused, null);
        });

    public Task PostponeAsync(IReadOnlyCollection<(PendingMessage Row, DateTimeOffset DueAt)> messages, CancellationToken token)
    {
        var dueAtMs = messages.ToDictionary(static one => one.Row.Id, static one => one.DueAt.ToUnixTimeMilliseconds());
        return ChangeAsync(one => dueAtMs.ContainsKey(one.Message.Id), one =>
        {
            one.Message = one.Message with { Attempts = 0, RetryAtMs = 0 };
            (one.IsHeld, one.Error, one.IsRefused, one.DueAtMs) = (false, null, false, dueAtMs[one.Message.Id]);
        });
    }

    public Task CheckTablesAsync(CancellationToken token) => Task.CompletedTask;

    public Task<RocketMQOutboxStatus> GetStatusAsync(CancellationToken token) => ReadAsync(all =>
    {
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        var age = TimeSpan.FromMilliseconds(all.Select(one => nowMs - (one.DueAtMs ?? one.CreatedAtMs)).Append(0).Max());
        var (failed, refused) = (all.Count(static one => one.Error is not null), all.Count(static one => one.IsRefused));
        return new RocketMQOutboxStatus(all.Count, failed, refused, age);
    });

    public Task<IReadOnlyList<RocketMQOutboxFailure>> GetFailuresAsync(int limit, CancellationToken token) =>
        ReadAsync<IReadOnlyList<RocketMQOutboxFailure>>(all =>
            [.. all.Where(static one => one.Error is not null).Take(limit).Select(FailureOf)]);

    public Task<bool> RetryAsync(long id, CancellationToken token) =>
        ChangeAsync(Failed(id), static one => one.Message = one.Message with { RetryAtMs = 0 });

    public Task<bool> DiscardAsync(long id, CancellationToken token) => ChangeAsync(Failed(id), one => _entries.Remove(one));

    private static List<PendingMessage> PageOf(IEnumerable<Entry> entries) =>
        [.. entries.Take(IOutboxStore.PageRows).Select(static one => one.Message)];

    private static RocketMQOutboxFailure FailureOf(Entry one) => new(
        one.Message.Id, one.Message.MessageId, one.Message.Topic, OutboxCodec.ShardingKeyOf(one.Message.Headers!),
        DateTimeOffset.FromUnixTimeMilliseconds(one.CreatedAtMs), one.Message.Attempts, one.Error!, one.IsRefused);

    private static Predicate<Entry> Failed(long id) => one => one.Message.Id == id && one.Error is not null;

    private static Predicate<Entry> Among(IEnumerable<PendingMessage> messages)
    {
        var ids = messages.Select(static message => message.Id).ToHashSet();
        return one => ids.Contains(one.Message.Id);
    }

    private Task<T> ReadAsync<T>(Func<List<Entry>, T> read)
    {
        lock (_gate) return Task.FromResult(read(_entries));
    }

    private Task<bool> ChangeAsync(Predicate<Entry> isMeant, Action<Entry> change) => ReadAsync(all =>
    {
        var found = all.FindAll(isMeant);
        found.ForEach(change);
        return found.Count > 0;
    });

    private sealed class Entry(PendingMessage message, long createdAtMs)
    {
        public PendingMessage Message { get; set; } = message;

        public long CreatedAtMs => createdAtMs;

        public bool IsHeld { get; set; }

        /// <summary>Null: it isn't postponed.</summary>
        public long? DueAtMs { get; set; }

        public bool IsReady => !IsHeld && DueAtMs is null;

        public string? Error { get; set; }

        public bool IsRefused { get; set; }
    }
}
