using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <param name="Node">The node whose setting should change.</param>
/// <param name="Severity">Whether the node can't start with it.</param>
/// <param name="Message">In one line, with the other party's name.</param>
internal sealed record NodeFinding(NodeView Node, string Key, ConfSeverity Severity, string Message)
{
    public static NodeFinding Error(NodeView node, BrokerConfKey key, string message) => new(node, key.Name, ConfSeverity.Error, message);
}

/// <summary>The rules that hold between the nodes of a cluster, for generated files and for those written by hand.</summary>
internal static class NodeRules
{
    public static IEnumerable<NodeFinding> Check(IReadOnlyList<NodeView> nodes) =>
        [.. Roles(nodes), .. Identities(nodes), .. Ports(nodes), .. Stores(nodes), .. Peers(nodes), .. ControllerRules.Check(nodes)];

    private static IEnumerable<NodeFinding> Roles(IReadOnlyList<NodeView> nodes)
    {
        foreach (var node in nodes)
        {
            if (node.Broker is not { } settings || settings.HasElectedMaster) continue;
            if (settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave && settings.Get(BrokerConf.BrokerId) < 1)
                yield return NodeFinding.Error(node, BrokerConf.BrokerId, "a SLAVE needs a number above 0; 0 is its master's");
        }
    }

    /// <summary>One node a pair of brokerName and brokerId, masters counting as 0 even if their file says otherwise.</summary>
    private static IEnumerable<NodeFinding> Identities(IReadOnlyList<NodeView> nodes)
    {
        var seen = new Dictionary<(string Cluster, string Name, long Id), NodeView>();
        foreach (var node in nodes)
        {
            if (node.Broker is not { } settings || !settings.IsSet(BrokerConf.BrokerName) || settings.HasElectedMaster) continue;
            var id = settings.Get(BrokerConf.BrokerRole) == BrokerRole.Slave ? settings.Get(BrokerConf.BrokerId) : 0;
            var identity = (settings.Get(BrokerConf.BrokerClusterName), settings.Get(BrokerConf.BrokerName), id);
            if (!seen.TryAdd(identity, node))
            {
                yield return NodeFinding.Error(node, BrokerConf.BrokerId,
                    $"{seen[identity].Label} is already brokerId {id} of {identity.Item2}; at the name server one would replace the other");
            }
        }
    }

    private static IEnumerable<NodeFinding> Ports(IReadOnlyList<NodeView> nodes)
    {
        var taken = new Dictionary<(string Address, int Port), (NodeView Node, string What)>();
        foreach (var node in nodes)
        {
            foreach (var (key, what, port) in node.Ports)
            {
                if (port is < 1 or > 65535)
                    yield return new NodeFinding(node, key, ConfSeverity.Error, $"{what} would be {port}; allowed are 1 to 65535");
                else if (!taken.TryAdd((node.Address, port), (node, what)))
                    yield return new NodeFinding(node, key, ConfSeverity.Error, Collision(what, port, taken[(node.Address, port)], node));
            }
        }
    }

    private static string Collision(string what, int port, (NodeView Node, string What) other, NodeView node) =>
        $"{what} {port} is also {other.What} of {(ReferenceEquals(other.Node, node) ? "the same node" : other.Node.Label)}";

    private static IEnumerable<NodeFinding> Stores(IReadOnlyList<NodeView> nodes)
    {
        var taken = new Dictionary<(string Disk, string Folder), NodeView>();
        foreach (var node in nodes)
        {
            if (node.Broker is not { } settings) continue;
            var root = Comparable(settings.Get(BrokerConf.StorePathRootDir));
            if (!taken.TryAdd((node.Disk, root), node))
            {
                yield return NodeFinding.Error(node, BrokerConf.StorePathRootDir,
                    $"{taken[(node.Disk, root)].Label} has the same store{(root.Length == 0 ? " (neither sets one)" : "")}; two brokers "
                    + "in one store destroy it");
                continue;
            }
            var log = Comparable(settings.Get(BrokerConf.StorePathCommitLog));
            if (log.Length > 0 && !taken.TryAdd((node.Disk, log), node))
            {
                yield return NodeFinding.Error(node, BrokerConf.StorePathCommitLog,
                    $"{taken[(node.Disk, log)].Label} keeps its commit log there too; two brokers in one store destroy it");
            }
        }
    }

    /// <summary>One text for all spellings of a folder, which may be on another system than this one.</summary>
    private static string Comparable(string path)
    {
        var parts = new List<string>();
        foreach (var part in path.Split(['/', '\\'], StringSplitOptions.RemoveEmptyEntries))
        {
            if (part == ".." && parts is [.., not ".."]) parts.RemoveAt(parts.Count - 1);
            else if (part != ".") parts.Add(part);
        }

        var text = (path is ['/' or '\\', ..] ? "/" : "") + string.Join('/', parts);
        // A drive letter means Windows, which ignores case.
        return text is [_, ':', ..] ? text.ToUpperInvariant() : text;
    }

    private static IEnumerable<NodeFinding> Peers(IReadOnlyList<NodeView> nodes)
    {
        var groups = new Dictionary<string, NodeView>(StringComparer.Ordinal);
        var ids = new Dictionary<(string Group, string Id), NodeView>();
        foreach (var node in nodes)
        {
            if (node.Broker is not { } settings || !settings.HasPeers) continue;
            var group = settings.Get(BrokerConf.DLegerGroup);
            var peers = settings.Get(BrokerConf.DLegerPeers);
            if (!groups.TryAdd(group, node) && !Same(peers, groups[group].Broker!.Get(BrokerConf.DLegerPeers)))
            {
                yield return NodeFinding.Error(node, BrokerConf.DLegerPeers,
                    $"{groups[group].Label} lists other nodes of {group}; all nodes of a group need the same list");
            }
            var id = settings.Get(BrokerConf.DLegerSelfId);
            if (id.Length > 0 && !ids.TryAdd((group, id), node))
            {
                yield return NodeFinding.Error(node, BrokerConf.DLegerSelfId, $"{ids[(group, id)].Label} is already {id} of {group}");
            }
        }
    }

    private static bool Same(string one, string other) =>
        PeerList.Read(one).ToHashSet().SetEquals(PeerList.Read(other));
}
