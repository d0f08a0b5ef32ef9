using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting.Lifetime;
using RocketAspire.TestSupport;

namespace RocketAspire.Hosting.Tests.Distribution;

public sealed class LocalStoreGuardTests : TemporaryFolderCase
{
    private const string Log = "commitlog/00000000000000000000";

    private readonly ClusterTopology _topology;

    public LocalStoreGuardTests() =>
        _topology = TopologyPlanner.Place(ClusterPlan.Named("2m-2s-sync", "c")!, new LocalPlacement("127.0.0.1", 0, Folder.Path), out _)!;

    [Theory]
    [InlineData(true, "")]
    [InlineData(true, "checkpoint consumequeue/Orders/0/00000000000000000000")]
    [InlineData(false, "checkpoint")]
    [InlineData(false, Log)]
    public void Only_a_master_that_has_lost_its_log_is_refused_beside_a_slave_with_messages(bool isRefused, string files)
    {
        Write("broker-a-s", Log);
        foreach (var file in files.Split(' ', StringSplitOptions.RemoveEmptyEntries)) Write("broker-a", file);

        Assert.Equal(isRefused, RefusalOf("broker-a") is not null);
        Assert.Null(RefusalOf("broker-a", recoversItself: true));
        Assert.Null(RefusalOf("broker-b"));
    }

    [Fact]
    public void The_override_counts_once()
    {
        Write("broker-a-s", Log);
        Write("broker-a", "start-empty");
        Assert.Null(RefusalOf("broker-a"));

        LocalStoreGuard.UseUpOverride(Broker("broker-a"));

        Assert.Contains("a copy of " + Broker("broker-a-s").StoreDirectory, RefusalOf("broker-a"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("broker-a", false)]
    [InlineData("broker-a-s", true)]
    public void No_broker_starts_on_a_partial_copy(string node, bool recoversItself)
    {
        Write(node, "recovering");
        Write(node, "start-empty");

        Assert.Contains("is a partial copy", RefusalOf(node, recoversItself), StringComparison.Ordinal);
    }

    private BrokerNode Broker(string name) => _topology.Brokers.Single(one => one.Name == name);

    private string? RefusalOf(string node, bool recoversItself = false) =>
        Record.Exception(() => LocalStoreGuard.Check(Broker(node), _topology, recoversItself))?.Message;

    private void Write(string node, string file) => Folder.Write(Path.Combine(Broker(node).StoreDirectory, file));
}
