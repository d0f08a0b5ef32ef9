using RocketAspire.Clusters.Topology;

namespace RocketAspire.Production.Publishing.Hosts;

internal static class SystemdUnit
{
    public static string NameOf(NodeFile node) => $"rocketmq-{node.Name}.service";

    /// <summary>The node's folders outside the usual one, without those that lie in another of them.</summary>
    public static IEnumerable<string> OwnFolders(NodeFile node)
    {
        var folders = node.Stores.Select(static store => store.Folder).Append(HostsPlacement.DataRoot).Distinct().ToList();
        return folders.Where(one =>
            one != HostsPlacement.DataRoot && !folders.Exists(other => other != one && NodeFile.IsInside(one, other)));
    }

    /// <param name="nameServersHere">Name servers of the same host: a broker starts after them and stops before them.</param>
    public static string Write(NodeFile node, Publication cluster, IEnumerable<NodeFile> nameServersHere)
    {
        var after = string.Join(' ', new[] { "network-online.target" }.Concat(node.IsNameServer ? [] : nameServersHere.Select(NameOf)));
        var folders = OwnFolders(node).ToList();
        // These two options would hide a store or a certificate.
        var paths = folders.Concat(cluster.Tls?.Settings.Select(static pair => pair.Value) ?? []).ToList();
        string Unless(params string[] hidden) => paths.Exists(path => hidden.Any(one => NodeFile.IsInside(path, one))) ? "false" : "true";
        var hasPrivateTmp = Unless("/tmp", "/var/tmp");
        // The JVM unpacks native libraries into /tmp, which ProtectSystem makes read-only unless it is private.
        string[] temporary = hasPrivateTmp == "true" ? [] : ["/tmp"];
        var quota = node is { IsNameServer: false, IsProxy: false } && cluster.Request.BrokerCpus is { } cpus ? $"\nCPUQuota={cpus}00%"
            : "";
        return $"""
            [Unit]
            Description=RocketMQ {(node.IsNameServer ? "name server " : node.IsProxy ? "" : "broker ")}{node.Name} of {cluster.Topology.ClusterName}
            Documentation=https://rocketmq.apache.org/docs/
            Wants=network-online.target
            After={after}

            [Service]
            User=rocketmq
            Group=rocketmq
            ExecStart=/bin/sh /usr/local/lib/rocketmq/run-node.sh {node.Launcher} /etc/rocketmq/{node.FileName}
            Restart=on-failure
            RestartSec=5
            # run-node.sh has refused the store, and another attempt could start on a half-made copy.
            RestartPreventExitStatus=78
            # TERM goes to every process of the unit, so that the JVM behind RocketMQ's two shells gets it too; it ends with 143.
            KillMode=control-group
            SuccessExitStatus=143
            # A broker flushes its log before it ends.
            TimeoutStopSec=120
            # A file a log segment, a consume queue and a connection.
            LimitNOFILE=655350{quota}
            NoNewPrivileges=true
            ProtectSystem=strict
            ProtectHome={Unless("/home", "/root", "/run/user")}
            PrivateTmp={hasPrivateTmp}
            PrivateDevices=true
            ProtectKernelTunables=true
            ProtectKernelModules=true
            ProtectControlGroups=true
            RestrictSUIDSGID=true
            ReadWritePaths={string.Join(' ', [HostsPlacement.DataRoot, "/var/lib/rocketmq", .. folders, .. temporary])}

            [Install]
            WantedBy=multi-user.target

            """.ReplaceLineEndings("\n");
    }
}
