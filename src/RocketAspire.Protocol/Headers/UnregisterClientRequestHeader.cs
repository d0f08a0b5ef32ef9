namespace RocketAspire.Protocol.Headers;

/// <summary>Header of UNREGISTER_CLIENT (35). A broker knows the client by its connection; some clients leave their id out.</summary>
[Header]
internal sealed partial record UnregisterClientRequestHeader(
    [Field("clientID", Absent = "")] string ClientId,
    string? ProducerGroup,
    string? ConsumerGroup);
