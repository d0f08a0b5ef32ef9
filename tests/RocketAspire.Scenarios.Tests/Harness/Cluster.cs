using System.Globalization;
using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Tests.Harness;

internal sealed record Cluster
{
    /// <summary>Far more than a request needs on a quiet machine. With the client's 3 s, a busy machine would cause retries.</summary>
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>For clients that connect directly.</summary>
    public required RocketMQClientOptions Options { get; init; }

    /// <summary>The proxy's remoting port as <c>ip:port</c>; null: there is no proxy.</summary>
    public string? Proxy { get; init; }

    /// <summary>The proxy's gRPC port as <c>ip:port</c>; null: unknown.</summary>
    public string? ProxyGrpc { get; init; }

    /// <summary>The PEM file that the nodes of a <see cref="Setup.Switched"/> cluster show; other nodes show another certificate.</summary>
    public string? Certificate { get; init; }

    /// <summary>How long a scenario waits for deliveries; null: as long as for other conditions.</summary>
    public TimeSpan? DeliveryLimit { get; init; }

    /// <summary>The masters of the first cluster name, ordered by their names.</summary>
    public IReadOnlyList<BrokerEndpoint> Masters { get; private init; } = [];

    /// <summary>The first master, for scenarios that need only one.</summary>
    public string BrokerAddress => Masters[0].Address;

    public string BrokerName => Masters[0].BrokerName;

    public string Name => Masters[0].Cluster;

    /// <summary>Whether it pops, which came with 5.0.</summary>
    public bool HasPop { get; private init; }

    /// <summary>The cluster that <c>ROCKETMQ_NAMESRV</c> names; null when the variable isn't set.</summary>
    public static Cluster? FromEnvironment() => Variable("ROCKETMQ_NAMESRV") is not { } nameServers ? null : new()
    {
        Options = new()
        {
            NameServers = NameServerList.Parse(nameServers),
            RequestTimeout = RequestTimeout,
            Credentials = Variable("ROCKETMQ_ACCESS_KEY") is { } key ? new(key, Variable("ROCKETMQ_SECRET_KEY") ?? "") : null,
            Tls = Variable("ROCKETMQ_TLS") == "true" ? TlsClient.TrustingAll : null,
        },
        Proxy = Variable("ROCKETMQ_PROXY"),
    };

    public static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    /// <summary>Waits for the masters, and returns the cluster with their addresses and settings.</summary>
    public async Task<Cluster> InspectAsync(int masters, CancellationToken cancellationToken)
    {
        await using var connection = new RocketMQConnection(Options);
        var brokers = new RocketMQAdmin(connection).Brokers;
        List<BrokerEndpoint> found = [];
        await Eventually.TrueAsync($"{masters} masters at {Options.NameServers[0]}", async () =>
        {
            var all = (await brokers.ListAsync(cancellationToken)).Where(static node => node.IsMaster).ToList();
            found = [.. all.Where(node => node.Cluster == all[0].Cluster).OrderBy(static node => node.BrokerName, StringComparer.Ordinal)];
            return found.Count >= masters;
        }, TimeSpan.FromMinutes(1));
        var pop = await connection.AskAsync(found[0].Address, RemotingCommand.CreateRequest(RequestCode.PopMessage), cancellationToken);
        return this with
        {
            Masters = found,
            Settings = await brokers.GetConfigAsync(found[0].Address, cancellationToken),
            HasPop = pop.Code != ResponseCode.RequestCodeNotSupported,
        };
    }

    public string? Setting(string key) => Settings.GetValueOrDefault(key);

    /// <summary>A numeric setting of the first master; 0 when it has none.</summary>
    public long Number(string key) => long.TryParse(Setting(key), CultureInfo.InvariantCulture, out var value) ? value : 0;
}
