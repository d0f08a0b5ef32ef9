using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.TestSupport;

namespace RocketAspire.Proxy.Long.Tests;

/// <summary>Nodes as processes of the built server, which a test kills and starts again, with proxies in this process.</summary>
internal sealed class KillableCluster : ClusterWithProxies<NodeProcess>
{
    private static readonly ProcessOptions Server = new(Checkout.Program("src/RocketAspire.Server", ".dll"));

    private KillableCluster(ClusterPlan plan)
        : base(plan, static placed => new ProcessCluster(placed.WithoutLeaderAddress(), Server))
    {
    }

    protected override int Masters => Nodes.Topology.Brokers.DistinctBy(static broker => broker.BrokerName).Count();

    public static Task<KillableCluster> TwoMastersTwoSlavesAsync() => StartAsync("2m-2s-async");

    public static Task<KillableCluster> DLedgerAsync() => StartAsync("dledger");

    public void Start(string node) => Nodes[node].Start();

    public Task KillAsync(string node) => Task.Run(Nodes[node].Kill);

    /// <summary>The name of the node that is the group's master now.</summary>
    public async Task<string> MasterOfAsync(string brokerName)
    {
        var address = "";
        await Eventually.TrueAsync($"a master of {brokerName}", async () =>
            (address = (await Admin.GetClusterInfoAsync(Ct)).BrokerAddrTable.GetValueOrDefault(brokerName)?.MasterAddress ?? "").Length > 0
        );
        return Nodes.Brokers.Single(node => node.Address == address).Name;
    }

    public override ValueTask DisposeAsync()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            foreach (var node in Nodes.Brokers) TestContext.Current.SendDiagnosticMessage($"{node.Name}:\n{node.LastLines(30)}");
        return base.DisposeAsync();
    }

    private static async Task<KillableCluster> StartAsync(string topology)
    {
        var cluster = new KillableCluster(TestPlans.Of(ClusterPlan.Named(topology, "")!.Groups));
        await cluster.StartOrDisposeAsync(TimeSpan.FromMinutes(1));
        return cluster;
    }
}
