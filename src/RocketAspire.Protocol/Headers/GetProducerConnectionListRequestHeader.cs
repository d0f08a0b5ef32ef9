namespace RocketAspire.Protocol.Headers;

[Header]
internal sealed partial record GetProducerConnectionListRequestHeader(string ProducerGroup);
