using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Messages that an application's code makes, reads, forwards and tests without a broker.</summary>
public sealed partial class PayloadTests
{
    private static readonly Order Lamp = new(4711, "lamp");

    [Fact]
    public void A_payload_is_read_as_it_was_written_with_and_without_reflection()
    {
        var plain = RocketMQReceivedMessage.Create(RocketMQMessage.Of("Orders", Lamp));
        Assert.Equal("""{"number":4711,"item":"lamp"}""", Encoding.UTF8.GetString(plain.Body.Span));
        Assert.Equal(Lamp, plain.Read<Order>());

        var generated = RocketMQReceivedMessage.Create(RocketMQMessage.Of("Orders", Lamp, OrderJson.Default.Order));
        Assert.Equal(Lamp, generated.Read(OrderJson.Default.Order));
        Assert.Equal(Lamp, generated.Read<Order>(new JsonPayloadSerializer(OrderJson.Default)));
    }

    [Fact]
    public void Every_reader_accepts_its_own_names_and_those_that_a_message_has_by_default()
    {
        var parcel = new Parcel(7, Lamp);
        JsonPayloadSerializer[] serializers =
        [
            new(PlainJson.Default), new(new JsonSerializerOptions()),
            new(new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower }),
        ];
        var usual = RocketMQReceivedMessage.Create(RocketMQMessage.Of("Parcels", parcel));

        foreach (var serializer in serializers)
        {
            Assert.Equal(parcel, usual.Read<Parcel>(serializer));
            Assert.Equal(
                parcel, RocketMQReceivedMessage.Create(RocketMQMessage.Of("Parcels", parcel, serializer)).Read<Parcel>(serializer));
        }

        Assert.Equal(parcel, usual.Read(PlainJson.Default.Parcel));
        Assert.StartsWith("""{"trackingNumber":7""", Encoding.UTF8.GetString(serializers[0].Serialize(parcel).Span));
    }

    [Fact]
    public void A_body_that_holds_no_payload_is_an_error_of_its_serializer()
    {
        foreach (var body in (string[])["null", "{", "[1]"])
        {
            var message = RocketMQReceivedMessage.Create(new RocketMQMessage("Orders", Encoding.UTF8.GetBytes(body)));
            Assert.Throws<JsonException>(() => message.Read<Order>());
            Assert.Throws<JsonException>(() => message.Read(OrderJson.Default.Order));
        }

        var serializer = new JsonPayloadSerializer(OrderJson.Default);
        Assert.Throws<NotSupportedException>(() => RocketMQMessage.Of("Orders", new Uri("/x", UriKind.Relative), serializer));
    }

    [Fact]
    public void A_message_for_a_unit_test_has_what_its_producer_gave_it()
    {
        var sent = new RocketMQMessage("Orders", "x"u8.ToArray())
        {
            Tag = "paid",
            Keys = ["4711", "ada"],
            ShardingKey = "ada",
            Flag = 3,
            Properties = new Dictionary<string, string> { ["tenant"] = "blue" },
        };
        var born = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
        var message = RocketMQReceivedMessage.Create(sent, "ID-1", new MessageQueue("Orders", "broker-b", 2), 17, 4, born);

        Assert.Equal(
            ("Orders", "paid", "ID-1", "ada", 3),
            (message.Topic, message.Tag, message.MessageId, message.ShardingKey, message.Flag));
        Assert.Equal((new MessageQueue("Orders", "broker-b", 2), 17, 4), (message.Queue, message.QueueOffset, message.ReconsumeTimes));
        Assert.Equal((born, born), (message.BornAt, message.StoredAt));
        Assert.Equal(["4711", "ada"], message.Keys);
        Assert.Equal([new("tenant", "blue")], message.UserProperties);
    }

    [Fact]
    public async Task A_received_message_is_forwarded_with_what_the_application_gave_it()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var (orders, parcels) = (await cluster.TopicAsync(1), await cluster.TopicAsync(1));
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(orders), async (message, token) =>
        {
            await producer.SendAsync(message.ToMessage(parcels), token);
            return ConsumeResult.Success;
        }, Ct);
        await using var next = await RocketMQConsumer.StartAsync(
            cluster.Consumer(parcels), received.HandleAsync, Ct);

        var sent = await producer.SendAsync(new RocketMQMessage(orders, "x"u8.ToArray())
        {
            Tag = "paid",
            Keys = ["4711"],
            ShardingKey = "ada",
            Properties = new Dictionary<string, string> { ["tenant"] = "blue" },
        }, Ct);
        await received.HasAsync(1);

        var forwarded = received.Messages.Single();
        Assert.Equal((parcels, "paid", "ada", "x"), (forwarded.Topic, forwarded.Tag, forwarded.ShardingKey, Received.Text(forwarded)));
        Assert.Equal([new("tenant", "blue")], forwarded.UserProperties);
        Assert.NotEqual(sent.MessageId, forwarded.MessageId);
    }

    private sealed record Order(int Number, string Item);

    private sealed record Parcel(int TrackingNumber, Order FirstOrder);

    [JsonSerializable(typeof(Parcel))]
    private sealed partial class PlainJson : JsonSerializerContext;

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Order))]
    private sealed partial class OrderJson : JsonSerializerContext;
}
