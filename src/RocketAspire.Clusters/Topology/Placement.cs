using System.Globalization;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <param name="Folder">The node's own folder; its store and state lie in it.</param>
/// <param name="PeerPort">For a DLedger node: the port for its peers. For a name server: the port of its controller.</param>
/// <param name="Disk">Nodes with the same one would share a folder of the same path; null means that of their host.</param>
internal sealed record NodePlace(string Host, int Port, string Folder, int PeerPort, string? Disk = null)
{
    /// <summary>Up to nine name servers of one machine have the ports before the first controller's.</summary>
    private const int ControllerPortDistance = 10;

    internal static NodePlace OfNameServer(string host, int port, string folder) => new(host, port, folder, port + ControllerPortDistance);
}

internal sealed record ProxyPlace(string Host, int Port)
{
    public string Address => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}

internal abstract class Placement
{
    /// <summary>The address to listen on, or null for all.</summary>
    public virtual string? BindAddress => null;

    /// <summary>Settings that each broker gets here unless the user gives other ones.</summary>
    public abstract IReadOnlyList<KeyValuePair<string, string>> Defaults { get; }

    /// <summary>Whether the advertised address must be written, because the machine's own choice could be another one.</summary>
    public abstract bool WritesAddress { get; }

    /// <summary>Whether the nodes are for production, not for a developer's machine.</summary>
    internal virtual bool IsPublished => !WritesAddress;

    /// <summary>
    /// Whether the nodes that are placed here look at a setting; one that they pass over isn't written, unless the user asked for it.
    /// </summary>
    public virtual bool Reads(BrokerConfKey key) => Release?.Reads(key) != false;

    /// <summary>Whether the nodes are surely of our own engine, which appoints masters without Apache's controllers.</summary>
    internal virtual bool HasOwnEngine => false;

    /// <summary>The release of Apache RocketMQ that our nodes behave like here; null: none.</summary>
    internal virtual ImitatedRelease? BehaveLike => null;

    /// <summary>The release of Apache's nodes here; null when it is not known, or the nodes are ours.</summary>
    internal virtual ApacheRelease? Release => ImageRelease;

    /// <summary>The release that the tag of the nodes' image names.</summary>
    internal ApacheRelease? ImageRelease { get; init; }

    internal bool HasUsers => (BehaveLike?.Release ?? Release)?.HasUsers != false;

    /// <summary>Whether Apache's nodes run here, whose newer releases read keys that this catalogue lacks.</summary>
    public virtual bool RunsApache => true;

    /// <summary>Where clients of RocketMQ 5 find a proxy that comes with the cluster; null where none does.</summary>
    public virtual ProxyPlace? Proxy => null;

    public abstract NodePlace NameServer(int index, string name);

    /// <summary>The folder whose <c>conf</c> has a broker's files of ACL 1.0; null where the broker's start script names it.</summary>
    internal virtual string? AccessHomeOf(NodePlace place) => null;

    internal virtual string StoreOf(NodePlace place) => place.Folder + "/store";

    /// <summary>
    /// The port of the address at which a DLedger group's leader is found, whichever node that is; null where nodes share no address.
    /// </summary>
    /// <param name="ordinal">A number that no broker and no other group has.</param>
    public virtual int? LeaderPort(int ordinal) => null;

    /// <param name="group">The group's number, from 0.</param>
    /// <param name="member">The node's number in it, from 0 (the master).</param>
    /// <param name="ordinal">The node's number among all brokers, from 0.</param>
    public abstract NodePlace Broker(int group, int member, int ordinal, string name, string brokerName);
}

/// <summary>All nodes on one machine, each with its own ports and its own folder under one data path.</summary>
internal class LocalPlacement(string host, int portOffset, string dataPath) : Placement
{
    public const int FirstNameServerPort = 9876;
    public const int FirstBrokerPort = 10911;

    /// <summary>Distance between two brokers' ports, so that VIP, HA, health and peer ports have room.</summary>
    public const int BrokerPortStep = 1000;

    private const int PeerPortDistance = 20;

    /// <summary>
    /// A loopback address isn't reachable from outside, so nothing listens outside; any other one may be a translated address.
    /// </summary>
    public override string? BindAddress => System.Net.IPAddress.TryParse(host, out var ip) && System.Net.IPAddress.IsLoopback(ip) ? host
        // The one name that never leads out of this machine.
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? Settings.RocketMQSettings.Loopback : "0.0.0.0";

    public override bool WritesAddress => true;

    public override bool RunsApache => false;

    internal override bool HasOwnEngine => !RunsApache;

    public override bool Reads(BrokerConfKey key) => key.IsHonoured;

    internal override string? AccessHomeOf(NodePlace place) => place.Folder;

    public override IReadOnlyList<KeyValuePair<string, string>> Defaults { get; } =
    [
        .. SharedDefaults.OfCreation,
        .. SharedDefaults.OfEachBroker,
        // A developer's disk is full of other things too: brokers should take messages all the same.
        new("diskSpaceCleanForciblyRatio", "98"),
        new("diskSpaceWarningLevelRatio", "99"),
    ];

    public override NodePlace NameServer(int index, string name) =>
        NodePlace.OfNameServer(host, FirstNameServerPort + index + portOffset, Path.Combine(dataPath, name));

    public override int? LeaderPort(int ordinal) => FirstBrokerPort + ordinal * BrokerPortStep + portOffset;

    public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName)
    {
        var port = FirstBrokerPort + ordinal * BrokerPortStep + portOffset;
        return new NodePlace(host, port, Path.Combine(dataPath, name), port + PeerPortDistance);
    }
}
