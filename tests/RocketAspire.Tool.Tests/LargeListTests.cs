using System.Diagnostics;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests;

/// <summary>What lists cost on a large cluster.</summary>
[Trait("Run", "Medium")]
public sealed class LargeListTests
{
    [Theory]
    [InlineData(null, 2)]
    [InlineData(RequestCode.GetBrokerConsumeStats, 2000)]
    [InlineData(RequestCode.GetAllTopicConfig, 2000)]
    public async Task Single_groups_are_asked_for_only_where_the_table_omits_queues_or_is_refused(int? refused, int requests)
    {
        await using var cluster = await LargeClusterStub.StartAsync(1000);
        (cluster.ReadQueues, cluster.RefusedCode) = (2, refused);

        var list = await ToolRun.OfAsync("group", "list", "-o", "json", "-n", cluster.NameServer, "--timeout", "30");

        Assert.Equal(0, list.ExitCode);
        Assert.Matches(@"\A(read \d+ of \d+ groups.*\n)*\z", list.Errors);
        var backlogs = list.Json.EnumerateArray().Select(static row => row.GetProperty("backlog").GetInt32());
        Assert.Equal(Enumerable.Range(1, 999).Select(static n => 2 * n).Append(4000), backlogs.Order());
        Assert.Equal(requests, cluster.Received.Count(static one => one.Code == RequestCode.GetConsumeStats));
        Assert.InRange(cluster.Received.Count(static one => one.Node == "namesrv"), 1, 20);
    }

    [Theory]
    [InlineData("group", "list", 100, 2)]
    [InlineData("broker", "stats", 200, 1)]
    public async Task A_silent_broker_is_named_and_not_asked_for_each_row(string noun, string verb, int rows, int requests)
    {
        await using var cluster = await LargeClusterStub.StartAsync(100);
        cluster.Ignores = static (node, _) => node == "broker-b";
        var watch = Stopwatch.StartNew();

        var list = await ToolRun.OfAsync(noun, verb, "-o", "json", "-n", cluster.NameServer, "--timeout", "4");

        list.Failed(3, "broker-b");
        Assert.Equal(rows, list.Json.GetArrayLength());
        var codes = cluster.Received.Where(static one => one.Node == "broker-b").Select(static one => one.Code).ToList();
        // After each timeout, the client probes the silent connection and a spare one.
        var probes = codes.Count(static code => code == RequestCode.CheckClientConfig);
        Assert.Equal(requests, codes.Count - probes);
        Assert.InRange(probes, 0, watch.Elapsed.TotalSeconds);
    }
}
