using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace RocketAspire.ServiceDefaults.Tests;

/// <summary>What a service with the defaults tells of itself, and how it calls others; each part with its switch.</summary>
public sealed class DefaultsAtWorkTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_request_is_a_trace_a_metric_and_logs_with_its_id_and_health_checks_are_none()
    {
        var (spans, metrics, logs) = (new List<Activity>(), new List<Metric>(), new List<LogRecord>());
        using var own = new ActivitySource("RocketAspire.Something");
        await using var app = Build([], builder =>
        {
            builder.Services.ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddInMemoryExporter(spans));
            builder.Services.ConfigureOpenTelemetryMeterProvider(meters => meters.AddInMemoryExporter(metrics));
            builder.Logging.AddOpenTelemetry(logging => logging.AddInMemoryExporter(logs));
        });
        app.MapGet("/work", (ILogger<DefaultsAtWorkTests> logger) =>
        {
            using var _ = own.StartActivity("step");
            LogWork(logger, null);
        });
        using var http = await StartAsync(app);

        await http.GetAsync(new Uri("/health", UriKind.Relative), Ct);
        await http.GetAsync(new Uri("/alive", UriKind.Relative), Ct);
        await http.GetAsync(new Uri("/work", UriKind.Relative), Ct);
        await app.StopAsync(Ct);
        app.Services.GetRequiredService<MeterProvider>().ForceFlush();
        // Its end ends the exporters, which otherwise write to the lists while they are read.
        await app.DisposeAsync();

        var request = Assert.Single(spans, static span => span.Kind == ActivityKind.Server);
        Assert.Equal("/work", request.GetTagItem("url.path"));
        Assert.Equal(request.SpanId, Assert.Single(spans, static span => span.DisplayName == "step").ParentSpanId);
        Assert.Equal(request.TraceId, Assert.Single(logs, static log => log.FormattedMessage == "at work").TraceId);
        Assert.Contains(metrics, static metric => metric.Name == "http.server.request.duration");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_to_others_find_them_by_name_and_are_repeated_until_switched_off(bool disabled)
    {
        var asked = 0;
        await using var other = Build([]);
        other.MapGet("/price", () => Interlocked.Increment(ref asked) == 1 ? Results.StatusCode(503) : Results.Ok(7));
        using var _ = await StartAsync(other);
        var off = disabled ? "true" : "false";
        await using var app = Build([
            new("services:prices:http:0", other.Urls.First()),
            new("ServiceDefaults:DisableResilience", off),
            new("ServiceDefaults:DisableServiceDiscovery", off),
        ]);
        var client = app.Services.GetRequiredService<IHttpClientFactory>().CreateClient();

        if (disabled)
        {
            await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(new Uri("http://prices/price"), Ct));
            using var refused = await client.GetAsync(new Uri(other.Urls.First() + "/price"), Ct);
            Assert.Equal((HttpStatusCode.ServiceUnavailable, 1), (refused.StatusCode, asked));
            return;
        }

        using var answer = await client.GetAsync(new Uri("http://prices/price"), Ct);
        Assert.Equal((HttpStatusCode.OK, 2), (answer.StatusCode, asked));
    }

    private static readonly Action<ILogger, Exception?> LogWork = LoggerMessage.Define(LogLevel.Warning, default, "at work");

    private static async Task<HttpClient> StartAsync(WebApplication app)
    {
        await app.StartAsync(Ct);
        return new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
    }

    private static WebApplication Build(KeyValuePair<string, string?>[] settings, Action<WebApplicationBuilder>? configure = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Configuration.AddInMemoryCollection(settings);
        builder.AddServiceDefaults();
        // An HTTP proxy of the machine would answer for a name that service discovery has left unresolved.
        builder.Services.ConfigureHttpClientDefaults(
            static http => http.UseSocketsHttpHandler(static (handler, _) => handler.UseProxy = false));
        configure?.Invoke(builder);
        var app = builder.Build();
        app.MapDefaultEndpoints();
        return app;
    }
}
