using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Simulation.Model;
using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.Protocol.Config;
using RocketAspire.Store;

namespace RocketAspire.Broker.Simulation.Cluster;

/// <summary>Settings with small files and limits, so that a short episode reaches them.</summary>
internal static class NodeSettings
{
    public const int MaxBodyBytes = 24 * 1024;
    public const int LogFileBytes = 64 * 1024;

    public static readonly int MaxLiteTopics = Names.LiteTopics.Length - 1;
    public static readonly TimeSpan Retention = TimeSpan.FromMinutes(10);

    public static BrokerOptions Of(Plan plan, int index, IReadOnlyList<int> ports)
    {
        var options = new BrokerOptions
        {
            BrokerName = "broker-a",
            ListenPort = ports[index],
            HaListenPort = ports[index] + 1,
            Store = new StoreOptions
            {
                RootDirectory = "/store",
                CommitLogFileSizeBytes = LogFileBytes,
                ConsumeQueueFileSizeBytes = 20 * 16,
                MaxMessageSizeBytes = MaxBodyBytes,
                IndexSlots = 32,
                IndexEntries = 64,
                Flush = plan.HasSyncFlush ? FlushMode.Sync : FlushMode.Async,
            },
            AutoCreateTopicEnable = true,
            RecallMessageEnable = true,
            TransactionCheckInterval = TimeSpan.FromSeconds(10),
            TransactionCheckMax = 10_000,
            Retention = plan.HasRetention
                ? new RetentionOptions { FileReservedTime = Retention, DeleteWhen = string.Join(';', Enumerable.Range(0, 24)) }
                : new RetentionOptions { FileReservedTime = TimeSpan.FromDays(3650) },
            Lite = new LiteOptions { MinLiteTtl = TimeSpan.Zero, MaxLmqConsumeQueueNum = MaxLiteTopics },
            // The gauge sees room, so only writes notice a full disk.
            DiskUsed = static _ => 0.1,
        };
        return plan.Topology switch
        {
            Topology.Slave when index == 0 => options with { Role = BrokerRole.SyncMaster },
            Topology.Slave => options with { Role = BrokerRole.Slave, BrokerId = 1, HaMasterAddress = $"127.0.0.1:{ports[0] + 1}" },
            Topology.DLedger => InGroup(options, index, ports),
            _ => options,
        };
    }

    private static BrokerOptions InGroup(BrokerOptions options, int index, IReadOnlyList<int> ports) => options with
    {
        Store = options.Store with { Confirm = ConfirmMode.Manual },
        Raft = new RaftGroupOptions
        {
            Group = "broker-a",
            SelfId = $"n{index}",
            Peers = [.. ports.Select(static (port, i) => new RaftPeer($"n{i}", "127.0.0.1", port + 1))],
            // The clock runs far faster than messages travel.
            HeartbeatMs = 500,
            ElectionTimeoutMs = (5000, 10_000),
        },
    };
}
