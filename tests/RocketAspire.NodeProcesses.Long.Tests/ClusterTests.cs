namespace RocketAspire.NodeProcesses.Long.Tests;

/// <summary>Gives a test its clusters and its time, and shows what the nodes said when the test failed.</summary>
public abstract class ClusterTests : IAsyncDisposable
{
    private readonly ClusterPool _pool;
    private readonly CancellationTokenSource _limit;

    // With the topology by which a cluster goes back to the pool; null for one with settings of its own.
    private readonly List<(TestCluster Cluster, string? Topology)> _clusters = [];

    private protected ClusterTests(ClusterPool pool, TimeSpan limit)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "signals and loopback addresses are used as Linux has them; this is another system");
        _pool = pool;
        _limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        _limit.CancelAfter(limit);
    }

    private protected CancellationToken Ct => _limit.Token;

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        _limit.Dispose();
        var failures = _clusters.SelectMany(static c => c.Cluster.Failures).ToList();
        var isSound = TestContext.Current.TestState?.Result == TestResult.Passed && failures.Count == 0;
        foreach (var (cluster, topology) in _clusters)
        {
            if (!isSound) Report(cluster.LastLines());
            // The state that a failure leaves a cluster in isn't known.
            if (isSound && topology is not null) await _pool.GiveBackAsync(topology, cluster);
            else await cluster.DisposeAsync();
        }

        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
    }

    private protected static void Report(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    /// <summary>A whole cluster for this test alone. Other tests may have used it: their topics and groups are still there.</summary>
    private protected async Task<TestCluster> TakeAsync(string topology)
    {
        var cluster = await _pool.TakeAsync(topology, Ct);
        _clusters.Add((cluster, topology));
        return cluster;
    }

    private protected async Task<TestCluster> StartAsync(ClusterSetup setup)
    {
        var cluster = await TestCluster.StartAsync(setup, Ct);
        _clusters.Add((cluster, null));
        return cluster;
    }
}
