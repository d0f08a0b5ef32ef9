namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of the requests that name only a topic: GET_TOPIC_STATS_INFO (202), DELETE_TOPIC_IN_BROKER (215), GET_TOPIC_CONFIG (351).
/// </summary>
[Header]
internal sealed partial record TopicRequestHeader(string Topic);
