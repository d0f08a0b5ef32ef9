using System.Text.Json;
using RocketAspire.Hosting;
using RocketAspire.Publishing.Tests.Renewal;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Long.Tests;

/// <summary>The published rules of Prometheus, checked with promtool.</summary>
public sealed class PromtoolTests : FolderCase
{
    private const string Cluster = "cluster=\"shop\"";
    private const string Group = $"{Cluster},node_id=\"broker-a\",consumer_group=\"g\",topic=\"t\",is_system=\"false\"";

    [Theory]
    [MemberData(nameof(Targets))]
    public async Task A_sound_cluster_raises_no_alert_and_each_fault_raises_its_own(string target)
    {
        Programs.Need("promtool", "alert rules aren't checked");
        PublishAs(target + " --topology 2m-2s-sync", static cluster => cluster.WithBrokerSetting("brokerClusterName", "shop"));
        var (sound, faulty) = (Series(isSound: true), Series(isSound: false));
        string[] alerts =
        [
            "Backlog", "BacklogOld", "BrokerLost", "ConsumersGone", "DeadLetters", "DiskFilling", "ProxyLost",
            .. target == "kubernetes" ? ["PodLost"] : (string[])[],
        ];
        var tests = new { rule_files = (string[])["alerts.yml"], tests = new[] { Case(sound, []), Case(faulty, alerts) } };
        await File.WriteAllTextAsync(Folder["out/test.yml"], JsonSerializer.Serialize(tests), TestContext.Current.CancellationToken);
        foreach (var command in (string[])["check rules --lint-fatal alerts.yml", "test rules test.yml"])
        {
            await Programs.RunAsync(Folder["out"], null, "promtool", command.Split(' ')).SucceededAsync();
        }

        static object Case(IEnumerable<(string Name, string Values)> series, string[] firing) => new
        {
            interval = "1m",
            input_series = series.Select(static one => new { series = one.Name, values = one.Values }),
            promql_expr_test = new[]
            {
                new
                {
                    expr = "count by (alertname) (ALERTS{alertstate=\"firing\"})",
                    eval_time = "30m",
                    exp_samples = firing.Select(static name => new { labels = $"{{alertname=\"RocketMQ{name}\"}}", value = 1 }),
                },
            },
        };
    }

    [Fact]
    public async Task A_cluster_name_with_quotes_stays_text()
    {
        Programs.Need("promtool", "alert rules aren't checked");
        new PlanPublisher(Folder["out"], "compose").Publish(PlanPublisher.Usual with { ClusterName = "the \"shop\" (\\" });

        await Programs.RunAsync(Folder["out"], null, "promtool", "check", "rules", "alerts.yml").SucceededAsync();
    }

    /// <summary>A lost node's series just end, as they do when its target vanishes. The root disk is full, but holds no store.</summary>
    private static IEnumerable<(string, string)> Series(bool isSound)
    {
        var (lost, free) = (isSound ? "1x30" : "1x10", isSound ? "50x30" : "10x30");
        foreach (var (node, values) in ((string, string)[])[("a1", "6x30"), ("a2", "6x30"), ("b1", "6x30"), ("b2", lost)])
            yield return ($"rocketmq_broker_permission{{{Cluster},node_id=\"broker-{node[0]}\",instance=\"{node}\"}}", values);
        foreach (var proxy in (string[])["p1", "p2"])
            yield return ($"rocketmq_proxy_up{{cluster=\"DefaultCluster\",instance=\"{proxy}\"}}", lost);
        foreach (var node in (string[])["a1", "a2"])
        {
            yield return ($"rocketmq_consumer_lag_messages{{{Group},instance=\"{node}\"}}", isSound ? "6000x30" : "20000x30");
            yield return ($"rocketmq_consumer_lag_latency_milliseconds{{{Group},instance=\"{node}\"}}", isSound ? "900x30" : "900000x30");
        }

        yield return ($"rocketmq_consumer_lag_messages{{{Cluster},consumer_group=\"other\",is_system=\"false\"}}", lost);
        yield return ($"rocketmq_consumer_lag_messages{{{Cluster},consumer_group=\"TOOLS_CONSUMER\",is_system=\"false\"}}", "1x10");
        yield return ($"rocketmq_send_to_dlq_messages_total{{{Group}}}", isSound ? "1x30" : "_x25 1x5");
        foreach (var (host, mount, values) in ((string, string, string)[])
            [("10.0.0.1", "/", "1x30"), ("10.0.0.1", "/var", free), ("10.0.0.1", "/data", free), ("10.0.0.2", "/", "50x30")])
        {
            yield return ($"node_filesystem_avail_bytes{{instance=\"{host}:9100\",mountpoint=\"{mount}\"}}", values);
            yield return ($"node_filesystem_size_bytes{{instance=\"{host}:9100\",mountpoint=\"{mount}\"}}", "100x30");
        }

        const string Claim = "{namespace=\"rocketmq\",persistentvolumeclaim=\"data-broker-a-0\"}";
        yield return ("kubelet_volume_stats_available_bytes" + Claim, free);
        yield return ("kubelet_volume_stats_capacity_bytes" + Claim, "100x30");
        yield return ("kube_statefulset_replicas{namespace=\"rocketmq\",statefulset=\"namesrv\"}", "2x30");
        yield return ("kube_statefulset_status_replicas_ready{namespace=\"rocketmq\",statefulset=\"namesrv\"}", isSound ? "2x30" : "1x30");
    }
}
