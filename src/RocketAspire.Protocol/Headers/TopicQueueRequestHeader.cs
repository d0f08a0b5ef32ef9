namespace RocketAspire.Protocol.Headers;

/// <summary>Header of GET_MAX_OFFSET (30), GET_MIN_OFFSET (31) and GET_EARLIEST_MSG_STORETIME (32).</summary>
[Header]
internal sealed partial record TopicQueueRequestHeader(string Topic, int QueueId);
