using System.Globalization;
using RocketAspire.Operations;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Doctor.Replication;

/// <summary>How long a sound replica may take to copy its leader's offsets, topics and groups.</summary>
/// <remarks>
/// RocketMQ 4 copies every 10 s. RocketMQ 5 checks every 3 s whether 10 s have passed on a DLedger follower or with controllers, and
/// whether 60 s have passed on a slave. Sources: <c>BrokerController</c>, <c>DLedgerRoleChangeHandler</c> and <c>ReplicasManager</c> in
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3/broker/src/main/java/org/apache/rocketmq/broker
/// </remarks>
internal static class CopyInterval
{
    public static readonly TimeSpan Longest = OfSlave + LongestRegistration + ForRequests;

    private static TimeSpan OfSlave => ReplicaCopies.SlowestInterval;

    private static TimeSpan OfFollower => TimeSpan.FromSeconds(13);

    private static TimeSpan LongestRegistration => TimeSpan.FromSeconds(60);

    private static TimeSpan ForRequests => TimeSpan.FromSeconds(5);

    public static TimeSpan Of(ReplicaNode copy, ReplicaNode leader)
    {
        var isSlow = !copy.Node.HasElectedMaster && copy.Release?.HasPop != false;
        return (isSlow ? OfSlave : OfFollower) + UntilRegistration(copy, leader) + ForRequests;
    }

    /// <summary>A replica learns of a new leader when it next registers. No node tells when the latest election was.</summary>
    private static TimeSpan UntilRegistration(ReplicaNode copy, ReplicaNode leader)
    {
        var configuredMs = copy.Node.Settings.Get(BrokerConf.RegisterNameServerPeriod);
        var periodMs = Math.Clamp(configuredMs, 10_000, LongestRegistration.TotalMilliseconds);
        var passedMs = copy.Node.HasElectedMaster ? 0 : UptimeMs(leader.Runtime);
        return TimeSpan.FromMilliseconds(Math.Max(0, periodMs - passedMs));
    }

    private static long UptimeMs(IReadOnlyDictionary<string, string> runtime) =>
        BrokerClock.Of(runtime) is { } now
            ? now.ToUnixTimeMilliseconds() - long.Parse(runtime["bootTimestamp"], CultureInfo.InvariantCulture)
            : 0;
}
