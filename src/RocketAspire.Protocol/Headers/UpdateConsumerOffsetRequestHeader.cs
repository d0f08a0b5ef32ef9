namespace RocketAspire.Protocol.Headers;

/// <summary>Header of UPDATE_CONSUMER_OFFSET (15).</summary>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record UpdateConsumerOffsetRequestHeader(string ConsumerGroup, string Topic, int QueueId, long CommitOffset);
