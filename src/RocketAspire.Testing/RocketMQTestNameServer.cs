namespace RocketAspire.Testing;

/// <summary>The name server of a <see cref="RocketMQTestServer"/>.</summary>
public sealed class RocketMQTestNameServer
{
    private readonly TestCluster _cluster;

    internal RocketMQTestNameServer(TestCluster cluster) => _cluster = cluster;

    /// <summary>Stops the name server. Connected clients keep using their cached routes, and new clients find no broker.</summary>
    public Task StopAsync() => _cluster.StopNameServerAsync();

    /// <summary>
    /// Starts the name server at its previous address, unless it is running, and waits until all running brokers have registered.
    /// </summary>
    /// <exception cref="RocketMQTestServerException">The name server can't start, or a broker didn't register in time.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => _cluster.RestartNameServerAsync(cancellationToken);
}
