using RocketAspire.Protocol.Messages;

namespace RocketAspire.Client;

/// <summary>One delivery of a message to one client of a consumer group, as recorded in a message trace.</summary>
/// <param name="Group">The consumer group, or null if an older client recorded only the end of the delivery.</param>
/// <param name="ClientHost">The consuming client's address.</param>
/// <param name="Start">When the handler started, in Unix milliseconds, or null if the trace contains no time.</param>
/// <param name="Took">How long the handler ran, or null if its end isn't recorded.</param>
/// <param name="Retries">The number of failed deliveries before this one.</param>
/// <param name="Outcome">The handler's result.</param>
public sealed record TraceDelivery(string? Group, string? ClientHost, long? Start, TimeSpan? Took, int Retries, TraceOutcome Outcome);

/// <summary>The history of one message as its clients recorded it.</summary>
public sealed record MessageTrace
{
    /// <summary>The message id that the producer assigned (UNIQ_KEY).</summary>
    public required string MessageId { get; init; }

    /// <summary>The message's topic, or null if no trace event names it.</summary>
    public string? Topic { get; init; }

    /// <summary>The message's tag, or null if no trace event names one.</summary>
    public string? Tag { get; init; }

    /// <summary>The message's keys. The list is empty if no trace event names any.</summary>
    public IReadOnlyList<string> Keys { get; init; } = [];

    /// <summary>The sends of the message. There is usually one, or none if the producer doesn't record traces.</summary>
    public IReadOnlyList<TraceEvent> Sends { get; init; } = [];

    /// <summary>Commits and rollbacks of the message's transaction, including the answers to brokers' checks.</summary>
    public IReadOnlyList<TraceEvent> TransactionEnds { get; init; } = [];

    /// <summary>The attempts to recall the message before its scheduled delivery.</summary>
    public IReadOnlyList<TraceEvent> Recalls { get; init; } = [];

    /// <summary>The deliveries to consumers, ordered by their start time.</summary>
    public IReadOnlyList<TraceDelivery> Deliveries { get; init; } = [];

    /// <summary>Groups trace events into one trace per message. The message that was sent last comes first.</summary>
    public static IReadOnlyList<MessageTrace> Build(IEnumerable<TraceEvent> events) =>
        [
            // A client sends its trace again when it doesn't know whether the broker stored it.
            .. events
                .Distinct()
                .GroupBy(static line => line.MessageId, StringComparer.Ordinal)
                .Select(static lines => BuildOne(lines.Key, [.. lines]))
                .OrderByDescending(static trace =>
                    trace.Sends.Select(static send => send.Time).Concat(trace.Deliveries.Select(static delivery => delivery.Start)).Min()
                    ?? 0
                ),
        ];

    private static MessageTrace BuildOne(string id, List<TraceEvent> lines) =>
        new()
        {
            MessageId = id,
            Topic = lines.Select(static line => line.Topic).FirstOrDefault(static topic => topic is not null),
            Tag = lines.Select(static line => line.Tag).FirstOrDefault(static tag => tag is not null),
            Keys =
            [
                .. lines
                    .SelectMany(static line =>
                        (line.Keys ?? "").Split(MessageProperties.KeySeparator, StringSplitOptions.RemoveEmptyEntries)
                    )
                    .Distinct(StringComparer.Ordinal),
            ],
            Sends = Of(lines, TraceKind.Pub),
            TransactionEnds = Of(lines, TraceKind.EndTransaction),
            Recalls = Of(lines, TraceKind.Recall),
            Deliveries = DeliveriesOf(lines),
        };

    private static List<TraceEvent> Of(List<TraceEvent> lines, TraceKind kind) =>
        [.. lines.Where(line => line.Kind == kind).OrderBy(static line => line.Time)];

    private static List<TraceDelivery> DeliveriesOf(List<TraceEvent> lines)
    {
        var ends = lines.Where(static line => line.Kind == TraceKind.SubAfter).ToList();
        var deliveries = new List<TraceDelivery>();
        foreach (var start in lines.Where(static line => line.Kind == TraceKind.SubBefore))
        {
            var end = ends.Find(line => line.RequestId == start.RequestId);
            if (end is not null) ends.Remove(end);
            deliveries.Add(
                new TraceDelivery(start.Group, start.ClientHost, start.Time, end?.Took, start.Retries, end?.Outcome ?? TraceOutcome.Unknown)
            );
        }

        deliveries.AddRange(
            ends.Select(static end => new TraceDelivery(
                end.Group,
                end.ClientHost,
                end.Time - (long)end.Took.TotalMilliseconds,
                end.Took,
                0,
                end.Outcome
            ))
        );
        return [.. deliveries.OrderBy(static delivery => delivery.Start ?? long.MaxValue)];
    }
}
