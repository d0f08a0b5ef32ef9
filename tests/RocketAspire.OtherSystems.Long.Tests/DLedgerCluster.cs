using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;
using RocketAspire.TestSupport.Processes;

namespace RocketAspire.OtherSystems.Long.Tests;

/// <summary>A name server and three brokers that elect their leader, each a process of the server on another system.</summary>
internal sealed class DLedgerCluster : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ProcessCluster _nodes;
    private readonly RocketMQConnection _connection;
    private readonly RocketMQAdmin _admin;

    public DLedgerCluster(OtherSystem system, string server)
    {
        var plan = ClusterPlan.Named("dledger", "DefaultCluster")! with { NameServers = 1 };
        _nodes = new(PlacedCluster.InFreeBlock(plan, _folder.Path).WithoutLeaderAddress(), new ProcessOptions(server)
        {
            Command = words => system.CommandOf(server, [.. words.Select(word => Path.IsPathRooted(word) ? system.PathOf(word) : word)]),
        });
        _connection = RocketMQConnection.Create(Topology.NameServerList);
        _admin = new RocketMQAdmin(_connection);
    }

    public ClusterTopology Topology => _nodes.Topology;

    /// <summary>Starts the nodes that don't run, and waits until all are registered and the group stores a message.</summary>
    public async Task StartAsync()
    {
        await _nodes.StartNodesAsync(Ct);
        string? missing = null;
        await WaitAsync(
            () => $"a ready cluster ({missing})",
            async () => (missing = await _nodes.WaitUntilReadyAsync(TimeSpan.FromSeconds(5), Ct)) is null);
    }

    public Task CreateTopicAsync(string topic, int queues) => WaitAsync(() => $"a route to {topic}", async () =>
    {
        var config = new TopicConfig { TopicName = topic, ReadQueueNums = queues, WriteQueueNums = queues, Perm = PermName.ReadWrite };
        if (await LeaderAsync() is not { } leader) return false;
        await _admin.CreateTopicAsync(leader.Address, config, Ct);
        return await _admin.GetRouteAsync(topic, Ct) is not null;
    });

    public async Task KillLeaderAsync()
    {
        NodeProcess? leader = null;
        await WaitAsync(static () => "a leader", async () => (leader = await LeaderAsync()) is not null);
        leader!.Kill();
    }

    /// <summary>Fails at once when a node ends by itself, and shows the nodes' last lines after a timeout.</summary>
    public async Task WaitAsync(Func<string> what, Func<Task<bool>> condition)
    {
        try
        {
            await Eventually.TrueAsync(what(), async () =>
            {
                if (_nodes.Failures is [var failure, ..]) Assert.Fail($"{failure}\n{_nodes.LastLines()}");
                try
                {
                    return await condition();
                }
                catch (Exception e) when (NodeTrouble.Is(e))
                {
                    return false;
                }
            }, OtherSystem.Limit);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"waited in vain for {what()}\n{_nodes.LastLines()}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        await _nodes.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>The name server knows the leader as number 0.</summary>
    private async Task<NodeProcess?> LeaderAsync()
    {
        var address = (await _admin.GetClusterInfoAsync(Ct)).BrokerAddrTable.Values.SingleOrDefault()?.MasterAddress;
        return _nodes.Brokers.FirstOrDefault(node => node.Address == address && node.State == NodeProcessState.Running);
    }
}
