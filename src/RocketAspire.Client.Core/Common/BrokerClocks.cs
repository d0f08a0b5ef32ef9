using System.Runtime.CompilerServices;

namespace RocketAspire.Client.Common;

/// <summary>Tells whether brokers understand the dates of an application's clock.</summary>
internal static class BrokerClocks
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);
    private static readonly ConditionalWeakTable<TimeProvider, object?> OfTestServers = [];

    public static void Add(TimeProvider ofTestServer) => OfTestServers.AddOrUpdate(ofTestServer, null);

    /// <param name="now">What the clock has just shown.</param>
    public static bool AgreeWith(TimeProvider clock, DateTimeOffset now) =>
        clock == SystemClock.Current || OfTestServers.TryGetValue(clock, out _)
        || (now - SystemClock.Current.GetUtcNow()).Duration() < Tolerance;
}
