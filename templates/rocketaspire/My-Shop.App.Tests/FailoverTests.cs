using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using My_Shop.App.Contracts;
using RocketAspire.Hosting;

namespace My_Shop.App.Tests;

/// <summary>Runs the whole AppHost on free ports and with temporary data, so the test never touches data that you keep.</summary>
public sealed class FailoverTests
{
    [Fact(Timeout = 180_000)]
    public async Task Each_accepted_order_ships_although_the_leader_dies()
    {
        var token = TestContext.Current.CancellationToken;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.My_Shop_App_AppHost>(
            ["--temporary-data=true"], token);
        // Tests run without the dashboard. A service that exports telemetry to it would need 10 s to stop.
        foreach (var service in builder.Resources.OfType<ProjectResource>())
            builder.CreateResourceBuilder(service).WithEnvironment("OTEL_EXPORTER_OTLP_ENDPOINT", "");

        await using var app = await builder.BuildAsync(token);
        await app.StartAsync(token);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api", token);
        using var api = app.CreateHttpClient("api");
        var rocketmq = app.GetRocketMQ("rocketmq");

        for (var id = 1; id <= 20; id++)
        {
            if (id == 10)
            {
                var leader = await rocketmq.GetLeaderAsync("broker-a", token);
                await leader.KillAsync(token);
                await rocketmq.WaitForLeaderAsync("broker-a", otherThan: leader, token);
            }

            using var response = await api.PostAsJsonAsync("/orders", new OrderPlaced(id, "lamp"), token);
            Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        }

        // A lost order never ships, so the test fails at its timeout.
        for (var id = 1; id <= 20; id++)
        {
            while (await StateOfAsync(id) != "shipped") await Task.Delay(100, token);
        }

        async Task<string?> StateOfAsync(int id) => (string?)(await api.GetFromJsonAsync<JsonNode>($"/orders/{id}", token))?["state"];
    }
}
