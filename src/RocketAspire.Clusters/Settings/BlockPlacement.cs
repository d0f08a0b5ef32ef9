using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Settings;

/// <summary>
/// Places a cluster in <see cref="PortBlock.Size"/> consecutive ports of 127.0.0.1, so that hundreds of clusters fit on one machine. Name
/// servers take the first three ports. Every fifth port is a broker's, with its VIP port two below, its HA port one above and its peer port
/// two above. The ports that remain between the brokers' go to the controllers.
/// </summary>
internal class BlockPlacement(int firstPort, string dataPath, ImitatedRelease? release)
    : EmbeddedPlacement(RocketMQSettings.Loopback, 0, dataPath, hasProxy: false, release)
{
    /// <summary>How many brokers and leaders' addresses a block has room for.</summary>
    public const int MaxBrokers = 9;

    private const int Step = PortBlock.BrokerStep;

    public override NodePlace NameServer(int index, string name) =>
        base.NameServer(index, name) with { Port = firstPort + index, PeerPort = PortOf(index) - 1 };

    public override int? LeaderPort(int ordinal) => ordinal < MaxBrokers ? PortOf(ordinal) : null;

    public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName) =>
        base.Broker(group, member, ordinal, name, brokerName) with { Port = PortOf(ordinal), PeerPort = PortOf(ordinal) + 2 };

    private int PortOf(int ordinal) => firstPort + Step * (1 + ordinal);
}
