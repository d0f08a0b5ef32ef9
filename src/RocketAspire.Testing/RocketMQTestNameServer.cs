namespace RocketAspire.Testing;

/// <summary>The name server of a <see cref="RocketMQTestServer"/>.</summary>
public sealed class RocketMQTestNameServer
{
    private readonly TestCluster _cluster;

    internal RocketMQTestNameServer(TestCluster cluster) => _cluster = cluster;

    /// <summary>Stops it. Clients go on with the routes that they know, and new clients find no broker.</summary>
    public Task StopAsync() => _cluster.StopNameServerAsync();

    /// <summary>Starts it at its address. Returns when it knows each running broker; does nothing more when it runs.</summary>
    /// <exception cref="RocketMQTestServerException">It can't start; the message says what to do.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => _cluster.RestartNameServerAsync(cancellationToken);
}
