using System.Text.RegularExpressions;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Publishing.Kubernetes;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Messages;
using static RocketAspire.Clusters.Settings.Yaml;

namespace RocketAspire.Production.Publishing;

/// <summary>The rules with which Prometheus reports a lost node, backlog, dead letters and a filling disk.</summary>
/// <remarks>They select by the labels that the nodes report, so they work with any names of scrape jobs.</remarks>
internal static class AlertRulesFile
{
    public const string Name = "alerts.yml";

    private const string Critical = "critical";
    private const string Warning = "warning";
    private const string DockerVolumes = "/var/lib/docker/volumes";

    /// <summary>From 85% on, Apache's brokers delete files whose messages are not consumed yet.</summary>
    private const string DiskLimit = "0.8";

    public static PublishedFile Of(Publication publication)
    {
        var measured = publication.Nodes.Where(static node => node.MetricsPort is not null).Select(static node => node.Name).ToHashSet();
        var brokers = publication.Topology.Brokers.Where(broker => measured.Contains(broker.Name))
            .Where(_ => publication.Request.Release?.HasPop != false).ToList();
        Dictionary<string, object>[] rules = [.. LostNodes(publication, brokers), .. Consumers(brokers), .. Disks(publication)];
        var group = Map(("name", "rocketmq-" + publication.Topology.ClusterName), ("rules", rules));
        var head = string.Concat(Remarks(publication.Request.Target, brokers.Count > 0).Select(static line => $"# {line}\n"));
        return new(Name, head + Write(Map(("groups", new[] { group }))));
    }

    private static IEnumerable<string> Remarks(PublishTarget target, bool hasMetrics)
    {
        yield return "Alerting rules for Prometheus: name this file under rule_files. Copy it before you change a threshold.";
        if (hasMetrics)
        {
            yield return "Scrape each broker and proxy. Set honor_labels when your targets have a label named cluster.";
            yield return "RocketMQ 4 has no metrics, and would look like lost nodes: publish again with the release that you run.";
        }
        else
        {
            yield return "These brokers serve no metrics, as RocketMQ before 5.1 has none. So no rule reports backlog or dead letters.";
        }

        yield return target == PublishTarget.Kubernetes
            ? "Pods that are not ready come from kube-state-metrics, and disks from the kubelet."
            : $"No rule reports a lost {(hasMetrics ? "name server, which has no metrics" : "node")}; run rocketmq doctor for that.";
        if (target == PublishTarget.Hosts) yield return "Disks come from node_exporter, whose label instance must have the host's address.";
        if (target != PublishTarget.Compose) yield break;
        yield return $"Disks come from node_exporter, for {DockerVolumes} of each machine that Prometheus knows.";
        yield return "Add the label instance of this machine, and change the path if your engine keeps its volumes elsewhere.";
    }

    /// <summary>A node's series end both when its scrape fails and when its target vanishes; <c>up</c> shows only the first.</summary>
    private static IEnumerable<Dictionary<string, object>> LostNodes(Publication publication, List<BrokerNode> brokers)
    {
        foreach (var group in brokers.GroupBy(static broker => (Cluster: ClusterOf(broker), Name: broker.BrokerName)))
        {
            var series = $"rocketmq_broker_permission{{cluster={Quoted(group.Key.Cluster)},node_id=\"{group.Key.Name}\"}}";
            yield return Rule("RocketMQBrokerLost", Fewer(series, group.Count()), "2m", Critical,
                $"Only {{{{ $value }}}} of {group.Count()} nodes of {group.Key.Name} report metrics.", ("node_id", group.Key.Name));
        }

        var (request, space) = (publication.Request, $"{{namespace=\"{publication.Request.Namespace}\"}}");
        if (publication.HasProxy && request.Release?.ProxyReads("metricsExporterType") != false)
        {
            var count = request.Target == PublishTarget.Compose || request.Hosts.Length == 1 ? 1 : 2;
            // A proxy without the setting proxyClusterName reports the default.
            var series = $"rocketmq_proxy_up{{cluster=~{Quoted(Pattern(publication.Topology.ClusterName) + "|DefaultCluster")}}}";
            yield return Rule("RocketMQProxyLost", Fewer(series, count), "2m", Critical,
                $"Only {{{{ $value }}}} of {count} proxies report metrics.");
        }

        if (request.Target != PublishTarget.Kubernetes) yield break;
        yield return Rule("RocketMQPodLost", $"kube_statefulset_status_replicas_ready{space} < kube_statefulset_replicas{space}", "5m",
            Critical, "Only {{ $value }} pods of {{ $labels.statefulset }} are ready.");

        static string Fewer(string series, int count) => $"(count(count by (instance) ({series})) or vector(0)) < {count}";
    }

    private static IEnumerable<Dictionary<string, object>> Consumers(List<BrokerNode> brokers)
    {
        // Slaves and followers report the backlog too.
        const string OncePerGroup = "max by (cluster, node_id, consumer_group, topic, is_retry)";
        const string Total = "sum by (cluster, consumer_group, topic)";
        foreach (var cluster in brokers.Select(ClusterOf).Distinct())
        {
            // verify and export read as the tools' group, which Apache doesn't label as the system's.
            var own = $"cluster={Quoted(cluster)},is_system=\"false\",consumer_group!=\"{GroupNames.Tools}\"";
            var (backlog, dead) = ($"rocketmq_consumer_lag_messages{{{own}}}", $"rocketmq_send_to_dlq_messages_total{{{own}}}");
            // Whether the name ends with its unit depends on the release.
            var delay = $"{{__name__=~\"rocketmq_consumer_lag_latency(_milliseconds)?\",{own}}}";
            yield return Rule("RocketMQBacklog", $"{Total} ({OncePerGroup} ({backlog})) > 10000", "10m", Warning,
                "Group {{ $labels.consumer_group }} has a backlog of {{ $value }} messages in {{ $labels.topic }}.");
            yield return Rule("RocketMQBacklogOld",
                $"max by (cluster, consumer_group, topic) ({delay} and {backlog} > 0) / 1000 > 600", "5m", Warning,
                "A message of {{ $labels.topic }} has waited {{ $value | humanizeDuration }} for group {{ $labels.consumer_group }}.");
            // Apache's brokers report no backlog of a group that has no client.
            yield return Rule("RocketMQConsumersGone",
                $"count by (cluster, consumer_group) (last_over_time({backlog}[6h])) unless on (cluster, consumer_group) {backlog}", "10m",
                Warning, "Group {{ $labels.consumer_group }} has lost all its consumers, so no broker reports its backlog.");
            // The counter appears with its first dead letter, which increase() doesn't count. Its topic is the group's retry topic.
            yield return Rule("RocketMQDeadLetters", $"{Total} (increase({dead}[15m]) > 0 or ({dead} unless {dead} offset 15m)) > 0", null,
                Warning, "Group {{ $labels.consumer_group }} has given up messages; they are in its dead letters.");
        }
    }

    private static IEnumerable<Dictionary<string, object>> Disks(Publication publication)
    {
        const string Full = " is {{ $value | humanizePercentage }} full. From 85% on, brokers delete unconsumed messages.";
        if (publication.Request.Target == PublishTarget.Kubernetes)
        {
            var claims = $"{{namespace=\"{publication.Request.Namespace}\",persistentvolumeclaim=~\"{PodParts.Data}-.+\"}}";
            yield return Rule("RocketMQDiskFilling",
                $"1 - kubelet_volume_stats_available_bytes{claims} / kubelet_volume_stats_capacity_bytes{claims} > {DiskLimit}", "5m",
                Critical, "The volume {{ $labels.persistentvolumeclaim }}" + Full);
            yield return Rule("RocketMQDiskUnknown", $"absent(kubelet_volume_stats_capacity_bytes{claims})", "15m", Warning,
                "The kubelet reports no volume of the cluster, so a filling disk would go unnoticed.");
            yield break;
        }

        var machines = publication.Request.Target == PublishTarget.Compose
            ? new[] { (Host: "", Path: DockerVolumes) }.ToLookup(static one => one.Host, static one => one.Path)
            : publication.Topology.Brokers.SelectMany(PathsOf, static (broker, path) => (broker.Host, Path: path))
                .ToLookup(static one => one.Host, static one => one.Path);
        foreach (var machine in machines)
        {
            var instance = $"instance=~`{(machine.Key.Length == 0 ? ".+" : Regex.Escape(machine.Key) + "(:[0-9]+)?")}`";
            // The first of a path's folders that is a mount point holds it.
            var used = machine.Distinct().Select(path => "(" + string.Join(" or on (instance) ", MountPointsOf(path)
                .Select(mount => $"{{{instance},mountpoint=`{mount}`}}")
                .Select(static disk => $"1 - node_filesystem_avail_bytes{disk} / node_filesystem_size_bytes{disk}")) + ")");
            (string, string)[] labels = machine.Key.Length == 0 ? [] : [("host", machine.Key)];
            yield return Rule("RocketMQDiskFilling", $"({string.Join(" or ", used)}) > {DiskLimit}", "5m", Critical,
                "The disk {{ $labels.mountpoint }} of {{ $labels.instance }}" + Full, labels);
            yield return Rule("RocketMQDiskUnknown", $"absent(node_filesystem_size_bytes{{{instance}}})", "15m", Warning,
                "No node_exporter reports the brokers' disks: their machine is lost, or a filling disk would go unnoticed.", labels);
        }
    }

    /// <summary>A string of PromQL.</summary>
    private static string Quoted(string text) => $"\"{text.Replace(@"\", @"\\").Replace("\"", "\\\"").ReplaceLineEndings(@"\n")}\"";

    /// <summary>Prometheus refuses the escaped blank that .NET writes.</summary>
    private static string Pattern(string text) => Regex.Escape(text).Replace(@"\ ", " ", StringComparison.Ordinal);

    private static string ClusterOf(BrokerNode broker) => broker.Settings.Get(BrokerConf.BrokerClusterName);

    private static IEnumerable<string> PathsOf(BrokerNode broker) =>
        ((string?[])[broker.StoreDirectory, broker.Conf.Get("storePathCommitLog"), broker.Conf.Get("storePathDLedgerCommitLog")])
        .SelectMany(static paths => (paths ?? "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    private static IEnumerable<string> MountPointsOf(string path)
    {
        var parts = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return Enumerable.Range(0, parts.Length + 1).Select(less => "/" + string.Join('/', parts[..^less]));
    }

    private static Dictionary<string, object> Rule(
        string name, string expression, string? lasts, string severity, string summary, params (string Key, string Value)[] labels) => Map(
        ("alert", name), ("expr", expression), ("for", lasts),
        ("labels", labels.Prepend((Key: "severity", Value: severity)).ToDictionary(static one => one.Key, static one => (object)one.Value)),
        ("annotations", Map(("summary", summary))));
}
