namespace RocketAspire.Protocol.Headers;

/// <param name="ConsumerGroup">A group whose subscription is to be told too.</param>
[Header]
internal sealed partial record QueryConsumeQueueRequestHeader(string Topic, int QueueId, long Index, int Count, string? ConsumerGroup);
