using System.Diagnostics;
using System.Diagnostics.Metrics;
using RocketAspire.Client.Consuming;

namespace RocketAspire.Client;

/// <summary>Names the source of the client's OpenTelemetry spans and metrics. Nothing is recorded without a listener.</summary>
/// <remarks>Names follow https://opentelemetry.io/docs/specs/semconv/messaging/</remarks>
public static class ClientTelemetry
{
    /// <summary>The name of the activity source and of the meter. Pass it to <c>AddSource</c> and <c>AddMeter</c>.</summary>
    public const string Name = "RocketAspire.Client";

    internal const string TraceParent = "traceparent";
    internal const string TraceState = "tracestate";

    /// <summary>The convention's buckets in seconds; the SDK's defaults are in milliseconds.</summary>
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10],
    };

    internal static readonly ActivitySource Source = new(Name);
    internal static readonly Meter Meter = new(Name);

    internal static readonly Counter<long> Sent = Meter.CreateCounter<long>(
        "messaging.client.sent.messages",
        "{message}",
        "Messages that producers tried to send."
    );
    internal static readonly Histogram<double> SendDuration = Meter.CreateHistogram(
        "messaging.client.operation.duration",
        "s",
        "Duration of a send, including all attempts, or of a reader's wait for messages.",
        advice: Seconds
    );
    internal static readonly Counter<long> Retries = Meter.CreateCounter<long>(
        "rocketmq.client.send.retries",
        "{attempt}",
        "Send attempts after the first."
    );
    internal static readonly Counter<long> Consumed = Meter.CreateCounter<long>(
        "messaging.client.consumed.messages",
        "{message}",
        "Messages that were passed to a handler or reader."
    );
    internal static readonly Histogram<double> ProcessDuration = Meter.CreateHistogram(
        "messaging.process.duration",
        "s",
        "Duration of a handler's call.",
        advice: Seconds
    );
    internal static readonly Counter<long> Failed = Meter.CreateCounter<long>(
        "rocketmq.client.process.failures",
        "{message}",
        "Messages whose handler failed or requested a retry."
    );

    private static readonly List<GroupSession> Live = [];

    static ClientTelemetry()
    {
        Meter.CreateObservableGauge(
            "rocketmq.client.consumer.pending",
            () => Read(static queue => queue.Pending),
            "{message}",
            "Fetched messages that are not finished."
        );
        Meter.CreateObservableGauge(
            "rocketmq.client.consumer.lag",
            () => Read(static queue => queue.Lag),
            "{message}",
            "Messages of the queue that are not consumed, as of the last pull."
        );
    }

    internal static bool IsListening =>
        Source.HasListeners() || Sent.Enabled || SendDuration.Enabled || Consumed.Enabled || ProcessDuration.Enabled;

    /// <summary>The consumers and receivers of this process that have joined their groups.</summary>
    internal static GroupSession[] Sessions
    {
        get
        {
            lock (Live) return [.. Live];
        }
    }

    internal static void Add(GroupSession session)
    {
        lock (Live) Live.Add(session);
    }

    internal static void Remove(GroupSession session)
    {
        lock (Live) Live.Remove(session);
    }

    private static IEnumerable<Measurement<long>> Read(Func<QueueGauge, long> value) =>
        Sessions.SelectMany(session =>
            session.Gauges.Select(queue => new Measurement<long>(
                value(queue),
                new KeyValuePair<string, object?>("messaging.consumer.group.name", session.Settings.Group),
                new KeyValuePair<string, object?>("messaging.destination.name", queue.Topic),
                new KeyValuePair<string, object?>("messaging.destination.partition.id", queue.Partition)
            ))
        );
}
