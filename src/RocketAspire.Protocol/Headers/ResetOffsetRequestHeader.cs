namespace RocketAspire.Protocol.Headers;

/// <summary>Header of INVOKE_BROKER_TO_RESET_OFFSET (222) and of RESET_CONSUMER_CLIENT_OFFSET (220), which the broker sends on.</summary>
/// <param name="Timestamp">Store time in Unix milliseconds to go to; -1 the queues' ends.</param>
/// <param name="IsForce">False: no group is moved forward.</param>
[Header]
internal sealed partial record ResetOffsetRequestHeader(string Topic, string Group, long Timestamp, bool IsForce)
{
    /// <summary>The only queue to reset, as 5.x's tools ask for it; null: all of the topic's.</summary>
    public int? QueueId { get; init; }

    /// <summary>Where <see cref="QueueId"/> goes on; null: where the timestamp says.</summary>
    public long? Offset { get; init; }

    public static ResetOffsetRequestHeader Read(ref HeaderReader reader)
    {
        // Negative numbers stand for what isn't given.
        var queueId = reader.Int32OrNull("queueId") is { } queue and >= 0 ? queue : (int?)null;
        var offset = reader.Int64OrNull("offset") is { } place and >= 0 ? place : (long?)null;
        var timestamp = queueId is not null && offset is not null ? reader.Int64OrNull("timestamp") ?? 0 : reader.Int64("timestamp");
        return new(reader.Text("topic"), reader.Text("group"), timestamp, reader.Boolean("isForce")) { QueueId = queueId, Offset = offset };
    }
}
