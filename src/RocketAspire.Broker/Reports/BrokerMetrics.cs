using System.Diagnostics.Metrics;
using System.Globalization;
using RocketAspire.Broker.Clients;
using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Transactions;
using RocketAspire.Protocol.Remoting;
using static RocketAspire.Broker.Stats.MetricLabels;

namespace RocketAspire.Broker.Reports;

/// <summary>A broker's state as instruments, under the names and labels of RocketMQ 5. Only a collector reads them.</summary>
/// <remarks>
/// Apache's instruments for thread pools, pop buffers, RocksDB and the tiered store are omitted.
/// Exporters make a unit part of the name that Prometheus sees: an instrument has Apache's unit, also where its values have another.
/// Sources: BrokerMetricsManager, DefaultStoreMetricsManager and PopMetricsManager of
/// https://github.com/apache/rocketmq/tree/rocketmq-all-5.3.3
/// </remarks>
internal sealed class BrokerMetrics(
    BrokerContext context, ReplicatedTables tables, ConnectedClients clients, TransactionTable transactions, TimerMessageService timers,
    PopProgress pops, LiteService lite) : IDisposable
{
    private const string Bytes = "bytes";
    private const string Milliseconds = "milliseconds";

    // Seconds from now; Apache counts timed messages in these spans.
    private static readonly int[] TimerBounds = [5, 60, 300, 900, 3600, 14_400, 28_800, 86_400];

    private readonly ConsumerBacklogs _backlogs = new(
        tables, clients.Consumers, pops, new LiteGroups(lite, tables, clients.Consumers), context.Store, context.Time);
    private readonly MetricLabels _labels = new(context.Address);
    private readonly MetricLabels _storeLabels = OfStore(context.Address);
    private readonly Meter _meter = BrokerTelemetry.CreateMeter(context.Address);

    public BrokerMetrics Publish()
    {
        AddBroker();
        AddConsumers();
        AddPops();
        AddStore();
        AddTimers();
        return this;
    }

    public void Dispose() => _meter.Dispose();

    private Measurement<long> Of(long value, params ReadOnlySpan<KeyValuePair<string, object?>> labels) => new(value, _labels.With(labels));

    private void Gauge(string name, Func<long> read) => _meter.CreateObservableGauge(name, () => Of(read()));

    private void Gauge(string name, Func<IEnumerable<Measurement<long>>> read, string? unit = null) =>
        _meter.CreateObservableGauge(name, read, unit);

    private void StoreGauge(string name, Func<long> read, string? unit = null) =>
        _meter.CreateObservableGauge(name, () => new Measurement<long>(read(), _storeLabels.With()), unit);

    private void AddBroker()
    {
        Gauge("rocketmq_broker_permission", () => context.LiveOptions.Current.BrokerPermission);
        Gauge("rocketmq_topic_number", () => tables.Topics.Names.Count);
        Gauge("rocketmq_consumer_group_number", () => tables.Groups.Names.Count);
        Gauge("rocketmq_contradictory_consumer_groups", () => clients.Watch.Problems.Count);
        var open = transactions.Open;
        Gauge("rocketmq_half_messages", () => open.ByTopic().Select(topic => Of(topic.Value, Label("topic", topic.Key))));
        Gauge("rocketmq_producer_connections", () => clients.Producers.All()
            .SelectMany(static group => group.Value).DistinctBy(static client => client.ClientId)
            .GroupBy(static client => (client.Language, client.Version))
            .Select(alike => Of(
                alike.Count(), LanguageLabel(LanguageNames.Of(alike.Key.Language)), VersionLabel(alike.Key.Version),
                Label("protocol_type", "remoting"))));
        Gauge("rocketmq_consumer_connections", () => tables.Groups.Names.SelectMany(ConnectionsOf));
    }

    private static KeyValuePair<string, object?> LanguageLabel(string language) => Label("language", language.ToLowerInvariant());

    private static KeyValuePair<string, object?> VersionLabel(int version) => Label("version", VersionNames.Of(version).ToLowerInvariant());

    private IEnumerable<Measurement<long>> ConnectionsOf(string group)
    {
        if (clients.Consumers.Describe(group) is not { } members) return [];
        var mode = members.ConsumeType switch
        {
            "CONSUME_ACTIVELY" => "pull",
            "CONSUME_POP" => "pop",
            _ => "push",
        };
        // A proxy speaks gRPC to its clients.
        var proxied = clients.Consumers.Proxied.Of(group).Select(static consumer => consumer.Client).ToHashSet();
        string ProtocolOf(ClientConnection client) => proxied.Contains(client) ? "grpc" : "remoting";
        return members.Connections.GroupBy(client => (client.Language, client.Version, Protocol: ProtocolOf(client))).Select(alike => Of(
            alike.Count(), Label("consumer_group", group), LanguageLabel(alike.Key.Language), VersionLabel(alike.Key.Version),
            Label("consume_mode", mode), Label("protocol_type", alike.Key.Protocol), Label("is_system", IsSystemGroup(group))));
    }

    private void AddConsumers()
    {
        BacklogGauge("rocketmq_consumer_lag_messages", static backlog => backlog.Queues.Sum(static queue => queue.Left));
        BacklogGauge("rocketmq_consumer_inflight_messages", static backlog => backlog.Queues.Sum(static queue => queue.InFlight));
        BacklogGauge("rocketmq_consumer_ready_messages", static backlog => backlog.Queues.Sum(static queue => queue.Ready));
        BacklogGauge("rocketmq_consumer_lag_latency", _backlogs.OldestLeftMs, Milliseconds);
        BacklogGauge("rocketmq_consumer_queueing_latency", _backlogs.OldestReadyMs, Milliseconds);
    }

    private void BacklogGauge(string name, Func<GroupBacklog, long> value, string? unit = null) => Gauge(
        name,
        () => _backlogs.Read().Select(backlog => Of(
            value(backlog), Label("consumer_group", backlog.Group), Label("topic", backlog.Topic), Label("is_retry", backlog.IsRetry),
            Label("is_system", IsSystem(backlog.Topic, backlog.Group)))),
        unit);

    private void AddPops()
    {
        void Add(string name, Func<OverdueCheckPoints, long> value) =>
            Gauge(name, () => pops.Overdue().Select(queue => Of(value(queue), Label("queue_id", queue.ReviveQueue))), Milliseconds);

        Add("rocketmq_pop_revive_lag", static queue => queue.Count);
        Add("rocketmq_pop_revive_latency", static queue => queue.BehindMs);
    }

    private void AddStore()
    {
        var store = context.Store;
        StoreGauge("rocketmq_storage_size", () => store.MaxPhysicalOffset - store.MinPhysicalOffset, Bytes);
        StoreGauge("rocketmq_storage_flush_behind_bytes", () => Math.Max(0, store.MaxPhysicalOffset - store.FlushedOffset), Bytes);
        StoreGauge("rocketmq_storage_dispatch_behind_bytes", () => Math.Max(0, store.MaxPhysicalOffset - store.ConfirmOffset), Bytes);
        StoreGauge("rocketmq_storage_message_reserve_time", OldestRecordMs, Milliseconds);
    }

    private long OldestRecordMs()
    {
        if (context.Store.ReadRecord(context.Store.MinPhysicalOffset) is not { } first) return 0;
        return Math.Max(0, context.Time.GetUtcNow().ToUnixTimeMilliseconds() - first.StoreTimestamp);
    }

    private void AddTimers()
    {
        // Apache reports these by topic. This timer knows when messages are due, but not their topics.
        StoreGauge("rocketmq_timing_messages", () => timers.Waiting);
        StoreGauge("rocketmq_timer_enqueue_lag", () => timers.NotTaken);
        StoreGauge("rocketmq_timer_enqueue_latency", () => timers.NotTakenMs, Milliseconds);
        // Apache counts all messages that wait here, due or not.
        StoreGauge("rocketmq_timer_dequeue_lag", () => timers.Waiting);
        StoreGauge("rocketmq_timer_dequeue_latency", () => timers.BehindMs, Milliseconds);
        Gauge("rocketmq_timer_message_snapshot", () => timers.DueWithin(TimerBounds).Select(span => new Measurement<long>(
            span.Messages, _storeLabels.With(Label("timer_bound_s", span.Bound.ToString(CultureInfo.InvariantCulture))))));
    }
}
