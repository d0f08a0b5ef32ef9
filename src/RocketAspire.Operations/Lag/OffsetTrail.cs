using RocketAspire.Client;

namespace RocketAspire.Operations.Lag;

/// <summary>What the recent readings of a group's offsets show without further requests. Immutable.</summary>
internal sealed record OffsetTrail
{
    public static readonly TimeSpan ShortestMeasurement = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    public static OffsetTrail Empty { get; } = new();

    /// <summary>Messages per second over the last minute; null until the readings span some seconds.</summary>
    public (double? Arriving, double? Consumed) Rates =>
        Sums is [var first, .., var last] && last.At - first.At is var span && span >= ShortestMeasurement
            ? ((last.Stored - first.Stored) / span.TotalSeconds, (last.Consumed - first.Consumed) / span.TotalSeconds)
            : (null, null);

    // How many messages were stored and consumed from the first reading until each later one.
    private IReadOnlyList<(DateTimeOffset At, long Stored, long Consumed)> Sums { get; init; } = [];

    private Dictionary<MessageQueue, (ConsumeOffset Place, DateTimeOffset? NotBefore)> Queues { get; init; } = [];

    /// <summary>A time after which all of a queue's backlog has arrived; null when the readings don't show one.</summary>
    public DateTimeOffset? NotBefore(MessageQueue queue) => Queues.GetValueOrDefault(queue).NotBefore;

    public OffsetTrail With(DateTimeOffset now, IEnumerable<KeyValuePair<MessageQueue, ConsumeOffset>> queues)
    {
        var (before, stored, consumed) = Sums is [.., var last] ? last : default;
        var next = new Dictionary<MessageQueue, (ConsumeOffset, DateTimeOffset?)>();
        var wentBack = false;
        foreach (var (queue, place) in queues)
        {
            // A queue that appears, as with a broker that returns, adds nothing to the rates.
            next[queue] = (place, null);
            if (!Queues.TryGetValue(queue, out var known)) continue;
            if (place.ConsumerOffset < known.Place.ConsumerOffset)
            {
                wentBack = true;
                continue;
            }

            stored += Math.Max(0, place.BrokerOffset - known.Place.BrokerOffset);
            consumed += place.ConsumerOffset - known.Place.ConsumerOffset;
            next[queue] = (place, place.ConsumerOffset >= known.Place.BrokerOffset ? before : known.NotBefore);
        }

        // An offset that goes back undoes what the earlier readings took for progress, so the rates are measured anew.
        var kept = wentBack ? [] : Sums.Where((sum, i) => now - sum.At <= Window || i == Sums.Count - 1);
        return new() { Queues = next, Sums = [.. kept, (now, stored, consumed)] };
    }
}
