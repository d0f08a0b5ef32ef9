using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using RocketAspire.Hosting.Readiness;

namespace RocketAspire.Hosting.Telemetry;

/// <summary>
/// Sends a cluster's record to Aspire's dashboard, under the name of the cluster's resource. Its providers are its own, so that it and
/// an OpenTelemetry set-up of the AppHost don't affect each other.
/// </summary>
/// <remarks>
/// The AppHost exports these facts, because its probes know them on every engine, and no node has to load OpenTelemetry. Several elections
/// between two probes count as one. OpenTelemetry's packages come with Aspire's, so that Hosting forces no newer version on an AppHost.
/// </remarks>
internal sealed class FailoverExporter : IDisposable
{
    /// <summary>As Aspire sets it for services.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly string _cluster;
    private readonly FailoverRecord _record;
    private readonly HttpClient _http = DashboardEndpoint.CreateClient();
    private readonly EventTime _time = new();
    private readonly Meter _meter;
    private readonly MeterProvider _metrics;
    private readonly ILoggerFactory _logs;

    public FailoverExporter(string cluster, FailoverRecord record, DashboardEndpoint dashboard)
    {
        (_cluster, _record) = (cluster, record);
        var resource = ResourceBuilder.CreateEmpty().AddService(cluster, autoGenerateServiceInstanceId: false);
        _meter = FailoverMeter.Create(cluster, record);
        _metrics = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter(FailoverMeter.Name)
            // The meters of the process's other clusters have the same name.
            .AddView(instrument => instrument.Meter == _meter ? new MetricStreamConfiguration() : MetricStreamConfiguration.Drop)
            .AddReader(new BaseExportingMetricReader(new OtlpMetricExporter(OptionsFor("v1/metrics"))))
            .Build();
        _logs = LoggerFactory.Create(logging => logging.AddOpenTelemetry(options => options
            .SetResourceBuilder(resource)
            .AddProcessor(_time)
            .AddProcessor(new SimpleLogRecordExportProcessor(new OtlpLogExporter(OptionsFor("v1/logs"))))));

        OtlpExporterOptions OptionsFor(string path) => new()
        {
            Protocol = dashboard.IsGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf,
            Endpoint = dashboard.IsGrpc ? dashboard.Address : new(dashboard.Address, path),
            Headers = dashboard.Headers,
            HttpClientFactory = () => _http,
        };
    }

    public static async Task RunAsync(string cluster, FailoverRecord record, IServiceProvider services, CancellationToken stopping)
    {
        var dashboard = await DashboardEndpoint.FindAsync(services, stopping).ConfigureAwait(false);
        // OpenTelemetry's exporters block. The AppHost's end doesn't wait for this thread.
        await Task.Factory.StartNew(Run, stopping, TaskCreationOptions.LongRunning, TaskScheduler.Default).ConfigureAwait(false);

        void Run()
        {
            using var exporter = new FailoverExporter(cluster, record, dashboard);
            while (true)
            {
                Task.Delay(Beat.Next(Interval), stopping).Wait(stopping);
                exporter.Export();
            }
        }
    }

    /// <summary>The log's exporter drops what it can't send, so entries wait until the dashboard has accepted the metrics.</summary>
    public void Export()
    {
        if (_record.Brokers.Count == 0 || !_metrics.ForceFlush()) return;
        while (_record.Take() is { } entry) Write(entry);
    }

    public void Dispose()
    {
        // The meter goes first, which leaves the provider nothing to send to a dashboard that ends too.
        _meter.Dispose();
        _metrics.Dispose();
        _logs.Dispose();
        _time.Dispose();
        _http.Dispose();
    }

    private void Write(FailoverEntry entry)
    {
        var seen = entry.Event;
        List<KeyValuePair<string, object?>> attributes = [new("event", entry.Kind), new("cluster", _cluster), new("node", seen.Node)];
        if (seen.Group.Length > 0) attributes.Add(new("group", seen.Group));
        if (seen.Term is { } term) attributes.Add(new("term", term));
        if (seen.Gap is { } gap) attributes.Add(new("duration_seconds", Math.Round(gap.Length.TotalSeconds, 3)));
        _time.At = seen.At;
        var level = seen.IsLoss ? LogLevel.Warning : LogLevel.Information;
        _logs.CreateLogger(FailoverMeter.Name).Log(level, default, attributes, null, (_, _) => entry.Line);
    }

    /// <summary>Gives an entry the time of its event instead of the time of its export.</summary>
    private sealed class EventTime : BaseProcessor<LogRecord>
    {
        public DateTimeOffset At { get; set; }

        public override void OnEnd(LogRecord data) => data.Timestamp = At.UtcDateTime;
    }
}
