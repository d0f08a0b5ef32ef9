using RocketAspire.Client.Tests.Scripted;

namespace RocketAspire.Client.Tests;

/// <summary>Gives each test of a class its own scripted cluster with one name server and one broker.</summary>
public abstract class OnScriptedCluster(int queues = 1) : IAsyncLifetime
{
    private protected ScriptedCluster Cluster { get; private set; } = null!;

    private protected ScriptedBroker Broker => Cluster["broker-a"];

    private protected Received Received { get; } = new();

    public virtual async ValueTask InitializeAsync() => Cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues, "broker-a");

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster.DisposeAsync();
    }
}
