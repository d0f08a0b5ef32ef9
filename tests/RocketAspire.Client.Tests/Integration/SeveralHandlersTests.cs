using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.Client.Tests.Contract;
using RocketAspire.Client.Tests.Popping;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

public sealed class SeveralHandlersTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Handlers_of_one_group_make_one_member_for_each_time_that_they_are_added(int times)
    {
        await using var shop = await Shop.OpenAsync();
        var app = await shop.StartAsync(builder =>
        {
            builder.Configuration["ConnectionStrings:alias"] = shop.Cluster.NameServers.Replace("127.0.0.1", "localhost");
            for (var i = 0; i < times; i++)
            {
                builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "shop", "Orders", "paid", static one => one.Concurrency = 3);
                builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>("alias", "shop", "Orders");
                builder.AddRocketMQConsumer<Handler<Refunded>, Refunded>("rocketmq", "shop");
            }
        });
        await shop.DeliverAsync(Shop.Events(1, 30));
        Assert.Equal(30, shop.Done.Distinct().Count());
        Assert.Equal(Enumerable.Repeat(3, times), (await RunningAsync(app, times)).Select(static member => member.Concurrency));
    }

    [Fact]
    public async Task Groups_of_one_name_on_two_clusters_stay_apart()
    {
        await using Shop other = await Shop.OpenAsync(), shop = await Shop.OpenAsync();
        await shop.StartAsync(builder =>
        {
            builder.Configuration["ConnectionStrings:other"] = other.Cluster.NameServers;
            builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "shop");
            builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>("other", "shop");
        });
        await shop.SendAsync(new Cancelled(1), new Paid(3));
        await other.SendAsync(new Paid(2), new Cancelled(4));
        await shop.DoneAsync(new Paid(3), new Cancelled(4));
        Assert.Equal(2, shop.Begun.Count);
    }

    [Fact]
    public async Task A_declared_tag_without_a_handler_is_logged_and_retried_and_reaches_no_other_handler()
    {
        await using var shop = await Shop.OpenAsync();
        var app = await shop.StartAsync(
            static builder =>
            {
                builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq");
                builder.AddRocketMQConsumer<Handler<Refunded>, Refunded>("rocketmq");
            },
            address: $"NameServers={shop.Cluster.NameServers};Group=shop;Subscriptions=\"Orders:paid||cancelled;Refunds:*\";MaxRetries=1");
        Assert.Contains("no handler for Orders:cancelled of its configured subscriptions", app.Logs.ToString());
        await shop.SendAsync(new Cancelled(1));
        await shop.DeliverAsync(new Paid(3), new Refunded(5));
        var dead = Assert.Single(await shop.DeadLettersAsync(1));
        Assert.Equal("the group has no handler for the topic Orders and the tag cancelled", dead.DeadLetterReason);
        Assert.Equal(2, app.Logs.ToString().Split('\n').Count(line => line.Contains($"no handler for message {dead.MessageId}")));
        Assert.Equal(2, shop.Begun.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_group_that_is_declared_without_tags_skips_other_types_but_no_message_from_before_the_binding(bool pops)
    {
        await using var shop = await Shop.OpenAsync();
        var declared = $"NameServers={shop.Cluster.NameServers};Group=shop;Subscriptions=Orders:*;Ordered=true;MaxRetries=0;Pop={pops}";
        var app = await shop.StartAsync(static builder => builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq"), address: declared);
        await shop.SendAsync(new Cancelled(1), new Cancelled(9), new Paid(3));
        await shop.Producer.SendAsync(shop.Producer.CreateMessage(new Paid(5)) with { Tag = null }, Ct);
        await shop.DoneAsync(new Paid(3), new Paid(5));
        Assert.Equal(pops ? 0 : 1, app.Logs.ToString().Split('\n').Count(static line => line.Contains("now reads")));
        Assert.Single(app.Logs.ToString().Split('\n'), static line => line.Contains("skips the messages of Orders with the tag cancelled"));
        await app.DisposeAsync();

        await shop.Producer.SendAsync(shop.Producer.CreateMessage(new Paid(7)) with { Tag = null }, Ct);
        await shop.StartAsync(
            static builder =>
            {
                builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq");
                builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>("rocketmq");
            },
            address: declared);
        Assert.Contains("the tag (none)", Assert.Single(await shop.DeadLettersAsync(1)).DeadLetterReason);
        Assert.Equal(2, shop.Begun.Count);
    }

    [Fact]
    public async Task A_member_logs_one_line_for_all_queues_of_a_topic()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        await using var app = new TestApplication(cluster.NameServers);
        app.AddConsumer("shop", await cluster.TopicAsync(8, "Orders"));
        await app.StartAsync();
        await (await RunningAsync(app, 1))[0].WaitUntilAssignedAsync(Ct);
        Assert.Equal(["Consumer shop now reads 8 queues of Orders"], app.Logs.ToString().Split('\n').Where(line => line.Contains("queue")));
    }

    [Fact]
    public async Task Broadcasting_handlers_of_one_group_each_get_the_messages_of_their_own_SQL_filter()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("enablePropertyFilter=true");
        await using var app = new TestApplication(cluster.NameServers);
        var topic = await cluster.TopicAsync(1);
        app.Builder.Configuration["Aspire:RocketMQ:Client:Broadcasting"] = "true";
        app.AddConsumer("shop", topic, "TAGS = 'a'");
        app.AddConsumer("shop", topic, "TAGS = 'b'");
        await app.StartAsync();
        await RunningAsync(app, 2);
        await cluster.SendAsync(topic, "a", "b");
        await Eventually.TrueAsync("two messages", () => app.Seen.Count >= 2);
        Assert.Equal(["a", "b"], app.Seen.Select(static message => message.Tag).Order());
    }

    [Fact]
    public async Task A_later_subscription_goes_to_the_only_handler_and_is_refused_among_several()
    {
        await using var shop = await Shop.OpenAsync();
        var app = await shop.StartAsync(static builder =>
        {
            builder.AddRocketMQConsumer<Handler<Refunded>, Refunded>("rocketmq", "one", "Orders");
            builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "several");
            builder.AddRocketMQConsumer<Handler<Cancelled>, Cancelled>("rocketmq", "several");
        });
        var members = (await RunningAsync(app, 2)).ToDictionary(static member => member.Group);
        await members["one"].SubscribeAsync("Refunds", Ct);
        await shop.DeliverAsync(new Refunded(1));
        await members["several"].SubscribeAsync(TopicSubscription.Tags("Orders", "paid"), Ct);
        await Assert.ThrowsAsync<InvalidOperationException>(async () => await members["several"].SubscribeAsync("Refunds", Ct));
    }

    [Fact]
    public async Task The_retry_of_a_dead_letter_returns_to_the_handler_of_the_dead_letters()
    {
        await using var shop = await Shop.OpenAsync();
        await shop.StartAsync(
            static builder => builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "shop", static one => one.MaxReconsumeTimes = 0),
            static (_, _) => throw new InvalidOperationException());
        await shop.SendAsync(new Paid(1));
        await shop.DeadLettersAsync(1);
        await shop.StartAsync(
            static builder => builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "repairs", "%DLQ%shop"),
            (_, _) => shop.Begun.Count == 2 ? throw new InvalidOperationException() : Task.CompletedTask);
        await shop.DoneAsync(new Paid(1));
        Assert.Equal(3, shop.Begun.Count);
    }

    [Fact]
    public async Task Each_handler_keeps_its_batch_size_and_interceptors()
    {
        await using var shop = await Shop.OpenAsync();
        var (paid, cancelled) = (new Calls(), new Calls());
        ShopEvent[] events = [.. Enumerable.Range(1, 6).SelectMany(static i => (ShopEvent[])[new Paid(2 * i), new Cancelled(2 * i)])];
        await shop.SendAsync(events);
        await shop.Cluster.ReadAsync("Orders", events.Length);
        await shop.StartAsync(builder =>
        {
            builder.AddRocketMQBatchConsumer<Handler<Paid>, Paid>(
                "rocketmq", "shop", configureOptions: (_, options) => options with { Interceptors = [paid], Concurrency = 1 });
            builder.AddRocketMQBatchConsumer<Handler<Cancelled>, Cancelled>(
                "rocketmq", "shop", configureOptions: (_, options) => options with { Interceptors = [cancelled], ConsumeBatchSize = 4 });
        });
        await shop.DoneAsync(events);
        Assert.Equal([6], paid);
        Assert.Equal([4, 2], cancelled);
    }

    [Fact]
    public async Task All_consumers_stop_together_and_begin_no_further_message()
    {
        await using var shop = await Shop.OpenAsync();
        var open = new TaskCompletionSource();
        await shop.SendAsync(new Paid(1), new Paid(3));
        var app = await shop.StartAsync(
            static builder =>
            {
                for (var i = 0; i < 3; i++)
                {
                    builder.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", $"group-{i}", configureOptions: static (_, options) =>
                        options with { Concurrency = 1, StopGrace = Eventually.LongestHold });
                }
            },
            (_, token) => open.Task.WaitAsync(token));
        var members = await RunningAsync(app, 3);
        await Eventually.TrueAsync("three handlers", () => shop.Begun.Count == 3);
        var stopping = app.DisposeAsync();
        await Eventually.TrueAsync("an end of fetching", () => members.All(static one => one.Queues.All(static queue => queue.IsPaused)));
        open.SetResult();
        await stopping;
        Assert.Equal((3, 3), (shop.Begun.Count, shop.Done.Count));
    }

    [Theory]
    [InlineData("a,b")]
    [InlineData("a，b")]
    [InlineData("a | b")]
    public async Task Tags_with_a_wrong_separator_are_refused(string tags)
    {
        await using var shop = await Shop.OpenAsync();
        var refusal = await Assert.ThrowsAnyAsync<Exception>(async () =>
            await shop.StartAsync(b => b.AddRocketMQConsumer<Handler<Paid>, Paid>("rocketmq", "g", "Orders", tags)));
        Assert.Contains($"take '{tags}' for a single tag of Orders", refusal.Message);
    }

    [Fact]
    public async Task The_tag_of_a_bound_type_may_have_a_comma()
    {
        await using var shop = await Shop.OpenAsync();
        await shop.StartAsync(static builder => builder.AddRocketMQConsumer<Handler<PaidLate>, PaidLate>("rocketmq", "g"));
        await shop.DeliverAsync(new PaidLate(1));
        Assert.Equal([new PaidLate(1)], shop.Done);
    }

    private static async Task<IReadOnlyList<RocketMQConsumer>> RunningAsync(TestApplication app, int count)
    {
        var consumers = app.Services.GetRequiredService<IRocketMQConsumers>();
        await Eventually.TrueAsync($"{count} members", () => consumers.Running.Count >= count);
        return consumers.Running;
    }

    private sealed class Calls : ConcurrentQueue<int>, IDeliveryInterceptor
    {
        public void BeforeDelivery(DeliveryContext delivery) => Enqueue(delivery.Messages.Count);
    }
}
