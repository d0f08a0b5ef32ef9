namespace RocketAspire.Protocol.Headers;

/// <summary>Header of CONSUME_MESSAGE_DIRECTLY (309).</summary>
/// <param name="MsgId">The message's offsetMsgId.</param>
/// <param name="BrokerName">Filled in by the broker.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record ConsumeMessageDirectlyRequestHeader(string ConsumerGroup, string? ClientId, string? MsgId, string? BrokerName);
