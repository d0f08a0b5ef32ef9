using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Clusters.Drills;
using RocketAspire.Clusters.Topology;
using RocketAspire.Local;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Disks;
using RocketAspire.Tool.Local;

namespace RocketAspire.Tool.Tests;

/// <summary>A cluster in this process whose group broker-a is drilled.</summary>
internal sealed class DrillSite(TemporaryFolder folder, InProcessCluster cluster) : IAsyncDisposable
{
    public InProcessCluster Cluster => cluster;

    public RocketMQConnection Connection { get; } = new(LocalPlan.ClientOf(cluster));

    public static async Task<DrillSite> StartAsync(string topology, params BrokerSetting[] settings)
    {
        var folder = new TemporaryFolder();
        // The drill waits until a master has saved its offsets.
        var saving = new BrokerSetting(null, "flushConsumerOffsetInterval", "100");
        var plan = ClusterPlan.Named(topology, "cluster")! with { NameServers = 1, Settings = [saving, .. settings] };
        var options = new InProcessOptions { Device = static _ => new UnsyncedDevice() };
        var cluster = new InProcessCluster(PlacedCluster.InFreeBlock(plan, folder.Path), options);
        await cluster.StartAsync(Eventually.Limit, Ct);
        return new(folder, cluster);
    }

    public Task<DrillVerdict> DrillAsync(CancellationToken token, Action afterStop) =>
        new FailoverDrill(Connection, new WatchedNodes(new(cluster, "broker-a"), afterStop), Eventually.Limit, Ignore).RunAsync(token);

    public async Task<IEnumerable<string>> LeftoversAsync()
    {
        var admin = new RocketMQAdmin(Connection);
        var names = (await admin.GetTopicsAsync(Ct)).Concat((await admin.Groups.ListAsync(Ct)).Select(static group => group.Name));
        return names.Where(static name => name.Contains(OffsetKey.DrillPrefix, StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        await cluster.DisposeAsync();
        folder.Dispose();
    }

    private static void Ignore(string progress)
    {
    }

    private sealed class WatchedNodes(LocalDrillNodes nodes, Action afterStop) : IDrillNodes
    {
        public string Group => nodes.Group;

        public IReadOnlyDictionary<string, string> Addresses => nodes.Addresses;

        public string StopVerb => nodes.StopVerb;

        public async Task StopAsync(string node, CancellationToken token)
        {
            await nodes.StopAsync(node, token);
            afterStop();
        }

        public Task StartAsync(string node, CancellationToken token) => nodes.StartAsync(node, token);
    }
}
