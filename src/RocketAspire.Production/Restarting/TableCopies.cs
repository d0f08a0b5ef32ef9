using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Waits;
using RocketAspire.Production.Failures;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Production.Restarting;

/// <summary>
/// Gives the followers of an elected leader the time to copy its topics and groups. The next leader's tables replace all others, so a
/// change that it lacks would be lost.
/// </summary>
internal static class TableCopies
{
    /// <returns>Null when each follower has them; otherwise what one still lacks after its copying interval.</returns>
    public static async Task<string?> AwaitAsync(RunningCluster cluster, ReplicaGroup group, LimitedWait wait, CancellationToken token)
    {
        if (!HasFollowers(group)) return null;
        var queries = new BrokerQueries(cluster.Connection, token);
        var interval = group.Copies.Max(copy => CopyInterval.Of(copy, group.Leader));
        return await wait.AtMost(interval).TryAsync(() => WhyNotAsync(queries, group), group.Name, token);
    }

    /// <summary>Refuses an election that would hide a topic with its messages. Brokers create a retry topic again by themselves.</summary>
    /// <returns>Null when each follower has each topic; otherwise why that is unknown.</returns>
    /// <exception cref="ToolException">A follower lacks a topic.</exception>
    public static async Task<string?> DemandTopicsAsync(RunningCluster cluster, ReplicaGroup group, CancellationToken token)
    {
        var queries = new BrokerQueries(cluster.Connection, token);
        var leading = await NodeAnswer.OfAsync(queries.TablesAsync(group.Leader.Address));
        if (leading.Value is not { } tables) return leading.WhyNot;
        foreach (var copy in group.Copies)
        {
            var own = await NodeAnswer.OfAsync(queries.TablesAsync(copy.Address));
            if (own.Value is not { } copied) return own.WhyNot;
            var gap = GapOf(copy, group, tables, own);
            var lacking = gap.Topics.Names.Where(name => !copied.Topics.ContainsKey(name) && !PopTopics.IsRetry(name)).ToList();
            if (lacking.Count == 0) continue;
            throw new ToolException(ToolExit.Failed,
                $"{group.Leader.Name} keeps running, because the group would lose {string.Join(", ", lacking)}, which {copy.Name} "
                + "doesn't copy; rocketmq verify names the cause");
        }

        return null;
    }

    private static bool HasFollowers(ReplicaGroup group) => group.Leader.Node.HasElectedMaster && group.Copies.Count > 0;

    private static TableGap GapOf(ReplicaNode copy, ReplicaGroup group, NodeTables leading, NodeAnswer<NodeTables> own)
    {
        var gap = new TableGap(copy, group.Leader, leading with { Offsets = new Dictionary<OffsetKey, long>() });
        gap.TakeFromReplica(own);
        return gap;
    }

    private static async Task<string?> WhyNotAsync(BrokerQueries queries, ReplicaGroup group)
    {
        var leading = await NodeAnswer.OfAsync(queries.TablesAsync(group.Leader.Address));
        if (leading.Value is not { } tables) return leading.WhyNot;
        foreach (var copy in group.Copies)
        {
            var gap = GapOf(copy, group, tables, await NodeAnswer.OfAsync(queries.TablesAsync(copy.Address)));
            if (!gap.IsClosed) return gap.WhyUnknown ?? $"{copy.Name} hasn't copied {gap} from {group.Leader.Name}";
        }

        return null;
    }
}
