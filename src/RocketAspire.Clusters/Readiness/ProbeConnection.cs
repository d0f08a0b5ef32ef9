using RocketAspire.Client;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.Clusters.Readiness;

internal static class ProbeConnection
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    public static RocketMQConnection To(ClusterTopology topology, AclCredentials? account, TimeProvider time) =>
        new(Options(topology, account, time));

    public static RocketMQConnection To(ClusterTopology topology, AclCredentials? account, TimeProvider time, TlsClient? tls) =>
        new(Options(topology, account, time) with { Tls = tls });

    public static RocketMQClientOptions Options(ClusterTopology topology, AclCredentials? account, TimeProvider time) => new()
    {
        NameServers = [.. topology.NameServers.Select(static n => n.Address)],
        RequestTimeout = ProbeTimeout,
        ConnectTimeout = ProbeTimeout,
        Credentials = account,
        Tls = ProbeTls.Of(topology),
        Time = time,
    };
}
