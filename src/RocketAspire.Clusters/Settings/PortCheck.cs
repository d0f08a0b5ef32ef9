using System.Net;
using System.Net.Sockets;
using RocketAspire.Clusters.Topology;
using RocketAspire.Platform;

namespace RocketAspire.Clusters.Settings;

internal static class PortCheck
{
    /// <summary>Looks at the ports of all nodes; a proxy that can't listen keeps no cluster from running.</summary>
    public static string? FirstTaken(ClusterTopology topology, string bindAddress) =>
        FirstTaken(topology.NodePorts(), bindAddress);

    /// <summary>Looks at the ports that one node opens at its start. Its group's address may be another node's by now.</summary>
    public static string? FirstTaken(ClusterTopology topology, string bindAddress, string node)
    {
        var name = topology.NameServers.FirstOrDefault(n => n.Address == node)?.Name ?? topology.Brokers.First(b => b.Address == node).Name;
        return FirstTaken(topology.NodePorts().Where(p => p.Node == name && p.Setting != NodeView.LeaderAddress), bindAddress);
    }

    public static string? FirstTaken(IEnumerable<int> samplePorts) =>
        samplePorts.Select(port => Describe(IPAddress.Loopback, "of the sample", port)).FirstOrDefault(static taken => taken is not null);

    /// <returns>One line when the port of what runs beside the cluster is taken, or null. The cluster runs without it.</returns>
    /// <param name="setting">Its switch: <c>console</c>, <c>proxy</c>.</param>
    /// <param name="name">What it is to its user.</param>
    public static string? OptionalPortTaken(string address, int port, string setting, string name)
    {
        if (WhyTaken(IPAddress.Parse(address), port) is not { } reason) return null;
        return $"{setting}: port {port} {reason}, so the cluster runs without its {name}; "
            + $"stop that, use --port-offset N or --port-offset auto, or --{setting} false";
    }

    /// <returns>Words that follow the port's number, such as <c>is taken</c>; null when the port is free.</returns>
    public static string? WhyTaken(IPAddress address, int port) =>
        IsFree(address, port) is not { } reason ? null
        : SystemPorts.Current.DescribeListener(port) is { } holder ? "is held by " + holder
        : reason;

    public static bool AllFree(ClusterTopology topology, string bindAddress)
    {
        var address = IPAddress.Parse(bindAddress);
        return topology.Ports().All(p => IsFree(address, p.Port) is null);
    }

    public static bool IsFree(int port) => IsFree(IPAddress.Loopback, port) is null;

    private static string? FirstTaken(IEnumerable<(string Node, string Host, string Setting, int Port)> ports, string bindAddress) =>
        ports
            .Select(p => Describe(IPAddress.Parse(bindAddress), $"{p.Setting} of {p.Node}", p.Port))
            .FirstOrDefault(static taken => taken is not null);

    private static string? Describe(IPAddress address, string whose, int port)
    {
        if (WhyTaken(address, port) is not { } reason) return null;
        return $"port {port} ({whose}) {reason}; stop that, or use --port-offset N or --port-offset auto";
    }

    private static string? IsFree(IPAddress address, int port) => SystemPorts.Current.Probe(new IPEndPoint(address, port)) switch
    {
        null => null,
        { SocketErrorCode: SocketError.AddressAlreadyInUse } => "is taken",
        var error => $"can't be opened: {SystemPorts.Current.Explain(error)}",
    };
}
