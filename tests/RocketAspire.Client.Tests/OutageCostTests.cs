using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>The route requests of a client with many topics while a broker is away.</summary>
public sealed class OutageCostTests
{
    private const int Topics = 200;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_few_topics_are_queried_for_all_while_a_broker_is_away_and_all_notice_its_return(bool isTheOnlyOne)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, isTheOnlyOne ? ["a"] : ["a", "b"]);
        await using var client = new RocketMQClient(new() { NameServers = [cluster.NameServers], RouteMaxAge = TimeSpan.FromHours(1) });
        // Scripted brokers have all retry topics.
        var topics = Enumerable.Range(0, Topics).Select(static i => $"%RETRY%t{i}").ToList();
        foreach (var topic in topics) await client.Routes.GetAsync(topic, Ct);

        cluster.Hidden["a"] = true;
        client.Routes.RefreshSoon();
        await Eventually.TrueAsync("the broker's absence", () => topics.TrueForAll(Misses));
        cluster.Asked.Clear();
        await TestClock.DelayAsync(TimeSpan.FromSeconds(3));
        await Eventually.TrueAsync("several rounds", () => cluster.Asked.Count >= 12);
        Assert.InRange(cluster.Asked.Count, 12, Topics - 1);

        cluster.Hidden.Clear();
        await Eventually.TrueAsync("the broker's return", () => !topics.Exists(Misses));

        bool Misses(string topic) => client.Routes.IsGone(topic) || client.Routes.MissingFrom(topic).Any();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_failed_reads_of_many_topics_share_their_route_requests(bool pops)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "a");
        var (broker, isAway) = (cluster["a"], false);
        var read = pops ? RequestCode.PopMessage : RequestCode.PullMessage;
        cluster.Telling = (_, topic, route) => topic.StartsWith('t') ? cluster.Route(ScriptedCluster.Topic) : route;
        broker.Script = (_, request, work) => request.Code == read && Volatile.Read(ref isAway)
            ? new(request.CreateResponse(ResponseCode.ServiceNotAvailable))
            : work();
        var options = cluster.Consumer() with { Subscriptions = [.. Enumerable.Range(0, Topics).Select(static i => $"t{i}")], Pop = pops };
        await using var consumer = await RocketMQConsumer.StartAsync(
            options with { PersistInterval = TimeSpan.FromHours(1) }, new Received().HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        broker.Requests.Clear();
        cluster.Asked.Clear();

        Volatile.Write(ref isAway, true);

        await Eventually.TrueAsync("five failures for each topic", () => broker.Count(read) > 5 * Topics);
        // A regular round may add one request for each topic.
        Assert.InRange(cluster.Asked.Count, 1, 3 * Topics);
    }

    [Theory]
    [InlineData(ResponseCode.NoPermission)]
    [InlineData(ResponseCode.TopicNotExist)]
    public async Task A_refused_pop_queries_the_route_of_its_own_topic(int refusal)
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "a");
        var isRefused = false;
        cluster.Telling = (_, topic, route) => topic.StartsWith('t') ? cluster.Route(ScriptedCluster.Topic) : route;
        cluster["a"].Script = (_, request, work) =>
            request.Code == RequestCode.PopMessage && request.ExtFields["topic"] == "t0" && Volatile.Read(ref isRefused)
                ? new(request.CreateResponse(refusal))
                : work();
        var options = cluster.Consumer() with { Subscriptions = [.. Enumerable.Range(0, Topics).Select(static i => $"t{i}")], Pop = true };
        await using var consumer = await RocketMQConsumer.StartAsync(
            options with { RouteInterval = TimeSpan.FromHours(1) }, new Received().HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        cluster.Asked.Clear();

        Volatile.Write(ref isRefused, true);

        // Samples would reach the topic once at most.
        await Eventually.TrueAsync("two queries of the topic", () => cluster.Asked.Count(static asked => asked.Topic == "t0") >= 2);
    }
}
