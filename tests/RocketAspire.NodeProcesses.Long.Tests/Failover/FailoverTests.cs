using RocketAspire.TestSupport.Load;

namespace RocketAspire.NodeProcesses.Long.Tests.Failover;

/// <summary>What the failover tests of each topology share: the load, its judgement, and the scenarios that are the same for all.</summary>
public abstract class FailoverTests : ClusterTests
{
    private protected const int Queues = 4;
    private protected const int Senders = 8;

    /// <summary>So many more messages show that a cluster goes on.</summary>
    private protected const int Some = 300;

    /// <summary>Only ends a test that hangs. An ordered consumer may first wait a minute for its locks.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(180);

    private static int _topics;

    private protected FailoverTests(ClusterPool pool)
        : base(pool, Limit)
    {
    }

    /// <summary>This test's own: its cluster may have run others before.</summary>
    private protected string Topic { get; } = $"Failover-{Interlocked.Increment(ref _topics)}";

    /// <summary>A whole cluster with the test's topic.</summary>
    private protected async Task<TestCluster> ClusterAsync(string topology)
    {
        var cluster = await TakeAsync(topology);
        await cluster.Admin.CreateOnMastersAsync(Topic, Queues, Ct);
        return cluster;
    }

    private protected Task<Producers> LoadAsync(TestCluster cluster) => Producers.StartAsync(cluster.Topology, Topic, Senders, Some, Ct);

    private protected async Task FinishAsync(TestCluster cluster, Producers producers, Consumers consumers)
    {
        await producers.MoreAsync(Some);
        await producers.DisposeAsync();
        await Verdict.NothingLostAsync(producers, consumers);
        await cluster.ReadyAsync(Ct);
    }

    private protected async Task RestartEveryNodeInTurnAsync(string topology)
    {
        var cluster = await ClusterAsync(topology);
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            foreach (var node in cluster.Nodes)
            {
                await cluster.StopAsync(node);
                cluster.Start(node);
                await cluster.ReadyAsync(Ct);
                await producers.MoreAsync(Some / 3);
            }

            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    private protected async Task ReadFirstAfterAFullStopAsync(string topology)
    {
        var cluster = await ClusterAsync(topology);
        IReadOnlyDictionary<Place, Acknowledged> acknowledged;
        await using (var producers = await LoadAsync(cluster))
        {
            await producers.MoreAsync(Some);
            await producers.DisposeAsync();
            acknowledged = producers.Acknowledged;
        }

        await cluster.StopAsync(cluster.Nodes);
        cluster.Start(cluster.Nodes);
        // Not even the probe of a whole cluster writes before all is read.
        await using (var consumers = Consumers.Start(cluster.Topology, Topic, Queues))
        {
            await consumers.CaughtUpAsync(acknowledged);
            Assert.All(acknowledged, a => Assert.Equal(a.Value.Text, consumers.Read[a.Key]));
            await cluster.ReadyAsync(Ct);
            await using var producers = await LoadAsync(cluster);
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }
}
