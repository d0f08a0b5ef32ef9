using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Local;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Tests;
using RocketAspire.TestSupport;

[assembly: AssemblyFixture(typeof(SharedCluster))]

namespace RocketAspire.Proxy.Tests;

/// <summary>The cluster of all tests that break nothing.</summary>
public sealed class SharedCluster : IAsyncLifetime
{
    internal ProxyCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Cluster = await ProxyCluster.StartAsync(brokers: 1);

    public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();
}

/// <summary>A name server, masters and a proxy in this process.</summary>
internal sealed class ProxyCluster : ClusterWithProxies<InProcessNode>
{
    private const string Settings =
        "enableMixedMessageType=true\ntransactionTimeOut=1000\ntransactionCheckInterval=500\ndefaultTopicQueueNums=8\n";

    private ProxyCluster(ClusterPlan plan, AclCredentials? credentials)
        : base(plan, static placed => new InProcessCluster(placed, new()), credentials)
    {
    }

    protected override int Masters => Nodes.Brokers.Count(static node => node.Broker is not null);

    public static async Task<ProxyCluster> StartAsync(int brokers, string settings = "", Func<ProxyOptions, ProxyOptions>? change = null)
    {
        var plan = TestPlans.Of(ClusterPlan.MasterSlave(brokers, 0, Replication.Async), Settings + settings);
        var cluster = new ProxyCluster(plan, change?.Invoke(new() { NameServers = [] }).Credentials);
        await cluster.StartOrDisposeAsync(Eventually.Limit, change);
        return cluster;
    }

    public Task StartBrokerAsync(string name) => Nodes[name].StartAsync(Ct);

    public Task StopBrokerAsync(string name) => Nodes[name].StopAsync();

    /// <summary>How many of a group's questions wait for messages at the first broker.</summary>
    public async Task<int> WaitingAsync(string topic, string group)
    {
        var header = new PollingInfoRequestHeader(group, topic, QueueId: -1);
        var answer = await Connection.AskAsync(
            Nodes.Brokers[0].Address,
            RemotingCommand.CreateRequest(RequestCode.PollingInfo, header.ToExtFields()),
            Ct
        );
        return int.Parse(answer.ExtFields["pollingNum"]!, System.Globalization.CultureInfo.InvariantCulture);
    }
}
