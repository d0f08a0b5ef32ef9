using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RocketAspire.AppHost.Tests;
using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>Declared topics and groups in a running cluster. <c>RocketMQ__Engine=distribution</c> runs it on Apache RocketMQ.</summary>
public sealed class DeclarationTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_declared_Lite_topic_reaches_its_declared_group_on_5_5_with_accounts()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
        {
            var chats = cluster.WithTopology("single").BehaveLike("5.5").WithAuthentication()
                .AddTopic("chats", "Chats").WithKind(TopicKind.Lite);
            var gateways = cluster.AddConsumerGroup("gateways").WithLiteTopics(chats);
            Assert.Throws<ArgumentException>(() => gateways.WithLiteTopics(chats));
        });
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        var cluster = await app.ConnectionStringAsync("rocketmq");
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = cluster, Group = "shop" }, Ct);
        await using var receiver = await RocketMQReceiver.StartAsync(
            new() { NameServers = cluster, Group = "gateways", LiteParent = "Chats", LiteTopics = ["session-7"] }, Ct);

        await producer.SendAsync(new RocketMQMessage("Chats", "hello"u8.ToArray()) { LiteTopic = "session-7" }, Ct);

        Assert.Single(await receiver.ReceiveAsync(maxMessages: 10, maxWait: Limit, Ct));
    }

    [Fact]
    public async Task A_service_needs_only_its_group_and_a_master_that_returns_empty_gets_all_again()
    {
        await using var app = await RunningApplication.StartAsync(static cluster =>
        {
            var orders = cluster.WithTopology("2m-noslave").WithNameServers(1).WithoutAutoCreation()
                .AddTopic("orders", "Orders").WithQueues(3).WithKind(TopicKind.Fifo);
            cluster.AddConsumerGroup("parcels").WithSubscription(orders, "paid").WithOrderedDelivery().WithMaxRetries(5);
            cluster.AddConsumerGroup("reminders").WithSubscription(orders, "open");
        });
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        await using var connection = RocketMQConnection.Create(await app.ConnectionStringAsync("rocketmq"));
        await AssertOnBothMastersAsync(new(connection));
        var admin = new RocketMQAdmin(connection);
        await admin.Topics.DeleteAsync("Orders", Ct);
        await Eventually.TrueAsync("the topic to return", async () => await admin.GetRouteAsync("Orders", Ct) is { QueueDatas.Count: 2 });

        var refused = await app.TryAsync("orders", "send-message", ("body", "x"));
        Assert.Equal("key: Orders keeps the order of each key; give one", refused.Message);
        await app.RunAsync("orders", "send-message", ("body", "open"), ("tag", "open"), ("key", "ada"));
        await app.RunAsync("orders", "send-message", ("body", "lamp"), ("tag", "paid"), ("key", "ada"));
        await ShownAsync(app, "parcels: backlog 2, members 0, dead letters to resend 0");
        Assert.Equal(["lamp", "lamp"], await HandleWithResendAsync(app, "parcels"));
        Assert.Equal(["open", "open"], await HandleWithResendAsync(app, "reminders"));

        var master = app.RocketMQ.GetNode("broker-b");
        await master.KillAsync(Ct);
        await ShownAsync(
            app, "parcels still works on broker-a: backlog unknown, members unknown, dead letters to resend unknown (without broker-b)");
        Directory.Delete(app.RocketMQ.Resource.Topology!.Brokers[1].StoreDirectory, recursive: true);
        await master.StartAsync(Ct);
        await app.RocketMQ.WaitUntilHealthyAsync(Ct);
        await AssertOnBothMastersAsync(new(connection));
    }

    [Fact]
    public async Task On_an_existing_cluster_they_are_checked_and_never_created()
    {
        await using var existing = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        await CreateAsync(queues: 2);
        await using var app = await RunningApplication.StartAsync(cluster =>
        {
            cluster.RunAsExisting(cluster.ApplicationBuilder.AddParameter("servers", existing.NameServers));
            cluster.AddConsumerGroup("parcels").WithSubscription(cluster.AddTopic("orders", "Orders").WithQueues(8));
        });
        await HealthAsync("rocketmq", "Healthy: ");
        await HealthAsync("orders", "Unhealthy: topic Orders has 2 queues instead of 8 on broker-a");

        await CreateAsync(queues: 8);
        await HealthAsync("orders", "Healthy: ");
        await HealthAsync("parcels", "Unhealthy: group parcels is missing on broker-a, and the AppHost creates nothing there");
        Assert.DoesNotContain(await existing.Admin.Groups.ListAsync(Ct), static group => group.Name == "parcels");
        await Assert.ThrowsAsync<InvalidOperationException>(() => app.RocketMQ.StopAsync(Ct));
        await existing.StopBrokerAsync("broker-a");
        await existing.StopBrokerAsync("broker-b");
        await HealthAsync("rocketmq", "Unhealthy: the name servers know no broker");

        Task CreateAsync(int queues) => existing.Admin.CreateTopicAsync(
            existing.Address(), new() { TopicName = "Orders", ReadQueueNums = queues, WriteQueueNums = queues }, Ct);

        Task HealthAsync(string resource, string health) =>
            Eventually.TrueAsync($"{resource} to be {health}", () => app.Health(resource) == health, Limit);
    }

    /// <summary>Runs a service that gives up its first message, which the group's command then resends.</summary>
    private static async Task<ConcurrentQueue<string>> HandleWithResendAsync(RunningApplication app, string group)
    {
        var handled = new ConcurrentQueue<string>();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:" + group, await app.ConnectionStringAsync(group))]);
        builder.Services.AddSingleton(handled);
        builder.AddRocketMQConsumer<FailsOnce>(group);
        using var service = builder.Build();
        await service.StartAsync(Ct);
        await ShownAsync(app, $"{group}: backlog 0, members 1, dead letters to resend 1");
        Assert.Equal(1, (int?)(await app.RunAsync(group, "resend-dead-letters"))!["resent"]);
        Assert.Equal(0, (int?)(await app.RunAsync(group, "resend-dead-letters"))!["resent"]);
        await Eventually.TrueAsync("the copy to be handled", () => handled.Count == 2, Limit);
        await service.StopAsync(Ct);
        await ShownAsync(app, $"{group}: backlog 0, members 0, dead letters to resend 0");
        return handled;
    }

    private static async Task AssertOnBothMastersAsync(RocketMQAdmin admin)
    {
        var topic = (await admin.Topics.ListAsync(Ct)).Single(static one => one.Name == "Orders");
        Assert.Equal([3, 3], topic.Configs.Values.Select(static config => config.WriteQueueNums));
        var group = (await admin.Groups.ListAsync(Ct)).Single(static one => one.Name == "parcels");
        Assert.Equal([5, 5], group.Configs.Values.Select(static config => config.RetryMaxTimes));
        Assert.Equal(2, (await admin.GetRouteAsync("Orders", Ct))!.QueueDatas.Count);
    }

    private static async Task ShownAsync(RunningApplication app, string figures)
    {
        try
        {
            await Eventually.TrueAsync(figures, () => figures.Equals(Shown()), Limit);
        }
        catch (TimeoutException)
        {
            Assert.Equal(figures, Shown());
        }

        object? Shown() => app.Property(figures.Split(':', ' ')[0], CustomResourceKnownProperties.Source);
    }

    private sealed class FailsOnce(ConcurrentQueue<string> handled) : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            handled.Enqueue(Encoding.UTF8.GetString(message.Body.Span));
            return new(handled.Count == 1 ? ConsumeResult.DeadLetter : ConsumeResult.Success);
        }
    }
}
