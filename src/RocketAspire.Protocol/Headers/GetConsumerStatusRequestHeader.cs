namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223) and of GET_CONSUMER_STATUS_FROM_CLIENT (221), which the broker sends on.
/// </summary>
/// <param name="ClientAddr">One client's id; null or empty for all.</param>
[Header]
internal sealed partial record GetConsumerStatusRequestHeader(string Topic, string Group, string? ClientAddr);
