using static RocketAspire.Clusters.Settings.Yaml;
using static RocketAspire.Production.Publishing.Kubernetes.PodParts;

namespace RocketAspire.Production.Publishing.Kubernetes;

/// <summary>
/// The NetworkPolicy of a cluster. Its own pods reach each other. Clients reach their ports from its namespace and from namespaces with a
/// label. Only a port forwarding reaches the dashboard. A proxy with an outside address admits everyone.
/// </summary>
internal static class NetworkRules
{
    public const string Name = "network";

    /// <summary>A label of namespaces; each cluster has its own key, so that a namespace can use several clusters.</summary>
    public static string LabelOf(string clusterNamespace) => "rocketmq-client/" + clusterNamespace;

    public static Dictionary<string, object> Of(Publication cluster)
    {
        var name = cluster.Topology.ClusterName;
        var own = Map(("matchLabels", Map(("app.kubernetes.io/name", "rocketmq"), ("app.kubernetes.io/instance", name))));
        var ports = cluster.Nodes.SelectMany(static node => node.Ports).Where(static port => !port.PeersOnly).Select(static p => p.Port)
            .Concat(cluster.Nodes.Select(static node => node.MetricsPort).OfType<int>())
            .Concat(cluster.HasProxy ? [ProxyFile.RemotingPort, ProxyFile.GrpcPort, ProductionSettings.MetricsPort] : []);
        var labelled = Map(("namespaceSelector", Map(("matchLabels", Map((LabelOf(cluster.Request.Namespace), "true"))))));
        List<Dictionary<string, object>> rules =
        [
            Map(("from", new[] { Map(("podSelector", own)) })),
            Map(("from", new[] { Map(("podSelector", Map())), labelled }), ("ports", PortList(ports))),
        ];
        if (cluster.Request.ProxyAddress is not null) rules.Add(Map(("ports", PortList([ProxyFile.RemotingPort, ProxyFile.GrpcPort]))));
        return Manifest("networking.k8s.io/v1", "NetworkPolicy", Metadata(name, Name, "rocketmq"),
            ("podSelector", own),
            ("policyTypes", new[] { "Ingress" }),
            ("ingress", rules));
    }

    private static Dictionary<string, object>[] PortList(IEnumerable<int> ports) =>
        [.. ports.Distinct().Order().Select(static port => Map(("port", port)))];
}
