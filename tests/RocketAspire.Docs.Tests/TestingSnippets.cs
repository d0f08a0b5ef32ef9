using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Docs.Tests;

/// <summary>The first example of docs/testing-package.md. It runs too.</summary>
public sealed class TestingSnippets
{
    [Fact]
    public async Task An_order_is_consumed()
    {
        var token = TestContext.Current.CancellationToken;
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: token);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: token);

        string? shipped = null;
        var options = new RocketMQConsumerOptions
        {
            NameServers = rocketmq.ConnectionString,
            Group = "parcels",
            Subscriptions = [TopicSubscription.Tags("Orders")],
        };
        await using var consumer = await RocketMQConsumer.StartAsync(options, (message, _) =>
        {
            shipped = message.Read<string>();
            return ValueTask.FromResult(ConsumeResult.Success);
        }, token);

        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", "lamp"), token);
        await rocketmq.WaitUntilConsumedAsync("Orders", group: "parcels", cancellationToken: token);

        Assert.Equal("lamp", shipped);
        Assert.Empty(await rocketmq.GetDeadLettersAsync("parcels", token));
    }
}
