using System.Net.Http.Json;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Long.Tests;

/// <summary>The tests that README and the page on failover show. <c>RocketMQ__Engine</c> runs them on Apache RocketMQ.</summary>
[Collection("mostly waiting")]
public sealed class FailoverSnippets
{
    [Fact(Timeout = 600_000)]
    public async Task A_killed_leader_loses_no_acknowledged_message()
    {
        var ct = TestContext.Current.CancellationToken;
        await using var builder = await DistributedApplicationTestingBuilder
            .CreateAsync<Projects.RocketAspire_AppHost>(["--topology", "dledger"], ct);
        builder.CreateResourceBuilder<RocketMQClusterResource>("rocketmq").AddTopic("orders", "Orders");
        await using var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        var rocketmq = app.GetRocketMQ();
        await rocketmq.WaitUntilHealthyAsync(ct);

        var nameServers = await app.GetConnectionStringAsync("rocketmq", ct);
        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = nameServers!, Group = "shop" }, ct);
        var sent = await producer.SendAsync(new RocketMQMessage("Orders", "a lamp"u8.ToArray()), ct);

        var leader = await rocketmq.GetLeaderAsync("broker-a", ct);
        await leader.KillAsync(ct);
        await rocketmq.WaitForLeaderAsync("broker-a", otherThan: leader, ct);

        Assert.Contains(await rocketmq.GetMessagesAsync("Orders", ct), m => m.MessageId == sent.MessageId);
    }

    [Theory(Timeout = 900_000)]
    [InlineData("2m-2s-sync")]
    [InlineData("dledger")]
    public async Task Each_accepted_order_gets_one_notice(string topology)
    {
        var ct = TestContext.Current.CancellationToken;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", topology, "--temporary-data=true", "--sample=true", "--Orders:PerSecond=0"], ct);
        await using var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        using var api = app.CreateHttpClient("order-api");
        using var notifier = app.CreateHttpClient("order-notifier");

        await app.GetRocketMQ().AssertSurvivesFailoverAsync(
            async (id, token) =>
                (await api.PostAsJsonAsync("/orders", new { id = $"{id}", customer = $"{id}", item = "lamp" }, token)).IsSuccessStatusCode,
            (id, token) => notifier.GetFromJsonAsync<int>($"/notices/{id}/count", token),
            cancellationToken: ct);
    }
}
