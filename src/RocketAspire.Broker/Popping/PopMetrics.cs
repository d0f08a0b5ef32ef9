using System.Diagnostics.Metrics;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Store;
using static RocketAspire.Broker.Stats.MetricLabels;

namespace RocketAspire.Broker.Popping;

/// <summary>Counts of the revive log's records and of popped messages that come again, under the names and labels of RocketMQ 5.</summary>
/// <remarks>
/// They cost nothing without a listener.
/// Apache's reviver reads each record of its log once. Here the ledger needs none of them: a record counts as out when its
/// messages are acknowledged or come again, so that both brokers' difference between in and out is what is still open.
/// Source: PopMetricsManager of https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3
/// </remarks>
internal sealed class PopMetrics(BrokerAddress address, Meter meter) : IDisposable
{
    /// <summary>Messages that were popped together.</summary>
    public const string CheckPoint = "CK";

    /// <summary>Messages that a consumer is done with.</summary>
    public const string Acknowledgement = "ACK";

    private readonly MetricLabels _labels = new(address);
    private readonly Counter<long> _in = meter.CreateCounter<long>("rocketmq_pop_revive_in_message_total");
    private readonly Counter<long> _out = meter.CreateCounter<long>("rocketmq_pop_revive_out_message_total");
    private readonly Counter<long> _retries = meter.CreateCounter<long>("rocketmq_pop_revive_retry_messages_total");

    public PopMetrics(BrokerAddress address)
        : this(address, BrokerTelemetry.CreateMeter(address)) { }

    public void Dispose() => meter.Dispose();

    /// <summary>The revive log took a record, or refused it.</summary>
    public void Written(string topic, string group, string type, AppendStatus status)
    {
        if (!_in.Enabled) return;
        _in.Add(1, _labels.With(
            Label("consumer_group", group), Label("topic", topic), Label("revive_message_type", type),
            Label("put_status", NameOf(status))));
    }

    /// <summary>A record of the revive log is needed no more.</summary>
    public void Settled(string topic, string group, string type, int reviveQueue)
    {
        if (!_out.Enabled) return;
        _out.Add(1, _labels.With(
            Label("consumer_group", group), Label("topic", topic), Label("revive_message_type", type),
            Label("queue_id", reviveQueue)));
    }

    /// <summary>A message that a consumer had for too long was written to its retry topic.</summary>
    public void Retried(string topic, string group, AppendStatus status)
    {
        if (!_retries.Enabled) return;
        _retries.Add(1, _labels.With(
            Label("consumer_group", group), Label("topic", topic), Label("put_status", NameOf(status))));
    }

    private static string NameOf(AppendStatus status) => status switch
    {
        AppendStatus.Ok => "PUT_OK",
        AppendStatus.MessageTooLarge or AppendStatus.TopicTooLong => "MESSAGE_ILLEGAL",
        AppendStatus.PropertiesTooLarge => "PROPERTIES_SIZE_EXCEEDED",
        AppendStatus.WriteFailed => "UNKNOWN_ERROR",
        _ => "SERVICE_NOT_AVAILABLE",
    };
}
