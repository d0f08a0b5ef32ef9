using System.Text;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Released.Tests.Programs.Release020;

public sealed class ClientSendTests
{
    private static readonly RocketMQTestServerOptions Patient = new() { WaitTimeout = TimeSpan.FromMinutes(1) };

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_message_keeps_its_JSON_its_tag_its_keys_and_its_properties()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = rocketmq.ConnectionString, Group = "shop" }, Ct);
        var properties = new Dictionary<string, string> { ["region"] = "north" };
        var order = RocketMQMessage.Of("Orders", new Order(7, "台灯")) with { Tag = "paid", Keys = ["7", "ann"], Properties = properties };

        var sent = await producer.SendAsync(order, Ct);

        var stored = Assert.Single(await rocketmq.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct));
        Assert.Equal("""{"number":7,"item":"\u53F0\u706F"}""", Encoding.UTF8.GetString(stored.Body.Span));
        Assert.Equal((sent.MessageId, "paid", "north"), (stored.MessageId, stored.Tag, stored.Property("region")));
        Assert.Equal(["7", "ann"], stored.Keys);
    }

    [Fact]
    public async Task A_text_that_was_cut_inside_an_emoji_is_sent()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = rocketmq.ConnectionString, Group = "shop" }, Ct);
        var cut = "thanks😀"[..7];
        var properties = new Dictionary<string, string> { ["note"] = cut };

        await producer.SendAsync(
            RocketMQMessage.Of("Orders", 7) with { Tag = cut, Keys = [cut], ShardingKey = cut, Properties = properties }, Ct);

        var stored = Assert.Single(await rocketmq.WaitForMessagesAsync("Orders", 1, cancellationToken: Ct));
        string?[] texts = [stored.Tag, stored.Keys[0], stored.ShardingKey, stored.Property("note")];
        Assert.All(texts, static text => Assert.Equal("thanks\ufffd", text));
    }

    [Fact]
    public async Task A_caller_catches_a_wrong_message_and_a_refusal_and_sends_on()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(Patient, Ct);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = rocketmq.ConnectionString, Group = "shop" }, Ct);

        await Assert.ThrowsAnyAsync<ArgumentException>(async () => await producer.SendAsync(RocketMQMessage.Of("no topic", 1), Ct));
        rocketmq.AddFault(RocketMQFaults.RefusedSend, "Orders");
        await Assert.ThrowsAnyAsync<RocketMQException>(async () => await producer.SendAsync(RocketMQMessage.Of("Orders", 2), Ct));
        await producer.SendBatchAsync([RocketMQMessage.Of("Orders", 3), RocketMQMessage.Of("Orders", 4)], Ct);

        var stored = await rocketmq.WaitForMessagesAsync("Orders", 2, cancellationToken: Ct);
        Assert.Equal([3, 4], stored.Select(static message => message.Read<int>()));
    }

    private sealed record Order(int Number, string Item);
}
