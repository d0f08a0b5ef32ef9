using Microsoft.Extensions.Configuration;
using RocketAspire.Clusters.Settings;

namespace RocketAspire.Hosting.Tests;

public sealed class ServicePortsTests
{
    private const string FirstKey = "DcpPublisher:ProxylessEndpointPortRangeStart";
    private const string LastKey = "DcpPublisher:ProxylessEndpointPortRangeEnd";

    [Theory]
    [InlineData("0")]
    [InlineData("auto")]
    public async Task Services_get_the_ports_above_those_of_all_automatic_offsets(string offset)
    {
        await using var builder = DistributedApplicationTestingBuilder.Create("--port-offset", offset);
        builder.AddRocketMQ("one");
        builder.AddRocketMQ("two").WithTopology("dledger");

        Assert.Equal((PortBlock.End, 32_767), RangeOf(builder.Configuration));
    }

    [Fact]
    public async Task Services_avoid_the_nodes_that_an_offset_has_put_among_their_ports()
    {
        await using var builder = DistributedApplicationTestingBuilder.Create("--port-offset", "20000");
        var cluster = builder.AddRocketMQ("rocketmq").WithTopology("dledger").Resource;

        var range = RangeOf(builder.Configuration);
        var (first, last) = (range.First!.Value, range.Last!.Value);

        Assert.Contains(cluster.Topology!.Ports(), static used => used.Port > PortBlock.End);
        Assert.All(cluster.Topology.Ports(), used => Assert.NotInRange(used.Port, first, last));
        Assert.InRange(last - first, 900, 1000);
    }

    [Fact]
    public async Task A_range_that_the_user_has_set_before_or_after_the_cluster_wins()
    {
        await using var before = DistributedApplicationTestingBuilder.Create($"--{LastKey}=20100");
        await using var after = DistributedApplicationTestingBuilder.Create();
        before.AddRocketMQ("rocketmq");
        after.AddRocketMQ("rocketmq");
        after.Configuration[FirstKey] = "20000";

        Assert.Equal((null, 20_100), RangeOf(before.Configuration));
        Assert.Equal((20_000, null), RangeOf(after.Configuration));
    }

    private static (int? First, int? Last) RangeOf(IConfiguration settings) =>
        (settings.GetValue<int?>(FirstKey), settings.GetValue<int?>(LastKey));
}
