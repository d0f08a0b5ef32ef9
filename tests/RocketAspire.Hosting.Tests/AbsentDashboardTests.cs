using Microsoft.Extensions.DependencyInjection;
using RocketAspire.Hosting.Workarounds;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;

namespace RocketAspire.Hosting.Tests;

public sealed class AbsentDashboardTests
{
    private const string Variable = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string Retry = "OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY";

    private readonly int _port = FreePorts.Next();

    private string Unused => $"http://localhost:{_port}";

    [Fact]
    public async Task A_service_does_not_retry_for_a_dashboard_that_is_disabled() => Assert.False(await RetriesAsync(Unused));

    [Fact]
    public async Task A_service_retries_for_a_dashboard_that_is_enabled() =>
        Assert.True(await RetriesAsync(Unused, hasDashboard: true));

    [Fact]
    public async Task A_collector_that_the_AppHost_gives_to_the_service_stays() =>
        Assert.True(await RetriesAsync(Unused, service => service.WithEnvironment(Variable, Unused)));

    [Fact]
    public async Task A_collector_in_the_configuration_of_the_AppHost_keeps_the_retries() =>
        Assert.True(await RetriesAsync(Unused, service => service.ApplicationBuilder.Configuration[Variable] = Unused));

    [Fact]
    public async Task A_collector_in_place_of_the_dashboard_stays()
    {
        const string Remote = "http://collector.example:4317";
        using var listening = new OtlpReceiver();

        Assert.True(await RetriesAsync(Remote));
        Assert.True(await RetriesAsync(listening.Address));
        Assert.True(await RetriesAsync(
            Unused, service => service.ApplicationBuilder.AddContainer("collector", "collector").WithHttpEndpoint(_port, 4317)));
    }

    /// <summary>Builds the model, and starts nothing.</summary>
    private static async Task<bool> RetriesAsync(
        string dashboard, Action<IResourceBuilder<ExecutableResource>>? configure = null, bool hasDashboard = false)
    {
        var options = new DistributedApplicationOptions { Args = [], DisableDashboard = !hasDashboard };
        var builder = DistributedApplication.CreateBuilder(options);
        builder.Configuration["ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL"] = dashboard;
        builder.Configuration[Variable] = "";
        var service = builder.AddExecutable("shop", "shop", ".").WithOtlpExporter().WithEnvironment(Retry, "in_memory");
        configure?.Invoke(service);
        await using var app = builder.Build();

        AbsentDashboard.StopRetries(app.Services.GetRequiredService<DistributedApplicationModel>(), app.Services);

        var context = new EnvironmentCallbackContext(builder.ExecutionContext, service.Resource);
        foreach (var annotation in service.Resource.Annotations.OfType<EnvironmentCallbackAnnotation>()) await annotation.Callback(context);
        Assert.NotEqual("", context.EnvironmentVariables[Variable]);
        return context.EnvironmentVariables.ContainsKey(Retry);
    }
}
