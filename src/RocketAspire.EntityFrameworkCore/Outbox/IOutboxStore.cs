namespace RocketAspire.EntityFrameworkCore.Outbox;

internal sealed record PendingMessage(long Id, long KeyHash, string MessageId, string Topic, int Attempts, long RetryAtMs)
{
    /// <summary>Null for a large message, which the relay reads only when it sends it.</summary>
    public string? Headers { get; init; }

    /// <inheritdoc cref="Headers"/>
    public byte[]? Body { get; init; }
}

/// <summary>
/// The unsent messages of one connection. A row is held once it or an earlier row of its key has failed. It is postponed while brokers
/// refuse its delay.
/// </summary>
internal interface IOutboxStore
{
    public const int PageRows = 500;

    /// <summary>Returns the first ready row, or else a held one, or else the next postponed one; null for an empty outbox.</summary>
    Task<FirstRow?> PeekAsync(CancellationToken token);

    /// <summary>Always reads from the start, because a row with a lower id can appear at any time.</summary>
    Task<List<PendingMessage>> ReadReadyAsync(CancellationToken token);

    /// <summary>Returns held rows by key, and those of one key in their order.</summary>
    Task<List<PendingMessage>> ReadHeldAsync(long fromKey, CancellationToken token);

    /// <summary>Returns the postponed rows that are due until a time, the earliest first.</summary>
    Task<List<PendingMessage>> ReadPostponedAsync(DateTimeOffset until, int limit, CancellationToken token);

    Task<HashSet<long>> FindHeldKeysAsync(IEnumerable<long> keys, CancellationToken token);

    /// <summary>Null: another relay has sent the message, or an operator has discarded it.</summary>
    Task<PendingMessage?> ReadLargeAsync(PendingMessage message, CancellationToken token);

    Task DeleteAsync(IReadOnlyCollection<PendingMessage> messages, CancellationToken token);

    /// <summary>Moves rows behind the held rows of their keys.</summary>
    Task HoldAsync(IReadOnlyCollection<PendingMessage> messages, CancellationToken token);

    /// <summary>Holds rows whose sends failed in the same manner and equally often.</summary>
    Task FailAsync(IReadOnlyList<PendingMessage> messages, string error, bool isRefused, TimeSpan delay, CancellationToken token);

    /// <summary>Takes rows out of the order of their keys, and forgets their failures.</summary>
    Task PostponeAsync(IReadOnlyCollection<(PendingMessage Row, DateTimeOffset DueAt)> messages, CancellationToken token);

    /// <summary>Throws unless the relay's tables can be read. The backlog doesn't change how long this takes.</summary>
    Task CheckTablesAsync(CancellationToken token);

    Task<RocketMQOutboxStatus> GetStatusAsync(CancellationToken token);

    Task<IReadOnlyList<RocketMQOutboxFailure>> GetFailuresAsync(int limit, CancellationToken token);

    Task<bool> RetryAsync(long id, CancellationToken token);

    Task<bool> DiscardAsync(long id, CancellationToken token);
}

/// <param name="DueAtMs">Null: the row isn't postponed.</param>
internal sealed record FirstRow(long Id, bool IsReady, long? DueAtMs);
