using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary>Failover as a user's test asserts it. <c>RocketMQ__Engine=distribution</c> runs these tests on Apache RocketMQ.</summary>
public sealed class FailoverTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly int[] Packed = [.. Enumerable.Range(1, 20)];
    private static readonly int[] Waiting = [.. Enumerable.Range(21, 20)];
    private static readonly int[] Later = [.. Enumerable.Range(41, 20)];

    [Fact]
    public async Task A_killed_master_loses_no_acknowledged_order_and_the_other_master_takes_the_next_ones()
    {
        await using var builder =
            await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(["--proxy", "false"], Ct);
        // The test expects each order to be acknowledged, and a slave on a busy machine can need more than the default of 1 s.
        builder.CreateResourceBuilder<RocketMQClusterResource>("rocketmq").WithBrokerSetting("slaveTimeout", "3000");
        await using var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct).WaitAsync(Limit, Ct);
        var rocketmq = app.GetRocketMQ();
        await rocketmq.WaitUntilHealthyAsync(Ct);
        await using var shop = new Shop(rocketmq, (await app.GetConnectionStringAsync("rocketmq", Ct))!);
        await shop.PlaceAsync(Packed);
        Assert.Equal(Packed, await shop.PackAsync());
        await rocketmq.WaitUntilOffsetsReplicatedAsync("Orders", "parcels", cancellationToken: Ct);
        var group = (await shop.PlaceAsync(Waiting)).First();

        await using var outage = await rocketmq.StartOutageAsync(group, cancellationToken: Ct);

        Assert.DoesNotContain(group, await shop.PlaceAsync(Later));
        // The master is still down, so its orders and the group's place come from its slave.
        Assert.Equal([.. Waiting, .. Later], await shop.PackAsync());
        await outage.EndAsync(Ct);
        await rocketmq.WaitUntilHealthyAsync(Ct);
    }

    [Fact]
    public async Task After_a_time_without_a_leader_another_node_leads_and_the_group_continues_at_its_place()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
            cluster.WithTopology("dledger").WithNameServers(1).AddTopic("orders", "Orders"));
        await using var shop = await app.OpenShopAsync();
        await shop.PlaceAsync(Packed);
        Assert.Equal(Packed, await shop.PackAsync());
        await app.RocketMQ.WaitUntilOffsetsReplicatedAsync("Orders", "parcels", cancellationToken: Ct);
        await shop.PlaceAsync(Waiting);

        await using var outage = await app.RocketMQ.StartOutageAsync(Ct);
        await shop.AssertRefusedAsync(0);
        await outage.EndAsync(Ct);

        Assert.NotEqual(Assert.Single(outage.Leaders), await app.RocketMQ.GetLeaderAsync("broker-a", Ct));
        await shop.PlaceAsync(Later);
        Assert.Equal([.. Waiting, .. Later], await shop.PackAsync());
    }
}
