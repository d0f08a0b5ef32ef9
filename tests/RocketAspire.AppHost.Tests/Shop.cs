using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary>A service in the test's process. It sends numbered orders to the topic Orders, and the group parcels packs them.</summary>
internal sealed class Shop(RocketMQClusterHandle rocketmq, string nameServers) : IAsyncDisposable
{
    private readonly Task<RocketMQProducer> _producer =
        RocketMQProducer.StartAsync(new() { NameServers = nameServers, Group = "shop" }, Ct).AsTask();

    public static int NumberOf(RocketMQReceivedMessage order) => int.Parse(order.Body.Span, CultureInfo.InvariantCulture);

    /// <returns>The broker groups that have acknowledged the orders.</returns>
    public async Task<HashSet<string>> PlaceAsync(params IEnumerable<int> numbers)
    {
        HashSet<string> groups = [];
        foreach (var number in numbers)
        {
            var sent = await (await _producer).SendAsync(Order(number), Ct);
            Assert.True(sent.IsAcknowledged, $"Order {number} ended with {sent.Status}.");
            groups.Add(sent.Queue.BrokerName);
        }

        return groups;
    }

    /// <summary>Asserts that no broker takes an order for a time in which the embedded engine would elect a leader.</summary>
    public async Task AssertRefusedAsync(int number)
    {
        await using var impatient = await RocketMQProducer.StartAsync(
            new() { NameServers = nameServers, Group = "impatient", SendTimeout = TimeSpan.FromSeconds(3) }, Ct);
        await Assert.ThrowsAnyAsync<RocketMQException>(async () => await impatient.SendAsync(Order(number), Ct));
    }

    /// <summary>Runs a new consumer until the group has no backlog, so that only the brokers remember the group's place.</summary>
    /// <returns>The orders that it received, sorted. A send that was repeated can store an order twice, so each counts once.</returns>
    public async Task<List<int>> PackAsync()
    {
        ConcurrentQueue<int> received = [];
        await using var consumer = await ConsumeAsync("parcels", static options => options, order =>
        {
            received.Enqueue(NumberOf(order));
            return ConsumeResult.Success;
        });
        await rocketmq.WaitUntilConsumedAsync("Orders", "parcels", cancellationToken: Ct);
        return [.. received.Distinct().Order()];
    }

    public ValueTask<RocketMQConsumer> ConsumeAsync(
        string group, Func<RocketMQConsumerOptions, RocketMQConsumerOptions> configure, Func<RocketMQReceivedMessage, ConsumeResult> handle)
    {
        var options = new RocketMQConsumerOptions
        {
            NameServers = nameServers,
            Group = group,
            Subscriptions = [TopicSubscription.Tags("Orders")],
            ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
        };
        return RocketMQConsumer.StartAsync(configure(options), (order, _) => new ValueTask<ConsumeResult>(handle(order)), Ct);
    }

    public async ValueTask DisposeAsync() => await (await _producer).DisposeAsync();

    private static RocketMQMessage Order(int number) =>
        new("Orders", Encoding.UTF8.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
}
