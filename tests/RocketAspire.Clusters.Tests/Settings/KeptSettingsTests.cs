using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Clusters.Tests.Settings;

/// <summary>What a start does to the settings file in a kept data folder.</summary>
public sealed class KeptSettingsTests : TemporaryFolderCase
{
    private readonly List<string> _reported = [];

    private string Conf => Path.Combine(Folder["data"], "broker-a", "broker.conf");

    [Fact]
    public void A_change_stays_while_ports_move_and_a_setting_leaves_the_plan()
    {
        Start(0, "maxMessageSize=5000");
        Change("fileReservedTime=999");
        Start(100);
        var conf = Start(200);
        Assert.Equal(("999", "11111", null), (conf.Get("fileReservedTime"), conf.Get("listenPort"), conf.Get("maxMessageSize")));
        Assert.Empty(_reported);
    }

    [Theory]
    [InlineData("maxMessageSize=7000", "maxMessageSize=7000 is dropped: the cluster's plan sets maxMessageSize=5000")]
    [InlineData("brokerIP1=10.0.0.1", "brokerIP1 is dropped: the cluster's plan sets brokerIP1")]
    [InlineData("fileReservedTime=long", "fileReservedTime=long is dropped: ")]
    public void A_change_that_cannot_stay_is_reported_once(string change, string line)
    {
        var planned = Start(0, "maxMessageSize=5000").Write();
        Change(change);
        Assert.Equal(planned, Start(0, "maxMessageSize=5000").Write());
        Start(0, "maxMessageSize=5000");
        Assert.StartsWith("broker-a: " + line, Assert.Single(_reported), StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_wins_over_a_default_until_the_plan_names_its_key()
    {
        Start(0);
        Change("slaveReadEnable=false");
        Start(0);
        Assert.Equal("false", Start(0).Get("slaveReadEnable"));
        Assert.Empty(_reported);
        Assert.Equal("true", Start(0, "slaveReadEnable=true").Get("slaveReadEnable"));
        Assert.Single(_reported);
    }

    [Fact]
    public void The_outcome_of_the_offsets_repair_does_not_reach_the_next_run()
    {
        Start(0);
        File.AppendAllText(Conf, "offsetsRepairState=applied\n");
        Assert.Null(Start(0).Get("offsetsRepairState"));
        Assert.Empty(_reported);
    }

    [Fact]
    public void A_file_of_an_earlier_release_keeps_nothing_of_its_plan()
    {
        Start(0, "maxMessageSize=5000");
        File.Delete(Conf + ".planned");
        Assert.Null(Start(100).Get("maxMessageSize"));
        Assert.Equal(["broker-a: maxMessageSize=5000 is dropped: an earlier release wrote the file; set it again to keep it"], _reported);
    }

    [Fact]
    public void An_interrupted_write_loses_no_change_and_keeps_nothing_of_either_plan()
    {
        Start(0, "maxMessageSize=5000");
        Change("fileReservedTime=999");
        // The folder takes the name of the temporary file, so the write fails between the record and the file.
        var obstacle = Directory.CreateDirectory(Conf + ".new");
        Assert.Throws<RocketMQSettingException>(() => Start(100, "deleteWhen=05"));
        obstacle.Delete();
        var conf = Start(200);
        Assert.Equal(("999", null, null), (conf.Get("fileReservedTime"), conf.Get("maxMessageSize"), conf.Get("deleteWhen")));
        Assert.Empty(_reported);
    }

    [Theory]
    [InlineData("autoDeleteUnusedStats=false")]
    [InlineData("autoDeleteUnusedStats=true\naccountStatsEnable=true")]
    public void Of_a_file_that_Apaches_broker_rewrote_only_the_change_stays(string defaultsOfRelease)
    {
        var planned = Start(100).Write();
        Start(0, "maxMessageSize=5000");
        File.AppendAllText(Conf, "rocketmqHome=/opt/rocketmq\nhaListenPort=10912\npullMessageThreadPoolNums=20\ndeleteWhen=04\n"
            + $"fileReservedTime=999\n{defaultsOfRelease}\n");
        Assert.Equal(planned + "fileReservedTime=999\n", Start(100).Write());
        Assert.Empty(_reported);
    }

    [Theory]
    [InlineData("2m-2s-sync dledger", "broker-a, broker-a-s, broker-b, broker-b-s belong to the topology 2m-2s-sync and")]
    [InlineData("2m-2s-async single", "broker-a-s, broker-b, broker-b-s belong to the topology 2m-2s-async and")]
    [InlineData("2m-2s-sync 2m-noslave", "broker-a-s, broker-b-s belong to the topology 2m-2s-sync or 2m-2s-async and")]
    [InlineData("single controller", "broker-a belong to the topology single and")]
    [InlineData("dledger 2m-noslave single", "broker-a-n0, broker-a-n1, broker-a-n2 belong to the topology dledger and",
        "broker-b belong to the topology 2m-noslave and")]
    [InlineData("own single", "shop belong to other broker groups and")]
    [InlineData("single 2m-2s-sync")]
    public void Each_start_names_the_kept_stores_that_its_topology_leaves_unused(string runs, params string[] lines)
    {
        var own = ClusterPlan.Named("single", "c")! with { Groups = [new MasterSlaveGroup("shop", 0, Replication.Async)] };
        foreach (var topology in runs.Split(' ')) Run(topology);
        Assert.Equal(lines.Select(static line => "the kept stores of " + line), _reported.Select(static l => l.Split(" lie unused")[0]));
        string[] first = [.. _reported];
        Run(runs.Split(' ')[^1]);
        Assert.Equal(first, _reported);

        void Run(string topology)
        {
            _reported.Clear();
            var placement = new LocalPlacement("127.0.0.1", 0, Folder["data"]);
            var planned = TopologyPlanner.Place(ClusterPlan.Named(topology, "c") ?? own, placement, out _)!;
            DataFolder.Write(planned, Folder["data"], _reported.Add);
        }
    }

    private static KeyValuePair<string, string> Pair(string setting) => new(setting.Split('=')[0], setting.Split('=')[1]);

    private void Change(string setting) =>
        File.WriteAllBytes(Conf, SettingsEditor.Change(File.ReadAllBytes(Conf), [Pair(setting)], SettingsCatalogue.Broker));

    /// <returns>The broker's file, which must agree with the topology that the writer returns.</returns>
    private PropertiesFile Start(int portOffset, params string[] settings)
    {
        var plan = ClusterPlan.Named("single", "c")! with
        {
            Settings = [.. settings.Select(Pair).Select(static pair => new BrokerSetting(null, pair.Key, pair.Value))],
        };
        var planned = TopologyPlanner.Place(plan, new LocalPlacement("127.0.0.1", portOffset, Folder["data"]), out _)!;
        var inForce = DataFolder.Write(planned, Folder["data"], _reported.Add).Brokers[0].Conf;
        Assert.Equal(inForce.Write(), File.ReadAllText(Conf));
        return inForce;
    }
}
