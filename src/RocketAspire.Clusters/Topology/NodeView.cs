using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <summary>A node as the rules between nodes see it: made from a topology's node or from a file written by hand.</summary>
internal sealed class NodeView(
    string label, string address, PropertiesFile file, BrokerSettings? broker, int listenPort, int? leaderPort = null, string? disk = null)
{
    /// <summary>What <see cref="Ports"/> names as the setting of the port that a group's leader opens.</summary>
    internal const string LeaderAddress = "leader address";

    /// <summary>What messages call it: a node's name or a file's.</summary>
    public string Label { get; } = label;

    /// <summary>Nodes with the same one share ports.</summary>
    public string Address { get; } = address;

    /// <summary>Nodes with the same one share folders; the address unless each has a disk of its own there.</summary>
    public string Disk { get; } = disk ?? address;

    public PropertiesFile File { get; } = file;

    public BrokerSettings? Broker { get; } = broker;

    public int ListenPort { get; } = listenPort;

    /// <summary>Each port the node opens, with the setting that it comes from and what it is for.</summary>
    public IReadOnlyList<(string Key, string What, int Port)> Ports => field ??= FindPorts();

    public static NodeView OfNameServer(string label, string address, PropertiesFile file) =>
        new(label, address, file, null, NameServerConf.ListenPort.Parse(file.Get(NameServerConf.ListenPort.Name)));

    public static NodeView OfBroker(string label, string address, PropertiesFile file, int? leaderPort = null, string? disk = null)
    {
        var settings = BrokerSettings.Read(file, out _);
        return new NodeView(label, address, file, settings, settings.Get(BrokerConf.ListenPort), leaderPort, disk);
    }

    private List<(string, string, int)> FindPorts()
    {
        var ports = new List<(string, string, int)> { (BrokerConf.ListenPort.Name, "the listen port", ListenPort) };
        if (Broker is null)
        {
            if (ControllerRules.AddressOf(File) is { } controller)
                ports.Add((NameServerConf.ControllerDLegerPeers.Name, "the controller's port", controller.Port));
            return ports;
        }

        ports.Add((BrokerConf.ListenPort.Name, "the VIP port (listenPort - 2)", ListenPort - 2));
        if (Broker.HasPeers)
        {
            var self = Broker.Get(BrokerConf.DLegerSelfId);
            foreach (var (id, _, port) in PeerList.Read(Broker.Get(BrokerConf.DLegerPeers)))
                if (id == self) ports.Add((BrokerConf.DLegerPeers.Name, "the DLedger port", port));
            if (leaderPort is { } leader) ports.Add((LeaderAddress, "the leader's port", leader));
        }
        else
        {
            var ha = Broker.Get(BrokerConf.HaListenPort);
            ports.Add(ha > 0
                ? (BrokerConf.HaListenPort.Name, "the HA port", ha)
                : (BrokerConf.ListenPort.Name, "the HA port (listenPort + 1)", ListenPort + 1));
        }
        return ports;
    }
}
