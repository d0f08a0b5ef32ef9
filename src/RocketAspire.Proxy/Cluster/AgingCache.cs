using System.Collections.Concurrent;

namespace RocketAspire.Proxy.Cluster;

/// <summary>
/// Caches values by name and reloads them when they are too old. While a reload fails, the old value stays in use. A missing value is
/// cached for a second.
/// </summary>
internal sealed class AgingCache<T>(TimeSpan maxAge, TimeProvider time, Func<string, Task<T?>> load)
    where T : class
{
    private const int MaxEntries = 20_000;
    private static readonly TimeSpan MissMaxAge = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <param name="cancellationToken">Ends the waiting; others may still want the value, so the asking goes on.</param>
    /// <param name="atMost">A value older than this is asked for again.</param>
    public async ValueTask<T?> GetAsync(string key, CancellationToken cancellationToken, TimeSpan? atMost = null)
    {
        if (!_entries.TryGetValue(key, out var entry))
        {
            // Counting locks the whole table: not for those that are known.
            if (_entries.Count > MaxEntries) _entries.Clear();
            entry = _entries.GetOrAdd(key, static _ => new Entry());
        }

        Task<T?> loading;
        lock (entry)
        {
            var limit = entry.Value is null ? MissMaxAge : atMost ?? maxAge;
            if (entry.IsKnown && time.GetElapsedTime(entry.At) < limit) return entry.Value;
            if (entry.Loading is not { IsCompleted: false }) entry.Loading = load(key);
            loading = entry.Loading;
        }

        try
        {
            var value = await loading.WaitAsync(cancellationToken).ConfigureAwait(false);
            lock (entry)
            {
                entry.Value = value;
                entry.IsKnown = true;
                entry.At = time.GetTimestamp();
            }

            return value;
        }
        catch (Exception e) when (e is not OperationCanceledException && entry.Value is not null)
        {
            return entry.Value;
        }
    }

    /// <summary>Drops the cached value, so that the next reader loads it.</summary>
    public void Forget(string key) => _entries.TryRemove(key, out _);

    private sealed class Entry
    {
        public T? Value { get; set; }

        public bool IsKnown { get; set; }

        public long At { get; set; }

        public Task<T?>? Loading { get; set; }
    }
}
