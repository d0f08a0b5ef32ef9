using System.Collections.Immutable;
using RocketAspire.Client;
using RocketAspire.Clusters.Settings;
using RocketAspire.Clusters.Topology;
using RocketAspire.Production.Publishing;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Topology;

public sealed class BrokerAbilitiesTests
{
    private static readonly DeclaredTopic Chats = new("Chats") { Kind = TopicKind.Lite };
    private static readonly DeclaredTopic Orders = new("Orders") { Kind = TopicKind.Fifo };

    [Theory]
    [InlineData("compose", "RocketMQ 5.5.0")]
    [InlineData("hosts", "Apache RocketMQ")]
    public void Lite_topics_are_not_published_with_DLedger(string target, string release) => Assert.StartsWith(
        $"topic Chats: with DLedger, {release} acknowledges the messages of Lite topics and never delivers them; use masters with slaves",
        Assert.Throws<RocketMQSettingException>(() => Publish(Plan("dledger", Chats), target)).Message, StringComparison.Ordinal);

    [Fact]
    public void Lite_topics_work_with_the_DLedger_of_the_embedded_engine_and_with_the_slaves_of_Apache()
    {
        Assert.Empty(Problems(Plan("dledger", Chats), new EmbeddedPlacement("127.0.0.1", 0, "data")));
        Assert.Empty(Problems(Plan("2m-2s-sync", Chats), Apache("5.5.0")));
        Assert.Single(Problems(Plan("dledger", Chats), Apache("5.5.0")));
    }

    [Fact]
    public void The_nodes_of_Apache_get_both_settings_only_for_a_Lite_topic_and_the_embedded_engine_needs_none()
    {
        var asAttribute = new DeclaredTopic("Chats") { Attributes = Pairs("message.type", "LITE") };
        Assert.Equal(["true true"], LiteSettings(Plan("2m-2s-sync", Chats), Apache("5.5.0")));
        Assert.Equal(["true true"], LiteSettings(Plan("controller", asAttribute), Apache("5.5.1")));
        Assert.Equal([" "], LiteSettings(Plan("single", Orders), Apache("5.5.0")));
        Assert.Equal([" "], LiteSettings(Plan("single", Orders) with { GetsTopicsLater = true }, Apache("5.3.3")));
        Assert.Equal([" "], LiteSettings(Plan("single", Chats), new EmbeddedPlacement("127.0.0.1", 0, "data")));

        static IEnumerable<string> LiteSettings(ClusterPlan plan, Placement placement) => TopologyPlanner.Place(plan, placement, out _)!
            .Brokers.Select(static one => $"{one.Conf.Get("enableLmq")} {one.Conf.Get("enableMultiDispatch")}").Distinct();
    }

    [Theory]
    [InlineData(null, "enableLmq", "broker-a")]
    [InlineData("broker-b-s", "enableMultiDispatch", "broker-b-s")]
    public void A_Lite_topic_is_refused_when_the_user_has_turned_a_setting_off(string? broker, string key, string named)
    {
        var plan = Plan("2m-2s-sync", Chats) with { Settings = [new(broker, key, "false")] };
        Assert.StartsWith(
            $"topic Chats: {named} has {key}=false, so RocketMQ 5.5.0", Assert.Single(Problems(plan, Apache("5.5.0"))),
            StringComparison.Ordinal);
        Assert.Empty(Problems(plan with { Topics = [Orders] }, Apache("5.5.0")));
        Assert.Empty(Problems(plan, new EmbeddedPlacement("127.0.0.1", 0, "data")));
    }

    [Fact]
    public void A_group_name_over_120_characters_is_refused_only_for_the_releases_that_refuse_it()
    {
        var plan = Plan("2m-2s-sync", new("Orders")) with { ConsumerGroups = [new(new('g', 120)), new(new('g', 121))] };
        Assert.Contains(
            "the name has 121 characters, and RocketMQ 5.5.0 creates no group with more than 120",
            Assert.Single(Problems(plan, Apache("5.5.0"))), StringComparison.Ordinal);
        Assert.Contains(
            "Apache RocketMQ creates no group", Assert.Throws<RocketMQSettingException>(() => Publish(plan, "hosts")).Message,
            StringComparison.Ordinal);
        Assert.Empty(Problems(plan, Apache("5.3.3")));
        Assert.Empty(Problems(plan, new EmbeddedPlacement("127.0.0.1", 0, "data")));
    }

    [Fact]
    public void A_kind_that_is_written_as_an_attribute_is_checked_too() => Assert.Contains(
        "has no topics of the kind Priority",
        Assert.Single(Problems(Plan("single", new("Urgent") { Attributes = Pairs("message.type", "PRIORITY") }), Apache("5.3.3"))),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("5.3.3", "single", true)]
    [InlineData("5.3.3", "2m-2s-sync", false)]
    [InlineData("5.3.2", "dledger", false)]
    [InlineData("5.3.1", "2m-2s-sync", true)]
    [InlineData("4.9.8", "single", false)]
    public void Brokers_get_only_the_kinds_and_attributes_that_they_store_and_copy(string release, string topology, bool isStored)
    {
        var placed = TopologyPlanner.Place(Plan(topology, Orders), Apache(release), out _)!;
        Assert.Equal(isStored, Orders.On(null, placed.Abilities).Attributes is not null);
        Assert.Equal(isStored, placed.Abilities.WhyWithoutKind(Orders) is null);
        Assert.Equal(isStored, !ProxyFile.Write(placed, 0, null, null).Contains("enableTopicMessageTypeCheck", StringComparison.Ordinal));
        Assert.Equal(isStored, Problems(Plan(topology, new("Log") { Attributes = Pairs("reserve.time", "9") }), Apache(release)) is []);
    }

    [Fact]
    public void The_setup_script_has_each_declared_value()
    {
        var plan = Plan("single", Chats with { Permission = 4, Attributes = Pairs("queue.type", "SimpleCQ") }) with
        {
            ConsumerGroups = [new("gateways") { MayConsume = false, MaxRetries = 3, Attributes = Pairs("lite.bind.topic", "Chats") }],
        };
        var topology = TopologyPlanner.Place(plan, Apache("5.5.0"), out _)!;
        var script = SetupScript.Of(plan, topology, hasProxy: false, Publisher.AppHost)!.Split('\n');
        Assert.Contains("topic 'Chats' '' '4' '4' '+message.type=LITE' '+queue.type=SimpleCQ'", script);
        Assert.Contains("group 'gateways' '' '3' 'false' '+lite.bind.topic=Chats'", script);
    }

    private static ImmutableSortedDictionary<string, string> Pairs(string key, string value) =>
        ImmutableSortedDictionary<string, string>.Empty.Add(key, value);

    private static ClusterPlan Plan(string topology, DeclaredTopic topic) => ClusterPlan.Named(topology, "c")! with { Topics = [topic] };

    private static ApachePlacement Apache(string release) => new(ApacheRelease.Find(release)!.Value, "127.0.0.1", 0, "data");

    private static IReadOnlyList<string> Problems(ClusterPlan plan, Placement placement)
    {
        TopologyPlanner.Place(plan, placement, out var problems);
        return problems;
    }

    private static PublishedCluster Publish(ClusterPlan plan, string target)
    {
        List<GivenSetting> given = [new("publish", "--publish", target), new("output-path", "--output-path", "out")];
        if (target == "hosts") given.Add(new("hosts", "--hosts", "192.0.2.1,192.0.2.2,192.0.2.3"));
        return PublishedCluster.Make(PublishRequest.From(RocketMQSettings.Read(given))!, plan);
    }
}
