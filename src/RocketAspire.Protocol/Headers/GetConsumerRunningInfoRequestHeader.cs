namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_CONSUMER_RUNNING_INFO (307).</summary>
/// <param name="JstackEnable">Whether the client's stacks are wanted too.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GetConsumerRunningInfoRequestHeader(string ConsumerGroup, string ClientId, bool JstackEnable = false);
