using System.Collections.Concurrent;

[assembly: AssemblyFixture(typeof(RocketAspire.NodeProcesses.Long.Tests.ClusterPool))]

namespace RocketAspire.NodeProcesses.Long.Tests;

/// <summary>Running clusters without special settings: a test has one for itself, then the next test, which saves it the start.</summary>
public sealed class ClusterPool : IAsyncDisposable
{
    // One a topology: more would take memory and processor time from the tests that run.
    private readonly ConcurrentDictionary<string, TestCluster> _free = new(StringComparer.Ordinal);

    public async ValueTask DisposeAsync()
    {
        foreach (var cluster in _free.Values) await cluster.DisposeAsync();
    }

    internal async Task<TestCluster> TakeAsync(string topology, CancellationToken ct)
    {
        if (!_free.TryRemove(topology, out var cluster)) return await TestCluster.StartAsync(new ClusterSetup(topology), ct);
        try
        {
            await cluster.MendAsync(ct);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    internal async ValueTask GiveBackAsync(string topology, TestCluster cluster)
    {
        if (!_free.TryAdd(topology, cluster)) await cluster.DisposeAsync();
    }
}
