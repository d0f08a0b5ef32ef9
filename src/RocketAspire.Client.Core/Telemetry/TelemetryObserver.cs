using System.Diagnostics;

namespace RocketAspire.Client.Telemetry;

/// <summary>
/// Creates spans and metrics for sends and deliveries. Each message carries its producer's span context in its properties (W3C), so that
/// one trace contains both sides.
/// </summary>
/// <remarks>The span of a batch has no baggage. Each receive, settlement and renewal of a receiver has a span of its own.</remarks>
internal sealed class TelemetryObserver(bool traces, bool measures) : IClientObserver
{
    public static TelemetryObserver Both { get; } = new(true, true);

    public static TelemetryObserver Traces { get; } = new(true, false);

    public static TelemetryObserver Metrics { get; } = new(false, true);

    public void BeforeSend(SendObservation send)
    {
        if (!traces || !ClientTelemetry.Source.HasListeners()) return;
        var message = send.Message;
        var tags = new SpanTags("send", message.Topic, send.Namespace, send.ClientId, message.Messages.Count);
        if (message.Messages is [var only]) tags.AddMessage(only, message.Id, message.Body.Length, send.Kind);
        else tags.Add("messaging.message.body.size", message.Body.Length);
        var span = ClientTelemetry.Source.StartActivity($"send {message.Topic}", ActivityKind.Producer, default(ActivityContext), tags);
        send.Items[this] = span;
        if (span is { IsAllDataRequested: true }) send.Events = new(span);
        // A trace that isn't sampled has no span for the send, but its baggage still travels.
        if (!message.HasTracedMessage) Inject(span ?? Activity.Current, message.Properties);
    }

    public void AfterSend(SendObservation send)
    {
        var error =
            send.Error is { } failure ? ErrorType(failure)
            : send.Result is { IsAcknowledged: false } result ? result.Status.ToString()
            : null;
        if (send.Items.TryGetValue(this, out var item) && item is Activity span)
        {
            foreach (var (name, value) in SpanTags.OfServer(send.BrokerAddress)) span.SetTag(name, value);
            if (send.Result is { } stored) span.SetTag(SpanTags.Partition, $"{stored.Queue.BrokerName}:{stored.Queue.QueueId}");
            End(span, error, send.Error?.Message);
        }

        if (!measures) return;
        var tags = TagsOf("send", send.Message.Topic);
        tags.Add("error.type", error);
        ClientTelemetry.Sent.Add(Math.Max(1, send.Message.Messages.Count), tags);
        ClientTelemetry.SendDuration.Record(send.Took.TotalSeconds, tags);
        if (send.Attempts > 1) ClientTelemetry.Retries.Add(send.Attempts - 1, tags);
    }

    public void BeforeDelivery(DeliveryObservation delivery)
    {
        if (!traces || !ClientTelemetry.Source.HasListeners()) return;
        var first = delivery.Messages[0];
        var tags = new SpanTags("process", first.Topic, delivery.Namespace, delivery.ClientId, delivery.Messages.Count);
        tags.AddConsumed(delivery.Messages, delivery.Group, delivery.Model, delivery.BrokerAddress);
        var parents = delivery.Messages.Select(ContextOf).ToList();
        // One message continues its producer's trace. Several messages have no common parent, so the span links to their traces.
        var parent = parents is [var only] ? only : default;
        var span = ClientTelemetry.Source.StartActivity($"process {first.Topic}", ActivityKind.Consumer, parent, tags, LinksTo(parents));
        delivery.Items[this] = new ProcessSpan(span, parents.Count == 1 ? MessageBaggage.Enter(first, span) : null);
    }

    public void AfterDelivery(DeliveryObservation delivery)
    {
        var error =
            delivery.Error is { } failure ? ErrorType(failure)
            : delivery.Result.Action == ConsumeAction.Success ? null
            : delivery.Result.Action.ToString();
        if (delivery.Items.TryGetValue(this, out var item) && item is ProcessSpan process)
        {
            if (process.Span is { } span) End(span, error, delivery.Error?.Message);
            process.Dispose();
        }

        if (!measures) return;
        var tags = TagsOf("process", delivery.Messages[0].Topic, delivery.Group);
        tags.Add("error.type", error);
        ClientTelemetry.Consumed.Add(delivery.Messages.Count, tags);
        ClientTelemetry.ProcessDuration.Record(delivery.Took.TotalSeconds, tags);
        if (error is not null) ClientTelemetry.Failed.Add(delivery.Messages.Count, tags);
    }

    public void Received(ReceiveObservation receive)
    {
        var first = receive.Messages[0];
        if (traces && ClientTelemetry.Source.HasListeners())
        {
            foreach (var message in receive.Messages) message.Receive = receive;
            var tags = ReaderSpans.TagsOf("receive", receive, receive.Messages);
            var links = LinksTo(receive.Messages.Select(ContextOf));
            var began = DateTimeOffset.UtcNow - receive.Took;
            // The span belongs to the reader's trace and links to the producers' traces.
            ClientTelemetry.Source
                .StartActivity($"receive {first.Topic}", ActivityKind.Client, default(ActivityContext), tags, links, began)?.Dispose();
        }

        if (measures) ClientTelemetry.SendDuration.Record(receive.Took.TotalSeconds, TagsOf(receive));
    }

    public void AfterReading(ReceiveObservation receive)
    {
        if (measures && receive.Read > 0) ClientTelemetry.Consumed.Add(receive.Read, TagsOf(receive));
    }

    private static TagList TagsOf(ReceiveObservation receive) => TagsOf("receive", receive.Messages[0].Topic, receive.Group);

    private static TagList TagsOf(string operation, string topic, string? group = null)
    {
        var tags = new TagList
        {
            { SpanTags.System, "rocketmq" },
            { SpanTags.Destination, topic },
            { SpanTags.Operation, operation },
            { SpanTags.OperationType, operation },
        };
        if (group is not null) tags.Add(SpanTags.ConsumerGroup, group);
        return tags;
    }

    public static IEnumerable<ActivityLink> LinksTo(IEnumerable<ActivityContext> contexts) =>
        contexts.Where(static context => context != default).Select(static context => new ActivityLink(context));

    /// <summary>Adds a span's context and the baggage to a message, except for what the application has set.</summary>
    public static void Inject(Activity? span, List<KeyValuePair<string, string>> properties)
    {
        MessageBaggage.Inject(span, properties);
        if (span is not { Id: { } id, IdFormat: ActivityIdFormat.W3C } || Has(ClientTelemetry.TraceParent)) return;
        properties.Add(new(ClientTelemetry.TraceParent, id));
        if (span.TraceStateString is { Length: > 0 } state && !Has(ClientTelemetry.TraceState))
            properties.Add(new(ClientTelemetry.TraceState, state));

        bool Has(string name) => properties.Exists(property => property.Key == name);
    }

    public static ActivityContext ContextOf(RocketMQReceivedMessage message) =>
        ActivityContext.TryParse(
            message.Property(ClientTelemetry.TraceParent),
            message.Property(ClientTelemetry.TraceState),
            isRemote: true,
            out var context
        )
            ? context
            : default;

    public static string ErrorType(Exception error) =>
        error is RocketMQResponseException response
            ? response.Code.ToString(System.Globalization.CultureInfo.InvariantCulture)
            : error.GetType().FullName!;

    public static void End(Activity span, string? error, string? reason)
    {
        if (error is not null)
        {
            span.SetTag("error.type", error);
            span.SetStatus(ActivityStatusCode.Error, reason);
        }

        span.Dispose();
    }
}
