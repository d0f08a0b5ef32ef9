using System.Globalization;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <summary>The rules between name servers with controllers inside, and between them and the brokers that they lead.</summary>
internal static class ControllerRules
{
    /// <summary>Where the controller of a name server listens; null when it has none, or not one that can be found.</summary>
    public static (string Host, int Port)? AddressOf(PropertiesFile nameServer)
    {
        if (!IsController(nameServer)) return null;
        var self = Get(nameServer, NameServerConf.ControllerDLegerSelfId);
        foreach (var (id, host, port) in PeerList.Read(Get(nameServer, NameServerConf.ControllerDLegerPeers)))
            if (id == self) return (host, port);
        return null;
    }

    public static IEnumerable<NodeFinding> Check(IReadOnlyList<NodeView> nodes)
    {
        var controllers = nodes.Where(static node => node.Broker is null && IsController(node.File)).ToList();
        if (controllers.Count == 0) yield break;
        var peers = PeerList.Read(Get(controllers[0].File, NameServerConf.ControllerDLegerPeers)).ToList();
        var ids = new Dictionary<string, NodeView>(StringComparer.Ordinal);
        foreach (var node in controllers)
        {
            if (!peers.ToHashSet().SetEquals(PeerList.Read(Get(node.File, NameServerConf.ControllerDLegerPeers))))
            {
                yield return NodeFinding.Error(node, NameServerConf.ControllerDLegerPeers,
                    $"{controllers[0].Label} lists other controllers; all need the same list");
            }
            var id = Get(node.File, NameServerConf.ControllerDLegerSelfId);
            if (id.Length > 0 && !ids.TryAdd(id, node))
                yield return NodeFinding.Error(node, NameServerConf.ControllerDLegerSelfId, $"{ids[id].Label} is already {id}");
        }

        var known = peers.Select(static p => string.Create(CultureInfo.InvariantCulture, $"{p.Host}:{p.Port}")).ToList();
        foreach (var node in nodes)
        {
            if (node.Broker is not { IsControlled: true } settings) continue;
            foreach (var address in settings.Get(BrokerConf.ControllerAddr).Split(';', StringSplitOptions.RemoveEmptyEntries))
            {
                if (!known.Contains(address.Trim()))
                {
                    yield return NodeFinding.Error(node, BrokerConf.ControllerAddr,
                        $"no controller listens at {address.Trim()}; they are {string.Join(';', known)}");
                }
            }
        }
    }

    private static bool IsController(PropertiesFile file) =>
        NameServerConf.EnableControllerInNamesrv.Parse(file.Get(NameServerConf.EnableControllerInNamesrv.Name));

    private static string Get(PropertiesFile file, BrokerConfKey<string> key) => file.Get(key.Name)?.Trim() ?? "";
}
