using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Topology;

/// <summary>The defaults that a client can see. Local and published brokers both get them, so that they fail alike.</summary>
internal static class SharedDefaults
{
    public static IReadOnlyList<KeyValuePair<string, string>> OfCreation { get; } =
    [
        BrokerConf.DefaultTopicQueueNums.With(QueueCounts.RocketAspireDefault),
        new("autoCreateTopicEnable", "true"),
        new("autoCreateSubscriptionGroup", "true"),
    ];

    public static IReadOnlyList<KeyValuePair<string, string>> OfEachBroker { get; } =
    [
        BrokerConf.EnablePropertyFilter.With(true),
        BrokerConf.RecallMessageEnable.With(true),
        // Without it, a slave of RocketMQ 5 refuses pulls also while its master is gone.
        BrokerConf.SlaveReadEnable.With(true),
        // A restarted name server has no routes until brokers register again. This is the shortest period.
        BrokerConf.RegisterNameServerPeriod.With(10_000),
    ];

    /// <summary>From 5.0 on a master waits this long also for a slave that is gone. The default is a producer's whole timeout.</summary>
    public static KeyValuePair<string, string> SlaveTimeout { get; } = BrokerConf.SlaveTimeout.With(1000);

    /// <summary>The keys that no setting of the plan names. Those of <see cref="OfCreation"/> always belong to the plan.</summary>
    public static IReadOnlyList<string> KeysLeftBy(ClusterPlan plan)
    {
        var keys = OfEachBroker.Append(SlaveTimeout).Select(static pair => pair.Key);
        return [.. keys.Except(plan.Settings.Select(static setting => setting.Key))];
    }
}
