using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Messages;
using static RocketAspire.Broker.Stats.MetricLabels;

namespace RocketAspire.Broker.Stats;

/// <summary>Counts and durations that a broker records while it works, under the names and labels of RocketMQ 5.</summary>
/// <remarks>
/// They cost nothing without a listener.
/// Sources: BrokerMetricsManager and DefaultStoreMetricsManager of https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3
/// </remarks>
internal sealed class EventMetrics(BrokerAddress address, Meter meter) : IAsyncDisposable
{
    // Apache's bounds, so that both brokers' histograms add up: bytes, seconds and milliseconds.
    private static readonly InstrumentAdvice<long> Bytes = Bounds(1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20);
    private static readonly InstrumentAdvice<long> FinishSeconds = Bounds(5, 60, 600, 3600, 12 * 3600, 24 * 3600);
    private static readonly InstrumentAdvice<long> DelaySeconds = Bounds(60, 600, 3600, 12 * 3600, 24 * 3600, 3 * 24 * 3600);
    private static readonly InstrumentAdvice<long> CreateMs = Bounds(10, 100, 1000, 3000, 5000);

    private readonly MetricLabels _labels = new(address);
    private readonly MetricLabels _storeLabels = MetricLabels.OfStore(address);
    private readonly Counter<long> _messagesIn = meter.CreateCounter<long>("rocketmq_messages_in_total");
    private readonly Counter<long> _bytesIn = meter.CreateCounter<long>("rocketmq_throughput_in_total");
    private readonly Counter<long> _messagesOut = meter.CreateCounter<long>("rocketmq_messages_out_total");
    private readonly Counter<long> _bytesOut = meter.CreateCounter<long>("rocketmq_throughput_out_total");
    private readonly Counter<long> _deadLetters = meter.CreateCounter<long>("rocketmq_send_to_dlq_messages_total");
    private readonly Counter<long> _commits = meter.CreateCounter<long>("rocketmq_commit_messages_total");
    private readonly Counter<long> _rollbacks = meter.CreateCounter<long>("rocketmq_rollback_messages_total");
    private readonly Counter<long> _timersTaken = meter.CreateCounter<long>("rocketmq_timer_enqueue_total");
    private readonly Counter<long> _timersDelivered = meter.CreateCounter<long>("rocketmq_timer_dequeue_total");
    private readonly Histogram<long> _sizes = meter.CreateHistogram("rocketmq_message_size", advice: Bytes);
    // Apache's broker records seconds here, in buckets of seconds, and calls the unit ms: dashboards made for it expect both.
    private readonly Histogram<long> _finishes =
        meter.CreateHistogram("rocketmq_finish_message_latency", "ms", "In seconds.", advice: FinishSeconds);
    private readonly Histogram<long> _delays = meter.CreateHistogram("rocketmq_delay_message_latency", "seconds", advice: DelaySeconds);
    private readonly Histogram<long> _topicCreations =
        meter.CreateHistogram("rocketmq_topic_create_execution_time", "milliseconds", advice: CreateMs);
    private readonly Histogram<long> _groupCreations =
        meter.CreateHistogram("rocketmq_consumer_group_create_execution_time", "milliseconds", advice: CreateMs);

    public EventMetrics(BrokerAddress address)
        : this(address, BrokerTelemetry.CreateMeter(address)) { }

    public ValueTask DisposeAsync()
    {
        meter.Dispose();
        return default;
    }

    internal void Stored(MessageRecord record, int messages, long bytes)
    {
        if (record.Topic == TopicNames.Timer) TimerTaken(record);
        if (!_messagesIn.Enabled && !_bytesIn.Enabled && !_sizes.Enabled && !_deadLetters.Enabled) return;
        if (record.Topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal)) DeadLetter(record);
        if (IsRepeated(record.Topic) || messages == 0) return;
        var labels = _labels.With(
            Label("topic", record.Topic), Label("message_type", TypeOf(record.Properties.Span)),
            Label("is_system", TopicNames.IsSystem(record.Topic)));
        _messagesIn.Add(messages, labels);
        _bytesIn.Add(bytes, labels);
        for (var i = 0; i < messages; i++) _sizes.Record(bytes / messages, labels);
    }

    /// <param name="topic">The topic that it asked for.</param>
    /// <param name="isRetry">They were popped before, and came from the topic's retry topic.</param>
    internal void Read(string topic, string group, bool isRetry, int messages, long bytes)
    {
        if (messages == 0 || (!_messagesOut.Enabled && !_bytesOut.Enabled) || IsRepeated(topic)) return;
        var labels = _labels.With(
            Label("topic", topic), Label("consumer_group", group), Label("is_retry", isRetry),
            Label("is_system", IsSystem(topic, group)));
        _messagesOut.Add(messages, labels);
        _bytesOut.Add(bytes, labels);
    }

    /// <param name="topic">The topic that it was sent to.</param>
    /// <param name="age">Time since its producer made it.</param>
    internal void Committed(string topic, TimeSpan age)
    {
        var labels = _labels.With(Label("topic", topic));
        _commits.Add(1, labels);
        _finishes.Record((long)age.TotalSeconds, labels);
    }

    internal void RolledBack(string topic) => _rollbacks.Add(1, _labels.With(Label("topic", topic)));

    internal void TimerDelivered(string topic) => _timersDelivered.Add(1, _storeLabels.With(Label("topic", topic)));

    internal void TopicsPut(IEnumerable<string> topics, bool isDone, TimeSpan took) => _topicCreations.Record(
        (long)took.TotalMilliseconds,
        _labels.With(Label("invocation_status", StatusOf(isDone)), Label("is_system", topics.Any(TopicNames.IsSystem))));

    internal void GroupsPut(bool isDone, TimeSpan took) =>
        _groupCreations.Record((long)took.TotalMilliseconds, _labels.With(Label("invocation_status", StatusOf(isDone))));

    private static InstrumentAdvice<long> Bounds(params long[] bounds) => new() { HistogramBucketBoundaries = bounds };

    private static string StatusOf(bool isDone) => isDone ? "success" : "failure";

    /// <summary>Retries and dead letters were counted when they were sent first.</summary>
    private static bool IsRepeated(string topic) =>
        topic.StartsWith(TopicNames.RetryPrefix, StringComparison.Ordinal)
        || topic.StartsWith(TopicNames.DlqPrefix, StringComparison.Ordinal);

    /// <summary>The message type for the label. Transaction, order and delay take precedence in this order.</summary>
    private static string TypeOf(ReadOnlySpan<byte> properties)
    {
        var (inOrder, delayed) = (false, false);
        while (MessageProperties.Next(ref properties, out var name, out var value))
        {
            if (name.SequenceEqual("TRAN_MSG"u8) && Ascii.EqualsIgnoreCase(value, "true"u8)) return "transaction";
            inOrder |= name.SequenceEqual("__SHARDINGKEY"u8);
            delayed |= name.SequenceEqual("DELAY"u8) || name.SequenceEqual("__STARTDELIVERTIME"u8)
                || name.SequenceEqual("TIMER_DELIVER_MS"u8) || name.SequenceEqual("TIMER_DELAY_SEC"u8)
                || name.SequenceEqual("TIMER_DELAY_MS"u8);
        }

        return inOrder ? "fifo" : delayed ? "delay" : "normal";
    }

    private void DeadLetter(MessageRecord record)
    {
        var group = record.Topic[TopicNames.DlqPrefix.Length..];
        var topic = MessageProperties.Get(record.Properties.Span, MessageProperties.RetryTopic) ?? record.Topic;
        _deadLetters.Add(1, _labels.With(
            Label("consumer_group", group), Label("topic", topic), Label("is_system", IsSystem(topic, group))));
    }

    private void TimerTaken(MessageRecord record)
    {
        if (!_timersTaken.Enabled && !_delays.Enabled) return;
        var properties = record.Properties.Span;
        var labels = _storeLabels.With(Label("topic", MessageProperties.Get(properties, MessageProperties.RealTopic)));
        _timersTaken.Add(1, labels);
        var dueText = MessageProperties.Get(properties, MessageProperties.TimerOutMs);
        if (!long.TryParse(dueText, NumberStyles.None, CultureInfo.InvariantCulture, out var outMs)) return;
        _delays.Record((outMs - record.BornTimestamp) / 1000, labels);
    }
}
