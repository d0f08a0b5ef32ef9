namespace RocketAspire.Protocol.Headers;

/// <param name="MsgId">The message's offsetMsgId.</param>
/// <param name="BrokerName">Filled in by the broker.</param>
[Header]
internal sealed partial record ConsumeMessageDirectlyRequestHeader(
    string ConsumerGroup, string? ClientId, string? MsgId, string? BrokerName);

/// <param name="JstackEnable">Whether the client's stacks are wanted too.</param>
[Header]
internal sealed partial record GetConsumerRunningInfoRequestHeader(string ConsumerGroup, string ClientId, bool JstackEnable = false);

/// <summary>
/// Header of INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223) and of GET_CONSUMER_STATUS_FROM_CLIENT (221), which the broker sends on.
/// </summary>
/// <param name="ClientAddr">One client's id; null or empty for all.</param>
[Header]
internal sealed partial record GetConsumerStatusRequestHeader(string Topic, string Group, string? ClientAddr);

[Header]
internal sealed partial record GetProducerConnectionListRequestHeader(string ProducerGroup);

/// <summary>Header of UNREGISTER_CLIENT (35). A broker knows the client by its connection; some clients leave their id out.</summary>
[Header]
internal sealed partial record UnregisterClientRequestHeader(
    [Field("clientID", Absent = "")] string ClientId,
    string? ProducerGroup,
    string? ConsumerGroup);
