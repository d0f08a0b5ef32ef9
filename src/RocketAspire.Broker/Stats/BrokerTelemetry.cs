using System.Diagnostics;
using System.Diagnostics.Metrics;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Stats;

/// <summary>The span that a broker adds to a producer's trace for each message that it stores. Costs nothing without a listener.</summary>
internal static class BrokerTelemetry
{
    /// <summary>Of the spans' source, and of the meters that hold a broker's metrics.</summary>
    public const string Name = "RocketAspire.Broker";

    private const string TraceParent = "traceparent";
    private const string TraceState = "tracestate";

    private static readonly ActivitySource Source = new(Name);

    /// <summary>A meter whose scope is the broker's address: a listener may tell brokers of one process apart by it.</summary>
    internal static Meter CreateMeter(BrokerAddress address) => new(new MeterOptions(Name) { Scope = address });

    /// <summary>The span in which messages are stored, a child of the one that the first message names; null without a listener.</summary>
    /// <remarks>Names as in https://opentelemetry.io/docs/specs/semconv/messaging/rocketmq/</remarks>
    internal static Activity? Storing(string topic, ReadOnlySpan<byte> properties, int count)
    {
        if (!Source.HasListeners() || TopicNames.IsSystem(topic)) return null;
        ActivityContext.TryParse(
            MessageProperties.Get(properties, TraceParent),
            MessageProperties.Get(properties, TraceState),
            isRemote: true,
            out var parent
        );
        var activity = Source.StartActivity($"store {topic}", ActivityKind.Server, parent);
        if (activity is null) return null;
        activity.SetTag("messaging.system", "rocketmq");
        activity.SetTag("messaging.destination.name", topic);
        activity.SetTag("messaging.operation.name", "store");
        if (count > 1) activity.SetTag("messaging.batch.message_count", count);
        if (MessageProperties.Get(properties, MessageProperties.UniqKey) is { } id) activity.SetTag("messaging.message.id", id);
        return activity;
    }
}
