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

/// <summary>Clusters with accounts. <c>RocketMQ__Engine=distribution</c> runs these tests on Apache RocketMQ.</summary>
public sealed class AuthenticationTests : TemporaryFolderCase
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(null)]
    [InlineData("4.9")]
    public async Task Each_service_may_do_what_its_references_declare_also_after_a_failover(string? release)
    {
        await using var app = await RunningApplication.StartAsync(cluster =>
        {
            if (release is not null) cluster.BehaveLike(release);
            var orders = cluster.WithTopology("dledger").WithNameServers(1).WithAuthentication().WithoutAutoCreation()
                .AddTopic("orders", "Orders");
            cluster.AddTopic("salaries", "Salaries");
            AddService("shop", orders);
            AddService("worker", cluster.AddConsumerGroup("parcels").WithSubscription(orders).WithOrderedDelivery().WithMaxRetries(1));
        });
        var (shop, worker) = (await ConnectionOfAsync("shop"), await ConnectionOfAsync("worker"));
        var handled = new ConcurrentQueue<string>();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:parcels", worker)]);
        builder.Services.AddSingleton(handled);
        builder.AddRocketMQConsumer<RefusesPoison>("parcels");
        using var service = builder.Build();
        await service.StartAsync(Ct);

        await SendAsync(shop, "Orders", "poison");
        await Eventually.TrueAsync("a dead letter", () => "1".Equals(app.Property("parcels", "rocketmq.deadLetters")), Limit);
        await AssertRefusalsAsync();
        var leader = await app.RocketMQ.GetLeaderAsync("broker-a", Ct);
        await leader.KillAsync(Ct);
        await app.RocketMQ.WaitForLeaderAsync("broker-a", leader, Ct);
        await SendAsync(shop, "Orders", "lamp");
        await Eventually.TrueAsync("the order to be handled", () => handled.Contains("lamp"), Limit);
        await AssertRefusalsAsync();
        await service.StopAsync(Ct);

        async Task AssertRefusalsAsync()
        {
            await AssertRefusedAsync(shop, "Salaries");
            await AssertRefusedAsync(worker, "Orders");
            await AssertRefusedAsync(app.RocketMQ.Resource.Topology!.NameServerList, "Orders");
        }
    }

    [Fact]
    public async Task A_kept_store_takes_new_secrets_and_forgets_a_former_service()
    {
        string former;
        await using (await RunningApplication.StartAsync(cluster => AddService("former", Kept(cluster, "first-secret"))))
            former = await ConnectionOfAsync("former");

        await using var app = await RunningApplication.StartAsync(cluster => AddService("shop", Kept(cluster, "second-secret")));
        await SendAsync(await ConnectionOfAsync("shop"), "Orders", "lamp");
        await SendAsync(await app.ConnectionStringAsync("rocketmq"), "Orders", "desk");
        var nameServers = $"NameServers={app.RocketMQ.Resource.Topology!.NameServerList}";
        await AssertRefusedAsync(nameServers + former[former.IndexOf(";AccessKey", StringComparison.Ordinal)..], "Orders");
        await AssertRefusedAsync(nameServers + ";AccessKey=administrator;SecretKey=first-secret", "Orders");
        await SendAsync(nameServers + ";AccessKey=administrator;SecretKey=second-secret", "Orders", "chair");

        IResourceBuilder<RocketMQTopicResource> Kept(IResourceBuilder<RocketMQClusterResource> cluster, string secret)
        {
            var settings = cluster.ApplicationBuilder.Configuration;
            settings["Parameters:rocketmq-nodes-secret"] = settings["Parameters:rocketmq-administrator-secret"] = secret;
            return cluster.WithTopology("single").WithDataPath(Folder["data"]).WithAuthentication().AddTopic("orders", "Orders");
        }
    }

    private static async Task SendAsync(string connection, string topic, string body)
    {
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = connection, Group = "shop" }, Ct);
        Assert.True((await producer.SendAsync(new RocketMQMessage(topic, Encoding.UTF8.GetBytes(body)), Ct)).IsAcknowledged);
    }

    private static async Task AssertRefusedAsync(string connection, string topic) => Assert.Matches(
        "(?i)permission|username|signature|not found|accessKey|acl config",
        (await Assert.ThrowsAnyAsync<RocketMQException>(() => SendAsync(connection, topic, "refused"))).Message);

    /// <summary>The service writes down the connection string that it gets.</summary>
    private void AddService(string name, IResourceBuilder<IResourceWithConnectionString> used) => used.ApplicationBuilder
        .AddExecutable(name, TestProgram.Command, ".", TestProgram.Arguments("variables", "ConnectionStrings__", Folder[name]))
        .WithReference(used).WaitFor(used);

    private async Task<string> ConnectionOfAsync(string service)
    {
        await Eventually.TrueAsync($"{service} to start", () => File.Exists(Folder[service]), Limit);
        return Assert.Single(await File.ReadAllLinesAsync(Folder[service], Ct)).Split('=', 2)[1];
    }

    private sealed class RefusesPoison(ConcurrentQueue<string> handled) : IRocketMQMessageHandler
    {
        public ValueTask<ConsumeResult> HandleAsync(RocketMQReceivedMessage message, CancellationToken cancellationToken)
        {
            var body = Encoding.UTF8.GetString(message.Body.Span);
            handled.Enqueue(body);
            return body == "poison" ? throw new InvalidDataException(body) : new(ConsumeResult.Success);
        }
    }
}
