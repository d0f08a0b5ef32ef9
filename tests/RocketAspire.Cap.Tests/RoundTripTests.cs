using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Testing;
using RocketAspire.TestSupport;

namespace RocketAspire.Cap.Tests;

/// <summary>Events that go through CAP, RocketMQ and CAP again, and those of services without CAP.</summary>
public sealed class RoundTripTests
{
    [Fact]
    public async Task An_event_arrives_with_its_name_its_headers_and_an_empty_body()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null, orders);

        await shop.Publisher.PublishAsync(
            "order.created", new Order(1, "灯"), Headers(("tenant", "ada"), ("note", null), ("empty", "")), Ct);
        await shop.Publisher.PublishAsync<Order>("order.created", null, cancellationToken: Ct);
        await Eventually.TrueAsync("both events", () => orders.Seen.Count == 2);

        var first = orders.Seen.Single(static one => one.Order is not null);
        Assert.Equal(new Order(1, "灯"), first.Order);
        Assert.Equal(("order.created", "cap.queue.shop.v1"), (first.Name, first.Group));
        Assert.Equal(("ada", null, ""), (first.Headers["tenant"], first.Headers["note"], first.Headers["empty"]));
        Assert.Null(orders.Seen.Single(static one => one.Order is null).Headers["cap-callback-name"]);

        var stored = await rocketmq.GetMessagesAsync("order_created", Ct);
        var message = stored.Single(static one => one.Property("tenant") == "ada");
        Assert.Equal(first.Headers["cap-msg-id"], Assert.Single(message.Keys));
        Assert.Equal(new Order(1, "灯"), message.Read<Order>());
    }

    [Fact]
    public async Task The_account_of_a_connection_string_with_keys_signs_and_stays_out_of_traces()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { Accounts = [new("the-shop", "shop-secret")] }, Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(
            $"NameServers=\"{rocketmq.ConnectionString}\";AccessKey=the-shop;SecretKey=shop-secret", null, orders);

        await shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);

        await Eventually.TrueAsync("the event", () => orders.Seen.Count == 1);
        Assert.Equal(rocketmq.ConnectionString, shop.Transport.BrokerAddress.Endpoint);
    }

    [Fact]
    public async Task A_service_without_CAP_publishes_to_a_subscriber_and_reads_properties_and_JSON()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(
            rocketmq.ConnectionString,
            static cap =>
            {
                cap.JsonSerializerOptions.PropertyNameCaseInsensitive = true;
                cap.UseRocketMQ("rocketmq", static options =>
                    options.CustomHeadersBuilder = static (message, _) => [new("tag", message.Tag)]);
            },
            orders);
        await using var other = await RocketMQProducer.StartAsync(new() { NameServers = rocketmq.ConnectionString, Group = "java" }, Ct);

        var sent = await other.SendAsync(
            RocketMQMessage.Of("order_created", new Order(7, "vase")) with
            {
                Tag = "paid",
                Properties = new Dictionary<string, string> { ["tenant"] = "bob" },
            },
            Ct);

        await Eventually.TrueAsync("the event", () => !orders.Seen.IsEmpty);
        var received = Assert.Single(orders.Seen);
        Assert.Equal(new Order(7, "vase"), received.Order);
        Assert.Equal((sent.MessageId, "order.created"), (received.Headers["cap-msg-id"], received.Name));
        Assert.Equal(("paid", "bob"), (received.Headers["tag"], received.Headers["tenant"]));
    }

    /// <summary>The account may not create topics, which the transport only logs.</summary>
    [Fact]
    public async Task An_account_uses_topics_of_its_namespace()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { Accounts = [new("shop-account", "shop-secret")] }, Ct);
        await rocketmq.CreateTopicAsync("test%order_created", cancellationToken: Ct);
        var (orders, paid) = (new CreatedOrders(), new PaidOrders());
        await using var shop = await Application.StartAsync(
            rocketmq.ConnectionString,
            static cap => cap.UseRocketMQ("rocketmq", static options =>
            {
                (options.AccessKey, options.SecretKey, options.Namespace) = ("shop-account", "shop-secret", "test");
            }),
            orders,
            paid);

        await shop.Publisher.PublishAsync("order.created", new Order(1, "lamp"), cancellationToken: Ct);
        await Eventually.TrueAsync("the event", () => !orders.Seen.IsEmpty);
        Assert.Single(await rocketmq.GetMessagesAsync("test%order_created", Ct));
        await Eventually.TrueAsync("a line", () => shop.Log.Contains("Topic test%order_paid was not created", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_topic_is_created_with_the_type_NORMAL_in_the_namespace_that_its_consumer_uses()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var shop = await Application.StartAsync(
            rocketmq.ConnectionString,
            static cap => cap.UseRocketMQ("rocketmq", static options => options.ConfigureConsumer = static consumer =>
                consumer with { Namespace = "test" }),
            new CreatedOrders());
        await rocketmq.WaitForConsumersAsync("test%cap_queue_shop_v1-order_created", 1, cancellationToken: Ct);
        Assert.NotNull(await rocketmq.Admin.GetRouteAsync("test%order_created", Ct));
        Assert.Null(await rocketmq.Admin.GetRouteAsync("order_created", Ct));
        var topic = (await rocketmq.Admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "test%order_created");
        Assert.Equal("NORMAL", Assert.Single(topic.Configs).Value.Attributes?.GetValueOrDefault(TopicAttributes.MessageType));
    }

    [Fact]
    public async Task An_orderly_consumer_keeps_the_order_of_a_key_with_concurrent_handlers_and_after_failures()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null);
        for (var i = 0; i < 60; i++)
        {
            await shop.Publisher.PublishAsync(
                "order.created", new Order(i, ""), Headers((RocketMQCapHeaders.ShardingKey, $"customer-{i % 6}")), Ct);
        }

        var orders = new ThreeAtATime(together: 2);
        await using var parcels = await Application.StartAsync(
            rocketmq.ConnectionString,
            static cap => cap.UseRocketMQ("rocketmq", static options => options.ConfigureConsumer = static consumer =>
                consumer with { Orderly = true, SuspendTime = TimeSpan.FromMilliseconds(10) }),
            orders);
        await Eventually.TrueAsync("some events", () => orders.Handled.Count > 10);
        parcels.Storage.IsBroken = true;
        await Eventually.TrueAsync("failures", () => parcels.Storage.Refused > 5);
        parcels.Storage.IsBroken = false;

        await Eventually.TrueAsync("all events", () => orders.Handled.Count == 60);
        foreach (var customer in orders.Handled.GroupBy(static number => number % 6)) Assert.Equal(customer.Order(), customer);
        Assert.InRange(orders.Most, 2, 3);
    }

    [Fact]
    public async Task Instances_with_different_subscriptions_lose_nothing()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var (before, after, paid) = (new CreatedOrders(), new CreatedOrders(), new PaidOrders());
        await using var old = await Application.StartAsync(rocketmq.ConnectionString, null, before);
        await using var next = await Application.StartAsync(rocketmq.ConnectionString, null, after, paid);

        for (var i = 0; i < 40; i++)
            await old.Publisher.PublishAsync(i % 2 == 0 ? "order.created" : "order.paid", new Order(i, ""), cancellationToken: Ct);

        await Eventually.TrueAsync("all events", () => before.Seen.Count + after.Seen.Count >= 20 && paid.Seen.Count >= 20);
        Assert.Equal(20, before.Seen.Concat(after.Seen).Select(static one => one.Order!.Number).Distinct().Count());
        Assert.Equal(20, paid.Seen.Select(static one => one.Order!.Number).Distinct().Count());
    }

    [Fact]
    public async Task Concurrency_limits_apply_to_all_topics_of_a_group()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        await using var shop = await Application.StartAsync(rocketmq.ConnectionString, null);
        for (var i = 0; i < 40; i++)
            await shop.Publisher.PublishAsync(i % 2 == 0 ? "order.created" : "order.paid", new Order(i, ""), cancellationToken: Ct);

        var (one, three) = (new OneAfterTheOther(), new ThreeAtATime(together: 3));
        await using var parcels = await Application.StartAsync(rocketmq.ConnectionString, null, one, three);
        await Eventually.TrueAsync("all events", () => one.Handled.Count == 40 && three.Handled.Count == 20);
        Assert.Equal((1, 3), (one.Most, three.Most));
    }

    [Fact]
    public async Task Each_consumer_thread_is_a_member_of_the_group_also_after_CAP_has_restarted_them()
    {
        const string Group = "cap_queue_shop_v1-order_created";
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: Ct);
        var orders = new CreatedOrders();
        await using var shop = await Application.StartAsync(
            rocketmq.ConnectionString,
            static cap =>
            {
                cap.ConsumerThreadCount = 3;
                cap.UseRocketMQ("rocketmq");
            },
            orders);
        await rocketmq.WaitForConsumersAsync(Group, 3, cancellationToken: Ct);
        for (var i = 0; i < 40; i++)
        {
            if (i == 20) await shop.Consumers.ReStartAsync(force: true);
            await shop.Publisher.PublishAsync("order.created", new Order(i, ""), cancellationToken: Ct);
        }

        await Eventually.TrueAsync("all events", () => orders.Seen.Select(static one => one.Order!.Number).Distinct().Count() == 40);
        await Eventually.TrueAsync(
            "three members", async () => (await rocketmq.Admin.Groups.GetConnectionsAsync(Group, Ct))?.Connections.Count == 3);
    }

    private static Dictionary<string, string?> Headers(params (string Name, string? Value)[] headers) => headers.ToDictionary();
}
