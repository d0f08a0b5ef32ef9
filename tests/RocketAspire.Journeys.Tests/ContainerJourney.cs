using RocketAspire.Containers.Long.Tests;
using RocketAspire.Hosting;

namespace RocketAspire.Journeys.Tests;

/// <summary>A DLedger group in containers of our own image, with a volume for each store.</summary>
public sealed class ContainerJourney
{
    [Fact]
    public async Task No_acknowledged_message_is_lost_while_containers_are_killed()
    {
        OurImage.Need();
        await using var cluster = await LoadedCluster.StartAsync(
            static rocketmq => rocketmq.WithTopology("dledger").WithNameServers(1),
            "--engine", "container", "--image", OurImage.Name, "--volumes", "true");
        await cluster.Load.GoesOnAsync();

        await AKilledLeaderIsReplacedAsync(cluster);
        await AllBrokersReturnWithTheirVolumesAsync(cluster);

        await cluster.NothingIsLostAsync();
    }

    private static async Task AKilledLeaderIsReplacedAsync(LoadedCluster cluster)
    {
        var leader = await cluster.RocketMQ.GetLeaderAsync("broker-a", Ct);
        await leader.KillAsync(Ct);
        await cluster.RocketMQ.WaitForLeaderAsync("broker-a", otherThan: leader, Ct);
        await cluster.Load.GoesOnAsync();
    }

    private static async Task AllBrokersReturnWithTheirVolumesAsync(LoadedCluster cluster)
    {
        var brokers = cluster.RocketMQ.Nodes.Where(static node => !node.Resource.IsNameServer).ToList();
        var running = brokers.Where(node => cluster.App.Shown(node.Name).State?.Text == KnownResourceStates.Running);
        await Task.WhenAll(running.Select(static node => node.KillAsync(Ct)));
        await Task.WhenAll(brokers.Select(static node => node.StartAsync(Ct)));
        await cluster.RecoversAsync();
    }
}
