using System.Diagnostics;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Messages;

namespace RocketAspire.Broker.Stats;

/// <summary>The labels that RocketMQ 5 gives its metrics.</summary>
/// <param name="fixedLabels">Others that all measurements of a part have.</param>
/// <remarks>Source: BrokerMetricsManager of https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3</remarks>
internal sealed class MetricLabels(BrokerAddress address, params KeyValuePair<string, object?>[] fixedLabels)
{
    private const string SystemGroupPrefix = "CID_RMQ_SYS_";

    // Label values are objects, so they are boxed once and not for each message.
    private static readonly object True = true;
    private static readonly object False = false;

    public KeyValuePair<string, object?>[] Fixed { get; } =
        [new("cluster", address.ClusterName), new("node_type", "broker"), new("node_id", address.BrokerName), .. fixedLabels];

    public static KeyValuePair<string, object?> Label(string name, object? value) => new(name, value);

    public static KeyValuePair<string, object?> Label(string name, bool value) => new(name, value ? True : False);

    public static bool IsSystemGroup(string group) => group.StartsWith(SystemGroupPrefix, StringComparison.OrdinalIgnoreCase);

    public static bool IsSystem(string topic, string group) => TopicNames.IsSystem(topic) || IsSystemGroup(group);

    /// <summary>For what Apache's store measures: the log and timed messages.</summary>
    public static MetricLabels OfStore(BrokerAddress address) => new(address, new("storage_type", "local"), new("storage_medium", "disk"));

    public TagList With(params ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var all = new TagList(Fixed);
        foreach (var label in labels) all.Add(label);
        return all;
    }
}
