using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Records;

/// <summary>Leaves each recorded node where it is, and puts new nodes on the hosts that the user names or that have the fewest.</summary>
/// <remarks>A first placement depends on the order and number of groups and hosts, so it would move nodes when those change.</remarks>
internal sealed class KeptPlacement : Placement
{
    private const string StoreEnding = "/store";
    private const int FirstPeerPort = 40911;

    /// <summary>A broker opens ports from two below its listen port to four above, where a host has its metrics.</summary>
    private static readonly int[] BrokerPorts = [-2, 0, 1, 4];

    private readonly Placement _usual;
    private readonly PublishRequest _request;
    private readonly Dictionary<string, NodePlace> _places = new(StringComparer.Ordinal);

    // Retired nodes keep their ports and folders too: they may still run, and their stores stay.
    private readonly HashSet<(string Machine, int Port)> _ports = [];
    private readonly HashSet<(string Host, string Folder)> _folders = [];

    /// <param name="usual">The placement of a first publish, for hosts or Compose.</param>
    public KeptPlacement(Placement usual, ClusterPlan plan, PublishRequest request)
    {
        (_usual, _request) = (usual, request);
        List<string> nameServers = [.. Enumerable.Range(0, plan.NameServers).Select(NodeNames.OfNameServer)];
        List<string> all = [.. nameServers, .. plan.Groups.SelectMany(NodeNames.Of)];
        CheckAssignments(all);
        foreach (var node in request.Former.Record?.Nodes ?? [])
        {
            _ports.UnionWith(node.View.Ports.Select(port => (MachineOf(node.Host), port.Port)));
            _folders.Add((node.Host, PlaceOf(node).Folder));
            if (all.Contains(node.Name) && !RenewalRules.IsPlacedAnew(node, request)) _places[node.Name] = PlaceOf(node);
        }

        foreach (var name in nameServers.Where(name => !_places.ContainsKey(name))) AddNameServer(name, nameServers);
        foreach (var group in plan.Groups) AddGroup(group, all.Except(nameServers).ToList());
    }

    public override IReadOnlyList<KeyValuePair<string, string>> Defaults => _usual.Defaults;

    public override bool WritesAddress => _usual.WritesAddress;

    internal override bool IsPublished => true;

    internal override ApacheRelease? Release => _usual.Release;

    private bool IsOnHosts => _request.Target == PublishTarget.Hosts;

    public override NodePlace NameServer(int index, string name) => _places[name];

    public override NodePlace Broker(int group, int member, int ordinal, string name, string brokerName) => _places[name];

    private static NodePlace PlaceOf(RecordedNode node)
    {
        var peerPort = node.View.Ports.Where(static port => port.Key != BrokerConf.ListenPort.Name).Select(static port => port.Port);
        if (node.Broker is { StoreDirectory: var store })
        {
            var folder = store.EndsWith(StoreEnding, StringComparison.Ordinal) ? store[..^StoreEnding.Length] : store;
            return new(node.Host, node.Port, folder, peerPort.FirstOrDefault());
        }

        var file = node.Settings.Get(NameServerConf.KvConfigPath.Name) ?? $"{HostsPlacement.DataRoot}/{node.Name}/";
        var place = NodePlace.OfNameServer(node.Host, node.Port, file[..Math.Max(0, file.LastIndexOf('/'))]);
        return place with { PeerPort = peerPort.FirstOrDefault(place.PeerPort) };
    }

    private void CheckAssignments(List<string> nodes)
    {
        foreach (var (node, host) in _request.NodeHosts.Where(_ => IsOnHosts))
        {
            if (!nodes.Contains(node))
                throw new RocketMQSettingException($"{node}={host}: there is no such node; there are {string.Join(", ", nodes)}");
            if (!_request.Hosts.Contains(host))
                throw new RocketMQSettingException($"{node}={host}: add this address to the hosts {string.Join(',', _request.Hosts)}");
        }
    }

    /// <summary>The containers of Compose publish their ports on one machine.</summary>
    private string MachineOf(string host) => IsOnHosts ? host : "";

    private int CountOn(string host, IEnumerable<string> nodes) => nodes.Count(node => HostOf(node) == host);

    private string? HostOf(string node) => _places.GetValueOrDefault(node)?.Host ?? _request.NodeHosts.GetValueOrDefault(node);

    /// <param name="peers">The nodes that should not share a host.</param>
    /// <param name="others">The nodes that load a host.</param>
    private string ChooseHost(string node, List<string> peers, List<string> others)
    {
        if (!IsOnHosts) return node;
        return HostOf(node) ?? _request.Hosts.MinBy(host => (CountOn(host, peers), CountOn(host, others)))!;
    }

    private bool AreFree(string host, int[] ports) => !ports.Any(port => _ports.Contains((MachineOf(host), port)));

    private void Reserve(string host, int[] ports) => _ports.UnionWith(ports.Select(port => (MachineOf(host), port)));

    private void AddNameServer(string name, List<string> nameServers)
    {
        var host = ChooseHost(name, nameServers, []);
        var folder = IsOnHosts ? $"{HostsPlacement.DataRoot}/{name}" : _usual.NameServer(0, name).Folder;
        for (var port = LocalPlacement.FirstNameServerPort + _request.PortOffset; ; port++)
        {
            var place = NodePlace.OfNameServer(host, port, folder);
            int[] ports = [place.Port, place.PeerPort];
            if (!AreFree(host, ports)) continue;
            Reserve(host, ports);
            _places[name] = place;
            return;
        }
    }

    private void AddGroup(BrokerGroup group, List<string> brokers)
    {
        List<string> members = [.. NodeNames.Of(group)];
        var added = members.FindAll(name => !_places.ContainsKey(name));
        foreach (var name in added) _places[name] = NewPlace(name, group, ChooseHost(name, members, brokers));
        if (!IsOnHosts || added.Count == 0 || group.Size == 1) return;
        var (host, most) = members.CountBy(name => _places[name].Host).MaxBy(static pair => pair.Value);
        var needsMajority = group is not MasterSlaveGroup && group.Size != 2;
        var mostOnOneHost = needsMajority ? (group.Size - 1) / 2 : group.Size - 1;
        if (most > mostOnOneHost)
        {
            throw new RocketMQSettingException(
                $"{host} would run {most} of the {group.Size} nodes of {group.Name}, so the group would not survive the loss of this "
                + "host; assign a node to another host, or add one");
        }
    }

    private NodePlace NewPlace(string name, BrokerGroup group, string host)
    {
        for (var distance = _request.PortOffset; ; distance += LocalPlacement.BrokerPortStep)
        {
            var port = LocalPlacement.FirstBrokerPort + distance;
            var peerPort = FirstPeerPort + distance;
            int[] ports = [.. BrokerPorts.Select(one => port + one)];
            if (IsOnHosts) ports = [.. ports, peerPort];
            if (!AreFree(host, ports)) continue;
            Reserve(host, ports);
            if (!IsOnHosts) return _usual.Broker(0, 0, 0, name, group.Name) with { Port = port };

            var folder = FreeFolder(host, name, group);
            _folders.Add((host, folder));
            return new(host, port, folder, peerPort);
        }
    }

    /// <summary>Prefers the name of the group, then that of the node, then the node's name with a number.</summary>
    private string FreeFolder(string host, string node, BrokerGroup group)
    {
        string[] names = [group.Name, node, .. Enumerable.Range(2, 100).Select(number => $"{node}-{number}")];
        return names.Select(static name => $"{HostsPlacement.DataRoot}/{name}").First(folder => !_folders.Contains((host, folder)));
    }
}
