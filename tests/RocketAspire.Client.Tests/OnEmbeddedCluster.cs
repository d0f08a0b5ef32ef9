using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Gives each test of a class its own cluster, and a producer that connects at its first use.</summary>
/// <param name="brokers">Names of masters; broker-a when none are given.</param>
public abstract class OnEmbeddedCluster(params string[] brokers) : IAsyncLifetime
{
    protected EmbeddedCluster Cluster { get; private set; } = null!;

    protected RocketMQProducer Producer { get; private set; } = null!;

    protected CollectedLogs Logs { get; } = new();

    private protected Received Received { get; } = new();

    public virtual async ValueTask InitializeAsync()
    {
        Cluster = await EmbeddedCluster.StartAsync(brokers);
        Producer = Cluster.Own(await RocketMQProducer.StartAsync(Cluster.Producer(), Ct));
    }

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Cluster.DisposeAsync();
    }
}
