using System.Text.Json;
using Microsoft.EntityFrameworkCore;

namespace RocketAspire.Samples;

/// <summary>Collects the counters of all three services. Service discovery resolves the names of the other two.</summary>
internal sealed class OrderSummary(HttpClient http, OrdersDb db)
{
    public async Task<object> ReadAsync(CancellationToken cancellationToken)
    {
        // Query the services in reverse order, so that none appears to have more orders than the service that feeds it.
        var notified = await AskAsync("order-notifier", "notified", cancellationToken);
        var processed = await AskAsync("order-worker", "processed", cancellationToken);
        var accepted = await db.Orders.LongCountAsync(cancellationToken);
        return new { accepted, processed, notified, onTheirWay = notified is { } told ? accepted - told : (long?)null };
    }

    /// <summary>Returns null if the service doesn't respond.</summary>
    private async Task<long?> AskAsync(string service, string counter, CancellationToken cancellationToken)
    {
        try
        {
            var stats = await http.GetFromJsonAsync<JsonElement>(new Uri($"http://{service}/stats"), cancellationToken);
            return stats.GetProperty(counter).GetInt64();
        }
        catch (Exception e) when (e is HttpRequestException or JsonException or Polly.ExecutionRejectedException)
        {
            return null;
        }
    }
}
