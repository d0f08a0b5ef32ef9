namespace RocketAspire.Broker.Lite;

internal sealed class LiteParent(string topic)
{
    public string Topic => topic;

    /// <summary>Guards all members, and the groups' reads of these lite topics.</summary>
    public Lock Gate { get; } = new();

    /// <summary>By the names of the lite topics.</summary>
    public Dictionary<string, LiteQueue> Queues { get; } = new(StringComparer.Ordinal);

    /// <summary>By the ids of the clients.</summary>
    public Dictionary<string, LiteTurn> Turns { get; } = new(StringComparer.Ordinal);

    /// <summary>Has a lock of its own.</summary>
    public LiteNames Names { get; } = new();

    /// <summary>The next message to look at in each queue of the parent.</summary>
    public Dictionary<int, long> Next { get; } = [];

    /// <summary>All messages before this place in the log were looked at.</summary>
    public long KnownTo { get; set; } = -1;

    /// <summary>The moment for which expiry is to be judged next; null when none is due.</summary>
    public LogMark? ExpiryDue { get; set; }

    /// <summary>How long its lite topics live after their last message; 0: as long as their messages.</summary>
    public long LifetimeMs { get; set; }

    /// <summary>Pops pass over a lite topic whose last known message is older, in Unix milliseconds.</summary>
    public long ExpiredBefore { get; set; } = long.MinValue;

    /// <summary>Null when the lite topic is unknown or has expired, even if it isn't removed yet.</summary>
    public LiteQueue? Living(string liteTopic) =>
        Queues.TryGetValue(liteTopic, out var queue) && queue.LastStoredAt >= ExpiredBefore ? queue : null;

    /// <summary>The topic's settings for which <see cref="QueueCount"/> was found.</summary>
    public TopicConfig? Config { get; set; }

    public int QueueCount { get; set; }
}
