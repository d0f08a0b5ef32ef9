namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of the requests that name only a consumer group: GET_CONSUMER_LIST_BY_GROUP (38), NOTIFY_CONSUMER_IDS_CHANGED (40),
/// GET_CONSUMER_CONNECTION_LIST (203).
/// </summary>
[Header]
internal sealed partial record ConsumerGroupRequestHeader(string ConsumerGroup);
