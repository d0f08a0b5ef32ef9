namespace RocketAspire.Console.Alerts;

/// <summary>What alerts need to know of a cluster's past. The state file keeps it over restarts.</summary>
public sealed class ClusterMemory
{
    /// <summary>The largest number of brokers that were registered at the same time, by broker group.</summary>
    public Dictionary<string, int> Brokers { get; set; } = new(StringComparer.Ordinal);

    /// <summary>The names of these brokers, by broker group. Pages show a broker that is gone only for a while.</summary>
    public Dictionary<string, List<string>> Names { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Since when each consumer group has had a backlog without a pause.</summary>
    public Dictionary<string, DateTimeOffset> BehindSince { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Null until the dead letters were counted for the first time: older ones are no news.</summary>
    public Dictionary<string, LetterMemory>? Letters { get; set; }

    public List<OpenProblem> Problems { get; set; } = [];
}

/// <summary>The dead letters of a consumer group.</summary>
public sealed class LetterMemory
{
    /// <summary>All that the group has ever had.</summary>
    public long Count { get; set; }

    /// <summary>Those that came since the group was last quiet.</summary>
    public long New { get; set; }

    public DateTimeOffset LastAt { get; set; }
}
