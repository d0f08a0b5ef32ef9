using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client.Tests;

public sealed class OwnMessageIdTests : OnEmbeddedCluster
{
    private static readonly RocketMQMessage Message = new("Orders", "x"u8.ToArray());

    [Fact]
    public async Task Each_kind_of_send_keeps_the_id_and_brokers_store_a_repeated_one_twice()
    {
        var topic = await Cluster.TopicAsync(1);
        RocketMQMessage With(string id) => Message with { Topic = topic, MessageId = id };

        Assert.Equal("a", (await Producer.SendAsync(With("a"), Ct)).MessageId);
        Assert.Equal("b,a", (await Producer.SendBatchAsync([With("b"), With("a")], Ct)).MessageId);
        var direct = await new MessageSender(Cluster.Connection).SendAsync(Cluster.Address(), new(topic, "broker-a", 0), With("c"), Ct);
        Assert.Equal(("c", "d"), (direct.MessageId, await Producer.SendOnewayAsync(With("d"), Ct)));

        var stored = await Cluster.ReadAsync(topic, 5);
        Assert.Equal(["a", "b", "a", "c", "d"], stored.Select(static message => message.MessageId));
        Assert.Null(stored[0].ToMessage().MessageId);
        Assert.Equal("e", RocketMQReceivedMessage.Create(With("e")).MessageId);
    }

    [Fact]
    public async Task An_id_that_would_break_a_batch_a_recall_or_the_properties_is_refused()
    {
        var message = Message with { Topic = await Cluster.TopicAsync(1) };
        foreach (var id in (string[])["", "a b", "a,b", "a\u0002TAGS\u0001b", "订单", new('x', 129)])
        {
            var wrong = message with { MessageId = id };
            var refusal = await Assert.ThrowsAsync<ArgumentException>(async () => await Producer.SendAsync(wrong, Ct));
            Assert.Contains("MessageId", refusal.Message);
            await Assert.ThrowsAsync<ArgumentException>(async () => await Producer.SendBatchAsync([message, wrong], Ct));
        }

        Assert.Empty(await Cluster.ReadAsync(message.Topic));
    }

    [Fact]
    public void A_split_batch_has_room_for_long_ids()
    {
        var messages = Enumerable.Repeat(Message with { MessageId = new('x', 128) }, 100);
        Assert.All(RocketMQBatch.Split(messages, 2000), static batch => Assert.InRange(
            batch.Sum(static one => BatchMessageCodec.Measure(1, Messages.MessageRules.PropertiesOf(one, one.MessageId!))), 1, 2000));
    }
}
