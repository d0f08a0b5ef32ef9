using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Local;

/// <summary>Ports for clusters of tests: <paramref name="Blocks"/> blocks of 50 ports, from <paramref name="First"/> on.</summary>
internal sealed record PortRange(int First, int Blocks)
{
    /// <summary>The range of test servers. It lies below the ports that systems give to outgoing connections.</summary>
    public static PortRange Default { get; } = new(PortBlock.FirstConsecutivePort, 200);

    /// <summary>A range for tests beside an AppHost: with <c>--port-offset auto</c>, its first five brokers don't reach it.</summary>
    public static PortRange BesideAppHosts { get; } = new(26_000, 58);
}

/// <summary>A cluster with its ports and its folder, before any node runs.</summary>
/// <param name="Folder">It contains one folder for each node.</param>
/// <param name="Ports">The reservation of the ports, which the cluster releases after its nodes have stopped.</param>
internal sealed record PlacedCluster(ClusterTopology Topology, string Folder, IDisposable? Ports = null)
{
    /// <summary>Places the plan in a free block of ports: up to three name servers and nine brokers.</summary>
    public static PlacedCluster InFreeBlock(ClusterPlan plan, string folder, ImitatedRelease? release = null) =>
        TryInFreeBlock(PortRange.BesideAppHosts, folder, port => InBlock(plan, port, folder, release))
        ?? TryInFreeBlock(PortRange.Default, folder, port => InBlock(plan, port, folder, release))
        ?? throw RocketMQSettingException.OfMachine("all blocks of ports for local clusters are taken");

    /// <summary>Null when all blocks of the range are taken. <paramref name="place"/> receives a block's first port.</summary>
    public static PlacedCluster? TryInFreeBlock(PortRange range, string folder, Func<int, ClusterTopology> place)
    {
        ClusterTopology? topology = null;
        var block = PortBlock.TryReserve(
            range.First, range.Blocks, port => !IsOfAppHost(port) && PortCheck.AllFree(topology = place(port), RocketMQSettings.Loopback));
        return block is null ? null : new PlacedCluster(topology!, folder, block);

        // An AppHost that starts later needs its default ports: those of its brokers from 10911 on, and those of Aspire's dashboard.
        static bool IsOfAppHost(int first) => first < 22_000 && (first % 1000 == 900 || first == 18_850);
    }

    /// <summary>The plan's nodes in the block that starts at that port.</summary>
    public static ClusterTopology InBlock(ClusterPlan plan, int firstPort, string folder, ImitatedRelease? release = null) =>
        TopologyPlanner.Place(plan, new BlockPlacement(firstPort, folder, release), out var problems)
        ?? throw new RocketMQSettingException(problems[0]);
}
