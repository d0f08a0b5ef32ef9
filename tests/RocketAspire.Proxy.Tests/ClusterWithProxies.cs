using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Tests;

internal abstract class ClusterWithProxies<TNode> : IAsyncDisposable
    where TNode : ILocalNode
{
    private readonly TemporaryFolder _folder = new();

    // Tests that share a cluster start their proxies at the same time.
    private readonly ConcurrentQueue<EmbeddedProxy> _proxies = [];

    protected ClusterWithProxies(ClusterPlan plan, Func<PlacedCluster, LocalCluster<TNode>> create, AclCredentials? credentials = null)
    {
        Nodes = create(PlacedCluster.InFreeBlock(plan, _folder.Path));
        Connection = new RocketMQConnection(new() { NameServers = [NameServers], Credentials = credentials }, NullLoggerFactory.Instance);
        Admin = new RocketMQAdmin(Connection);
    }

    public string NameServers => Nodes.Topology.NameServerList;

    public RocketMQConnection Connection { get; }

    public RocketMQAdmin Admin { get; }

    public EmbeddedProxy Proxy => _proxies.First();

    protected LocalCluster<TNode> Nodes { get; }

    /// <summary>How many brokers the route of a new topic has.</summary>
    protected abstract int Masters { get; }

    /// <summary>Another proxy; it ends with the cluster.</summary>
    public async Task<EmbeddedProxy> StartProxyAsync(Func<ProxyOptions, ProxyOptions>? change = null)
    {
        var options = new ProxyOptions
        {
            NameServers = [NameServers],
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            RemotingPort = 0,
            MetadataMaxAge = TimeSpan.FromSeconds(1),
        };
        var proxy = await EmbeddedProxy.StartAsync(change?.Invoke(options) ?? options, NullLoggerFactory.Instance, Ct);
        _proxies.Enqueue(proxy);
        return proxy;
    }

    /// <summary>A new topic on every broker, known to the name server when this returns.</summary>
    public async Task<string> TopicAsync(string? messageType = null, int queues = 1, string? name = null)
    {
        var topic = name ?? $"Proxy-{Guid.NewGuid():N}";
        var config = new TopicConfig
        {
            TopicName = topic,
            ReadQueueNums = queues,
            WriteQueueNums = queues,
        };
        if (messageType is not null)
            config = config with { Attributes = new(StringComparer.Ordinal) { [TopicAttributes.MessageType] = messageType } };
        await Admin.Topics.CreateOrUpdateAsync(config, null, Ct);
        await Eventually.TrueAsync($"a route for {topic}", async () =>
            (await Admin.GetRouteAsync(topic, Ct))?.QueueDatas.Count == Masters
        );
        return topic;
    }

    public async Task<string> GroupAsync(Func<SubscriptionGroupConfig, SubscriptionGroupConfig>? change = null)
    {
        var config = new SubscriptionGroupConfig { GroupName = $"Proxy-{Guid.NewGuid():N}" };
        await Admin.Groups.CreateOrUpdateAsync(change?.Invoke(config) ?? config, null, Ct);
        return config.GroupName;
    }

    public virtual async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies) await proxy.DisposeAsync();
        await Connection.DisposeAsync();
        await Nodes.DisposeAsync();
        _folder.Dispose();
    }

    protected async Task StartOrDisposeAsync(TimeSpan limit, Func<ProxyOptions, ProxyOptions>? change = null)
    {
        try
        {
            await Nodes.StartAsync(limit, Ct);
            await StartProxyAsync(change);
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }
}
