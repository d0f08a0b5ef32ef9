using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.AppHost.Long.Tests;

public sealed class TelemetryTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private static readonly (string Service, string Line)[] LinesOfStart =
        [("namesrv-1", "Name server is ready on"), ("broker-a", "Registered at name server"), ("rocketmq-proxy", "Proxy listens on")];

    [Fact]
    public async Task Each_node_sends_logs_and_metrics_under_its_resources_name_and_brokers_send_traces()
    {
        var limit = Limited(Limit);
        using var receiver = new OtlpReceiver();
        await using var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.RocketAspire_AppHost>(
            ["--topology", "single", "--telemetry", "true", "--console", "false", "--port-offset", "auto"],
            limit
        );
        builder.Configuration["ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL"] = null;
        builder.Configuration["ASPIRE_DASHBOARD_OTLP_HTTP_ENDPOINT_URL"] = receiver.Address;
        await using var app = await builder.StartAsync(limit);
        await app.ResourceNotifications.WaitForResourceHealthyAsync("rocketmq", limit);
        // Each node writes these lines before it loads its telemetry.
        foreach (var (service, line) in LinesOfStart)
        {
            await Eventually.TrueAsync($"logs of {service}", () => receiver.Has(service, "logs", line));
            await Eventually.TrueAsync($"metrics of {service}", () => receiver.Has(service, "metrics", "dotnet.process.cpu.time"));
        }

        await RoundTrip.SendToEachMasterAsync((await app.GetConnectionStringAsync("rocketmq", limit))!, "hello", limit);
        await Eventually.TrueAsync("metrics of the broker", () => receiver.Has("broker-a", "metrics", "rocketmq_messages_in_total"));
        await Eventually.TrueAsync("a span of the broker", () => receiver.Has("broker-a", "traces", $"store {RoundTrip.Topic}"));
    }
}
