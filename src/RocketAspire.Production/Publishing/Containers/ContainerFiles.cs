using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing.Hosts;

namespace RocketAspire.Production.Publishing.Containers;

/// <summary>What containers get from Compose and from Kubernetes.</summary>
/// <remarks>
/// A starting broker is healthy only when the name servers list it, because <c>docker compose up --wait</c> must return a cluster that
/// clients can find. That condition ends with the first success or after 100 s, so the loss of name servers or peers never fails a liveness
/// probe.
/// </remarks>
internal static class ContainerFiles
{
    /// <summary>Where settings and scripts are mounted, read-only.</summary>
    public const string ConfigFolder = "/etc/rocketmq";

    public const string StoreFolder = PublishedPlacement.Home + "/store";

    /// <summary>The folder of a name server's persistent data, its KV settings.</summary>
    public const string NameServerFolder = PublishedPlacement.Home + "/namesrv";

    public const string RunScript = "run-node.sh";
    public const string HealthScript = "health.sh";

    public static IEnumerable<(string Name, string Text)> ScriptsWith(bool offsetsRepair)
    {
        var run = HostScripts.Read("Containers." + RunScript);
        yield return (Publication.AccessScript, StartGuard.Library);
        yield return (HealthScript, HostScripts.Read("Containers." + HealthScript));
        yield return (RunScript, offsetsRepair ? OffsetsRepair.InContainer(run) : OffsetsRepair.Without(run));
    }

    /// <summary>Only proxies mount it, because Compose replaces each container whose mounts change.</summary>
    public static (string Name, string Text) ProxyScript => ("run-proxy.sh", HostScripts.Read("Containers.run-proxy.sh"));

    /// <summary>It takes the arguments of <see cref="RunScript"/>.</summary>
    public static string[] ProxyCommand => ["bash", $"{ConfigFolder}/{ProxyScript.Name}"];

    /// <summary>The scripts, the accounts of ACL 1.0, and the settings of TLS.</summary>
    public static IEnumerable<(string Name, string Text)> Of(Publication cluster) => ScriptsWith(cluster.RepairsOffsets)
        .Concat(cluster.Rules is { } rules ? [(AccountFiles.RulesName, rules)] : [])
        .Concat(cluster.Tls?.Scripts ?? []);

    public static string VolumeFolder(NodeFile node) => node.IsNameServer ? NameServerFolder : StoreFolder;

    public static string[] Health(string protocol, int port, string? kind = null) =>
        [
            "bash",
            $"{ConfigFolder}/{HealthScript}",
            protocol,
            port.ToString(System.Globalization.CultureInfo.InvariantCulture),
            .. kind is null ? Array.Empty<string>() : [kind],
        ];

    /// <summary>The images may lack a program that speaks TLS, so a node that demands it is healthy when it listens.</summary>
    public static string[] Health(NodeFile node) => PublishedTls.IsEnforcedBy(node.Conf)
        ? Health("tcp", node.Port)
        : Health("remoting", node.Port, node.IsNameServer ? "namesrv" : "broker");

    /// <inheritdoc cref="Health(NodeFile)"/>
    public static string[] ProxyHealth(Publication cluster, int port) => Health(cluster.Tls?.IsEnforced == true ? "tcp" : "http2", port);
}
