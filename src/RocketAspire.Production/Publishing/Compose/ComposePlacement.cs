using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Containers;

namespace RocketAspire.Production.Publishing.Compose;

/// <summary>
/// Containers of one machine: each has ports of its own, since a broker's port inside must be the published one. They find name
/// servers and DLedger peers by name; a broker tells its address when it runs, so no network has to be fixed.
/// </summary>
internal sealed class ComposePlacement(int portOffset) : PublishedPlacement
{
    public override NodePlace NameServer(int index, string name) =>
        NodePlace.OfNameServer(name, LocalPlacement.FirstNameServerPort + index + portOffset, ContainerFiles.NameServerFolder);

    public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName) =>
        new(name, LocalPlacement.FirstBrokerPort + ordinal * LocalPlacement.BrokerPortStep + portOffset, Home, PeerPort);
}
