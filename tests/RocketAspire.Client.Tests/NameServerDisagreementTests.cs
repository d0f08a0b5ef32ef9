using RocketAspire.Client.Tests.Scripted;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A name server that was started a moment ago knows a part of the brokers, or none. The others know better.</summary>
public sealed class NameServerDisagreementTests
{
    private static RocketMQMessage Message => new(ScriptedCluster.Topic, new byte[1]);

    private static TopicRouteData? Only(string broker, TopicRouteData? route) => route is null ? null : route with
    {
        QueueDatas = [.. route.QueueDatas.Where(data => data.BrokerName == broker)],
        BrokerDatas = [.. route.BrokerDatas.Where(data => data.BrokerName == broker)],
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_known_route_stays_whole_when_one_name_server_has_lost_some_or_all_of_it(bool some)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 3, queues: 4, "broker-a", "broker-b");
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { RouteInterval = TimeSpan.FromMilliseconds(20) }, Ct);
        await producer.SendAsync(Message, Ct);
        Assert.Equal(8, (await producer.GetQueuesAsync(ScriptedCluster.Topic, Ct)).Count);
        var fewest = 8;
        producer.Client.Routes.Changed += _ => fewest = Math.Min(fewest, producer.Client.Routes.Brokers.Count * 4);

        // Each one is wrong in turn, so that the client meets it whichever it asks first.
        for (var wrong = 0; wrong < 3; wrong++)
        {
            var number = wrong;
            cluster.Telling = (nameServer, _, route) => nameServer != number ? route : some ? Only("broker-a", route) : null;
            var asked = cluster.Asked.Count;
            await Eventually.TrueAsync("some rounds", () => cluster.Asked.Count > asked + 10);
        }

        Assert.Equal(8, fewest);
        Assert.Equal(8, (await producer.GetQueuesAsync(ScriptedCluster.Topic, Ct)).Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_first_route_is_whole_when_one_name_server_knows_some_or_none_of_it(bool some)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 2, queues: 4, "broker-a", "broker-b");
        cluster.Telling = (nameServer, _, route) => nameServer == 1 ? route : some ? Only("broker-a", route) : null;
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        await producer.SendAsync(Message, Ct);

        Assert.Equal(8, (await producer.GetQueuesAsync(ScriptedCluster.Topic, Ct)).Count);
    }

    [Fact]
    public async Task A_broker_that_no_name_server_knows_any_more_is_gone()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 3, queues: 4, "broker-a", "broker-b");
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { RouteInterval = TimeSpan.FromMilliseconds(20) }, Ct);
        await producer.SendAsync(Message, Ct);

        cluster.Hidden["broker-b"] = true;

        await Eventually.TrueAsync("four queues", async () => (await producer.GetQueuesAsync(ScriptedCluster.Topic, Ct)).Count == 4);
    }

    [Fact]
    public async Task A_first_send_waits_for_name_servers_that_start_as_it_waits_for_brokers()
    {
        var port = FreePorts.Next();
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 4, "broker-a");
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { NameServers = $"127.0.0.1:{port}", SendTimeout = TimeSpan.FromMinutes(1) }, Ct);

        var sending = producer.SendAsync(Message, Ct).AsTask();
        await cluster.StartNameServerAsync(port);

        Assert.True((await sending.SoonAsync()).IsAcknowledged);
    }

    [Fact]
    public async Task A_first_send_that_may_not_be_repeated_fails_at_once_without_a_name_server()
    {
        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = $"127.0.0.1:{FreePorts.Next()}", Group = "g", MaxRetries = 0, SendTimeout = Eventually.Limit * 10 }, Ct);

        var sending = producer.SendAsync(Message, Ct).AsTask();

        await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() => sending.SoonAsync());
    }
}
