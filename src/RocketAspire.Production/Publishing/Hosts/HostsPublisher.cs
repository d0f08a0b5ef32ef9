using System.Globalization;
using System.Text;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Containers;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Production.Publishing.Hosts;

/// <summary>Writes a cluster for machines without containers. Each host gets a folder with its files and an installation script.</summary>
internal static class HostsPublisher
{
    public static PublishedCluster Make(Publication cluster)
    {
        var proxies = cluster.Record.Proxies.Select(proxy => Proxy(proxy.Split(':')[0], cluster.ProxyOffset)).ToList();
        List<NodeFile> nodes = [.. cluster.Nodes, .. proxies];
        var hosts = nodes.GroupBy(n => n.Host, StringComparer.Ordinal).OrderBy(host => cluster.Request.Hosts.IndexOf(host.Key)).ToList();
        var readme = new HostsReadme(cluster, cluster.Topology, [.. hosts.SelectMany(static host => host)]);
        var files = new List<PublishedFile> { new("README.md", readme.Write()) };
        foreach (var host in hosts) files.AddRange(FilesOf(host.Key, [.. host], cluster, readme));
        return new PublishedCluster(
            files,
            [.. hosts.Select(h => $"{h.Key}: {string.Join(", ", h.Select(n => $"{n.Name} ({n.Role})"))}")],
            "read {folder}/README.md, copy each folder to its host and run its install.sh and start.sh"
                + (cluster.Setup is null ? "" : ", then setup.sh on one host"))
        {
            NameServers = cluster.Topology.NameServerList,
            Proxy = cluster.HasProxy ? string.Join(';', proxies.Select(static proxy => $"{proxy.Host}:{proxy.Port}")) : null,
            ProxyRemoting = cluster.HasProxy ? $"{proxies[0].Host}:{proxies[0].Ports[1].Port}" : null,
        };
    }

    private static NodeFile Proxy(string host, int offset) => new(
        "proxy", "proxy", host, NodeFile.ProxyRole, ProxyFile.Name, PropertiesFile.Empty, ProxyFile.GrpcPort + offset,
        [
            new(ProxyFile.GrpcPort + offset, "gRPC clients", PeersOnly: false),
            new(ProxyFile.RemotingPort + offset, "remoting clients of the proxy", PeersOnly: false),
            new(ProductionSettings.MetricsPort + offset, "metrics for Prometheus", PeersOnly: true),
        ]);

    private static IEnumerable<PublishedFile> FilesOf(string host, List<NodeFile> nodes, Publication cluster, HostsReadme readme)
    {
        var offset = cluster.ProxyOffset;
        yield return new($"{host}/README.md", readme.WriteFor(host));
        yield return new($"{host}/firewall.txt", Firewall(host, nodes));
        yield return new($"{host}/nodes.txt", string.Concat(nodes.Select(n => $"{n.Name} {n.Launcher} {n.FileName} {n.Port}\n")));
        var retired = cluster.Record.Nodes.Where(node => node.IsRetired && node.Host == host).Select(static node => node.IsNameServer
            ? $"{node.Name} mqnamesrv {node.Name}.conf {node.Port}\n"
            : $"{node.Name} mqbroker {node.Name}.properties {node.Port}\n");
        yield return new($"{host}/retired.txt", string.Concat(retired));
        yield return new($"{host}/stores.txt",
            string.Concat(nodes.SelectMany(n => SystemdUnit.OwnFolders(n).Select(f => $"{n.Name} {f}\n"))));
        yield return new($"{host}/release.txt", $"{cluster.Record.Release}\n");
        yield return new($"{host}/revisions.txt", string.Concat(nodes.Select(node =>
            $"{node.Name} {(node.IsProxy ? cluster.Record.ProxyRevision : cluster.Record.Find(node.Name)!.Revision)}\n")));
        yield return new($"{host}/rocketmq.env", Environment(cluster.Record.HomeOf(host), cluster.Request.Containers));
        foreach (var node in nodes)
        {
            yield return new(
                $"{host}/conf/{node.FileName}",
                node.IsProxy
                    ? cluster.ProxySettings(offset, ProductionSettings.MetricsPort + offset, host)
                    : StartGuard.SettingsOf(node, cluster.Topology));
            var unit = SystemdUnit.Write(node, cluster, nodes.Where(n => n.IsNameServer));
            yield return new($"{host}/systemd/{SystemdUnit.NameOf(node)}", unit);
            if (cluster.PeersOf(node) is { } peers) yield return new($"{host}/conf/{node.FileName}.peers", peers + "\n");
        }

        foreach (var (name, text) in HostScripts.With(cluster.RepairsOffsets))
            yield return new($"{host}/{name}", text, IsExecutable: text[1] == '!');
        if (cluster.Setup is { } setup) yield return new($"{host}/{SetupScript.Name}", setup, IsExecutable: true);
        if (cluster.Rules is { } rules) yield return new($"{host}/conf/{AccountFiles.RulesName}", rules);
        foreach (var (name, text) in cluster.Tls?.Scripts ?? []) yield return new($"{host}/{name}", text);
        foreach (var file in cluster.TlsFiles(host + "/")) yield return file;
        if (cluster.Secrets.All.Count == 0) yield break;
        yield return cluster.Secrets.FileFor(PublishTarget.Hosts, host + "/");
        yield return new($"{host}/secret-names.txt", string.Concat(cluster.Secrets.All.Select(static pair => pair.Name + "\n")));
    }

    /// <summary>Lists each port on a line, for firewall rules.</summary>
    private static string Firewall(string host, List<NodeFile> nodes)
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"# TCP ports that the nodes on {host} open: port, from whom, node, what for\n");
        foreach (var node in nodes)
        {
            NodePort[] metrics = node.MetricsPort is { } number ? [new(number, "metrics for Prometheus", PeersOnly: true)] : [];
            foreach (var port in node.Ports.Concat(metrics))
            {
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"{port.Port,-6} {(port.PeersOnly ? "cluster" : "all"),-8} {node.Name,-14} {port.What}\n"
                );
            }
        }
        return text.ToString();
    }

    private static string Environment(string home, ContainerSettings heaps) => $"""
        # Read by run-node.sh for each node of this host; install.sh keeps a line of the installed file until a publish changes it.
        ROCKETMQ_HOME={home}
        # Where Java is, when it isn't the javac of the PATH:
        #JAVA_HOME=/usr/lib/jvm/java-17-openjdk-amd64

        # Heaps. All of this host's together should leave half of its memory to the page cache, from which brokers read.
        NAMESRV_JAVA_OPTS="{NodeMemory.OfNameServerOnHost(heaps)}"
        BROKER_JAVA_OPTS="{NodeMemory.OfBrokerOnHost(heaps)}"
        PROXY_JAVA_OPTS="{NodeMemory.OfProxy(heaps).Options}"

        """.ReplaceLineEndings("\n");
}
