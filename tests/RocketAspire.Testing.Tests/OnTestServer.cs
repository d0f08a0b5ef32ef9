using RocketAspire.Client;

namespace RocketAspire.Testing.Tests;

/// <summary>Gives each test of a class its own server without topics, and a producer that connects at its first use.</summary>
public abstract class OnTestServer : IAsyncLifetime
{
    protected RocketMQTestServer Server { get; private set; } = null!;

    protected RocketMQProducer Producer { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Server = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        Producer = await Clients.ProducerAsync(Server);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await Producer.DisposeAsync();
        await Server.DisposeAsync();
    }
}
