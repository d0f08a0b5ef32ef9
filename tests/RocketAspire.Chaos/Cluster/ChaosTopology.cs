using System.Collections.Immutable;
using System.Globalization;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Chaos.Cluster;

/// <summary>The topologies that can be broken, and how they are set so that little load reaches many corners.</summary>
internal static class ChaosTopology
{
    public const string TopicName = "Chaos";
    public const int QueuesPerGroup = 4;
    private const string ClusterName = "ChaosCluster";

    public static ImmutableArray<string> Names { get; } = ["2m-2s-sync", "2m-2s-async", "dledger", "dledger-5", "controller"];

    /// <param name="topology">One of <see cref="Names"/>.</param>
    public static ClusterPlan Plan(string topology, int seed)
    {
        var random = new Random(seed);
        // Small files: many ends of files, with their blank records, in a short run.
        var logFile = (1 << random.Next(3)) * 1024 * 1024;
        var queueFile = 20 * random.Next(200, 5_000);
        return Plan(topology) with
        {
            Settings =
            [
                Set("mappedFileSizeCommitLog", logFile), Set("mappedFileSizeConsumeQueue", queueFile),
                Set("maxHashSlotNum", 1_000), Set("maxIndexNum", random.Next(500, 5_000)),
                // A topic that gets lost is to be missed, not made again.
                new BrokerSetting(null, "autoCreateTopicEnable", "false"),
            ],
        };
    }

    private static ClusterPlan Plan(string topology) =>
        topology switch
        {
            "dledger-5" => new ClusterPlan
            {
                ClusterName = ClusterName,
                NameServers = 3,
                Groups = [new DLedgerGroup("broker-a", 5)],
            },
            _ => ClusterPlan.Named(topology, ClusterName)
                ?? throw new ArgumentOutOfRangeException(nameof(topology), topology, "no such topology"),
        };

    private static BrokerSetting Set(string key, int value) => new(null, key, value.ToString(CultureInfo.InvariantCulture));
}
