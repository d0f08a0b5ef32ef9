using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Hosting.Publishing;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.TestSupport;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>
/// Hand-written files become a record and calls. The first publish then moves no node and no store, and keeps each setting.
/// </summary>
public sealed class AdoptionTests : FolderCase
{
    private static readonly string Reference = Path.Combine(AppContext.BaseDirectory, "Reference");

    [Fact]
    public void The_reference_deployment_becomes_these_lines()
    {
        var adopted = AdoptAndPublish(Path.GetRelativePath(".", Path.Combine(Reference, "2m-2s-sync")));

        Assert.Equal("""
            var rocketmq = builder.AddRocketMQ("rocketmq")
                .WithNameServers(2)
                .WithMasterSlaveGroup("broker-a", slaves: 1, Replication.Sync)
                .WithMasterSlaveGroup("broker-b", slaves: 1, Replication.Sync)
                .WithBrokerSetting("maxMessageSize", "65536")
                .WithRelease("5.3.3")
                .PublishAs(PublishTarget.Hosts, "172.17.160.28", "172.17.160.29");
            """.ReplaceLineEndings("\n"), adopted.AppHostLines());
        Assert.All((string[])["mapedFileSizeCommitLog", "storePathConsumeQueue", "abortFile"], key =>
            Assert.Contains(adopted.Remarks, remark => remark.StartsWith(key, StringComparison.Ordinal)));
    }

    [Fact]
    public void Other_names_ports_ids_and_stores_stay()
    {
        const string Common = "namesrvAddr=10.0.0.9:19876\nmappedFileSizeCommitLog=268435456\n"
            + "messageDelayLevel=1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h 1d\n";
        Write("10.0.0.1/m.conf", Common + "brokerName=Orders\nlistenPort=20911\nhaListenPort=20999\nstorePathRootDir=/home/mq/m\n");
        Write("s.conf", Common + "brokerName=Orders\nbrokerIP1=10.0.0.2\nbrokerRole=SLAVE\nbrokerId=7\nstorePathRootDir=/srv/s/\n"
            + "storePathCommitLog=/mnt/log\ninnerClientAuthenticationCredentials=very-secret\n");
        foreach (var id in (int[])[1, 2, 3])
        {
            Write($"raft/{id}.properties", Common + $"brokerName=raft\nenableDLegerCommitLog=true\ndLegerGroup=g\ndLegerSelfId=n{id}\n"
                + "dLegerPeers=n3-10.0.0.3:41000;n1-10.0.0.1:41000;n2-10.0.0.2:41000\nlistenPort=30911\nstorePathRootDir=/srv/raft\n");
        }

        var adopted = AdoptAndPublish(Folder["files"]);

        Assert.Contains(".WithDLedger(\"raft\", nodes: 3)", adopted.AppHostLines());
        Assert.DoesNotContain("very-secret", RecordFile.Write(adopted.Record) + adopted.AppHostLines() + string.Concat(adopted.Remarks));
    }

    [Theory]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\n", "storePathRootDir is missing")]
    [InlineData("brokerName=a\nnamesrvAddr=mq1\nstorePathRootDir=/s\n", "and a port")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s\nbrokerRole=SLAVE\nbrokerId=1\n", "has no master")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s # the store\n", "storePathRootDir")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s \n", "storePathRootDir ends with a blank")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s\nfileReservedTime=720 \n", "fileReservedTime")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s\nflushDiskType=sync_flush\n", "flushDiskType")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/\u6570\u636e\n", "storePathRootDir")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=store\n", "give the folder a plain full path")]
    [InlineData("brokerName=a\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s\nbrokerClusterName=\n", "brokerClusterName is missing")]
    [InlineData("brokerName=a$b;c\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/s\n", "can't have this name")]
    public void Files_that_don_t_tell_a_whole_cluster_are_refused(string text, string words)
    {
        Write("10.0.0.1/broker.conf", text);
        Assert.Contains(words, Assert.Throws<RocketMQSettingException>(() => Adopt(Folder["files"], null)).Message);
    }

    [Fact]
    public void All_that_is_missing_is_reported_at_once()
    {
        Write("a.conf", "brokerName=a\n");
        Write("10.0.0.2/b.conf", Broker("b") + "brokerRole=SLAVE\nbrokerId=1\n");

        var refusal = Assert.Throws<RocketMQSettingException>(() => Adopt(Folder["files"], "4.7.0")).Message;

        Assert.Contains("a.conf: namesrvAddr, storePathRootDir, storePathCommitLog are missing", refusal);
        Assert.Contains("a.conf: its host is not known", refusal);
        Assert.Contains("b.conf: storePathCommitLog is missing", refusal);
        Assert.Contains("b has no master", refusal);
    }

    [Fact]
    public void One_host_keeps_its_nodes_and_localhost_is_that_host()
    {
        const string Common = "brokerName=a\nbrokerIP1=10.0.0.1\nnamesrvAddr=localhost:9876\n";
        Write("m.conf", Common + "storePathRootDir=/m\n");
        Write("s.conf", Common + "storePathRootDir=/s\nbrokerRole=SLAVE\nbrokerId=1\nlistenPort=10915\n");
        Write("namesrv.conf", "orderMessageEnable=true\n");

        Assert.Equal(["10.0.0.1"], AdoptAndPublish(Folder["files"]).Record.Hosts);

        var published = FormerFolder.Open(Folder["out"]).Record!;
        Assert.Equal("11415", published.Find("a")!.Settings.Get("metricsPromExporterPort"));
        Assert.Equal("true", published.Find("namesrv-1")!.Settings.Get("orderMessageEnable"));
    }

    [Fact]
    public void Hosts_keep_their_names_on_the_oldest_release()
    {
        Write("a.conf", "brokerName=a\nbrokerIP1=mq-1.test\nnamesrvAddr=ns.test:9876\nstorePathRootDir=/s\nstorePathCommitLog=/log\n");

        var lines = AdoptAndPublish(Folder["files"], "4.7.0").AppHostLines();

        Assert.Contains("\"ns.test\", \"mq-1.test\")", lines);
        Assert.Equal("4.7.0\n", File.ReadAllText(Folder["out/mq-1.test/release.txt"]));
    }

    [Fact]
    public void Two_nodes_under_controllers_keep_acknowledging_with_one()
    {
        const string Peers = "n0-10.0.0.1:9878;n1-10.0.0.2:9878;n2-10.0.0.3:9878";
        foreach (var host in (int[])[1, 2, 3])
        {
            Write($"10.0.0.{host}/namesrv.conf", $"enableControllerInNamesrv=true\ncontrollerDLegerGroup=g\ncontrollerDLegerPeers={Peers}\n"
                + $"controllerDLegerSelfId=n{host - 1}\ncontrollerStorePath=/srv/controller\n");
        }

        foreach (var host in (int[])[1, 2])
        {
            Write($"10.0.0.{host}/a.conf", Broker("a") + "namesrvAddr=10.0.0.3:9876;10.0.0.2:9876;10.0.0.1:9876\n"
                + "enableControllerMode=true\ncontrollerAddr=10.0.0.1:9878;10.0.0.2:9878;10.0.0.3:9878\n");
        }

        var lines = AdoptAndPublish(Folder["files"]).AppHostLines();

        Assert.Contains("WithController(\"a\", nodes: builder.ExecutionContext.IsPublishMode ? 2 : 3)", lines);
        Assert.Equal("1", FormerFolder.Open(Folder["out"]).Record!.Find("a-n0")!.Settings.Get("minInSyncReplicas"));
    }

    [Fact]
    public void Links_that_form_loops_are_left_out_and_one_to_another_folder_is_followed()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "links need a privilege there");
        Write("10.0.0.1/a.conf", Broker("a"));
        Write("../elsewhere/b.conf", Broker("b"));
        Directory.CreateSymbolicLink(Folder["files/10.0.0.1/current"], ".");
        Directory.CreateSymbolicLink(Folder["files/10.0.0.1/up"], "../..");
        Directory.CreateSymbolicLink(Folder["files/10.0.0.2"], "../elsewhere");
        Directory.CreateSymbolicLink(Folder["elsewhere/again"], ".");

        var adopted = Adopt(Folder["files"], null);

        Assert.Equal(["a", "b"], adopted.Plan.Groups.Select(static group => group.Name));
        Assert.Contains(adopted.Remarks, static remark => remark.Contains("the heap", StringComparison.Ordinal));
    }

    [Fact]
    public void The_unit_may_write_to_each_folder_that_the_settings_name()
    {
        Write("10.0.0.1/a.conf", Broker("a") + "storePathCommitLog=/disk1/log,/disk2/log\nstorePathEpochFile=/var/tmp/mq/epoch\n");

        AdoptAndPublish(Folder["files"]);

        Assert.Contains(
            "ReadWritePaths=/data/rocketmq /var/lib/rocketmq /srv/a /disk1/log /disk2/log /var/tmp/mq /tmp",
            File.ReadAllLines(Folder["out/10.0.0.1/systemd/rocketmq-a.service"]));
    }

    [Fact]
    public void A_plan_without_the_adopted_settings_is_refused()
    {
        Write("10.0.0.1/a.conf", Broker("broker-a") + "maxMessageSize=65536\n");
        var adopted = Adopt(Folder["files"], "5.3.3");
        var request = new PublishRequest(PublishTarget.Hosts, "out", [], null, 0).Into(FormerFolder.Of(adopted.Record));

        AdoptedCluster.CheckKept(request, adopted.Plan);
        var refusal = Assert.Throws<RocketMQSettingException>(() => AdoptedCluster.CheckKept(request, ClusterPlan.Named("single", "c")!));

        Assert.Contains("change maxMessageSize", refusal.Message);
    }

    private static AdoptedCluster Adopt(string files, string? release) => new(HandWrittenFiles.Read(files, release));

    private static string Broker(string name) => $"brokerName={name}\nnamesrvAddr=10.0.0.1:9876\nstorePathRootDir=/srv/{name}\n";

    private void Write(string name, string text) => Folder.Write("files/" + name, text);

    private AdoptedCluster AdoptAndPublish(string files, string release = "5.3.3")
    {
        var adopted = Adopt(files, release);
        var publisher = PlanPublisher.Adopting(Out, adopted);

        Assert.DoesNotContain("adds",
            publisher.Publish(adopted.Plan with { ClusterName = "rocketmq-cluster" }).Replace("true adds one", ""));

        foreach (var node in UnrecordedFolder.Read(Folder["out"])!.Nodes)
        {
            var old = adopted.Record.Find(node.Name)!;
            Assert.Equal(old.Address, node.Address);
            var keys = old.Settings.Lines.Select(static line => line.Key).Concat(node.IsNameServer ? [] : BoundSettings.OfBroker)
                .Except(node.Broker?.IsControlled == true ? ["brokerId", "controllerAddr"] : [])
                .Except(old.Settings.Get("namesrvAddr") == "localhost:9876" ? ["namesrvAddr"] : []);
            Assert.All(keys, key =>
                Assert.Equal((key, BoundSettings.ValueOf(old.Settings, key)), (key, BoundSettings.ValueOf(node.Settings, key))));
        }

        return adopted;
    }
}
