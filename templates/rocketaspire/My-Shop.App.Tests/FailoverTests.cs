using System.Net;
using System.Net.Http.Json;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using My_Shop.App.Contracts;
using RocketAspire.Hosting;

namespace My_Shop.App.Tests;

/// <summary>Runs the whole AppHost on free ports and with temporary data, so the test never touches data that you keep.</summary>
public sealed class FailoverTests
{
    // Each wait of the cluster expires long before this timeout, and says what is missing.
    [Fact(Timeout = 600_000)]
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
        await app.ResourceNotifications.WaitForResourceHealthyAsync("api", token).WaitAsync(TimeSpan.FromMinutes(4), token);
        using var api = app.CreateHttpClient("api");
        var rocketmq = app.GetRocketMQ();
        int[] before = [1, 2, 3, 4, 5], during = [6, 7, 8, 9, 10], all = [.. before, .. during];

        await Task.WhenAll(before.Select(PlaceAsync));
        await ShippedAsync(before);
        // The group keeps its place only if the next leader has its offsets.
        await rocketmq.WaitUntilOffsetsReplicatedAsync("Orders", "shipping", cancellationToken: token);

        await using var outage = await rocketmq.StartOutageAsync(token);
        await Task.WhenAll(during.Select(PlaceAsync));
        await Task.Delay(TimeSpan.FromSeconds(12), token); // Longer than SendTimeout, so that sends in the background fail too.
        await outage.EndAsync(token);

        await ShippedAsync(all);

        async Task PlaceAsync(int id)
        {
            using var response = await api.PostAsJsonAsync("/orders", new OrderPlaced(id, "lamp"), token);
            Assert.True(response.StatusCode == HttpStatusCode.Accepted, $"The API answered order {id} with {response.StatusCode}.");
        }

        async Task ShippedAsync(int[] ids)
        {
            var shipments = await rocketmq.WaitForMessagesAsync("Shipments", ids, m => m.Read<OrderShipped>().Id, cancellationToken: token);
            // A message may be stored twice, but no order may get a second parcel.
            Assert.Equal(ids, shipments.Select(m => m.Read<OrderShipped>()).Distinct().Select(shipped => shipped.Id).Order());
            await rocketmq.WaitUntilConsumedAsync("Shipments", "tracking", cancellationToken: token);
            await Assert.AllAsync(ids, async id => Assert.Contains("\"shipped\"", await api.GetStringAsync($"/orders/{id}", token)));
        }
    }
}
