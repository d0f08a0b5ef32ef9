namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_PRODUCER_CONNECTION_LIST (204).</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record GetProducerConnectionListRequestHeader(string ProducerGroup);
