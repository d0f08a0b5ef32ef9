using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.AclV2;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Protocol.Config;
using RocketAspire.Proxy;
using RocketAspire.Proxy.Access;

namespace RocketAspire.Scenarios.Tests.Harness;

/// <summary>The engine's nodes in this process.</summary>
/// <param name="behaveLike">The release that the nodes behave like; null: the engine's own behaviour.</param>
internal sealed class EngineCluster(Setup setup, string? behaveLike, bool withProxy)
    : OwnCluster(new ClusterFiles(setup, isBefore5: behaveLike == "4.9"))
{
    public override async Task<Cluster> StartAsync(CancellationToken cancellationToken)
    {
        var tls = Files.Setup == Setup.Defaults
            ? new TlsSettings()
            : new TlsSettings { TestMode = false, Server = new(Files.Certificate, Files.Key, null, Authenticate: false, null) };
        string[] release = behaveLike is null ? [] : [$"behaveLike={behaveLike}"];
        string[] ofBrokers = behaveLike == ImitatedRelease.V5_5.Name ? [.. release, .. UnrecordedRelease.BrokerSettings] : release;
        var topology = new ClusterTopology(
            "DefaultCluster",
            [new("namesrv", "127.0.0.1", Parse([.. Files.NameServerSettings, .. release]))],
            [.. Files.Brokers.Select(name => new BrokerNode(name, "127.0.0.1", Parse(Files.BrokerSettings(name, ofBrokers))))]);
        foreach (var broker in topology.Brokers)
        {
            BrokerSettings.Read(broker.Conf, out var problems);
            Assert.Empty(problems);
        }

        await Keep(new InProcessCluster(new(topology, Files.Folder), new() { Tls = tls })).StartNodesAsync(cancellationToken);
        var cluster = await Files.InspectAsync(cancellationToken);
        if (!withProxy) return cluster;
        var proxy = Keep(await EmbeddedProxy.StartAsync(ProxyOptionsOf(tls), NullLoggerFactory.Instance, cancellationToken));
        return cluster with { Proxy = proxy.RemotingEndpoint!.ToString(), ProxyGrpc = proxy.Endpoint.ToString() };
    }

    /// <summary>The rules of a proxy that asks the brokers for their users.</summary>
    public static IAccessRules UsersOf(RocketMQAdmin admin) => new BrokerUsers(
        new AclV2RemoteUsers(name => admin.Users.FindAsync(name), authentication: true, authorization: true, TimeProvider.System));

    private static PropertiesFile Parse(string[] lines) => PropertiesFile.Parse(string.Join('\n', lines));

    private ProxyOptions ProxyOptionsOf(TlsSettings tls) => new()
    {
        NameServers = [Files.NameServer],
        Listen = new(IPAddress.Loopback, 0),
        RemotingPort = 0,
        BehaveLike = ImitatedRelease.Find(behaveLike),
        MetadataMaxAge = TimeSpan.FromSeconds(1),
        SendTimeout = Cluster.RequestTimeout,
        Tls = tls,
        Credentials = Files.Account,
        AccessOfCluster = Files.Account is null ? null : UsersOf,
    };

    private sealed class BrokerUsers(AclV2RemoteUsers users) : IAccessRules
    {
        public ValueTask<string?> RefuseAsync(AccessRequest request, CancellationToken cancellationToken) => users.RefuseAsync(
            request.AccessKey, request.Remote, request.Signature, request.Signed, request.Needs.Select(
                static need => (need.Name, need.IsGroup, need.Publish, need.Subscribe)));
    }
}
