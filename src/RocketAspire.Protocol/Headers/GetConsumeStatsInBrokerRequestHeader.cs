namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_BROKER_CONSUME_STATS (317).</summary>
/// <param name="IsOrder">Only topics that are consumed in order.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GetConsumeStatsInBrokerRequestHeader(bool IsOrder);
