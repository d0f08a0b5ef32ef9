using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class NameServerRotationTests : OnStubCluster
{
    [Fact]
    public async Task A_name_server_that_is_gone_is_passed_over_and_not_asked_first_again()
    {
        var asked = 0;
        var dead = StubCluster.UnusedAddress();
        var alive = await Cluster.ServeRouteAsync("T", () => asked++);
        var admin = new RocketMQAdmin(Cluster.Connect(dead, alive));

        Assert.NotNull(await admin.GetRouteAsync("T", Ct));
        Assert.NotNull(await admin.GetRouteAsync("T", Ct));

        Assert.Equal(2, asked);
    }

    [Fact]
    public async Task With_no_name_server_left_each_ones_reason_is_told()
    {
        var first = StubCluster.UnusedAddress();
        var second = StubCluster.UnusedAddress();
        var admin = new RocketMQAdmin(Cluster.Connect(first, second));

        var e = await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() => admin.GetClusterInfoAsync(Ct));

        Assert.Equal([first, second], e.Attempts.Select(static attempt => attempt.Address));
        Assert.StartsWith($"no name server answers: can't connect to {first}: ", e.Message);
        Assert.Contains($"; can't connect to {second}: ", e.Message);
    }

    [Fact]
    public async Task A_broker_among_the_name_servers_is_passed_over_and_told_of_when_it_is_alone()
    {
        var broker = await Cluster.ServeAsync();
        var alive = await Cluster.ServeRouteAsync("T");

        Assert.NotNull(await new RocketMQAdmin(Cluster.Connect(broker, alive)).GetRouteAsync("T", Ct));
        var e = await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() =>
            new RocketMQAdmin(Cluster.Connect(broker)).GetRouteAsync("T", Ct)
        );

        Assert.Contains(broker, e.Message);
        Assert.Contains("not a name server, but perhaps a broker", e.Message);
    }

    [Fact]
    public async Task A_name_server_that_never_answers_is_passed_over_after_the_timeout()
    {
        var (clock, asked) = (new ManualTimeProvider(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        var silent = await Cluster.ServeAsync((RequestCode.GetRouteinfoByTopic, Ignore));
        var alive = await Cluster.ServeRouteAsync("T");
        var timeout = TimeSpan.FromMilliseconds(500);
        var options = new RocketMQClientOptions { NameServers = [silent, alive], RequestTimeout = timeout, Time = clock };
        var route = Cluster.Connect(options).AskAnyNameServerAsync(static () => RouteCache.RouteRequest("T"), Ct).AsTask();
        await asked.Task.SoonAsync();

        clock.Advance(timeout);

        Assert.NotNull(RouteCache.ReadRoute((await route.SoonAsync()).Answer, alive));

        RemotingCommand? Ignore(RemotingCommand request)
        {
            asked.TrySetResult();
            return null;
        }
    }

    [Fact]
    public async Task Routes_are_kept_until_they_are_old_and_shared_by_those_who_ask_together()
    {
        var clock = new ManualTimeProvider();
        var asked = 0;
        var nameServer = await Cluster.ServeRouteAsync("T", () => Interlocked.Increment(ref asked));
        var routes = new RouteCache(Cluster.Connect(new RocketMQClientOptions { NameServers = [nameServer], Time = clock }));

        await routes.GetAsync("T", Ct);
        await routes.GetAsync("T", Ct);
        Assert.Equal(1, asked);
        clock.Advance(TimeSpan.FromSeconds(30));
        await routes.GetAsync("T", Ct);
        Assert.Equal(2, asked);
    }

    [Fact]
    public async Task Names_of_unknown_topics_are_not_kept()
    {
        var routes = new RouteCache(Cluster.Connect(new RocketMQClientOptions { NameServers = [await Cluster.ServeRouteAsync("T")] }));
        await routes.GetAsync("T", Ct);
        for (var i = 0; i < 10; i++) Assert.Null(await routes.GetAsync($"Unknown{i}", Ct));
        Assert.Equal(1, routes.Count);
    }

    [Fact]
    public async Task A_known_route_goes_on_serving_while_no_name_server_answers()
    {
        var clock = new ManualTimeProvider();
        var stub = new StubCluster();
        var nameServer = await stub.ServeRouteAsync("T");
        var routes = new RouteCache(Cluster.Connect(new RocketMQClientOptions { NameServers = [nameServer], Time = clock }));
        var before = await routes.GetAsync("T", Ct);

        await stub.DisposeAsync();
        clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Same(before, await routes.GetAsync("T", Ct));
        await Assert.ThrowsAsync<RocketMQNameServersUnavailableException>(() => routes.GetAsync("Other", Ct).AsTask());
    }

    [Fact]
    public async Task One_certain_name_server_can_be_asked()
    {
        var info = new ClusterInfo();
        info.ClusterAddrTable["c"] = new(["broker-a"]);
        var first = await Cluster.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, static request => request.CreateResponse(0, body: new ClusterInfo().Encode(true)))
        );
        var second = await Cluster.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, request => request.CreateResponse(0, body: info.Encode(false)))
        );
        var gone = StubCluster.UnusedAddress();
        var admin = new RocketMQAdmin(Cluster.Connect(first, second, gone));

        Assert.Empty((await admin.GetClusterInfoAsync(first, Ct)).ClusterAddrTable);
        Assert.Equal(["broker-a"], (await admin.GetClusterInfoAsync(second, Ct)).ClusterAddrTable["c"]);
        await Assert.ThrowsAsync<RemotingConnectException>(() => admin.GetClusterInfoAsync(gone, Ct));
    }

    [Fact]
    public async Task An_answer_that_cannot_be_read_is_told_with_its_address()
    {
        var address = await Cluster.ServeAsync(
            (RequestCode.GetBrokerClusterInfo, static request => request.CreateResponse(0, body: "<html>"u8.ToArray())),
            (RequestCode.GetRouteinfoByTopic, static request => request.CreateResponse(1, "out of order")));
        var admin = new RocketMQAdmin(Cluster.Connect(address));

        var unreadable = await Assert.ThrowsAsync<RocketMQResponseException>(() => admin.GetClusterInfoAsync(address, Ct));
        var refused = await Assert.ThrowsAsync<RocketMQResponseException>(() => admin.GetRouteAsync(address, "T", Ct));

        Assert.StartsWith($"{address} answered request 106 with code 0: the response's body can't be read: not JSON", unreadable.Message);
        Assert.Equal($"{address} answered request 105 with code 1: out of order", refused.Message);
    }
}
