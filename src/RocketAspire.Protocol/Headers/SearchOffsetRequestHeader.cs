namespace RocketAspire.Protocol.Headers;

/// <summary>Header of SEARCH_OFFSET_BY_TIMESTAMP (29).</summary>
/// <param name="Timestamp">Store time wanted, Unix milliseconds.</param>
/// <param name="BoundaryType">5.x only: LOWER (the first at or after the time) or UPPER (the last at or before it).</param>
[Header]
internal sealed partial record SearchOffsetRequestHeader(string Topic, int QueueId, long Timestamp, string? BoundaryType = null);
