using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>What lists cost on a large cluster.</summary>
public sealed class SilentListTests
{
    [Theory]
    [InlineData("group", "list", 100, 2)]
    [InlineData("broker", "stats", 200, 1)]
    public async Task A_silent_broker_is_named_and_not_asked_for_each_row(string noun, string verb, int rows, int requests)
    {
        await using var cluster = await LargeClusterStub.StartAsync(100);
        cluster.Ignores = static (node, _) => node == "broker-b";

        var list = await ToolRun.OfAsync(noun, verb, "-o", "json", "-n", cluster.NameServer, "--timeout", "4");

        list.Failed(3, "broker-b");
        Assert.Equal(rows, list.Json.GetArrayLength());
        var codes = cluster.Received.Where(static one => one.Node == "broker-b").Select(static one => one.Code).ToList();
        // After each timeout, the client probes the silent connection and a spare one.
        var probes = codes.Count(static code => code == RequestCode.CheckClientConfig);
        Assert.Equal(requests, codes.Count - probes);
        Assert.InRange(probes, 0, rows / 4);
    }
}
