namespace RocketAspire.Protocol.Headers;

/// <param name="IsOrder">Only topics that are consumed in order.</param>
[Header]
internal sealed partial record GetConsumeStatsInBrokerRequestHeader(bool IsOrder);
