namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_SUBSCRIPTIONGROUP_CONFIG (352).</summary>
[Header]
internal sealed partial record GroupRequestHeader(string Group);
