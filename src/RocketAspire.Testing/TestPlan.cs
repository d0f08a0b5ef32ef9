using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Testing;

internal static class TestPlan
{
    /// <summary>How a test server's brokers differ from those of an AppHost, unless the test sets these keys itself.</summary>
    public static readonly BrokerSetting[] OwnSettings =
    [
        // Small files keep a test's folder cheap to create and to remove. An index file holds 4,000 messages.
        new(null, "mappedFileSizeCommitLog", "16777216"),
        new(null, "mappedFileSizeConsumeQueue", "200000"),
        new(null, "maxHashSlotNum", "1000"),
        new(null, "maxIndexNum", "4000"),
        // Each send then feels a slow or broken disk. A sound disk costs nothing: see UnsyncedDevice.
        new(null, "flushDiskType", "SYNC_FLUSH"),
        // Tests that ask for up to 8 queues of a new topic get them.
        new(null, "defaultTopicQueueNums", $"{QueueCounts.ApacheBrokerDefault}"),
    ];

    // The server decides these, whatever the test's settings say.
    private static readonly string[] Reserved = ["brokerName", "listenPort", "namesrvAddr", "storePathRootDir"];

    public static ClusterPlan Of(RocketMQTestServerOptions options)
    {
        var (masters, slaves, nodes) = (options.Masters, options.SlavesPerMaster, options.DLedgerNodes);
        var count = (long)masters * (1L + slaves);
        var problem = nodes switch
        {
            not (0 or 3 or 5 or 7) => $".DLedgerNodes is {nodes}: a group that elects its leader has 3, 5 or 7 nodes.",
            > 0 when (masters, slaves) != (1, 0) =>
                " has DLedgerNodes beside Masters or SlavesPerMaster: set either a DLedger group or masters.",
            _ when masters < 1 || slaves < 0 => " needs at least one of Masters, and no negative SlavesPerMaster.",
            _ when count > BlockPlacement.MaxBrokers =>
                $" asks for {count} brokers; a test server has at most {BlockPlacement.MaxBrokers}. Lower Masters or SlavesPerMaster.",
            _ => null,
        };
        if (problem is not null) throw new RocketMQTestServerException(nameof(RocketMQTestServerOptions) + problem);
        var given = options.BrokerSettings.Where(static pair => !Reserved.Contains(pair.Key));
        BrokerSetting[] creation = [new(null, "autoCreateTopicEnable", "false"), new(null, "autoCreateSubscriptionGroup", "false")];
        return new ClusterPlan
        {
            ClusterName = "TestCluster",
            NameServers = 1,
            IsDataTemporary = options.Folder is null,
            GetsTopicsLater = true,
            // With synchronous replication a test may stop the master after any answered send.
            Groups = nodes > 0
                ? [new DLedgerGroup(ClusterPlan.GroupName(0), nodes)]
                : ClusterPlan.MasterSlave(masters, slaves, slaves > 0 ? Replication.Sync : Replication.Async),
            Settings =
            [
                .. OwnSettings, .. options.AutoCreation ? [] : creation,
                .. given.Select(static pair => new BrokerSetting(null, pair.Key, pair.Value)),
            ],
        };
    }

    public static PlacedCluster Place(ClusterPlan plan, RocketMQTestServerOptions options, string folder, PortRange range)
    {
        if (options.Port == 0)
        {
            return PlacedCluster.TryInFreeBlock(range, folder, At) ?? throw new RocketMQTestServerException(
                $"No free ports: other programs or test servers use each block of {PortBlock.Size} ports from {range.First} to "
                + $"{range.First + (range.Blocks * PortBlock.Size) - 1} on 127.0.0.1. Dispose of test servers that are not needed any "
                + "more, or set RocketMQTestServerOptions.Port to a free range.");
        }

        if (options.Port < 0 || options.Port > ushort.MaxValue - PortBlock.BrokerStep - 2)
        {
            throw new RocketMQTestServerException(
                $"A test server at port {options.Port} would need ports outside 1 to 65535. {PortAdvice}");
        }

        // A name server whose own port is taken reports that when it starts.
        var topology = At(options.Port);
        var taken = topology.Ports().Select(static used => used.Port).FirstOrDefault(static port => !PortCheck.IsFree(port));
        return taken == 0 || taken == options.Port
            ? new PlacedCluster(topology, folder)
            : throw new RocketMQTestServerException(
                $"Port {taken} on 127.0.0.1, which a broker of the test server at port {options.Port} needs, is in use. {PortAdvice}");

        ClusterTopology At(int port)
        {
            var placed = TopologyPlanner.Place(plan, new TestPlacement(port, folder, options.FindRelease()), out var problems)
                ?? throw WrongSetting(problems[0]);
            // The readiness check expects each broker at the address that it advertises.
            return options.BrokerSettings.GetValueOrDefault("brokerIP1")?.Trim() is { Length: > 0 } host
                ? placed with { Brokers = [.. placed.Brokers.Select(broker => broker with { Host = host })] }
                : placed;
        }
    }

    public static string PortAdvice => "Set RocketMQTestServerOptions.Port to 0, which takes free ports, or to another port.";

    public static RocketMQTestServerException WrongSetting(string problem) =>
        new($"RocketMQTestServerOptions.BrokerSettings can't be used: {problem}");

    private sealed class TestPlacement(int port, string folder, ImitatedRelease? release) : BlockPlacement(port, folder, release)
    {
        /// <summary>Clients find a leader at its <see cref="RocketMQTestBroker.Address"/>.</summary>
        public override int? LeaderPort(int ordinal) => null;

        /// <summary>A test server stands for a cluster with Apache's defaults, not for a published one.</summary>
        public override bool Reads(BrokerConfKey key) => key != BrokerConf.EnableRetryTopicV2 && base.Reads(key);

        /// <summary>Kept folders of earlier releases have the store there.</summary>
        internal override string StoreOf(NodePlace place) => place.Folder;
    }
}
