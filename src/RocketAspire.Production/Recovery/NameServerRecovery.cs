using RocketAspire.Production.Failures;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Production.Recovery;

internal sealed class NameServerRecovery(ClusterWatch watch)
{
    /// <summary>The only values that clients and brokers read. No request lists the other namespaces.</summary>
    private const string OrderedTopics = "ORDER_TOPIC_CONFIG";

    public async Task RunAsync(IReadOnlyList<RecordedNode> targets)
    {
        // One at a time, because two empty controllers could elect each other and forget which brokers are in sync.
        foreach (var node in targets)
        {
            await using var before = await watch.LookAsync();
            if (before[node].Failure is not null) await watch.StartAsync(node);
            await CopyValuesAsync(node);
            if (!node.HasController) continue;
            await IntroduceAsync(before);
            await watch.UntilAsync(node.Name, cluster => WhyNotJoinedAsync(cluster, node));
        }
    }

    /// <exception cref="ToolException">Empty controllers could form a majority without the one that has the state.</exception>
    public static void CheckControllers(RunningCluster cluster, RecoveryTargets targets)
    {
        var silent = cluster.Nodes.Where(static one => one is { Node.HasController: true, Failure: not null }).ToList();
        if (CanElect(cluster) || !silent.Exists(one => targets.Has(one.Name))) return;
        if (silent.Find(one => !targets.Has(one.Name)) is not { } other) return;
        throw new ToolException(ToolExit.Unreachable, $"{other.Name} doesn't answer, and may have the latest state of the controllers; "
            + "start that node alone if it still has its disk, or else name it too");
    }

    private static bool CanElect(RunningCluster cluster) =>
        RunningNode.MostAnswer(cluster.Nodes.Where(static one => one.Node.HasController));

    private static bool HasFormerPeers(RunningNode node) =>
        node.Node.HasController && node.RunsWithOther(NameServerConf.ControllerDLegerPeers.Name);

    /// <summary>A controller learns a new address of a peer only at its start. The leader restarts last.</summary>
    private async Task IntroduceAsync(RunningCluster cluster)
    {
        var leader = (await new RunningControllers(watch.Deployment, cluster, watch.Token).LeaderAsync())?.Node;
        foreach (var node in cluster.NameServers.Where(HasFormerPeers).Select(static one => one.Node).OrderBy(one => one == leader))
        {
            await watch.RestartAsync(node, "whose controller doesn't know the new address");
            // Otherwise the next restart could leave the clients no name server with routes.
            await watch.UntilAsync(node.Name, now => Task.FromResult(WhyNoRoutes(now, node)));
            if (leader is not null) await watch.UntilAsync(node.Name, now => WhyNotJoinedAsync(now, node));
        }
    }

    private static string? WhyNoRoutes(RunningCluster cluster, RecordedNode node)
    {
        var server = cluster[node];
        if (server.Failure is not null) return server.Failure.Message;
        var unlisted = cluster.Nodes.Where(broker => broker.Knows(node))
            .FirstOrDefault(broker => !RunningCluster.Listed(server, broker.Node.Group!).Values.Contains(broker.Registered));
        return unlisted is null ? null : $"it doesn't list {unlisted.Name} yet";
    }

    private async Task<string?> WhyNotJoinedAsync(RunningCluster cluster, RecordedNode node)
    {
        var status = await new RunningControllers(watch.Deployment, cluster, watch.Token).StatusAsync(node);
        if (status.Value is null) return "its controller doesn't answer: " + status.WhyNot;
        return CanElect(cluster) && string.IsNullOrEmpty(status.Value.LeaderAddress) ? "its controller knows no leader" : null;
    }

    private async Task CopyValuesAsync(RecordedNode node)
    {
        await using var cluster = await watch.LookAsync();
        var values = await cluster.Admin.NameServers.GetValuesAsync(OrderedTopics, watch.Token);
        foreach (var (key, value) in values)
        {
            ExtFields fields = new() { { "namespace", OrderedTopics }, { "key", key }, { "value", value } };
            await cluster.Admin.Calls.DemandAsync(cluster[node].Address, RequestCode.PutKvConfig, fields, watch.Token);
        }
    }
}
