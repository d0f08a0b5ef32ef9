using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Adoption;
using RocketAspire.Production.Publishing.Records;
using static RocketAspire.Publishing.Tests.Renewal.PlanPublisher;

namespace RocketAspire.Publishing.Tests.Renewal;

/// <summary>No publish makes a recorded broker read its offsets, topics, groups or accounts from another place.</summary>
public sealed class TableSettingsTests : FolderCase
{
    [Theory]
    [MemberData(nameof(Kinds))]
    public void An_upgrade_to_5_5_leaves_the_offsets_in_their_file(string kind)
    {
        var publisher = new PlanPublisher(Out, kind);
        publisher.Publish(Usual, "image-tag=5.3.3");

        var summary = publisher.Publish(Usual, "image-tag=5.5.0");

        Assert.DoesNotContain("enableLmq", summary);
        Assert.Equal([null], ValuesOf(publisher, "enableLmq"));
        Assert.Contains("nothing changes", publisher.Publish(Usual));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("5.5.0")]
    public void An_adopted_cluster_keeps_its_offsets_file(string? release)
    {
        var adopted = new AdoptedCluster(HandWrittenFiles.Read(Path.Combine(AppContext.BaseDirectory, "Reference", "2m-2s-sync"), release));
        var publisher = Adopting(Out, adopted);

        publisher.Publish(adopted.Plan);

        Assert.Equal([null], ValuesOf(publisher, "enableLmq"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void The_first_Lite_topic_turns_enableLmq_on_and_it_stays_on(string kind)
    {
        var publisher = new PlanPublisher(Out, kind);
        publisher.Publish(Usual, "image-tag=5.3.3");

        var summary = publisher.Publish(Usual with { Topics = [new("Chats") { Kind = Client.TopicKind.Lite }] }, "image-tag=5.5.0");
        Assert.Contains("can't deliver the Lite topics of Chats", publisher.Refusal(Usual, "image-tag=5.3.3"));
        publisher.Publish(Usual);
        publisher.Publish(Usual, "image-tag=5.3.3");

        Assert.Contains("the start script of this publish copies them there", summary);
        Assert.Equal(["true"], ValuesOf(publisher, "enableLmq"));
        Assert.Equal(["true"], ValuesOf(publisher, "enableMultiDispatch"));
        Assert.StartsWith("enableLmq of broker-a is true", publisher.Refusal(With("enableLmq", "false")));
    }

    [Theory]
    [InlineData("configManagerVersion", "v1", "v2")]
    [InlineData("configManagerVersion", "v2", "v1")]
    [InlineData("storeType", "defaultRocksDB", "default")]
    [InlineData("useSingleRocksDBForAllConfigs", "false", "true")]
    [InlineData("authenticationMetadataProvider", "com.example.Users", "com.example.OtherUsers")]
    [InlineData("popConsumerKVServiceEnable", "true", "false")]
    [InlineData("timerRocksDBEnable", "true", "false")]
    [InlineData("reviveQueueNum", "16", "8")]
    public void A_change_is_refused_with_the_safe_way_and_a_value_that_leaves_the_plan_stays(string key, string before, string after)
    {
        var publisher = new PlanPublisher(Out, "compose");
        publisher.Publish(With(key, before));

        var refusal = publisher.Refusal(With(key, after));
        publisher.Publish(Usual);

        Assert.StartsWith($"{key} of broker-a is {before}, and with {after} ", refusal);
        Assert.Contains("rocketmq broker drain broker-a", refusal);
        Assert.All(publisher.Record.Nodes.Where(static node => !node.IsNameServer), node =>
            Assert.Equal(before, BoundSettings.ValueOf(node.Settings, key)));
    }

    [Theory]
    [InlineData("5.3.3", "5.3.1", "which ignores it")]
    [InlineData("4.9.8", "5.3.3", "is v1, and with v2")]
    public void A_release_that_reads_a_setting_differently_is_refused(string before, string after, string words)
    {
        var (publisher, plan) = (new PlanPublisher(Out, "compose"), With("configManagerVersion", "v2"));
        publisher.Publish(plan, "image-tag=" + before);

        Assert.Contains(words, publisher.Refusal(plan, "image-tag=" + after));
    }

    [Fact]
    public void The_first_pin_may_name_a_release_that_has_always_ignored_a_setting()
    {
        var (publisher, plan) = (new PlanPublisher(Out, "hosts"), With("storeType", "defaultRocksDB"));
        publisher.Publish(plan);

        Assert.Contains("release: RocketMQ 4.9.8", publisher.Publish(plan, "image-tag=4.9.8"));
    }

    [Fact]
    public void A_new_group_may_have_another_value()
    {
        var publisher = new PlanPublisher(Out, "compose");
        publisher.Publish(Usual);

        publisher.Publish(Usual with
        {
            Groups = [.. Usual.Groups, new DLedgerGroup("broker-c", 3)],
            Settings = [new("broker-c", "configManagerVersion", "v2")],
        });

        Assert.Equal([null, "v2"], ValuesOf(publisher, "configManagerVersion"));
    }

    private static List<string?> ValuesOf(PlanPublisher publisher, string key) =>
        [.. publisher.Record.Nodes.Where(static node => !node.IsNameServer).Select(node => node.Settings.Get(key)).Distinct()];
}
