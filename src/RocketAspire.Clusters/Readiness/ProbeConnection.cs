using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;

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
        Tls = TlsOf(topology),
        Time = time,
    };

    /// <summary>
    /// Probes speak TLS when a node takes nothing else. They believe its certificate: it is a process that the AppHost itself started.
    /// </summary>
    public static TlsClient? TlsOf(ClusterTopology topology)
    {
        var files = topology.NameServers.Select(static n => n.Conf).Concat(topology.Brokers.Select(static b => b.Conf));
        var key = TlsConf.ServerMode.Name;
        return files.Any(file => IsEnforcing(file.Get(key) ?? Environment.GetEnvironmentVariable(key))) ? TlsClient.TrustingAll : null;
    }

    private static bool IsEnforcing(string? mode) =>
        mode?.Trim().Equals(nameof(TlsMode.Enforcing), StringComparison.OrdinalIgnoreCase) is true;
}
