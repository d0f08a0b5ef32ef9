using RocketAspire.Client;

namespace RocketAspire.Testing;

/// <summary>The test server's own connection and producer, which are made at their first use.</summary>
internal sealed class TestClients : IAsyncDisposable
{
    public const string Group = "rocketmq-test-server";

    private readonly Lazy<RocketMQConnection> _connection;
    private readonly Lazy<Task<RocketMQProducer>> _producer;

    public TestClients(TestCluster cluster, string? ns)
    {
        var credentials = cluster.Access is null ? null : AccessControl.Own;
        var tls = cluster.Certificate is { } certificate ? TlsClient.CheckingName(certificate.Path) : null;
        _connection = new(() => OutsideOfInstances(
            () => new RocketMQConnection(
                new RocketMQClientOptions { NameServers = [cluster.NameServer], Credentials = credentials, Tls = tls })));
        var options = new RocketMQProducerOptions
        {
            NameServers = cluster.NameServer,
            Group = Group,
            Namespace = ns,
            Credentials = credentials,
            Tls = tls,
        };
        _producer = new(() => OutsideOfInstances(() => RocketMQProducer.StartAsync(options).AsTask()));
    }

    public RocketMQConnection Connection => _connection.Value;

    public Task<RocketMQProducer> Producer => _producer.Value;

    public async ValueTask DisposeAsync()
    {
        if (_producer.IsValueCreated)
        {
            await ((Task)Producer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (Producer.IsCompletedSuccessfully) await (await Producer.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
        }

        if (_connection.IsValueCreated) await Connection.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>The first use may come from an instance of a service, whose crash must not end these clients.</summary>
    private static T OutsideOfInstances<T>(Func<T> create)
    {
        var scope = ClientScope.Current;
        ClientScope.Current = null;
        try
        {
            return create();
        }
        finally
        {
            ClientScope.Current = scope;
        }
    }
}
