namespace RocketAspire.Broker.Transactions;

/// <summary>How many transactions of each topic are open. Copies of a half message don't count.</summary>
internal sealed class OpenTransactions
{
    private readonly Lock _gate = new();

    // Topic by origin: the offset of a transaction's first half message.
    private readonly Dictionary<long, string> _topics = [];
    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);

    /// <summary>A topic without open transactions stays, with 0: as at Apache, its metric then falls instead of ending.</summary>
    public List<KeyValuePair<string, long>> ByTopic()
    {
        lock (_gate) return [.. _counts];
    }

    public void Add(long origin, string topic)
    {
        lock (_gate)
        {
            if (_topics.TryAdd(origin, topic)) _counts[topic] = _counts.GetValueOrDefault(topic) + 1;
        }
    }

    public void Remove(long origin)
    {
        lock (_gate)
        {
            if (_topics.Remove(origin, out var topic)) _counts[topic]--;
        }
    }

    public void RemoveWhere(Func<long, bool> isEnded)
    {
        lock (_gate)
        {
            foreach (var origin in _topics.Keys.Where(isEnded).ToList()) Remove(origin);
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _topics.Clear();
            _counts.Clear();
        }
    }
}
