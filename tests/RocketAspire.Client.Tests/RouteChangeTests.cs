using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Client.Routing;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>What a producer makes of routes that are about to change, long before it would ask for them again by itself.</summary>
public sealed class RouteChangeTests : OnStubCluster
{
    private static RocketMQProducerOptions Options(string nameServer) =>
        new()
        {
            NameServers = nameServer,
            Group = "g",
            RouteInterval = TimeSpan.FromMinutes(10),
        };

    private static (int, Func<RemotingCommand, RemotingCommand?>) Stores(int code, Action stored) => (RequestCode.SendMessageV2, request =>
    {
        stored();
        return request.Stored(code);
    }
    );

    private static (int, Func<RemotingCommand, RemotingCommand?>) Routes(Func<Dictionary<string, Dictionary<long, string>>> brokers) =>
        (RequestCode.GetRouteinfoByTopic, request =>
        {
            var route = StubAnswers.Route(queues: 4, brokers().Select(static broker => (broker.Key, broker.Value)));
            return request.CreateResponse(0, body: route.Encode(quoteKeys: false));
        }
    );

    [Fact]
    public async Task The_masters_of_a_route_are_known_as_soon_as_its_queues_are()
    {
        // Many brokers take long to merge.
        var brokers = Enumerable.Range(0, 2000).ToDictionary(static i => $"b{i}", static _ => new Dictionary<long, string> { [0] = "a:1" });
        var nameServer = await Cluster.ServeAsync(Routes(() => brokers));
        await using var connection = new RocketMQConnection(new() { NameServers = [nameServer], RequestTimeout = Eventually.Limit });
        for (var i = 0; i < 3; i++)
        {
            await using var routes = new TopicRoutes(connection, NullLogger.Instance);
            var asking = routes.GetAsync("T", Ct).AsTask();
            while (!routes.IsKnown("T") && !asking.IsCompleted) Thread.Yield();
            var master = routes.MasterOf("b0");

            await asking;
            Assert.Equal("a:1", master);
        }
    }

    [Fact]
    public async Task A_route_without_a_master_is_asked_for_again_by_the_send_itself()
    {
        var broker = await Cluster.ServeAsync(Stores(0, static () => { }));
        var asked = 0;
        var nameServer = await Cluster.ServeAsync(
            Routes(() => new() { ["broker-a"] = new() { [Interlocked.Increment(ref asked) > 1 ? 0 : 1] = broker } })
        );
        await using var producer = await RocketMQProducer.StartAsync(Options(nameServer), Ct);

        var result = await producer.SendAsync(new RocketMQMessage("T", new byte[1]), Ct);

        Assert.True(result.IsAcknowledged);
    }

    [Fact]
    public async Task A_group_that_stays_without_a_master_is_told_and_the_next_send_looks_anew()
    {
        var broker = await Cluster.ServeAsync(Stores(0, static () => { }));
        var elected = false;
        var nameServer = await Cluster.ServeAsync(
            Routes(() => new() { ["broker-a"] = new() { [Volatile.Read(ref elected) ? 0 : 1] = broker } })
        );
        await using var producer = await RocketMQProducer.StartAsync(Options(nameServer), Ct);

        var e = await Assert.ThrowsAsync<RocketMQSendException>(() =>
            producer.SendAsync(new RocketMQMessage("T", new byte[1]), Ct).AsTask()
        );
        Assert.Contains("its broker groups have no master", e.Message);
        Volatile.Write(ref elected, true);

        Assert.True((await producer.SendAsync(new RocketMQMessage("T", new byte[1]), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task A_broker_that_lost_its_slave_is_passed_over_while_another_has_one()
    {
        var (alone, whole) = (0, 0);
        var a = await Cluster.ServeAsync(Stores(ResponseCode.SlaveNotAvailable, () => alone++));
        var b = await Cluster.ServeAsync(Stores(0, () => whole++));
        var asked = 0;
        // The second broker comes back behind the first route.
        var nameServer = await Cluster.ServeAsync(Routes(() => Interlocked.Increment(ref asked) == 1
            ? new() { ["broker-a"] = new() { [0] = a } }
            : new() { ["broker-a"] = new() { [0] = a }, ["broker-b"] = new() { [0] = b } }));
        await using var producer = await RocketMQProducer.StartAsync(Options(nameServer) with { ThrowIfUnacknowledged = false }, Ct);

        // A heartbeat that it answers, as the one to a new route's brokers, gives it another chance.
        await TestSupport.Eventually.TrueAsync("twenty sends to the second broker in a row", async () =>
        {
            for (var i = 0; i < 20; i++)
            {
                if (!(await producer.SendAsync(new RocketMQMessage("T", new byte[1]), Ct)).IsAcknowledged) return false;
            }

            return true;
        });
        Assert.True(alone > 0);
        Assert.True(whole >= 20);
    }
}
