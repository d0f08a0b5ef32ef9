namespace RocketAspire.Protocol.Headers;

/// <param name="StatsName">Such as TOPIC_PUT_NUMS.</param>
/// <param name="StatsKey">Such as the topic, or topic@group.</param>
[Header]
internal sealed partial record ViewBrokerStatsDataRequestHeader(string StatsName, string StatsKey);
