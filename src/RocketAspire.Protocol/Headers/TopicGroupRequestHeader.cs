namespace RocketAspire.Protocol.Headers;

/// <summary>Header of QUERY_CONSUME_TIME_SPAN (303) and QUERY_SUBSCRIPTION_BY_CONSUMER (345).</summary>
[Header]
internal sealed partial record TopicGroupRequestHeader(string Topic, string Group);
