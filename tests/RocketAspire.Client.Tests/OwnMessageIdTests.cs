using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class OwnMessageIdTests
{
    private static readonly RocketMQMessage Message = new("Orders", "x"u8.ToArray());

    [Fact]
    public async Task Each_kind_of_send_keeps_the_id_and_brokers_store_a_repeated_one_twice()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        RocketMQMessage With(string id) => Message with { Topic = topic, MessageId = id };

        Assert.Equal("a", (await producer.SendAsync(With("a"), Ct)).MessageId);
        Assert.Equal("b,a", (await producer.SendBatchAsync([With("b"), With("a")], Ct)).MessageId);
        var direct = await new MessageSender(cluster.Connection).SendAsync(cluster.Address(), new(topic, "broker-a", 0), With("c"), Ct);
        Assert.Equal(("c", "d"), (direct.MessageId, await producer.SendOnewayAsync(With("d"), Ct)));

        var stored = await cluster.ReadAsync(topic, 5);
        Assert.Equal(["a", "b", "a", "c", "d"], stored.Select(static message => message.MessageId));
        Assert.Null(stored[0].ToMessage().MessageId);
        Assert.Equal("e", RocketMQReceivedMessage.Create(With("e")).MessageId);
    }

    [Fact]
    public async Task An_id_that_would_break_a_batch_a_recall_or_the_properties_is_refused()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var message = Message with { Topic = await cluster.TopicAsync(1) };
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        foreach (var id in (string[])["", "a b", "a,b", "a\u0002TAGS\u0001b", "订单", new('x', 129)])
        {
            var wrong = message with { MessageId = id };
            var refusal = await Assert.ThrowsAsync<ArgumentException>(async () => await producer.SendAsync(wrong, Ct));
            Assert.Contains("MessageId", refusal.Message);
            await Assert.ThrowsAsync<ArgumentException>(async () => await producer.SendBatchAsync([message, wrong], Ct));
        }

        Assert.Empty(await cluster.ReadAsync(message.Topic));
    }

    [Fact]
    public void A_split_batch_has_room_for_long_ids()
    {
        var messages = Enumerable.Repeat(Message with { MessageId = new('x', 128) }, 100);
        Assert.All(RocketMQBatch.Split(messages, 2000), static batch => Assert.InRange(
            batch.Sum(static one => BatchMessageCodec.Measure(1, Messages.MessageRules.PropertiesOf(one, one.MessageId!))), 1, 2000));
    }
}
