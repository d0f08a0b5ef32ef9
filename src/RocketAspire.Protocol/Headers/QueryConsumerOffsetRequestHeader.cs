namespace RocketAspire.Protocol.Headers;

/// <summary>Header of QUERY_CONSUMER_OFFSET (14); its answer carries <c>offset</c>.</summary>
[Header]
internal sealed partial record QueryConsumerOffsetRequestHeader(string ConsumerGroup, string Topic, int QueueId)
{
    /// <summary>False: a group without an offset gets "not found", even when the queue begins at 0.</summary>
    [Field(Absent = true, OmitAbsent = true)]
    public bool SetZeroIfNotFound { get; init; } = true;
}
