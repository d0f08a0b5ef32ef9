using RocketAspire.Console.Cluster;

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

    /// <summary>The name servers and brokers that were last seen, each with the selected cluster; null when unknown.</summary>
    public List<string>? Origin { get; set; }

    /// <returns>False when it is of another cluster, because users have given the name other addresses.</returns>
    internal bool Follows(ClusterSnapshot now)
    {
        var brokers = now.Nodes.Where(static node => node.Answers).Select(static node => node.Address);
        var origin = now.NameServers.Select(static server => server.Address).Concat(brokers)
            .Select(address => $"{address}/{now.SelectedCluster}").ToList();
        if (origin.Count > 0 && Origin is not null && !Origin.Intersect(origin).Any()) return false;
        if (now.Groups.Count > 0) Origin = origin;
        return true;
    }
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
