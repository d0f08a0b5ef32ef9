namespace RocketAspire.Protocol.Headers;

[Header]
internal sealed partial record UpdateConsumerOffsetRequestHeader(string ConsumerGroup, string Topic, int QueueId, long CommitOffset);
