namespace RocketAspire.Protocol.Headers;

/// <summary>Header of VIEW_BROKER_STATS_DATA (315).</summary>
/// <param name="StatsName">Such as TOPIC_PUT_NUMS.</param>
/// <param name="StatsKey">Such as the topic, or topic@group.</param>
[Header]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record ViewBrokerStatsDataRequestHeader(string StatsName, string StatsKey);
