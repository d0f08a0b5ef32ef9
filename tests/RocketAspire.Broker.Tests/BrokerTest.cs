namespace RocketAspire.Broker.Tests;

/// <summary>Gives each test a broker of its own.</summary>
public abstract class BrokerTest : IAsyncLifetime
{
    private protected TestBroker Broker { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Broker = await StartOwnAsync();

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Broker.DisposeAsync();
    }

    private protected virtual Task<TestBroker> StartOwnAsync() => TestBroker.StartAsync();
}
