using System.Net;
using System.Net.Http.Json;
using Aspire.Hosting;
using Aspire.Hosting.Testing;
using My_Shop.App.Contracts;
using RocketAspire.Hosting;

namespace My_Shop.App.Tests;

/// <summary>Runs the whole AppHost on free ports and with temporary data, so the test never touches data that you keep.</summary>
public sealed class FailoverTests
{
    // The call gives up long before this timeout, and says what is missing.
    [Fact(Timeout = 600_000)]
    public async Task Each_accepted_order_gets_one_parcel_although_brokers_and_services_fail()
    {
        var token = TestContext.Current.CancellationToken;
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.My_Shop_App_AppHost>(
            ["--temporary-data=true", "--console=false"], token);
        await using var app = await builder.BuildAsync(token);
        await app.StartAsync(token);
        using var api = app.CreateHttpClient("api");

        var report = await app.GetRocketMQ().AssertSurvivesFailoverAsync(PlaceAsync, CountParcelsAsync, cancellationToken: token);

        TestContext.Current.TestOutputHelper?.WriteLine(report.ToString());

        async Task<bool> PlaceAsync(int id, CancellationToken token)
        {
            using var response = await api.PostAsJsonAsync("/orders", new OrderPlaced(id, "lamp"), token);
            return response.IsSuccessStatusCode;
        }

        // The API learns of a parcel last, so this count covers the whole path of an order.
        async Task<int> CountParcelsAsync(int id, CancellationToken token)
        {
            using var response = await api.GetAsync($"/orders/{id}", token);
            if (response.StatusCode == HttpStatusCode.NotFound) return 0;
            var order = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<OrderState>(token);
            return order!.Parcels;
        }
    }

    private sealed record OrderState(int Parcels);
}
