using System.Globalization;
using System.Text.Json;

namespace RocketAspire.Proxy.Long.Tests;

/// <summary>Apache's own client for Node.js, through a proxy, while the broker behind it is killed.</summary>
[Collection(nameof(KilledBrokerTests))]
public sealed class NodeFailoverTests(NodePackage package, ITestOutputHelper output)
{
    [Fact]
    public async Task A_killed_leader_loses_the_client_neither_messages_nor_their_order()
    {
        var folder = await package.FolderAsync();
        await using var cluster = await KillableCluster.DLedgerAsync();
        using var node = new NodeClient(folder);
        string[] groups = ["x", "y", "z"];
        node.Start(
            "failover.js",
            new
            {
                endpoints = cluster.Proxy.Endpoint.ToString(),
                topic = await cluster.TopicAsync("FIFO", queues: 2),
                group = await cluster.GroupAsync(static group => group with { ConsumeMessageOrderly = true }),
                messageGroups = groups,
            }
        );
        var result = await KillLeaderAsync(cluster, node);
        CheckOrder(result, groups);
    }

    [Fact]
    public async Task A_killed_leader_loses_no_message_of_lite_topics()
    {
        var folder = await package.FolderAsync();
        await using var cluster = await KillableCluster.DLedgerAsync();
        using var node = new NodeClient(folder);
        string[] liteTopics = ["anna", "ben", "carl"];
        // The consumer makes its group, as in the client's examples.
        var (topic, group) = (await cluster.TopicAsync("LITE", queues: 2), $"Kill-{Guid.NewGuid():N}");
        node.Start("failover.js", new { endpoints = cluster.Proxy.Endpoint.ToString(), topic, group, liteTopics });
        var result = await KillLeaderAsync(cluster, node);
        CheckOrder(result, liteTopics);
    }

    /// <summary>Kills the leader and starts it again while the client works. No message may be missing in the result.</summary>
    private async Task<JsonElement> KillLeaderAsync(KillableCluster cluster, NodeClient node)
    {
        await node.SentAsync(150);
        var leader = await cluster.MasterOfAsync("broker-a");
        await cluster.KillAsync(leader);
        await node.SentAsync(300);
        cluster.Start(leader);
        await node.SentAsync(400);
        var result = await node.FinishAsync();
        Tell(result);
        Assert.Empty(result.GetProperty("missing").EnumerateArray());
        return result;
    }

    /// <summary>Some may come twice, but none before an earlier one of its group or lite topic.</summary>
    private static void CheckOrder(JsonElement result, string[] names)
    {
        var received = result.GetProperty("received").EnumerateArray().Select(static e => e.GetString()!.Split(' ')).ToList();
        foreach (var name in names)
        {
            var numbers = received
                .Where(parts => parts[0] == name)
                .Select(static parts => int.Parse(parts[1], CultureInfo.InvariantCulture))
                .Distinct()
                .ToList();
            Assert.Equal(numbers.Order(), numbers);
        }
    }

    private void Tell(JsonElement result) =>
        output.WriteLine(
            $"{result.GetProperty("sent")} sent, {result.GetProperty("received").GetArrayLength()} received, longest gap "
                + $"{result.GetProperty("longestGap")} ms, failures {result.GetProperty("failures")}"
        );
}
