namespace RocketAspire.Protocol.Headers;

/// <param name="JstackEnable">Whether the client's stacks are wanted too.</param>
[Header]
internal sealed partial record GetConsumerRunningInfoRequestHeader(string ConsumerGroup, string ClientId, bool JstackEnable = false);
