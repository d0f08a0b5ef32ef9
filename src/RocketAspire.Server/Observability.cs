using System.Diagnostics;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Instrumentation.AspNetCore;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using RocketAspire.Platform;
using RocketAspire.ServiceDefaults;

namespace RocketAspire.Server;

/// <param name="Node">The node's name in telemetry, unless <c>OTEL_SERVICE_NAME</c> gives another.</param>
/// <param name="HealthPort">Serve /health and /alive here, on 127.0.0.1.</param>
/// <param name="Prometheus">Serve /metrics here.</param>
/// <param name="MetricsTarget">Send metrics there by OTLP, where the environment names no target for all telemetry.</param>
internal sealed record ObservabilityOptions(string Node, int? HealthPort, IPEndPoint? Prometheus = null, Uri? MetricsTarget = null)
{
    public bool HasOtlp { get; } = !string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT"));

    /// <summary>Whether traces also show successful requests that concern no message.</summary>
    public bool TracesHousekeeping { get; } =
        bool.TryParse(Environment.GetEnvironmentVariable("ROCKETMQ_TRACE_HOUSEKEEPING"), out var isOn) && isOn;

    public bool IsWanted => HealthPort is not null || Prometheus is not null || MetricsTarget is not null || HasOtlp;

    /// <summary>Null unless the text is an HTTP address.</summary>
    public static Uri? TargetOf(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" ? uri : null;
}

/// <summary>
/// Health endpoints and telemetry, started only when asked for: this class alone touches the web host and OpenTelemetry, so a plain node
/// never loads them.
/// </summary>
/// <remarks>Name servers and proxies report their requests, threads and memory.</remarks>
internal static class Observability
{
    /// <param name="whyNot">Why the node can't take work now; null when it can.</param>
    /// <param name="log">The node's log, which goes out by OTLP too.</param>
    /// <exception cref="CommandException">A port is taken.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static async Task<IAsyncDisposable> StartAsync(
        ObservabilityOptions options,
        Func<string?> whyNot,
        ConsoleLog log,
        CancellationToken cancellationToken
    )
    {
        // For a collector on this machine.
        LoopbackBypass.Apply();
        var host = options.HealthPort is null && options.Prometheus is null ? CreateHost(options) : CreateWeb(options, whyNot);
        try
        {
            await host.StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            throw new CommandException($"health or metrics can't be served: {e.Message}", ExitCode.Runtime);
        }

        if (options.HasOtlp && host.Services.GetServices<ILoggerProvider>().FirstOrDefault() is { } provider) log.AddProvider(provider);
        return (IAsyncDisposable)host;
    }

    private static WebApplication CreateWeb(ObservabilityOptions options, Func<string?> whyNot)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions
        {
            ApplicationName = "RocketAspire.Server",
            // It is watched for changed settings, and the working folder may hold stores.
            ContentRootPath = AppContext.BaseDirectory,
        });
        builder.Logging.ClearProviders();
        builder.Services.Configure<SocketTransportOptions>(static sockets => sockets.CreateBoundListenSocket =
            static endpoint => SocketTransportOptions.CreateDefaultBoundListenSocket(SystemPorts.Current.CheckBind(endpoint)));
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            if (options.HealthPort is { } port) kestrel.Listen(IPAddress.Loopback, port);
            if (options.Prometheus is { } metrics) kestrel.Listen(metrics);
        });
        builder.AddServiceDefaults();
        AddNode(builder, options);
        builder.Services.AddHealthChecks().AddCheck(
            options.Node, () => whyNot() is { } problem ? HealthCheckResult.Unhealthy(problem) : HealthCheckResult.Healthy());
        builder.Services.PostConfigure<AspNetCoreTraceInstrumentationOptions>(static tracing => tracing.Filter = null);
        var app = builder.Build();
        if (!options.TracesHousekeeping) app.Use(TraceOnlyFailuresAsync);
        if (options.Prometheus is { } only)
        {
            app.UseOpenTelemetryPrometheusScrapingEndpoint(context =>
                context.Connection.LocalPort == only.Port && context.Request.Path == "/metrics"
            );
        }
        if (options.HealthPort is not null) app.MapDefaultEndpoints();
        return app;
    }

    /// <summary>This host serves only health probes and scrapes.</summary>
    private static async Task TraceOnlyFailuresAsync(HttpContext context, RequestDelegate next)
    {
        await next(context).ConfigureAwait(false);
        if (context.Response.StatusCode < StatusCodes.Status400BadRequest && Activity.Current is { } span)
            span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
    }

    private static IHost CreateHost(ObservabilityOptions options)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ApplicationName = "RocketAspire.Server" });
        builder.Configuration.AddEnvironmentVariables();
        builder.ConfigureOpenTelemetry();
        AddNode(builder, options);
        return builder.Build();
    }

    private static void AddNode(IHostApplicationBuilder builder, ObservabilityOptions options)
    {
        // It tells the start and the folder of this host, which readers would take for those of the node.
        builder.Logging.AddFilter("Microsoft.Hosting.Lifetime", LogLevel.None);
        var telemetry = builder.Services.AddOpenTelemetry();
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("OTEL_SERVICE_NAME")))
            telemetry.ConfigureResource(resource => resource.AddService(options.Node));
        telemetry.WithMetrics(metrics =>
        {
            if (options.Prometheus is not null) metrics.AddPrometheusExporter(static prometheus => prometheus.ScopeInfoEnabled = false);
            // The environment's target takes all telemetry, these metrics among it.
            if (options is { MetricsTarget: { } target, HasOtlp: false }) metrics.AddOtlpExporter(otlp => otlp.Endpoint = target);
        });
    }
}
