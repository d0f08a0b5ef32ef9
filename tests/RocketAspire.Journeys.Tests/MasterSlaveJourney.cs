using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.Journeys.Tests;

/// <summary>Two masters with a slave each, whose processes die under load. The handle's waits must not pass too early.</summary>
public sealed class MasterSlaveJourney
{
    [Fact]
    public async Task No_acknowledged_message_is_lost_while_masters_slaves_and_name_servers_die()
    {
        await using var cluster = await LoadedCluster.StartAsync(static rocketmq =>
        {
            // A slave on a busy machine can need more than the default of 1 s.
            rocketmq.WithTopology("2m-2s-sync").WithNameServers(1).WithBrokerSetting("slaveTimeout", "3000");
            var orders = rocketmq.AddTopic("orders", "Orders").WithQueues(1);
            rocketmq.AddConsumerGroup("stopped").WithSubscription(orders);
        });
        await using var ordered = await ClientGroup.StartAsync(cluster.Load, "ordered", isOrdered: true);
        await cluster.Load.GoesOnAsync();
        await ordered.GetsAllAsync();

        await AMessageThatWaitsForItsRetryIsNotConsumedAsync(cluster);
        await AMisspelledNamePassesNoAssertionAsync(cluster);
        await TheSlaveServesWhatItsKilledMasterHasAcknowledgedAsync(cluster);
        await AGroupWithoutACurrentNodeNeverCountsAsEmptyAsync(cluster);
        await ClientsGoOnWithoutANameServerAsync(cluster);

        await cluster.NothingIsLostAsync();
        await ordered.GetsAllAsync();
        await cluster.EachReplicaHasItsLeadersLogAsync();
    }

    private static async Task AMessageThatWaitsForItsRetryIsNotConsumedAsync(LoadedCluster cluster)
    {
        await using var shop = await cluster.App.OpenShopAsync();
        await shop.PlaceAsync(1, 2, 3, 4);
        await Task.WhenAll(
            RetriesAsync("pull", ConsumeResult.RetryAfter(TimeSpan.FromSeconds(1)), static usual => usual),
            RetriesAsync("pop", ConsumeResult.RetryAfter(TimeSpan.FromSeconds(2)), static usual => usual with { Pop = true }),
            RetriesAsync("ordered", ConsumeResult.SuspendAfter(TimeSpan.FromSeconds(2)), static usual => usual with { Orderly = true }));

        async Task RetriesAsync(string group, ConsumeResult retry, Func<RocketMQConsumerOptions, RocketMQConsumerOptions> configure)
        {
            var attempts = 0;
            await using var consumer = await shop.ConsumeAsync(group, configure, order =>
                Shop.NumberOf(order) == 3 && Interlocked.Increment(ref attempts) == 1 ? retry : ConsumeResult.Success);
            await cluster.RocketMQ.WaitUntilConsumedAsync("Orders", group, cancellationToken: Ct);
            Assert.True(attempts > 1, $"the group {group} counts as finished before its retry");
        }
    }

    private static async Task AMisspelledNamePassesNoAssertionAsync(LoadedCluster cluster)
    {
        var rocketmq = cluster.RocketMQ;
        await FailsAsync<InvalidOperationException>(rocketmq.GetMessagesAsync("orders", Ct), "Orders");
        await FailsAsync<InvalidOperationException>(rocketmq.GetDeadLettersAsync("stoped", Ct), "stopped");
        await FailsAsync<TimeoutException>(rocketmq.WaitUntilConsumedAsync("Orders", "stoped", TimeSpan.Zero, Ct), "knows group stoped");
        await FailsAsync<TimeoutException>(
            rocketmq.WaitUntilOffsetsReplicatedAsync("Oders", "stopped", TimeSpan.Zero, Ct), "knows topic Oders");
    }

    private static async Task TheSlaveServesWhatItsKilledMasterHasAcknowledgedAsync(LoadedCluster cluster)
    {
        await cluster.Load.GoesOnAsync();
        var master = cluster.RocketMQ.GetNode("broker-a");
        await master.KillAsync(Ct);
        await cluster.Load.GoesOnAsync();
        await using (var late = await ClientGroup.StartAsync(cluster.Load, "late")) await late.GetsAllAsync();
        await master.StartAsync(Ct);
        await cluster.RecoversAsync();
    }

    private static async Task AGroupWithoutACurrentNodeNeverCountsAsEmptyAsync(LoadedCluster cluster)
    {
        var rocketmq = cluster.RocketMQ;
        var slave = rocketmq.GetNode("broker-b-s");
        await slave.KillAsync(Ct);
        await cluster.Load.GoesOnAsync();
        await using var outage = await rocketmq.StartOutageAsync("broker-b", cancellationToken: Ct);
        await FailsAsync<InvalidOperationException>(rocketmq.GetDeadLettersAsync("stopped", Ct), "no node of broker-b answers");
        await FailsAsync<TimeoutException>(
            rocketmq.WaitUntilConsumedAsync("Orders", "pull", TimeSpan.Zero, Ct), "no node of broker-b answers");

        await slave.StartAsync(Ct);
        await Eventually.TrueAsync("the slave to answer", () => cluster.App.Health(slave.Name) == "Healthy: ", rocketmq.WaitTimeout);
        await FailsAsync<InvalidOperationException>(rocketmq.GetMessagesAsync("Orders", Ct), "broker-b-s was away and may lack messages");
        await outage.EndAsync(Ct);
        await cluster.RecoversAsync();
    }

    private static async Task ClientsGoOnWithoutANameServerAsync(LoadedCluster cluster)
    {
        var nameServer = cluster.RocketMQ.GetNode("namesrv-1");
        await nameServer.KillAsync(Ct);
        await cluster.Load.GoesOnAsync();
        await nameServer.StartAsync(Ct);
        await cluster.RecoversAsync();
    }

    private static async Task FailsAsync<TException>(Task call, string text)
        where TException : Exception
    {
        var failure = await Assert.ThrowsAsync<TException>(() => call);
        Assert.True(failure.Message.Contains(text, StringComparison.Ordinal), failure.Message);
    }
}
