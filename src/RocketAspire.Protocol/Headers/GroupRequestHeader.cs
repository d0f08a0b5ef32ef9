namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_SUBSCRIPTIONGROUP_CONFIG (352).</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GroupRequestHeader(string Group);
