using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>Only a value that the user sets gives up a copy of a message, or deletes it earlier.</summary>
public sealed class DurableByDefaultTests : FolderCase
{
    private static readonly string[] OfLoneMaster =
        ["enableAutoInSyncReplicas", "enableSlaveActingMaster", "skipPreOnline", "haHousekeepingInterval"];

    private readonly PlanPublisher _publisher;

    public DurableByDefaultTests() => _publisher = new(Folder.Path, "hosts");

    [Theory]
    [InlineData("10.0.0.1,10.0.0.2", true)]
    [InlineData("10.0.0.1,10.0.0.2,10.0.0.3", true)]
    [InlineData("10.0.0.1,10.0.0.2,10.0.0.3,10.0.0.4", false)]
    public void A_synchronous_master_waits_for_its_slave_on_any_number_of_hosts(string hosts, bool hasPrice)
    {
        _publisher.Hosts = hosts;

        var summary = _publisher.Publish(PlanPublisher.Usual);

        Assert.Equal(["2", null, null, null, null], ValuesOf("broker-a", ["inSyncReplicas", .. OfLoneMaster]));
        Assert.Equal(hasPrice, summary.Contains("each send throws, although its message may be delivered; to keep sending, use four"));
    }

    [Fact]
    public void A_master_acknowledges_alone_only_while_its_user_says_so()
    {
        Assert.Contains("acknowledges with one copy", _publisher.Publish(PlanPublisher.With("enableAutoInSyncReplicas", "true")));
        Assert.Equal(["true", "true", "true", "12000"], ValuesOf("broker-b", OfLoneMaster));
        Assert.Equal([null], ValuesOf("broker-b-s", ["enableSlaveActingMaster"]));

        var summary = _publisher.Publish(PlanPublisher.Usual);

        Assert.Matches("enableAutoInSyncReplicas: true → default .*acknowledges only with its slave", summary);
        Assert.Equal([null, null, null, null], ValuesOf("broker-b", OfLoneMaster));
    }

    [Fact]
    public void A_master_that_a_setting_makes_synchronous_waits_for_its_slave_too()
    {
        var plan = ClusterPlan.Named("2m-2s-async", "c")! with { Settings = [new("broker-a", "brokerRole", "SYNC_MASTER")] };

        _publisher.Publish(plan);

        Assert.Equal(["2"], ValuesOf("broker-a", ["inSyncReplicas"]));
        Assert.Equal([null], ValuesOf("broker-b", ["inSyncReplicas"]));
    }

    [Theory]
    [InlineData("fileReservedTime", "720", "24")]
    [InlineData("cleanFileForciblyEnable", "false", "true")]
    public void A_retention_shrinks_only_to_a_value_that_the_user_sets(string key, string longer, string shorter)
    {
        _publisher.Publish(PlanPublisher.With(key, longer));
        _publisher.Hosts += ",10.0.0.3";

        var summary = _publisher.Publish(PlanPublisher.Usual with { Groups = ClusterPlan.MasterSlave(2, 2, Replication.Sync) });

        Assert.Contains($"keep {key}={longer}; to delete messages earlier, set the new value", summary);
        Assert.Equal([longer], ValuesOfBrokers(key));
        _publisher.Publish(PlanPublisher.With(key, shorter));
        Assert.Equal([shorter], ValuesOfBrokers(key));
    }

    [Fact]
    public void A_shorter_retention_returns_to_the_default_with_its_line()
    {
        _publisher.Publish(PlanPublisher.With("fileReservedTime", "24"));

        _publisher.Publish(PlanPublisher.Usual);

        Assert.Equal(["120"], ValuesOfBrokers("fileReservedTime"));
    }

    private IEnumerable<string?> ValuesOf(string node, string[] keys) => keys.Select(_publisher.Record.Find(node)!.Settings.Get);

    private IEnumerable<string?> ValuesOfBrokers(string key) =>
        _publisher.Record.Active.Where(static node => !node.IsNameServer).Select(node => node.Settings.Get(key)).Distinct();
}
