namespace RocketAspire.Protocol.Headers;

/// <summary>Header of QUERY_CORRECTION_OFFSET (308).</summary>
/// <param name="CompareGroup">The group that is compared with the others.</param>
/// <param name="FilterGroups">Groups that don't count, joined by commas.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record QueryCorrectionOffsetRequestHeader(string Topic, string CompareGroup, string? FilterGroups);
