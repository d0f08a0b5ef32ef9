using System.Text;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Messages of one key stay in one queue while a broker is away.</summary>
public sealed class ShardingKeyTests
{
    private static RocketMQMessage Message(string key) => new(ScriptedCluster.Topic, Encoding.UTF8.GetBytes(key)) { ShardingKey = key };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task During_a_failover_keys_of_healthy_brokers_stay_and_the_others_wait_for_their_queue(bool hasSlave)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 4, "broker-a", "broker-b", "broker-c");
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { SendTimeout = TimeSpan.FromMinutes(5) }, Ct);
        var places = new Dictionary<string, MessageQueue>(StringComparer.Ordinal);
        for (var i = 0; i < 48; i++) places[$"key-{i}"] = (await producer.SendAsync(Message($"key-{i}"), Ct)).Queue;
        Assert.Equal(3, places.Values.Select(static queue => queue.BrokerName).Distinct().Count());

        if (hasSlave) cluster["broker-c"].BrokerId = 1;
        else cluster.Hidden["broker-c"] = true;
        await cluster["broker-c"].StopAsync();
        await Eventually.TrueAsync("a route without that master", () => producer.Client.Routes.MasterOf("broker-c") is null);
        var waiting = places.Where(static place => place.Value.BrokerName == "broker-c")
            .ToDictionary(static place => place.Key, place => producer.SendAsync(Message(place.Key), Ct).AsTask());

        foreach (var (key, queue) in places.Where(static place => place.Value.BrokerName != "broker-c"))
            Assert.Equal(queue, (await producer.SendAsync(Message(key), Ct)).Queue);
        Assert.All(waiting.Values, static sending => Assert.False(sending.IsCompleted));

        await cluster["broker-c"].StartAgainAsync();
        cluster["broker-c"].BrokerId = 0;
        cluster.Hidden.Clear();
        foreach (var (key, sending) in waiting) Assert.Equal(places[key], (await sending.SoonAsync()).Queue);
    }

    [Fact]
    public async Task Keys_of_a_broker_that_takes_no_writes_any_more_go_to_the_others_at_once()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 4, "broker-a", "broker-b");
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { RouteInterval = TimeSpan.FromMilliseconds(50) }, Ct);
        await producer.SendAsync(Message("first"), Ct);

        cluster.Telling = static (_, _, route) => route! with
        {
            QueueDatas = [.. route.QueueDatas.Select(
                static data => data.BrokerName == "broker-b" ? data with { Perm = PermName.Read } : data)],
        };
        await Eventually.TrueAsync(
            "a route with four queues", async () => (await producer.GetQueuesAsync(ScriptedCluster.Topic, Ct)).Count == 4);

        for (var i = 0; i < 16; i++) Assert.Equal("broker-a", (await producer.SendAsync(Message($"key-{i}"), Ct)).Queue.BrokerName);
    }
}
