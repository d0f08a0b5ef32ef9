using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Gives each test of a class its own cluster with one broker.</summary>
public abstract class OnEmbeddedCluster : IAsyncLifetime
{
    protected EmbeddedCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await EmbeddedCluster.StartAsync();

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster.DisposeAsync();
    }
}
