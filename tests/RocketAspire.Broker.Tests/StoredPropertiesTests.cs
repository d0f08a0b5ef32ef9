using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Protocol.Messages;
using static RocketAspire.Broker.Tests.Popping.PopClient;

namespace RocketAspire.Broker.Tests;

public sealed class StoredPropertiesTests
{
    [Fact]
    public async Task A_popped_message_that_is_sent_on_is_acknowledged_by_its_own_receipt()
    {
        await using var broker = await PopTests.StartAsync();
        await broker.SentAsync("orders", "m");
        var first = Assert.Single(await broker.PoppedAsync(PopHeader("orders"), 1));

        await broker.SentAsync(
            "copies",
            "m",
            properties: TestBroker.Properties((MessageProperties.PopCheckPoint, first.Receipt.ToString()), ("own", "x"))
        );

        var copy = Assert.Single(await broker.PoppedAsync(PopHeader("copies"), 1));
        Assert.Null(copy.Record.Property(MessageProperties.PopCheckPoint));
        Assert.Equal("x", copy.Record.Property("own"));
    }

    [Fact]
    public async Task A_property_without_a_value_is_dropped()
    {
        await using var broker = await TestBroker.StartAsync();

        await broker.SentAsync("orders", "m", properties: "empty\u0001\u0002own\u0001x\u0002");

        var stored = System.Text.Encoding.UTF8.GetString(Assert.Single(await broker.PulledAsync("orders")).Properties.Span);
        Assert.StartsWith("own\u0001x\u0002", stored, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_without_an_id_gets_one_of_its_own()
    {
        await using var broker = await TestBroker.StartAsync();
        var sent = new[]
        {
            await broker.SentAsync("orders", "a"),
            await broker.SentAsync("orders", "b"),
            await broker.SentAsync("orders", "c", properties: TestBroker.Properties(("UNIQ_KEY", "mine"))),
        };

        var ids = (await broker.PulledAsync("orders")).ConvertAll(static record => record.Property(MessageProperties.UniqKey));

        Assert.Equal(sent.Select(static answer => answer.TransactionId), ids);
        Assert.Equal("mine", ids[2]);
        Assert.All(ids[..2], static id => Assert.Matches("^[0-9A-F]{32}$", id));
        Assert.NotEqual(ids[0], ids[1]);
    }
}
