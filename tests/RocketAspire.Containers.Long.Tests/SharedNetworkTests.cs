using RocketAspire.Client;
using RocketAspire.Containers.Long.Tests.Publishing;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Containers.Long.Tests;

/// <summary>The layout for desktop engines, with accounts.</summary>
public sealed class SharedNetworkTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    [Fact]
    public async Task A_leader_fails_over_and_an_outage_holds_on_loopback_a_container_gets_the_proxy_and_a_missing_dashboard_fails_alone()
    {
        OurImage.Need();
        var image = (PublishedShop.ApacheImage ?? OurImage.Name).Split('/', 2)[1];
        // Nothing is pulled from this registry, which has the nodes' image and lacks the dashboard's.
        await using var builder = DistributedApplicationTestingBuilder.Create(
            "--network", "shared", "--port-offset", "auto", "--image-registry", "localhost", "--dashboard", "true");
        // Aspire would pull the image of its tunnel, which this layout doesn't use.
        builder.Configuration["ASPIRE_ENABLE_CONTAINER_TUNNEL"] = "false";
        var orders = builder.AddRocketMQ("rocketmq").RunAsContainer(image).WithTopology("dledger").WithNameServers(1).WithAuthentication()
            .AddTopic("orders", "Orders");
        var own = OurImage.Name.Split(':');
        var client = builder.AddContainer("client", own[0], own[1]).WithReference(orders).WaitFor(orders)
            .WithArgs("sh", "-c", """sh mqadmin topicRoute -t Orders -n "$ORDERS_NAMESERVERS" 2>&1; echo "$ORDERS_ACCESSKEY has asked" """);
        await using var app = await builder.BuildAsync(Ct);
        await app.StartAsync(Ct).WaitAsync(Limit, Ct);
        var rocketmq = app.GetRocketMQ("rocketmq");
        rocketmq.WaitTimeout = Limit;

        var leader = await rocketmq.GetLeaderAsync("broker-a", Ct);
        await leader.KillAsync(Ct);
        var next = await rocketmq.WaitForLeaderAsync("broker-a", leader, Ct);
        var connection = (await app.GetConnectionStringAsync("orders", Ct))!;
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = connection, Group = "shop" }, Ct);
        Assert.True((await producer.SendAsync(new RocketMQMessage("Orders", new byte[1]), Ct)).IsAcknowledged);
        await leader.StartAsync(Ct);
        await rocketmq.WaitUntilHealthyAsync(Ct);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => next.IsolateAsync(Ct));
        Assert.Contains("has no address of its own", refusal.Message, StringComparison.Ordinal);
        await AssertOutageHoldsAsync(app, rocketmq, producer);

        var ports = (await OurImage.RunAsync("ps", "--filter", "label=rocketaspire.slot", "--format", "{{.Ports}}")).Output;
        Assert.All(ports.Split([',', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries), static port =>
            Assert.StartsWith("127.0.0.1:", port, StringComparison.Ordinal));
        var lines = await app.LogsAsync(client.Resource, "service-client has asked", Limited(Limit));

        // The call has no account, so the refusal shows that it has reached the proxy, and that the proxy asks for one.
        Assert.Contains(lines, static line => line.Contains("username cannot be null", StringComparison.Ordinal));
        await Eventually.TrueAsync("the dashboard to fail", () =>
            app.ResourceNotifications.TryGetCurrentState("rocketmq-dashboard", out var e)
            && e.Snapshot.State?.Text == KnownResourceStates.FailedToStart);
        await AssertStopEndsTheProxyAsync(app);
    }

    /// <summary>The outage pauses the container of one follower, and kills that of the leader.</summary>
    private static async Task AssertOutageHoldsAsync(DistributedApplication app, RocketMQClusterHandle rocketmq, RocketMQProducer producer)
    {
        await using var outage = await rocketmq.StartOutageAsync(Ct);
        Assert.Single(rocketmq.Nodes, IsShownPaused);
        await Assert.ThrowsAnyAsync<RocketMQException>(() => producer.SendAsync(new RocketMQMessage("Orders", new byte[2]), Ct).AsTask());

        await outage.EndAsync(Ct);

        Assert.DoesNotContain(rocketmq.Nodes, IsShownPaused);
        Assert.True((await producer.SendAsync(new RocketMQMessage("Orders", new byte[3]), Ct)).IsAcknowledged);
        await rocketmq.WaitForMessagesAsync("Orders", [1, 3], static message => message.Body.Length, cancellationToken: Ct);

        bool IsShownPaused(RocketMQNodeHandle node) =>
            app.ResourceNotifications.TryGetCurrentState(node.Name, out var e) && e.Snapshot.State?.Text == "Paused";
    }

    /// <summary>A paused container outlives the program that ran it, as each container does on Windows.</summary>
    private static async Task AssertStopEndsTheProxyAsync(DistributedApplication app)
    {
        Assert.True(app.ResourceNotifications.TryGetCurrentState("rocketmq-proxy", out var proxy));
        var name = proxy.Resource.Annotations.OfType<ContainerNameAnnotation>().Last().Name;
        Assert.True((await OurImage.RunAsync("pause", name)).IsGood);
        Assert.True((await app.ResourceCommands.ExecuteCommandAsync(proxy.Resource, KnownResourceCommands.StopCommand, Ct)).Success);
        var state = await OurImage.RunAsync("inspect", "--format", "{{.State.Status}}", name);
        Assert.DoesNotMatch("running|paused", state.Output);
    }
}
