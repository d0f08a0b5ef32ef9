using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc.Testing;
using RocketAspire.Client;
using RocketAspire.Testing;

namespace RocketAspire.Samples.Tests;

/// <summary>The worker's own program, with its HTTP endpoints.</summary>
public sealed class WebTests
{
    [Fact]
    public async Task The_statistics_count_an_order()
    {
        var token = TestContext.Current.CancellationToken;
        await using var rocketmq = await RocketMQTestServer.StartAsync(cancellationToken: token);
        await rocketmq.CreateTopicAsync("Orders", cancellationToken: token);
        await using var factory = new WebApplicationFactory<Program>().WithWebHostBuilder(web => web
            .UseSetting("ConnectionStrings:notices", rocketmq.ConnectionString)
            .UseSetting("ConnectionStrings:workers", $"NameServers={rocketmq.ConnectionString};Group=order-worker;Subscriptions=Orders")
            .UseSetting("Orders:FailurePercent", "0"));
        using var http = factory.CreateClient(); // starts the application

        await rocketmq.SendAsync(new RocketMQMessage("Orders", new Order("ann", 1, "4711", "tea").ToBytes()), token);
        await rocketmq.WaitUntilConsumedAsync("Orders", "order-worker", cancellationToken: token);

        var stats = JsonNode.Parse(await http.GetStringAsync("/stats", token))!;
        Assert.Equal(1, (int)stats["processed"]!);
    }
}
