namespace RocketAspire.Protocol.Headers;

/// <summary>
/// Header of the requests that name only a consumer group: GET_CONSUMER_LIST_BY_GROUP (38), NOTIFY_CONSUMER_IDS_CHANGED (40),
/// GET_CONSUMER_CONNECTION_LIST (203).
/// </summary>
[Header]
internal sealed partial record ConsumerGroupRequestHeader(string ConsumerGroup);

/// <summary>Header of GET_SUBSCRIPTIONGROUP_CONFIG (352).</summary>
[Header]
internal sealed partial record GroupRequestHeader(string Group);

/// <param name="CleanOffset">Forget the group's consumption progress too (field cleanOffset in 5.x, removeOffset in 4.9).</param>
[Header]
internal sealed partial record DeleteSubscriptionGroupRequestHeader(
    string GroupName,
    [Field("removeOffset", "cleanOffset")] bool CleanOffset);

/// <summary>Header of QUERY_CONSUME_TIME_SPAN (303) and QUERY_SUBSCRIPTION_BY_CONSUMER (345).</summary>
[Header]
internal sealed partial record TopicGroupRequestHeader(string Topic, string Group);

/// <param name="IsOrder">Only topics that are consumed in order.</param>
[Header]
internal sealed partial record GetConsumeStatsInBrokerRequestHeader(bool IsOrder);
