using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;

namespace RocketAspire.Production.Restarting;

/// <summary>The consumer offsets that a broker had before its stop. It loses them when it starts with another file.</summary>
/// <param name="hasLed">Whether it led its group.</param>
internal sealed class FormerOffsets(RecordedNode node, bool hasLed, IReadOnlyDictionary<OffsetKey, long> offsets)
{
    /// <summary>Running consumers commit every 5 s, which repairs what a killed broker had not written yet.</summary>
    private static readonly TimeSpan ForCommits = TimeSpan.FromSeconds(10);

    private readonly Dictionary<OffsetKey, long> _before = offsets.Where(static one => one.Key.IsOfApplication).ToDictionary();
    private bool _hasStarted;
    private long? _firstMiss;

    /// <summary>
    /// Looks at the node as soon as it answers. A replica soon copies its leader's offsets, which would hide the loss until the master
    /// restarts with the same settings.
    /// </summary>
    /// <exception cref="ToolException">It has none of its offsets.</exception>
    public async Task CheckStartAsync(RunningCluster cluster, CancellationToken token)
    {
        if (_hasStarted || _before.Count == 0) return;
        var running = cluster[node];
        if (running.Failure is not null) return;
        var queries = new BrokerQueries(cluster.Connection, token);
        var answer = await NodeAnswer.OfAsync(queries.OffsetsAsync(running.Address));
        if (answer.Value is not { } now) return;
        _hasStarted = true;
        if (!_before.Keys.Any(now.ContainsKey)) throw Lost(node.Name, _before.Keys);
    }

    /// <summary>Compares each offset, once the group is in sync again.</summary>
    /// <param name="limit">The longest wait that the user allows.</param>
    /// <returns>Null when the offsets are there; otherwise the reason for another look.</returns>
    /// <exception cref="ToolException">Some stay missing or lower.</exception>
    public async Task<string?> WhyNotKeptAsync(RunningCluster cluster, TimeSpan limit, CancellationToken token)
    {
        if (_before.Count == 0) return null;
        if (cluster.ReplicasOf(node.Group!) is not { Leader: var leader }) return $"{node.Group} has no master";
        var queries = new BrokerQueries(cluster.Connection, token);
        var own = await NodeAnswer.OfAsync(queries.OffsetsAsync(cluster[node].Address));
        var leading = await NodeAnswer.OfAsync(queries.TablesAsync(leader.Address));
        if (own.Value is not { } now || leading.Value is not { } tables)
            return $"it is unknown whether {node.Name} has kept its offsets: {own.WhyNot ?? leading.WhyNot}";

        var needed = _before.Keys.Where(tables.Needs).ToList();
        // While another node leads, a group may be reset there, and this node then follows it.
        long Least(OffsetKey key) =>
            leader.Name == node.Name ? _before[key] : Math.Min(_before[key], tables.Offsets.GetValueOrDefault(key, -1));
        var lostByNode = needed.FindAll(key => now.GetValueOrDefault(key, -1) < Least(key));
        if (lostByNode.Count > 0) return AllowTimeForCommits(cluster, limit, node.Name, lostByNode);
        if (!hasLed) return null;
        var lostByLeader = needed.FindAll(key => !tables.Offsets.ContainsKey(key));
        if (lostByLeader.Count > 0) return AllowTimeForCommits(cluster, limit, leader.Name, lostByLeader);
        return null;
    }

    /// <summary>Gives running consumers the time to commit missing offsets again. That time begins with the first miss.</summary>
    /// <returns>The reason for another look.</returns>
    /// <exception cref="ToolException">The time has passed.</exception>
    private string AllowTimeForCommits(RunningCluster cluster, TimeSpan limit, string loser, List<OffsetKey> lost)
    {
        var time = cluster.Connection.Options.Time;
        _firstMiss ??= time.GetTimestamp();
        var allowed = limit < ForCommits ? limit : ForCommits;
        if (time.GetElapsedTime(_firstMiss.Value) >= allowed) throw Lost(loser, lost);
        return $"{loser} lacks {OffsetKey.Describe(lost)} that {node.Name} had before its restart";
    }

    private ToolException Lost(string loser, IReadOnlyCollection<OffsetKey> keys) => new(ToolExit.Failed,
        $"{loser} has lost {OffsetKey.Describe(keys)} in the restart of {node.Name}, so these groups would repeat or skip messages; "
        + "look for them in config/consumerOffset.json and config/lmqConsumerOffset.json of its store (enableLmq selects the file), "
        + "and restore them before you continue");
}
