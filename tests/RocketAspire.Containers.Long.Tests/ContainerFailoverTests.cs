using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>
/// Clusters of containers on a bridge network under load: what is acknowledged is there at the end, whatever is done to containers.
/// </summary>
public sealed class ContainerFailoverTests
{
    private const string Topic = "Failover";
    private const int Queues = 4;
    private const int Senders = 8;

    /// <summary>So many more messages show that a cluster goes on.</summary>
    private const int Some = 300;

    private readonly CancellationToken _limit = Limited(TimeSpan.FromMinutes(4));

    [Fact]
    public async Task A_master_is_killed_paused_disconnected_and_restarted_and_its_volume_survives()
    {
        OurImage.Need();
        await using var cluster = await StartAsync("2m-2s-sync", "--engine", "container", "--image", OurImage.Name, "--volumes", "true");
        Assert.All(cluster.Nodes, n =>
            Assert.Equal(1, n.Annotations.OfType<ContainerMountAnnotation>().Count(m => m.Type == ContainerMountType.Volume))
        );
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using var producers = await LoadAsync(cluster);

        await cluster.KillAsync("broker-a");
        await producers.MoreAsync(Some, "broker-b");
        // The address of the container is gone, so a consumer that asks the master first waits for the timeout of each request.
        await using (var late = Consumers.Start(cluster.Topology with { Brokers = [cluster.Broker("broker-a-s")] }, Topic, Queues))
            await late.CaughtUpAsync(producers.Acknowledged, "broker-a");
        await cluster.StartAsync("broker-a");
        await cluster.HealthyAsync("broker-a");
        await producers.MoreAsync(Some, "broker-a");

        await cluster.CommandAsync("broker-b", "pause");
        Assert.Equal(
            (ResourceCommandState.Disabled, ResourceCommandState.Enabled),
            (cluster.CommandState("broker-b", "pause"), cluster.CommandState("broker-b", "resume"))
        );
        await producers.MoreAsync(2 * Senders, "broker-a");
        await cluster.CommandAsync("broker-b", "resume");
        await producers.MoreAsync(Some, "broker-b");

        var isolated = await cluster.CommandAsync("broker-b", "isolate");
        Assert.Equal("Nothing passes between broker-b and other nodes or clients until 'heal'.", (string?)isolated!["done"]);
        await producers.MoreAsync(2 * Senders, "broker-a");
        await cluster.CommandAsync("broker-b", "heal");
        await producers.MoreAsync(Some, "broker-b");
        await cluster.HealthyAsync();

        await cluster.CommandAsync("broker-a", KnownResourceCommands.RestartCommand);
        await ReadyAsync(cluster);
        await producers.MoreAsync(Some, "broker-a");
        await FinishAsync(cluster, producers, consumers);
    }

    [Fact]
    public async Task The_embedded_engine_reads_the_store_that_containers_have_kept()
    {
        OurImage.Need();
        using var data = new TemporaryFolder();
        IReadOnlyDictionary<Place, Acknowledged> acknowledged;
        await using (
            var cluster = await StartAsync("2m-2s-sync", "--engine", "container", "--image", OurImage.Name, "--data-path", data.Path)
        )
        {
            await using var producers = await LoadAsync(cluster);
            await producers.DisposeAsync();
            acknowledged = producers.Acknowledged;
        }

        await using var again = await FailoverCluster.StartAsync(_limit, "--topology", "2m-2s-sync", "--data-path", data.Path);
        await using var consumers = Consumers.Start(again.Topology, Topic, Queues);
        await consumers.CaughtUpAsync(acknowledged);
        Assert.All(acknowledged, a => Assert.Equal(a.Value.Text, consumers.Read[a.Key]));
    }

    private async Task<FailoverCluster> StartAsync(string topology, params string[] args)
    {
        var cluster = await FailoverCluster.StartAsync(_limit, ["--topology", topology, .. args]);
        await cluster.CreateTopicAsync(Topic, Queues);
        return cluster;
    }

    private static Task<Producers> LoadAsync(FailoverCluster cluster) =>
        Producers.StartAsync(cluster.Topology, Topic, Senders, Some, cluster.Ct);

    /// <summary>
    /// The cluster's own check asks each node. Aspire can go on showing a restarted container as exited, when it reads the log of the
    /// former one for too long.
    /// </summary>
    private static Task ReadyAsync(FailoverCluster cluster) => cluster.HealthyAsync(FailoverCluster.Name);

    private static async Task FinishAsync(FailoverCluster cluster, Producers producers, Consumers consumers)
    {
        await producers.MoreAsync(Some);
        await producers.DisposeAsync();
        await Verdict.NothingLostAsync(producers, consumers);
        await ReadyAsync(cluster);
    }
}
