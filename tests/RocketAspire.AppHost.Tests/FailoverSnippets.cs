using System.Net.Http.Json;
using RocketAspire.Client;
using RocketAspire.Hosting;

namespace RocketAspire.AppHost.Tests;

/// <summary>The tests that README and the page on failover show. <c>RocketMQ__Engine</c> runs them on Apache RocketMQ.</summary>
[Trait("Run", "Long")]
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

        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = (await app.GetConnectionStringAsync("rocketmq", ct))!, Group = "shop" }, ct);
        var sent = await producer.SendAsync(new RocketMQMessage("Orders", "a lamp"u8.ToArray()), ct);

        var leader = await rocketmq.GetLeaderAsync("broker-a", ct);
        await leader.KillAsync(ct);
        await rocketmq.WaitForLeaderAsync("broker-a", otherThan: leader, ct);

        Assert.Contains(await rocketmq.GetMessagesAsync("Orders", ct), m => m.MessageId == sent.MessageId);
    }

    [Theory(Timeout = 600_000)]
    [InlineData("2m-2s-sync")]
    [InlineData("dledger")]
    public async Task Each_accepted_order_is_packed_despite_an_outage(string topology)
    {
        var ct = TestContext.Current.CancellationToken;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", topology, "--temporary-data=true", "--sample=true", "--Orders:PerSecond=0"], ct);
        await using var app = await builder.BuildAsync(ct);
        await app.StartAsync(ct);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("order-api", ct).WaitAsync(TimeSpan.FromMinutes(4), ct);

        using var api = app.CreateHttpClient("order-api");
        var rocketmq = app.GetRocketMQ();
        string[] before = ["1", "2", "3", "4"], during = ["5", "6", "7", "8"];
        await Task.WhenAll(before.Select(PlaceAsync));
        await PackedAsync(before);
        await rocketmq.WaitUntilOffsetsReplicatedAsync("Orders", "order-worker", cancellationToken: ct);

        await using var outage = await rocketmq.StartOutageAsync(ct);
        await Task.WhenAll(during.Select(PlaceAsync));
        await Task.Delay(TimeSpan.FromSeconds(12), ct);
        await outage.EndAsync(ct);

        await PackedAsync([.. before, .. during]);
        await rocketmq.WaitUntilConsumedAsync("Orders", "order-worker", cancellationToken: ct);
        Assert.Empty(await rocketmq.GetDeadLettersAsync("order-worker", ct));

        Task PackedAsync(string[] ids) => rocketmq.WaitForMessagesAsync("OrderNotices", ids, m => m.Keys[0], cancellationToken: ct);
        async Task PlaceAsync(string id) =>
            (await api.PostAsJsonAsync("/orders", new { id, customer = id, item = "lamp" }, ct)).EnsureSuccessStatusCode();
    }
}
