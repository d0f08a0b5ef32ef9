using RocketAspire.Clusters.Topology;

namespace RocketAspire.Tool.Long.Tests;

/// <summary>What <c>rocketmq drill</c> advises and leaves behind.</summary>
public sealed class DrillEndingTests
{
    [Theory]
    [InlineData("applied", true)]
    [InlineData("failed", false)]
    public async Task The_verdict_names_the_offsets_repair_only_when_the_broker_confirms_it(string state, bool isNamed)
    {
        await using var site = await DrillSite.StartAsync("single", new BrokerSetting(null, "offsetsRepairState", state));

        var verdict = await site.DrillAsync(Ct, afterStop: static () => { });

        Assert.Equal(isNamed, verdict.Lines.Any(static line => line.Contains("production needs it", StringComparison.Ordinal)));
        Assert.Contains(("offsetsRepair", isNamed), verdict.Values);
    }

    [Fact]
    public async Task An_interrupted_drill_starts_the_node_and_removes_its_topic_and_group()
    {
        await using var site = await DrillSite.StartAsync("dledger");
        using var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Ct);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => site.DrillAsync(interrupt.Token, afterStop: interrupt.Cancel));

        Assert.All(site.Cluster.Brokers, static node => Assert.NotNull(node.Broker));
        Assert.Empty(await site.LeftoversAsync());
    }
}
