using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RocketAspire.Client.Tests.Integration;

public sealed class TypedSendTests : OnEmbeddedCluster
{
    private static readonly JsonPayloadSerializer SnakeCase =
        new(new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower });

    [Theory]
    [InlineData(null, """{"orderNumber":7}""")]
    [InlineData(ServiceLifetime.Singleton, """{"order_number":7}""")]
    [InlineData(ServiceLifetime.Scoped, """{"order_number":7}""")]
    public async Task The_producer_of_an_application_writes_with_the_registered_serializer(ServiceLifetime? lifetime, string expected)
    {
        var topic = await Cluster.TopicAsync(1);
        await using var app = new TestApplication(Cluster.NameServers);
        app.Builder.ConfigureContainer(new DefaultServiceProviderFactory(new() { ValidateScopes = true }));
        app.Builder.AddRocketMQProducer("rocketmq");
        if (lifetime is { } life) app.Builder.Services.Add(new(typeof(IPayloadSerializer), static _ => SnakeCase, life));
        await app.StartAsync();
        var producer = app.Services.GetRequiredService<IRocketMQProducer>();

        await producer.SendAsync(topic, new Order(7), Ct);
        await app.Producer.SendAsync(app.Producer.CreateMessage(topic, new Order(7)) with { Tag = "paid" }, Ct);

        var stored = await Cluster.ReadAsync(topic, 2);
        Assert.Equal([(expected, null), (expected, "paid")], stored.Select(static one => (Received.Text(one), one.Tag)));
    }

    [Fact]
    public async Task Bytes_stay_bytes_and_a_message_is_no_payload()
    {
        var topic = await Cluster.TopicAsync(1);
        await using var producer = await RocketMQProducer.StartAsync(Cluster.Producer() with { Serializer = SnakeCase }, Ct);
        var bytes = "raw"u8.ToArray();
        var message = new RocketMQMessage(topic, bytes);

        foreach (var wrong in (object?[])[message, new[] { message }, RocketMQReceivedMessage.Create(message), Stream.Null, Ct, null])
            await Assert.ThrowsAnyAsync<ArgumentException>(async () => await producer.SendAsync(topic, wrong, Ct));
        await producer.SendAsync(topic, bytes, Ct);
        await producer.SendAsync(topic, message.Body, Ct);
        await producer.SendAsync(topic, bytes.AsMemory(), Ct);
        await producer.SendAsync<object>(topic, new ArraySegment<byte>(bytes), Ct);
        await producer.SendAsync(topic, new Order(7), Ct);

        Assert.Equal(["raw", "raw", "raw", "raw", """{"order_number":7}"""], (await Cluster.ReadAsync(topic, 5)).Select(Received.Text));
    }

    private sealed record Order(int OrderNumber);
}
