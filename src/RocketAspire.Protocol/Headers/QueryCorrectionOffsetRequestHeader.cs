namespace RocketAspire.Protocol.Headers;

/// <param name="FilterGroups">Groups that don't count, joined by commas.</param>
[Header]
internal sealed partial record QueryCorrectionOffsetRequestHeader(string Topic, string CompareGroup, string? FilterGroups);
