using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

public sealed class ApplicationStartTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restarted_service_that_sends_nothing_completes_its_open_transaction(bool throughProxy)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=5.3\ntransactionCheckMax=10000", "broker-a", "broker-b");
        var topic = await cluster.TopicAsync(queues: 1, topic: "tenant%Orders", type: "TRANSACTION");
        var options =
            cluster.Producer("shop") with { Namespace = "tenant", TransactionChecker = static (_, _) => new(TransactionState.Unknown) };
        await using (var earlier = await RocketMQProducer.StartAsync(options, Ct))
        {
            for (var i = 0; i < 2; i++)
                await earlier.SendInTransactionAsync(new("Orders", "x"u8.ToArray()), static (_, _) => new(TransactionState.Unknown), Ct);
        }

        await using var app =
            new TestApplication(throughProxy ? $"{(await cluster.StartProxyAsync()).RemotingEndpoint}" : cluster.NameServers);
        if (throughProxy) app.Builder.Configuration["Aspire:RocketMQ:Client:TransactionTopics:0"] = "Orders";
        app.Builder.AddRocketMQProducer(
            "rocketmq",
            static settings => (settings.Group, settings.Namespace) = ("shop", "tenant"),
            static (_, options) => options with
            {
                TransactionChecker = static (half, _) => new(half.Topic == "Orders" ? TransactionState.Commit : TransactionState.Rollback),
            });
        await app.StartAsync();

        var stored = await cluster.ReadAsync(topic, 2);
        Assert.All(stored, static message => Assert.Equal(("x", 0), (Received.Text(message), message.UserProperties.Count)));
        await app.BecomesAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_forbidden_consumer_is_unhealthy_and_the_others_on_its_connection_receive()
    {
        await using var cluster = await Scripted.ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        cluster["broker-a"].Content.Store(0, "order");
        var isForbidden = true;
        cluster["broker-a"].Script = (_, request, work) =>
            request.Code == RequestCode.HeartBeat && Volatile.Read(ref isForbidden)
            && HeartbeatData.Decode(request.Body.Span).Consumers.Any(static consumer => consumer.GroupName == "forbidden")
                ? new(request.CreateResponse(ResponseCode.NoPermission, "not this group"))
                : work();
        await using var client = (cluster.Producer() with { HeartbeatInterval = TimeSpan.FromMilliseconds(200) }).CreateClient();
        var (allowed, forbidden) = (new Received(), new Received());
        var options = cluster.Consumer() with { Client = client };
        await using var first = await RocketMQConsumer.StartAsync(options with { Group = "forbidden" }, forbidden.HandleAsync, Ct);
        await using var second = await RocketMQConsumer.StartAsync(options with { Group = "allowed" }, allowed.HandleAsync, Ct);
        await using var app = new TestApplication(cluster.NameServers);
        app.AddConsumer("forbidden", Scripted.ScriptedCluster.Topic);
        await app.StartAsync();

        await allowed.HasAsync(1);
        Assert.Null(second.Refusal);
        await Eventually.TrueAsync("the consumer's start", () => app.Services.GetRequiredService<IRocketMQConsumers>().Running.Count == 1);
        Assert.Contains("consumer forbidden is refused", await app.BecomesAsync(HealthStatus.Unhealthy));
        Volatile.Write(ref isForbidden, false);
        await Eventually.TrueAsync("the end of the refusal", () => first.Refusal is null);
    }

    [Fact]
    public async Task A_consumer_whose_pulls_or_filter_are_refused_is_unhealthy_until_the_broker_accepts_them()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("enablePropertyFilter=false");
        var topic = await cluster.TopicAsync(queues: 1);
        var group = new SubscriptionGroupConfig { GroupName = "parcels", ConsumeEnable = false };
        await cluster.Admin.Groups.CreateOrUpdateAsync(group, cancellationToken: Ct);
        await using var stopped = new TestApplication(cluster.NameServers);
        await using var filtered = new TestApplication(cluster.NameServers);
        stopped.AddConsumer("parcels", topic);
        filtered.AddConsumer("invoices", topic, sql: "a = 1");
        await stopped.StartAsync();
        await filtered.StartAsync();

        Assert.Contains("consumer parcels is refused", await stopped.BecomesAsync(HealthStatus.Unhealthy));
        Assert.Contains("enablePropertyFilter", await filtered.BecomesAsync(HealthStatus.Unhealthy));
        await cluster.Admin.Groups.CreateOrUpdateAsync(group with { ConsumeEnable = true }, cancellationToken: Ct);
        await stopped.BecomesAsync(HealthStatus.Healthy);
    }

    [Theory]
    [InlineData("4.9")]
    [InlineData("5.3")]
    public async Task A_consumer_whose_group_does_not_exist_is_unhealthy_until_it_is_created(string release)
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync($"behaveLike={release}\nautoCreateSubscriptionGroup=false");
        await using var app = new TestApplication(cluster.NameServers);
        app.AddConsumer("parcels", await cluster.TopicAsync(queues: 1));
        await app.StartAsync();

        Assert.Contains("create the consumer group", await app.BecomesAsync(HealthStatus.Unhealthy));
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = "parcels" }, cancellationToken: Ct);
        await app.BecomesAsync(HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_pause_of_a_mistyped_group_is_logged_with_the_groups_that_exist()
    {
        await using var app = new TestApplication("127.0.0.1:1");
        app.AddConsumer("parcels", "Orders");
        await app.StartAsync();
        var consumers = app.Services.GetRequiredService<IRocketMQConsumers>();

        consumers.Pause("parcels");
        Assert.False(app.Logs.Contains("no consumer of group"));
        consumers.Pause("parcel");

        Assert.True(app.Logs.Contains("no consumer of group parcel,") && app.Logs.Contains("are: parcels"), app.Logs.ToString());
    }
}
