using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;

namespace RocketAspire.TestSupport.Load;

/// <summary>Steps before and after a load, for clusters of processes and of containers.</summary>
public static class ClusterChecks
{
    public static async Task CreateOnMastersAsync(this RocketMQAdmin admin, string topic, int queues, CancellationToken ct)
    {
        var config = new TopicConfig { TopicName = topic, ReadQueueNums = queues, WriteQueueNums = queues, Perm = PermName.ReadWrite };
        var info = await admin.GetClusterInfoAsync(ct);
        foreach (var group in info.BrokerAddrTable.Values) await admin.CreateTopicAsync(group.BrokerAddrs[0], config, ct);
    }

    internal static async Task<long> LogEndAsync(this RocketMQAdmin admin, BrokerNode node, CancellationToken ct) =>
        long.Parse((await admin.GetBrokerRuntimeInfoAsync(node.Address, ct))["commitLogMaxOffset"], CultureInfo.InvariantCulture);

    /// <summary>Waits until all nodes of each group hold logs of one length, and compares them byte for byte.</summary>
    /// <param name="folder">The cluster's folder on this machine. In a container, a store has another path.</param>
    internal static async Task AssertLogsAgreeAsync(this RocketMQAdmin admin, ClusterTopology topology, string folder, CancellationToken ct)
    {
        foreach (var group in topology.Brokers.GroupBy(static b => b.BrokerName, StringComparer.Ordinal))
        {
            List<long> ends = [];
            await Eventually.TrueAsync($"all logs of {group.Key} to be equally long", async () =>
            {
                ends = [];
                foreach (var node in group) ends.Add(await admin.LogEndAsync(node, ct));
                return ends.Distinct().Count() == 1;
            }, Pace.Limit);
            var logs = group.Select(node => ReadLog(Path.Combine(folder, node.Name, "store"), ends[0])).ToList();
            foreach (var (node, log) in group.Zip(logs).Skip(1))
            {
                var (same, all) = (logs[0].AsSpan().CommonPrefixLength(log), logs[0].Length);
                Assert.True(same == all, $"the logs of {group.First().Name} and {node.Name} differ from byte {same} of {all} on");
            }
        }
    }

    private static byte[] ReadLog(string store, long end)
    {
        var bytes = new byte[end];
        foreach (var path in Directory.GetFiles(Path.Combine(store, "commitlog")))
        {
            var start = long.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture);
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            if (start >= end) continue;
            var part = bytes.AsSpan((int)start, (int)Math.Min(end - start, RandomAccess.GetLength(file)));
            Assert.True(RandomAccess.Read(file, part, 0) == part.Length, $"{path} can't be read whole");
        }

        return bytes;
    }
}
