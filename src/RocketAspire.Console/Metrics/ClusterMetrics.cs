using RocketAspire.Console.Cluster;
using RocketAspire.Operations;

namespace RocketAspire.Console.Metrics;

internal static class ClusterMetrics
{
    private const string Prefix = "rocketmq_console_";

    public static string Of(IReadOnlyList<(string Name, ClusterSnapshot Now)> clusters)
    {
        var text = new MetricsText();
        text.Metric(Prefix + "cluster_up", "1 when a name server answered the last poll, else 0.");
        foreach (var (name, now) in clusters) text.Add(now.At != default && now.Problem is null ? 1 : 0, ("cluster", name));
        text.Metric(Prefix + "cluster_healthy", "1 when all nodes answer and each broker group has a master that takes messages, else 0.");
        foreach (var (name, now) in clusters) text.Add(ClusterCondition.Of(now).IsGood ? 1 : 0, ("cluster", name));
        text.Metric(Prefix + "poll_timestamp_seconds", "When the console last polled the cluster.");
        foreach (var (name, now) in clusters.Where(static one => one.Now.At != default))
            text.Add(now.At.ToUnixTimeMilliseconds() / 1000.0, ("cluster", name));
        text.Metric(Prefix + "name_server_up", "1 when the name server answered the last poll, else 0.");
        foreach (var (name, now) in clusters)
            foreach (var server in now.NameServers) text.Add(server.Answers ? 1 : 0, ("cluster", name), ("address", server.Address));

        // After a failed poll the snapshot has old values, which would look like a healthy cluster.
        var answering = clusters.Where(static one => one.Now.Problem is null).ToList();
        AddBrokers(text, answering);
        AddWriters(text, answering);
        AddGroups(text, [.. answering.Where(static one => one.Now.IsCurrent)]);
        return text.ToString();
    }

    private static void AddBrokers(MetricsText text, IReadOnlyList<(string Name, ClusterSnapshot Now)> clusters)
    {
        var nodes = clusters
            .SelectMany(static one => one.Now.Groups.SelectMany(group => group.Nodes.Select(node => (one.Name, group, node))))
            // A container may have got the address of one that is gone, and no two samples may have the same labels.
            .OrderByDescending(static one => one.node.Answers)
            .DistinctBy(static one => (one.Name, one.node.Group, one.node.Address, one.node.Role))
            .ToList();

        void Add(string metric, string help, Func<BrokerGroupState, BrokerState, double?> read)
        {
            text.Metric(Prefix + metric, help);
            foreach (var (name, group, node) in nodes)
            {
                if (read(group, node) is { } value)
                    text.Add(value, ("cluster", name), ("broker", node.Group), ("address", node.Address), ("role", node.Role));
            }
        }

        Add("broker_up", "1 when the broker answered the last poll, else 0.", static (_, node) => node.Health == BrokerHealth.Up ? 1 : 0);
        nodes.RemoveAll(static one => one.node.Health != BrokerHealth.Up);
        Add("broker_messages_in_per_second", "Messages that the broker stored, over its last ten seconds.", static (_, node) =>
            node.Runtime.PutRate);
        Add("broker_messages_out_per_second", "Messages that consumers received, over the broker's last ten seconds.", static (_, node) =>
            node.Runtime.GetRate);
        Add("broker_disk_used_ratio", "The used part of the commit log's disk, 0 to 1.", static (_, node) => node.DiskUsed);
        Add(
            "broker_replica_lag_bytes",
            "The bytes of the master's log that a replica lacks.",
            static (group, node) => node.IsMaster ? null : group.Lag(node)
        );
    }

    private static void AddWriters(MetricsText text, IReadOnlyList<(string Name, ClusterSnapshot Now)> clusters)
    {
        text.Metric(Prefix + "broker_writable", "1 when the broker group has a master that takes messages, else 0.");
        foreach (var (name, now) in clusters)
        {
            foreach (var group in now.Groups)
                text.Add(group is { IsClosed: false, Master.StoreProblem: null } ? 1 : 0, ("cluster", name), ("broker", group.Name));
        }
        text.Metric(Prefix + "controller_up", "1 when the controller answered the last poll, else 0.");
        foreach (var (name, now) in clusters)
            foreach (var one in now.Controllers) text.Add(one.Problem is null ? 1 : 0, ("cluster", name), ("address", one.Address));
    }

    /// <summary>A figure that is unknown or lacks a broker has no sample, because a lower one would end an alert.</summary>
    private static void AddGroups(MetricsText text, IReadOnlyList<(string Name, ClusterSnapshot Now)> clusters)
    {
        var rows = clusters
            .SelectMany(static one => one.Now.GroupRows
                .Where(static group => !group.Value.IsPartial && !ClusterSnapshot.IsSystemGroup(group.Key))
                .SelectMany(group => group.Value.Topics.Select(row => (one.Name, Group: group.Key, row))))
            .ToList();
        text.Metric(Prefix + "group_backlog_messages", "Messages of the topic that the consumer group has not consumed.");
        foreach (var (name, group, row) in rows) text.Add(row.Backlog, ("cluster", name), ("group", group), ("topic", row.Topic));
        text.Metric(Prefix + "group_delay_seconds", "How long the group's oldest unconsumed message has waited; 0 without backlog.");
        foreach (var (name, group, row) in rows)
            if (row.Delay is { } delay) text.Add(delay.TotalSeconds, ("cluster", name), ("group", group), ("topic", row.Topic));
        text.Metric(Prefix + "dead_letters_total", "Dead letters of the consumer group since its first one.");
        foreach (var (name, now) in clusters.Where(static one => !one.Now.IsPartial))
        {
            foreach (var (group, count) in now.DeadLetters ?? new Dictionary<string, long>())
                text.Add(count, ("cluster", name), ("group", group));
        }
    }
}
