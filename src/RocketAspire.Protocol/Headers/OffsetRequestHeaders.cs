namespace RocketAspire.Protocol.Headers;

/// <param name="SrcGroup">Whose progress is taken over.</param>
/// <param name="Topic">One topic; null or empty for all of the source's.</param>
/// <param name="Offline">Also topics that the connected source group has left.</param>
[Header]
internal sealed partial record CloneGroupOffsetRequestHeader(string SrcGroup, string DestGroup, string? Topic, bool Offline);

/// <summary>Header of QUERY_CONSUMER_OFFSET (14); its answer carries <c>offset</c>.</summary>
[Header]
internal sealed partial record QueryConsumerOffsetRequestHeader(string ConsumerGroup, string Topic, int QueueId)
{
    /// <summary>False: a group without an offset gets "not found", even when the queue begins at 0.</summary>
    [Field(Absent = true, OmitAbsent = true)]
    public bool SetZeroIfNotFound { get; init; } = true;
}

/// <param name="FilterGroups">Groups that don't count, joined by commas.</param>
[Header]
internal sealed partial record QueryCorrectionOffsetRequestHeader(string Topic, string CompareGroup, string? FilterGroups);

/// <summary>Header of SEARCH_OFFSET_BY_TIMESTAMP (29).</summary>
/// <param name="Timestamp">Store time wanted, Unix milliseconds.</param>
/// <param name="BoundaryType">5.x only: LOWER (the first at or after the time) or UPPER (the last at or before it).</param>
[Header]
internal sealed partial record SearchOffsetRequestHeader(string Topic, int QueueId, long Timestamp, string? BoundaryType = null);

[Header]
internal sealed partial record UpdateConsumerOffsetRequestHeader(string ConsumerGroup, string Topic, int QueueId, long CommitOffset);
