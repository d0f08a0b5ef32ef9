using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>What lists cost on a large cluster.</summary>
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

        var list = await ToolRun.OfAsync("group", "list", "-o", "json", "-n", cluster.NameServer);

        Assert.Equal(0, list.ExitCode);
        Assert.Matches(@"\A(read \d+ of \d+ groups.*\n)*\z", list.Errors);
        var backlogs = list.Json.EnumerateArray().Select(static row => row.GetProperty("backlog").GetInt32());
        Assert.Equal(Enumerable.Range(1, 999).Select(static n => 2 * n).Append(4000), backlogs.Order());
        Assert.Equal(requests, cluster.Received.Count(static one => one.Code == RequestCode.GetConsumeStats));
        Assert.InRange(cluster.Received.Count(static one => one.Node == "namesrv"), 1, 20);
    }
}
