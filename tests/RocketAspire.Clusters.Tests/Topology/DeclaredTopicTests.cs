using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Clusters.Tests.Topology;

public sealed class DeclaredTopicTests
{
    private static readonly TopicConfig Existing = new()
    {
        TopicName = "Orders",
        ReadQueueNums = 8,
        WriteQueueNums = 8,
        Attributes = new(StringComparer.Ordinal) { [TopicAttributes.MessageType] = "FIFO", [TopicAttributes.QueueType] = "SimpleCQ" },
    };

    [Theory]
    [InlineData(null)]
    [InlineData(TopicKind.Normal)]
    public void A_normal_topic_gets_no_attribute_that_a_slave_may_fail_to_copy(TopicKind? kind)
    {
        var topic = new DeclaredTopic("Orders") { Kind = kind }.On(null, BrokerAbilities.OfEngine);
        Assert.Equal((4, 4, null), (topic.ReadQueueNums, topic.WriteQueueNums, topic.Attributes));
    }

    [Fact]
    public void What_is_not_declared_stays_as_it_is() =>
        Assert.Equal(Existing, new DeclaredTopic("Orders").On(Existing, BrokerAbilities.OfEngine));

    [Fact]
    public void Fewer_queues_hide_no_message()
    {
        var declared = new DeclaredTopic("Orders") { Queues = 2, Kind = TopicKind.Fifo };
        var topic = declared.On(Existing, BrokerAbilities.OfEngine);
        Assert.Equal(Existing with { WriteQueueNums = 2 }, topic);
        Assert.Equal(topic, declared.On(topic, BrokerAbilities.OfEngine));
    }

    [Fact]
    public void A_kind_differs_only_where_the_broker_stores_one()
    {
        var declared = new DeclaredTopic("Orders") { Kind = TopicKind.Delay };
        Assert.Equal("has the kind Fifo instead of Delay", declared.DifferenceOf(Existing));
        Assert.Null(declared.DifferenceOf(Existing with { Attributes = null }));
    }

    [Theory]
    [InlineData(TopicKind.Delay, true)]
    [InlineData(TopicKind.Lite, false)]
    [InlineData(TopicKind.Priority, false)]
    public void A_topic_without_a_kind_differs_where_the_kind_has_an_effect(TopicKind kind, bool checksKinds) => Assert.Equal(
        $"has the kind Normal instead of {kind}",
        new DeclaredTopic("Orders") { Kind = kind }.DifferenceOf(Existing with { Attributes = null }, checksKinds));

    [Fact]
    public void Consumers_read_each_queue_that_producers_use() =>
        Assert.Equal(Existing, new DeclaredTopic("Orders").On(Existing with { ReadQueueNums = 2 }, BrokerAbilities.OfEngine));
}
