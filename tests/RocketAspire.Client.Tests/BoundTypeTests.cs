using System.Text.Json.Serialization;
using RocketAspire.Client.Tests.Contract;

namespace RocketAspire.Client.Tests;

/// <summary>The payload's own type decides about topic, tag and body, whatever the type of the sender's variable is.</summary>
public sealed partial class BoundTypeTests
{
    private interface INumbered
    {
        int Number { get; }
    }

    [Fact]
    public async Task A_bound_type_needs_no_topic_and_keeps_its_tag_in_another_one()
    {
        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = "127.0.0.1:1", Group = "shop" }, Ct);
        var message = producer.CreateMessage<ShopEvent>(new Cancelled(7));
        Assert.Equal(("Orders", "cancelled", """{"reason":"late","orderNumber":7}"""), (message.Topic, message.Tag, Text(message)));
        Assert.Equal("paid", producer.CreateMessage("Archive", new Paid(1)).Tag);
        Assert.Contains("add [RocketMQTopic(", Assert.Throws<ArgumentException>(() => producer.CreateMessage(new Plain(1, 2))).Message);
        Assert.Contains("not a single tag", Assert.Throws<ArgumentException>(() => producer.CreateMessage(new TwoTags())).Message);
    }

    [Fact]
    public void A_variable_of_a_base_type_loses_no_member_and_no_discriminator()
    {
        Assert.Equal("""{"number":1,"more":2}""", Text(RocketMQMessage.Of<Empty>("T", new Plain(1, 2))));
        Assert.Equal("""{"number":1,"more":2}""", Text(RocketMQMessage.Of<INumbered>("T", new Plain(1, 2))));
        Assert.Equal("""{"number":3}""", Text(RocketMQMessage.Of<INumbered>("T", new Explicit())));
        Assert.Equal("""{"$type":"card"}""", Text(RocketMQMessage.Of<Payment>("T", new Card())));
        Assert.Equal("""{"$type":"card"}""", Text(RocketMQMessage.Of("T", new Card())));
        Assert.Equal("""{"$type":"cash"}""", Text(RocketMQMessage.Of<Payment>("T", new Cash())));
    }

    [Fact]
    public void A_context_that_knows_only_the_base_type_fails_instead_of_writing_nothing()
    {
        Assert.Throws<NotSupportedException>(() => new JsonPayloadSerializer(OnlyBase.Default).Serialize<Empty>(new Plain(1, 2)));
        Assert.Throws<NotSupportedException>(() => RocketMQMessage.Of("T", new Plain(1, 2), OnlyBase.Default.Empty));
    }

    private abstract record Empty;

    private sealed record Plain(int Number, int More) : Empty, INumbered;

    private sealed class Explicit : INumbered
    {
        int INumbered.Number => 3;
    }

    [RocketMQTopic("Payments")]
    [JsonDerivedType(typeof(Card), "card")]
    [JsonDerivedType(typeof(Cash), "cash")]
    private abstract record Payment;

    private sealed record Card : Payment;

    [RocketMQTopic("Payments", "cash")]
    private sealed record Cash : Payment;

    [RocketMQTopic("Orders", "a || b")]
    private sealed record TwoTags;

    [JsonSerializable(typeof(Empty))]
    private sealed partial class OnlyBase : JsonSerializerContext;
}
