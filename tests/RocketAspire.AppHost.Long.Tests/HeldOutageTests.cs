using RocketAspire.AppHost.Tests;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The outages that a test holds. <c>RocketMQ__Engine</c> runs them on Apache RocketMQ.</summary>
public sealed class HeldOutageTests
{
    [Theory]
    [InlineData("controller")]
    [InlineData("2m-2s-async")]
    public async Task Sends_fail_until_an_outage_ends_or_its_test_throws(string topology)
    {
        await using var app = await RunningApplication.StartAsync(cluster =>
            cluster.WithTopology(topology).WithNameServers(1).AddTopic("orders", "Orders"));
        await using var shop = await app.OpenShopAsync();
        await shop.PlaceAsync(1);

        await using var silence = await app.RocketMQ.StartOutageAsync(kind: OutageKind.Silence, cancellationToken: Ct);
        Assert.All(silence.Leaders, leader => Assert.Equal("Paused", app.Shown(leader.Name).State?.Text));
        await shop.AssertRefusedAsync(2);
        var second = await Assert.ThrowsAsync<InvalidOperationException>(() => app.RocketMQ.StartOutageAsync(Ct));
        Assert.Equal("broker-a is already in an outage; end that one first", second.Message);
        await Task.WhenAll(silence.EndAsync(Ct), silence.EndAsync(Ct));
        await shop.PlaceAsync(3);

        await Assert.ThrowsAsync<ArgumentException>(() => app.RocketMQ.StartOutageAsync("broker-x", cancellationToken: Ct));
        await Assert.ThrowsAsync<FormatException>(async () =>
        {
            await using var crash = await app.RocketMQ.StartOutageAsync(Ct);
            await shop.AssertRefusedAsync(4);
            throw new FormatException();
        });
        await shop.PlaceAsync(5);

        var stored = await app.RocketMQ.WaitForMessagesAsync("Orders", [1, 3, 5], Shop.NumberOf, cancellationToken: Ct);
        Assert.DoesNotContain(4, stored.Select(Shop.NumberOf));
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
    }

    [Fact]
    public async Task The_end_of_an_outage_names_the_dead_slave_that_a_synchronous_master_needs()
    {
        await using var app = await RunningApplication.StartAsync(static cluster => cluster.WithTopology("2m-2s-sync").WithNameServers(1));
        await using var outage = await app.RocketMQ.StartOutageAsync("broker-a", cancellationToken: Ct);
        await app.RocketMQ.GetNode("broker-a-s").KillAsync(Ct);

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => outage.EndAsync(Ct));

        Assert.Contains("acknowledges no message without broker-a-s", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outage_of_a_group_with_a_dead_follower_ends_and_leaves_that_follower_dead()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
            cluster.WithTopology("dledger").WithNameServers(1).AddTopic("orders", "Orders"));
        await using var shop = await app.OpenShopAsync();
        var leader = await app.RocketMQ.GetLeaderAsync("broker-a", Ct);
        var follower = app.RocketMQ.Nodes.Last(node => node != leader);
        await follower.KillAsync(Ct);

        await using var outage = await app.RocketMQ.StartOutageAsync(Ct);
        await outage.EndAsync(Ct);

        await shop.PlaceAsync(1);
        Assert.Equal(KnownResourceStates.Exited, app.Shown(follower.Name).State?.Text);
    }

    [Fact]
    public async Task The_check_of_a_groups_place_fails_on_a_release_whose_replicas_copy_no_offsets()
    {
        await using var app = await RunningApplication.StartAsync(
            static cluster => cluster.WithTopology("2m-2s-sync").WithNameServers(1).BehaveLike("5.5").AddTopic("orders", "Orders"),
            "--offsets-repair", "false");
        await using var shop = await app.OpenShopAsync();
        await shop.PlaceAsync(Enumerable.Range(1, 16));
        await shop.PackAsync();

        var failure = await Assert.ThrowsAsync<TimeoutException>(() =>
            app.RocketMQ.WaitUntilOffsetsReplicatedAsync("Orders", "parcels", TimeSpan.FromSeconds(15), Ct));

        Assert.Contains("the offsets on broker-a-s are", failure.Message, StringComparison.Ordinal);
    }
}
