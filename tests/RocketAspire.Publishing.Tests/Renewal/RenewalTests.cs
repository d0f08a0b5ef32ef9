using RocketAspire.Clusters.Topology;
using RocketAspire.Hosting;
using RocketAspire.Production.Publishing;
using static RocketAspire.Publishing.Tests.Renewal.PlanPublisher;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>A second publish keeps each node with its data, says what changes, and refuses what would lose messages.</summary>
public sealed class RenewalTests : FolderCase
{
    private const string ThreeHosts = "hosts=10.0.0.1,10.0.0.2,10.0.0.3";

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_same_plan_changes_no_file_and_restarts_no_node(string kind)
    {
        var publisher = new PlanPublisher(Out, kind);
        Assert.Contains("nothing was compared", publisher.Publish(Usual, "image-tag=5.3.3", "heap=-Xmx3g", "broker-cpus=3"));
        var files = Published.Files(Out);

        var summary = publisher.Publish(Usual);

        Assert.Contains("nothing changes", summary);
        Assert.Contains("no node must restart", summary);
        Assert.Contains("release: RocketMQ 5.3.3", summary);
        Assert.Equal(files, Published.Files(Out));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void More_hosts_move_no_node_and_get_the_next_group(bool isUnrecorded)
    {
        var publisher = new PlanPublisher(Out, "hosts");
        publisher.Publish(Usual, PlanPublisher.AsWithoutRecord);
        var places = publisher.Places();
        if (isUnrecorded) publisher.ForgetRecord();
        publisher.Hosts = "10.0.0.4,10.0.0.3,10.0.0.2,10.0.0.1";

        Assert.Contains("10.0.0.4 has no name server or broker", publisher.Publish(Usual, PlanPublisher.AsWithoutRecord));
        publisher.Publish(Usual with { Groups = ClusterPlan.MasterSlave(3, 1, Replication.Sync) });

        Assert.Empty(places.Except(publisher.Places()));
        Assert.Equal(["10.0.0.4", "10.0.0.3"], publisher.Record.Nodes.Where(static n => n.Group == "broker-c").Select(static n => n.Host));
        Assert.Equal(["10.0.0.1:8081", "10.0.0.2:8081"], publisher.Record.Proxies);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_group_changes_its_kind_only_through_a_new_group_and_a_drain(string kind)
    {
        var publisher = new PlanPublisher(Out, kind);
        publisher.Publish(Usual);
        publisher.Hosts += ",10.0.0.3";
        var only = Usual with { Groups = [new DLedgerGroup("broker-c", 3)] };

        Assert.Contains("rocketmq broker drain broker-a", publisher.Refusal(ClusterPlan.Named("dledger", Usual.ClusterName)!));
        Assert.Contains("adds broker-c-n0", publisher.Publish(Usual with { Groups = [.. only.Groups, .. Usual.Groups] }));
        Assert.Contains("the plan lacks broker-b", publisher.Refusal(only, "drained=broker-a"));
        Assert.Contains("the plan still has", publisher.Refusal(only, "drained=broker-a,broker-b,broker-c"));
        Assert.Contains("no such group", publisher.Refusal(only, "drained=broker-a,broker-b,broker-x"));
        Assert.Contains("removes broker-b-s", publisher.Publish(only, "drained=broker-a,broker-b"));
        Assert.Contains("nothing changes", publisher.Publish(only));
        Assert.Contains("another name", publisher.Refusal(only with { Groups = [.. only.Groups, new DLedgerGroup("broker-a", 3)] }));
        Assert.DoesNotContain(Published.Files(Out), static file => file.Path.Contains("broker-a", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("storePathRootDir", "/srv/store", "broker-a")]
    [InlineData("mappedFileSizeCommitLog", "1048576", null)]
    [InlineData("brokerClusterName", "other", null)]
    [InlineData("brokerId", "2", "broker-a-s")]
    [InlineData("timerWheelEnable", "false", null)]
    [InlineData("messageDelayLevel", "1s 5s", null)]
    public void A_setting_that_hides_messages_is_refused(string key, string value, string? node)
    {
        var publisher = new PlanPublisher(Out, "hosts");
        publisher.Publish(Usual);
        Assert.StartsWith(key + " of broker-a", publisher.Refusal(Usual with { Settings = [new(node, key, value)] }));
    }

    [Fact]
    public void A_store_stays_where_it_is_when_the_plan_no_longer_names_it()
    {
        var publisher = new PlanPublisher(Out, "hosts");
        publisher.Publish(Usual with { Settings = [new("broker-a", "storePathRootDir", "/home/mq/a")] });
        var places = publisher.Places();

        publisher.Publish(Usual);

        Assert.Equal(places, publisher.Places());
        var unit = File.ReadAllLines(Path.Combine(Out, "10.0.0.1/systemd/rocketmq-broker-a.service"));
        Assert.Contains("ProtectHome=false", unit);
        Assert.Contains("ReadWritePaths=/data/rocketmq /var/lib/rocketmq /home/mq/a", unit);
    }

    [Fact]
    public void A_node_stays_on_its_host_and_a_new_one_goes_where_the_user_says()
    {
        var publisher = new PlanPublisher(Out, "hosts");
        publisher.Publish(Usual, ThreeHosts, "node-hosts=broker-a=10.0.0.3,broker-a-s=10.0.0.1");
        Assert.Equal(("10.0.0.3", "10.0.0.1"), (publisher.Record.Find("broker-a")!.Host, publisher.Record.Find("broker-a-s")!.Host));
        var grown = Usual with { Groups = ClusterPlan.MasterSlave(3, 1, Replication.Sync) };

        Assert.Contains("would start empty on 10.0.0.2", publisher.Refusal(Usual, ThreeHosts, "node-hosts=broker-a=10.0.0.2"));
        Assert.Contains("the hosts lack 10.0.0.3", publisher.Refusal(Usual));
        Assert.Contains("no such node", publisher.Refusal(Usual, ThreeHosts, "node-hosts=broker-x=10.0.0.2"));
        Assert.Contains("would not survive", publisher.Refusal(grown, ThreeHosts, "node-hosts=broker-c=10.0.0.2,broker-c-s=10.0.0.2"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_changed_setting_names_the_nodes_that_must_restart(string kind)
    {
        var publisher = new PlanPublisher(Out, kind);
        publisher.Publish(Usual);

        var summary = publisher.Publish(Usual with { Settings = [new("broker-b", "diskMaxUsedSpaceRatio", "80")] });

        Assert.Contains("diskMaxUsedSpaceRatio: default → 80 for broker-b", summary);
        Assert.Contains($"must restart: broker-b{(kind == "kubernetes" ? ", broker-b-s" : "")}{Environment.NewLine}", summary);
        Assert.Contains(Published.Files(Out), file =>
            file.Path != "rocketmq-record.yml"
                && file.Text.Contains(publisher.Record.Find("broker-b")!.Revision!, StringComparison.Ordinal));
    }

    [Fact]
    public void Another_kind_an_older_release_and_other_controllers_are_refused()
    {
        var (publisher, plan) = (new PlanPublisher(Out, "compose"), ClusterPlan.Named("controller", "c")!);
        publisher.Publish(plan, "image-tag=5.3.3");

        Assert.Contains("has a cluster for compose", new PlanPublisher(Out, "kubernetes").Refusal(plan));
        Assert.Contains("stay on RocketMQ 5", publisher.Refusal(plan, "image-tag=4.9.8"));
        Assert.Contains("keep the number of name servers", publisher.Refusal(plan with { NameServers = 5 }));
    }

    [Fact]
    public void Claims_keep_their_size_and_new_sets_get_the_chosen_one()
    {
        var publisher = new PlanPublisher(Out, "kubernetes");
        publisher.Publish(Usual with { NameServers = 3 });

        var summary = publisher.Publish(
            Usual with { NameServers = 3, Groups = [.. Usual.Groups, new ControllerGroup("broker-c", 3)] },
            "claim-size=100Gi", "claim-class=fast", "image-tag=5.5.0");

        Assert.Contains("data-namesrv-2 keep 1Gi", summary);
        Assert.Contains("data-broker-b-1 keep 20Gi", summary);
        Assert.Contains("data-broker-c-0 100Gi fast", publisher.Places()["broker-c-n0"]);
        Assert.Contains("data-namesrv-0 1Gi  ", publisher.Places()["namesrv-1"]);
    }

    [Fact]
    public void A_new_Compose_folder_keeps_its_volumes_under_another_name()
    {
        new PlanPublisher(Out, "compose").Publish(Usual);
        Directory.Move(Out, Folder["moved"]);

        Assert.Contains("nothing changes", new PlanPublisher(Folder["moved"], "compose").Publish(Usual));
        Assert.Contains("\nname: out\n", File.ReadAllText(Folder["moved/docker-compose.yml"]));
    }

    [Fact]
    public void A_renamed_Compose_folder_that_names_no_project_needs_that_name()
    {
        var first = new PlanPublisher(Out, "compose");
        first.Publish(Usual);
        first.EditRecord("projectIsPinned: true\n", "");
        first.Publish(Usual);
        Assert.DoesNotContain("\nname:", File.ReadAllText(Path.Combine(Out, "docker-compose.yml")));
        Directory.Move(Out, Folder["moved"]);
        var publisher = new PlanPublisher(Folder["moved"], "compose");

        Assert.Contains("published as the Compose project out", publisher.Refusal(Usual));
        publisher.Publish(Usual, "compose-project=out");
        publisher.Publish(Usual);

        Assert.Contains("\nname: out\n", File.ReadAllText(Folder["moved/docker-compose.yml"]));
        Assert.Contains("would be an empty cluster", publisher.Refusal(Usual, "compose-project=moved"));
    }

    [Theory]
    [InlineData("<<<<<<< HEAD\nversion: 1\n=======\n", "rocketmq-record.yml:")]
    [InlineData("", "restore it")]
    [InlineData("version: 2\nnews: 1\n", "a later RocketAspire")]
    public void A_damaged_record_stops_the_publish(string text, string words)
    {
        var publisher = new PlanPublisher(Out, "hosts");
        publisher.Publish(Usual);
        File.WriteAllText(Path.Combine(Out, "rocketmq-record.yml"), text);
        Assert.Contains(words, publisher.Refusal(Usual));
    }

    [Fact]
    public void Secrets_stay_and_a_checkout_without_them_is_refused()
    {
        PublishAs("compose", static cluster => cluster.WithAuthentication());
        var secrets = SecretsFile.Read(Out);
        PublishAs("compose", static cluster => cluster.WithAuthentication());
        Assert.Equal(secrets, SecretsFile.Read(Out));
        Assert.All(secrets.Values, secret => Assert.DoesNotContain(secret, File.ReadAllText(Path.Combine(Out, "rocketmq-record.yml"))));

        var summary = PublishAs("compose --Parameters:rocketmq-nodes-secret=a-new-secret", static one => one.WithAuthentication());
        Assert.Contains("must restart: broker-a", summary);
        Assert.Equal(secrets[PublishedSecrets.SecretVariable], SecretsFile.Read(Out)[PublishedSecrets.FormerSecretVariable]);

        File.Delete(Path.Combine(Out, ".env"));
        Assert.StartsWith(".env lacks ROCKETMQ_NODES_SECRET", RefusalOf("compose", static cluster => cluster.WithAuthentication()));
    }

    [Fact]
    public void A_removed_dashboard_is_deleted_and_stays_away()
    {
        var publisher = new PlanPublisher(Out, "kubernetes");
        publisher.Publish(Usual);

        Assert.Contains("pdb dashboard --ignore-not-found", publisher.Publish(Usual, "dashboard=false"));
        publisher.Publish(Usual);

        Assert.False(File.Exists(Path.Combine(Out, "dashboard.yaml")));
    }

    [Fact]
    public void Two_clusters_can_t_share_a_Compose_project() =>
        Assert.Contains(
            "share their volumes", RefusalOf("compose --compose-project x", static one => one.ApplicationBuilder.AddRocketMQ("b")));

    [Fact]
    public void A_second_cluster_leaves_the_first_where_it_is()
    {
        Published.To(Out, ["--publish", "compose"]);
        var files = Published.Files(Out);

        Published.To(Out, ["--publish", "compose"], static cluster => cluster.ApplicationBuilder.AddRocketMQ("audit"));

        Assert.Empty(files.Except(Published.Files(Out)));
        Assert.True(File.Exists(Path.Combine(Out, "audit", "rocketmq-record.yml")));
    }
}
