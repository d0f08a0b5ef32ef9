namespace RocketAspire.Proxy;

/// <summary>What a proxy takes of its clients; the defaults are those of Apache's proxy, which are told to clients too.</summary>
/// <remarks>
/// Source: https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/config/ProxyConfig.java
/// </remarks>
internal sealed record ProxyLimits
{
    /// <summary>Names and values of a message's own properties, in bytes.</summary>
    public int MaxUserPropertyBytes { get; init; } = 16 * 1024;

    public int MaxUserProperties { get; init; } = 128;

    /// <summary>A message's group must be shorter, in bytes.</summary>
    public int MaxMessageGroupBytes { get; init; } = 64;

    /// <summary>How far ahead a message may be timed.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How long popped messages are invisible whose receipts this proxy renews.</summary>
    public TimeSpan DefaultInvisibleTime { get; init; } = TimeSpan.FromSeconds(60);

    public TimeSpan MinReceiveInvisibleTime { get; init; } = TimeSpan.FromSeconds(10);

    public TimeSpan MaxInvisibleTime { get; init; } = TimeSpan.FromHours(12);

    public TimeSpan MinPollingTime { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan MaxPollingTime { get; init; } = TimeSpan.FromSeconds(20);
}
