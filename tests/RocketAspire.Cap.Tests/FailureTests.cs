using DotNetCore.CAP.Internal;
using DotNetCore.CAP.Messages;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

public sealed class FailureTests
{
    [Fact]
    public async Task An_event_that_the_storage_refuses_comes_again()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null, orders);
        shop.Storage.IsBroken = true;
        await shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);
        // After 16 retries, messages usually become dead letters.
        for (var times = 1; times <= 20; times++) await AdvanceUntilAsync($"attempt {times}", () => shop.Storage.Refused >= times);
        Assert.Empty(orders.Seen);
        shop.Storage.IsBroken = false;
        await AdvanceUntilAsync("the event", () => !orders.Seen.IsEmpty);

        // A single jump could come before the retry is stored, since the one before it may still count as waiting.
        Task AdvanceUntilAsync(string what, Func<bool> condition) => Eventually.TrueAsync(what, () =>
        {
            rocketmq.Advance(TimeSpan.FromHours(2));
            return condition();
        });
    }

    [Fact]
    public async Task A_subscriber_whose_request_times_out_gets_the_event_again()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var subscriber = new TimesOutOnce();
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null, subscriber);

        await shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);

        Assert.Equal(1, (await subscriber.Finished.Task.WaitAsync(Eventually.Limit, Ct)).Number);
    }

    [Fact]
    public async Task Sent_means_acknowledged()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(
            new() { SlavesPerMaster = 1, BrokerSettings = TestPlans.WithLongSlaveTimeout }, Ct);
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null);
        var message = new TransportMessage(
            new Dictionary<string, string?> { [Headers.MessageId] = "1", [Headers.MessageName] = "order.created" }, "{}"u8.ToArray());
        Assert.True((await shop.Transport.SendAsync(message)).Succeeded);

        await rocketmq.Brokers[1].StopAsync();
        var answer = await shop.Transport.SendAsync(message);
        Assert.False(answer.Succeeded);
        Assert.Contains("SlaveNotAvailable", answer.Exception!.Message, StringComparison.Ordinal);

        var published = shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);
        await Eventually.TrueAsync("failures", () => shop.Storage.Published.Contains(StatusName.Failed));
        await rocketmq.Brokers[1].StartAsync(Ct);
        await published;
        await Eventually.TrueAsync("the event to be sent", () => shop.Storage.Published.All(static one => one == StatusName.Succeeded));
    }

    [Fact]
    public async Task An_event_that_is_published_while_the_broker_is_down_arrives_later()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(
            rocketmq.ConnectionString,
            static cap => cap.UseRocketMQ("rocketmq", static options => options.ConfigureProducer = static producer =>
                producer with { SendTimeout = TimeSpan.FromMilliseconds(100) }),
            orders);
        await rocketmq.Broker.StopAsync();
        await shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);
        Assert.Equal([StatusName.Failed], shop.Storage.Published);

        await rocketmq.Broker.StartAsync(Ct);
        await Eventually.TrueAsync("the event", () => !orders.Seen.IsEmpty);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    [InlineData(false, true)]
    public async Task The_events_of_a_key_keep_their_order_when_an_application_stops_within_a_handler(bool obeysCancellation, bool orderly)
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null);
        for (var i = 0; i < 8; i++)
        {
            var headers = new Dictionary<string, string?> { [RocketMQCapHeaders.ShardingKey] = "customer-7" };
            await shop.Publisher.PublishAsync("order.created", new Order(i, ""), headers, Ct);
        }

        var busy = new BusyWithTheFourth(obeysCancellation);
        await using (await Application.StartAsync(
            rocketmq.ConnectionString,
            cap => cap.UseRocketMQ("rocketmq", options => options.ConfigureConsumer = consumer =>
                consumer with { Orderly = orderly, StopGrace = TimeSpan.FromMilliseconds(100) }),
            busy))
        {
            await busy.Started.Task.WaitAsync(Eventually.Limit, Ct);
        }

        var orders = new CreatedOrders();
        await using var next = await Application.StartAsync(rocketmq.ConnectionString, null, orders);
        await Eventually.TrueAsync("the last event", () => orders.Seen.Any(static one => one.Order!.Number == 7));
        Assert.Equal([3, 4, 5, 6, 7], orders.Seen.Select(static one => one.Order!.Number));
    }

    [Fact]
    public async Task Without_a_reachable_broker_a_subscriber_is_unhealthy_and_a_publisher_degraded()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var relay = cluster.StartRelay();
        relay.Refuse();
        await using var subscriber =
            await Application.StartAsync(relay.NameServers, cap => cap.UseRocketMQ(relay.NameServers), new CreatedOrders());
        await using var publisher = await Application.StartAsync(relay.NameServers, cap => cap.UseRocketMQ(relay.NameServers));

        await BecomeAsync(HealthStatus.Unhealthy, HealthStatus.Degraded);
        relay.Restore();
        await BecomeAsync(HealthStatus.Healthy, HealthStatus.Healthy);
        relay.Refuse(cluster.Address());
        await BecomeAsync(HealthStatus.Unhealthy, HealthStatus.Degraded);

        Task BecomeAsync(HealthStatus first, HealthStatus second) => Eventually.TrueAsync($"{first} and {second}", async () =>
            (await subscriber.Health.CheckHealthAsync(Ct)).Status == first
            && (await publisher.Health.CheckHealthAsync(Ct)).Status == second);
    }

    [Fact]
    public async Task Without_a_name_server_the_application_starts_and_says_which_address_does_not_answer()
    {
        var address = $"127.0.0.1:{FreePorts.Next()}";
        await using var shop = await Application.StartAsync(
            address,
            cap => cap.UseRocketMQ(address, static options => options.ConfigureProducer = static producer =>
                producer with { SendTimeout = TimeSpan.FromMilliseconds(100) }),
            new CreatedOrders());
        await Eventually.TrueAsync("a line about it", () =>
            shop.Log.Contains("fails at joining group cap_queue_shop_v1-order_created", StringComparison.Ordinal));
        Assert.Contains(address, shop.Log, StringComparison.Ordinal);

        await shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);
        Assert.Equal([StatusName.Failed], shop.Storage.Published);
    }
}
