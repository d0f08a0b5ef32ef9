using RocketAspire.Client;
using RocketAspire.Clusters.Declarations;
using RocketAspire.Clusters.Readiness;
using RocketAspire.Clusters.Topology;
using RocketAspire.Scenarios.Tests.Harness;
using RocketAspire.TestSupport;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>Runs the plan of a combination as an AppHost does: nodes, readiness with the accounts, declarations, and the proxy.</summary>
internal abstract class CombinedCluster(Combination combination) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Stack<IAsyncDisposable> _running = [];
    private IDisposable? _ports;

    public ClusterTopology Topology { get; private set; } = null!;

    /// <summary>Signs with the nodes' account.</summary>
    public RocketMQAdmin Admin { get; private set; } = null!;

    /// <summary>The proxy's ports as <c>ip:port</c>; null without a proxy.</summary>
    public (string Remoting, string Grpc)? Proxy { get; private set; }

    public virtual TimeSpan Limit => TimeSpan.FromMinutes(1);

    protected string Folder => _folder.Path;

    /// <summary>A cluster that runs stops first, and starts again on its data.</summary>
    public async Task StartAsync()
    {
        await StopAsync();
        if (Topology is null) (Topology, _ports) = Place(combination.Plan());
        await StartNodesAsync();
        var account = ProbeAccount.Of(Topology, Folder);
        var options = ProbeConnection.Options(Topology, account?.Credentials, TimeProvider.System);
        var connection = Keep(new RocketMQConnection(options with { RequestTimeout = Cluster.RequestTimeout }));
        Admin = new(connection);
        await PrepareAsync(connection, account);
        if (combination.UsesProxy) Proxy = await StartProxyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _ports?.Dispose();
        _folder.Dispose();
    }

    protected abstract (ClusterTopology Topology, IDisposable? Ports) Place(ClusterPlan plan);

    protected abstract Task StartNodesAsync();

    protected abstract Task<(string Remoting, string Grpc)> StartProxyAsync();

    /// <summary>Waits for the nodes, and gives them accounts, topic and group.</summary>
    protected virtual async Task PrepareAsync(RocketMQConnection connection, ProbeAccount? account)
    {
        await WaitAsync(Topology, connection, account);
        var plan = combination.Plan();
        await DeclarationChanges.ApplyAsync(connection, Topology.Abilities, new(plan.Topics, plan.ConsumerGroups, null), _ => { }, Ct);
    }

    protected async Task WaitAsync(ClusterTopology topology, RocketMQConnection connection, ProbeAccount? account) =>
        Assert.Null(await new ClusterProbes(topology, connection, account).WaitAsync(static _ => null, Limit, Ct));

    protected T Keep<T>(T part) where T : IAsyncDisposable
    {
        _running.Push(part);
        return part;
    }

    private async Task StopAsync()
    {
        while (_running.TryPop(out var part)) await part.DisposeAsync();
    }
}
