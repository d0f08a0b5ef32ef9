namespace RocketAspire.Protocol.Headers;

/// <param name="MsgId">The message's offsetMsgId.</param>
/// <param name="BrokerName">Filled in by the broker.</param>
[Header]
internal sealed partial record ConsumeMessageDirectlyRequestHeader(
    string ConsumerGroup, string? ClientId, string? MsgId, string? BrokerName);
