using System.Collections.Concurrent;

namespace RocketAspire.Proxy.Remoting;

internal sealed record HalfMessagePlace(string BrokerName, long QueueOffset, long CommitLogOffset);

/// <summary>The transactions that were just checked, or just sent by gRPC. Behind Apache's proxy a producer can end only these.</summary>
/// <remarks>
/// <para>They are in the memory of this proxy only.</para>
/// <para>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/service/transaction/TransactionDataManager.java
/// </para>
/// </remarks>
internal sealed class CheckedTransactions(TimeProvider time)
{
    private const int MaxEntries = 100_000;
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(string Group, string? Id), (HalfMessagePlace Place, long At)> _entries = new();

    /// <summary>False when the table is full; the broker then asks again later.</summary>
    public bool TryAdd(string group, string? transactionId, HalfMessagePlace place)
    {
        if (_entries.Count >= MaxEntries) return false;
        _entries[(group, transactionId)] = (place, time.GetTimestamp());
        return true;
    }

    public HalfMessagePlace? Take(string group, string? transactionId) =>
        _entries.TryRemove((group, transactionId), out var entry) && time.GetElapsedTime(entry.At) <= MaxAge ? entry.Place : null;

    public void RemoveExpired()
    {
        foreach (var entry in _entries)
            if (time.GetElapsedTime(entry.Value.At) > MaxAge) _entries.TryRemove(entry);
    }
}
