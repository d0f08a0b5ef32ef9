namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of the requests that name only a topic: GET_TOPIC_STATS_INFO (202), DELETE_TOPIC_IN_BROKER (215), GET_TOPIC_CONFIG (351).
/// </summary>
[Header]
internal sealed partial record TopicRequestHeader(string Topic);

/// <summary>Header of GET_MAX_OFFSET (30), GET_MIN_OFFSET (31) and GET_EARLIEST_MSG_STORETIME (32).</summary>
[Header]
internal sealed partial record TopicQueueRequestHeader(string Topic, int QueueId);

/// <param name="ConsumerGroup">A group whose subscription is to be told too.</param>
[Header]
internal sealed partial record QueryConsumeQueueRequestHeader(string Topic, int QueueId, long Index, int Count, string? ConsumerGroup);

/// <param name="StatsName">Such as TOPIC_PUT_NUMS.</param>
/// <param name="StatsKey">Such as the topic, or topic@group.</param>
[Header]
internal sealed partial record ViewBrokerStatsDataRequestHeader(string StatsName, string StatsKey);
