using RocketAspire.Client;

namespace RocketAspire.Operations;

/// <summary>Where the queues of a topic ended at one moment. A reset that was previewed then skips no later message.</summary>
internal sealed class PreviewedEnds(Dictionary<MessageQueue, TopicOffset> queues)
{
    public static async Task<PreviewedEnds> ReadAsync(OperationContext call, string topic) =>
        new((await call.Admin.Topics.GetStatusAsync(topic, call.Token).ConfigureAwait(false)).ToDictionary());

    /// <summary>Moves no further than to the queue's end, and doesn't take back a group that has passed it since.</summary>
    public OffsetMove Limit(OffsetMove move)
    {
        var end = queues.GetValueOrDefault(move.Queue)?.MaxOffset ?? 0;
        return move with { To = Math.Min(move.To, Math.Max(end, move.From)) };
    }

    /// <summary>The first moment after the last message of a broker, by its own clock.</summary>
    public DateTimeOffset After(string brokerName) =>
        DateTimeOffset.FromUnixTimeMilliseconds(On(brokerName).Select(static one => one.LastUpdateTimestamp).DefaultIfEmpty().Max() + 1);

    public long Total(string brokerName) => On(brokerName).Sum(static one => one.MaxOffset);

    private IEnumerable<TopicOffset> On(string brokerName) =>
        queues.Where(one => one.Key.BrokerName == brokerName).Select(static one => one.Value);
}
