namespace RocketAspire.Protocol.Config;

/// <summary>What a cluster must have for a defect of its release to appear.</summary>
[Flags]
internal enum ClusterTraits
{
    None = 0,

    Replicas = 1 << 0,

    DLedger = 1 << 1,

    Controllers = 1 << 2,

    /// <summary>The brokers check permissions, with ACL 1.0 or 2.0.</summary>
    Accounts = 1 << 3,

    /// <summary>The brokers have ACL 1.0, and don't admit the other nodes of their group by their addresses.</summary>
    UnlistedPeers = 1 << 4,

    Proxy = 1 << 5,

    TopicAttributes = 1 << 6,

    LiteTopics = 1 << 7,

    /// <summary>A broker has <c>popConsumerKVServiceEnable</c>.</summary>
    PopInRocksDb = 1 << 8,

    /// <summary>Apache's nodes run, or may run, on Linux on arm64, in containers or on hosts.</summary>
    LinuxArm64 = 1 << 9,

    PoppingGroups = 1 << 10,
}
