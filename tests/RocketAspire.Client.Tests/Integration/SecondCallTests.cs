using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Contract;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>A second registration merges with the first, or fails the start and names both.</summary>
public sealed class SecondCallTests
{
    private const string First = "AddRocketMQConsumer<Handler<Paid>, Paid>(\"rocketmq\") for Orders:paid";

    [Fact]
    public async Task Producers_of_one_cluster_merge_and_keep_the_checker_and_all_interceptors()
    {
        await using var shop = await Shop.OpenAsync();
        var app = await shop.StartAsync(builder =>
        {
            builder.Configuration["ConnectionStrings:log"] = $"NameServers={shop.Cluster.NameServers};Topic=Refunds";
            builder.AddRocketMQProducer("rocketmq", null, static (_, options) => options with
            {
                TransactionChecker = static (half, _) =>
                    new(half.Read<Paid>().OrderNumber == 7 ? TransactionState.Commit : TransactionState.Unknown),
                Interceptors = [new Stamp("first")],
            });
            builder.AddRocketMQProducer(
                "log", static one => one.Group = "api", static (_, options) => options with { Interceptors = [new Stamp("second")] });
            builder.AddRocketMQAdmin("rocketmq");
            builder.AddRocketMQAdmin("log");
        });
        var producer = Assert.Single(app.Services.GetServices<RocketMQProducer>());
        await producer.SendInTransactionAsync(producer.CreateMessage(new Paid(7)), static (_, _) => new(TransactionState.Unknown), Ct);
        var stored = (await shop.Cluster.ReadAsync("Orders", 1))[0];
        Assert.Equal(("api", "yes", "yes"), (producer.Group, stored.Property("first"), stored.Property("second")));
        Assert.NotNull(await Assert.Single(app.Services.GetServices<RocketMQAdmin>()).GetRouteAsync("Orders", Ct));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_test_can_redirect_a_producer_under_its_name_or_remove_it_and_add_another(bool removes)
    {
        await using var app = new TestApplication("127.0.0.1:1");
        app.Builder.AddRocketMQProducer("rocketmq");
        if (removes) app.Builder.Services.RemoveAll<RocketMQProducer>();
        app.Builder.AddRocketMQProducer(removes ? "test" : "rocketmq", static one => one.ConnectionString = "127.0.0.1:2");
        await app.StartAsync();
        Assert.Equal(["127.0.0.1:2"], app.Producer.Client.Connection.NameServers);
        if (!removes) Assert.Contains("127.0.0.1:2", await app.BecomesAsync(HealthStatus.Unhealthy));
    }

    [Fact]
    public async Task A_module_that_is_added_twice_does_not_contradict_itself()
    {
        await using var app = new TestApplication("127.0.0.1:1");
        for (var i = 0; i < 2; i++)
        {
            app.Builder.AddRocketMQProducer("rocketmq", null, static (services, options) =>
                options with { TransactionChecker = (_, _) => new(services.GetRequiredService<Func<TransactionState>>()()) });
        }

        await app.StartAsync();
        Assert.Single(app.Services.GetServices<RocketMQProducer>());
    }

    [Fact]
    public async Task Calls_for_two_clusters_are_refused()
    {
        await RefusedAsync(
            static b => b.AddRocketMQProducer("rocketmq"), static b => b.AddRocketMQProducer("other"),
            "AddRocketMQProducer(\"rocketmq\") and AddRocketMQProducer(\"other\")", "different clusters", "AddKeyedRocketMQProducer");
        await RefusedAsync(
            static b => b.AddRocketMQAdmin("rocketmq"), static b => b.AddRocketMQAdmin("other"),
            "AddRocketMQAdmin(\"rocketmq\") and AddRocketMQAdmin(\"other\")", "AddKeyedRocketMQAdmin");
        await RefusedAsync(
            static b => b.AddRocketMQReceiver("rocketmq"), static b => b.AddRocketMQReceiver("other"),
            "AddRocketMQReceiver(\"rocketmq\")", "AddRocketMQReceiver(\"other\")", "AddKeyedRocketMQReceiver");
        await RefusedAsync(
            static b => b.Services.AddCap(static cap => cap.UseRocketMQ("rocketmq").RegisterExtension(new MemoryStorage())),
            static b => b.Services.AddCap(static cap => cap.UseRocketMQ("other")),
            "UseRocketMQ(\"rocketmq\") and UseRocketMQ(\"other\")", "keep one call");
    }

    [Fact]
    public async Task Producers_with_two_accounts_or_two_checkers_are_refused()
    {
        var message = await RefusedAsync(
            static b => b.AddKeyedRocketMQProducer("rocketmq", static one => (one.AccessKey, one.SecretKey) = ("shop", "hidden-1")),
            static b => b.AddKeyedRocketMQProducer("rocketmq", static one => (one.AccessKey, one.SecretKey) = ("shop", "hidden-2")),
            "they set SecretKey differently");
        Assert.DoesNotContain("hidden", message);
        await RefusedAsync(AddCommitting, static b => b.AddRocketMQProducer("rocketmq", null, RollBack), "TransactionChecker differently");
        await RefusedAsync(AddCommitting, static b => b.AddKeyedRocketMQProducer("rocketmq", null, RollBack), "a Group of its own");

        static void AddCommitting(HostApplicationBuilder builder) => builder.AddRocketMQProducer(
            "rocketmq", null, static (_, options) => options with { TransactionChecker = static (_, _) => new(TransactionState.Commit) });

        static RocketMQProducerOptions RollBack(IServiceProvider services, RocketMQProducerOptions options) =>
            options with { TransactionChecker = static (_, _) => new(TransactionState.Rollback) };
    }

    [Fact]
    public async Task Handlers_that_contradict_each_other_are_refused()
    {
        await SecondAsync(static one => one.Orderly = false, "they set Orderly differently (True and False)");
        await SecondAsync(static one => one.Concurrency = 20, "they set Concurrency differently (2 and 20)");
        await SecondAsync(null, "they set Concurrency differently (2 and 5)", static (_, options) => options with { Concurrency = 5 });
        await SecondAsync(static one => one.Broadcasting = true, "only one is Broadcasting");
        await SecondAsync(static one => one.Subscriptions.Add(new() { Topic = "Orders" }), "they select the same messages");
        await SecondAsync(static one => one.Subscriptions.Add(new() { Topic = "Orders", Expression = "a||paid" }), "the same messages");
        await SecondAsync(static one => one.Subscriptions.Add(new() { Topic = "%DLQ%shop" }), "retries from %DLQ%shop");
        await SecondAsync(
            static one => one.Subscriptions.Add(new() { Topic = "Orders", Expression = "a > 1", ExpressionType = "SQL92" }), "SQL filter");
        await RefusedAsync(AddFirst, static b => b.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "shop"), "would break the order");
        await RefusedAsync(
            AddFirst,
            static b => b.AddRocketMQConsumer<Handler<Paid>, Paid>(
                "rocketmq", "shop", static one => one.Use(static (context, next, token) => next(context, token))),
            "would miss the middleware");

        static Task SecondAsync(
            Action<RocketMQConsumerSettings>? settings, string problem,
            Func<IServiceProvider, RocketMQConsumerOptions, RocketMQConsumerOptions>? options = null) => RefusedAsync(
            AddFirst, b => b.AddRocketMQConsumer<Handler<Refunded>, Refunded>("rocketmq", "shop", settings, options),
            First, "AddRocketMQConsumer<Handler<Refunded>, Refunded>(\"rocketmq\")", problem, "of its own");
    }

    [Fact]
    public Task A_receiver_with_other_subscriptions_than_the_handlers_of_its_group_is_refused() => RefusedAsync(
        AddFirst,
        static b => b.AddRocketMQReceiver("rocketmq", static one => one.Group = "shop", static (_, options) =>
            options with { Subscriptions = ["Refunds"] }),
        First, "AddRocketMQReceiver(\"rocketmq\")", "their subscriptions differ");

    [Fact]
    public async Task An_unordered_receiver_is_refused_only_beside_members_that_read_its_topic_in_order()
    {
        await RefusedAsync(
            static b => b.AddRocketMQConsumer<Handler<Refunded>, Refunded>("rocketmq", "shop", one => one.Orderly = one.Pop = true),
            static b => AddReceiver(b, "other", "Refunds", isOrdered: false), "only one is Orderly");
        await RefusedAsync(
            static b => AddReceiver(b, "rocketmq", "Refunds", isOrdered: true),
            static b => AddReceiver(b, "other", "Refunds", isOrdered: false), "only one is Orderly");

        await using var app = new TestApplication("127.0.0.1:1");
        AddReceiver(app.Builder, "rocketmq", "Refunds", isOrdered: true);
        AddReceiver(app.Builder, "other", "Orders", isOrdered: false);
        await app.StartAsync();

        static void AddReceiver(HostApplicationBuilder builder, string name, string topic, bool isOrdered) =>
            builder.AddKeyedRocketMQReceiver(name, one =>
            {
                (one.ConnectionString, one.Group, one.Orderly) = ("127.0.0.1:1", "shop", isOrdered);
                one.Subscriptions.Add(new() { Topic = topic });
            });
    }

    [Fact]
    public Task A_type_that_its_declared_group_lacks_is_refused() => RefusedAsync(
        static b => b.Configuration["ConnectionStrings:shop"] = "NameServers=127.0.0.1:1;Group=shop;Subscriptions=Orders:paid",
        static b => b.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>("shop"),
        "handles Orders:cancelled", "is configured with Orders:paid", "WithSubscription");

    private static void AddFirst(HostApplicationBuilder builder) =>
        builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "shop", static one => (one.Orderly, one.Concurrency) = (true, 2));

    private static async Task<string> RefusedAsync(
        Action<HostApplicationBuilder> first, Action<HostApplicationBuilder> second, params string[] parts)
    {
        await using var app = new TestApplication("127.0.0.1:1");
        app.Builder.Configuration["ConnectionStrings:other"] = "127.0.0.1:2";
        first(app.Builder);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
        {
            second(app.Builder);
            return app.StartAsync();
        });
        Assert.All(parts, part => Assert.True(error.Message.Contains(part), $"'{part}' is missing in: {error.Message}"));
        return error.Message;
    }

    private sealed class Stamp(string name) : ISendInterceptor
    {
        public void BeforeSend(SendContext send) => send.SetProperty(name, "yes");
    }
}
