using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc.Testing;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Samples.Tests;

/// <summary>Runs the worker's own program against a test server.</summary>
public sealed class OrderWorkerTests
{
    private static readonly OrderPlaced Tea = new("4711", "ann", 1, "tea");

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_statistics_count_an_order()
    {
        var token = TestContext.Current.CancellationToken;
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { WaitTimeout = TimeSpan.FromMinutes(1) }, token);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: token);
        await using var factory = new WebApplicationFactory<WorkerDb>().WithWebHostBuilder(web => web
            .UseSetting("ConnectionStrings:notices", rocketmq.ConnectionString)
            .UseSetting("ConnectionStrings:workers", $"NameServers={rocketmq.ConnectionString};Group=order-worker")
            .UseSetting("Orders:Store", rocketmq.Folder)
            .UseSetting("Orders:FailurePercent", "0"));
        using var http = factory.CreateClient(); // starts the application

        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", new OrderPlaced("4711", "ann", 1, "tea")), token);
        await rocketmq.WaitUntilConsumedAsync("Orders", "order-worker", cancellationToken: token);

        var stats = JsonNode.Parse(await http.GetStringAsync("/stats", token))!;
        Assert.Equal(1, (int)stats["processed"]!);
    }

    [Fact]
    public async Task An_order_that_arrives_twice_gets_one_parcel_and_one_notice_five_seconds_later()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { WaitTimeout = TimeSpan.FromMinutes(1) }, Ct);
        await using var worker = await StartAsync(rocketmq);
        rocketmq.AddFault(RocketMQFaults.LostAnswer, "Orders");

        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", Tea), Ct);

        Assert.Equal((1, 1), await CountAsync(rocketmq, worker));
        await rocketmq.WaitForDelayedAsync("OrderNotices", cancellationToken: Ct);
        rocketmq.Advance(TimeSpan.FromSeconds(5));
        var notice = Assert.Single(await rocketmq.WaitForMessagesAsync("OrderNotices", cancellationToken: Ct));
        Assert.Equal(new ParcelPacked("4711", "ann", 1), notice.Read<ParcelPacked>());
    }

    [Fact]
    public async Task An_unreadable_message_becomes_a_dead_letter_and_blocks_no_order()
    {
        await using var rocketmq = await RocketMQTestServer.StartAsync(new() { WaitTimeout = TimeSpan.FromMinutes(1) }, Ct);
        await using var worker = await StartAsync(rocketmq);
        byte[] nonsense = [1, 2, 3];

        await rocketmq.SendAsync(new RocketMQMessage("Orders", nonsense) { Tag = "placed", ShardingKey = "ann" }, Ct);
        await rocketmq.SendAsync(RocketMQMessage.Of("Orders", Tea) with { ShardingKey = "ann" }, Ct);

        Assert.Equal((1, 0), await CountAsync(rocketmq, worker));
        Assert.Equal(nonsense, Assert.Single(await rocketmq.WaitForDeadLettersAsync("order-worker", cancellationToken: Ct)).Body.ToArray());
    }

    private static async Task<WebApplicationFactory<WorkerDb>> StartAsync(RocketMQTestServer rocketmq)
    {
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: Ct);
        await rocketmq.CreateTopicAsync("OrderNotices", cancellationToken: Ct);
        return new WebApplicationFactory<WorkerDb>().WithWebHostBuilder(web => web
            .UseSetting("ConnectionStrings:notices", rocketmq.ConnectionString)
            .UseSetting("ConnectionStrings:workers", $"NameServers={rocketmq.ConnectionString};Group=order-worker;Ordered=true")
            .UseSetting("Orders:Store", rocketmq.Folder)
            .UseSetting("Orders:FailurePercent", "0"));
    }

    private static async Task<(int Processed, int Duplicates)> CountAsync(
        RocketMQTestServer rocketmq, WebApplicationFactory<WorkerDb> worker)
    {
        using var http = worker.CreateClient();
        await rocketmq.WaitUntilConsumedAsync("Orders", "order-worker", cancellationToken: Ct);
        var stats = JsonNode.Parse(await http.GetStringAsync("/stats", Ct))!;
        return ((int)stats["processed"]!, (int)stats["duplicates"]!);
    }
}
