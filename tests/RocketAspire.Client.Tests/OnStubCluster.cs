using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Ends the stubs and connections of each test of a class.</summary>
public abstract class OnStubCluster : IAsyncDisposable
{
    protected StubCluster Cluster { get; } = new();

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster.DisposeAsync();
    }
}
