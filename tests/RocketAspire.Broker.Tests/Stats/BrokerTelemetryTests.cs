using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using RocketAspire.Broker.Stats;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Stats;

public sealed class BrokerTelemetryTests
{
    [Fact]
    public async Task A_stored_message_is_a_span_of_its_producers_trace()
    {
        await using var broker = await TestBroker.StartAsync();
        var stored = new ConcurrentQueue<Activity>();
        var topic = Name();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == BrokerTelemetry.Name,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = stored.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await broker.SentAsync(
            topic,
            "x",
            properties: TestBroker.Properties(
                ("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"),
                (MessageProperties.UniqKey, "id-1")
            )
        );
        await broker.SentAsync(topic, "no trace");
        var spans = stored.Where(a => (string?)a.GetTagItem("messaging.destination.name") == topic).ToList();
        Assert.Equal(2, spans.Count);
        Assert.Equal(
            ("0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"),
            (spans[0].TraceId.ToHexString(), spans[0].ParentSpanId.ToHexString())
        );
        Assert.Equal(
            (ActivityKind.Server, "rocketmq", "id-1"),
            (spans[0].Kind, spans[0].GetTagItem("messaging.system"), spans[0].GetTagItem("messaging.message.id"))
        );
        Assert.Equal(default, spans[1].ParentSpanId);
    }

    [Theory]
    [InlineData(RequestCode.SendMessageV2, "send_message_v2")]
    [InlineData(RequestCode.PullMessage, "pull_message")]
    [InlineData(987_654, "987654")]
    public void A_request_is_called_as_Apache_calls_it(int code, string name) => Assert.Equal(name, RemotingTelemetry.RequestName(code));

    [Fact]
    public async Task A_request_is_timed_until_its_answer_also_when_it_was_held()
    {
        var cluster = Name();
        string[] names = ["node_id", "protocol_type", "request_code", "response_code", "is_long_polling", "result"];
        var heard = new ConcurrentQueue<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == RemotingTelemetry.MeterName) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, labels, _) =>
        {
            var all = labels.ToArray().ToDictionary(static label => label.Key, static label => label.Value);
            if (Equals(all.GetValueOrDefault("cluster"), cluster)) heard.Enqueue(string.Join(' ', names.Select(name => all[name])));
        });
        listener.Start();
        await using var broker = await TestBroker.StartAsync(options => options with { ClusterName = cluster });
        await broker.CreateTopicAsync("orders");
        var pull = broker.PullAsync(TestBroker.PullHeader("orders", suspendMs: 15_000));
        await Eventually.TrueAsync("the pull to be held", async () => await broker.TroubleAsync("heldPulls") == "1");
        await broker.SentAsync("orders", "x");
        Assert.Equal(ResponseCode.Success, (await pull).Code);

        await Eventually.TrueAsync("the pull to be measured", () => heard.Contains("broker-a remoting pull_message success True success"));
        Assert.Contains("broker-a remoting send_message_v2 success False success", heard);
        Assert.Single(heard, static labels => labels.Contains("pull_message", StringComparison.Ordinal));
    }

    /// <summary>Exporters for Prometheus put the unit behind the name: dashboards made for Apache's brokers need the same units.</summary>
    /// <remarks>Sources: BrokerMetricsManager, DefaultStoreMetricsManager and PopMetricsManager of 5.3.3.</remarks>
    [Fact]
    public async Task Instruments_have_the_units_of_RocketMQ_5()
    {
        var units = new Dictionary<string, string>
        {
            ["rocketmq_consumer_group_create_execution_time"] = "milliseconds",
            ["rocketmq_consumer_lag_latency"] = "milliseconds",
            ["rocketmq_consumer_queueing_latency"] = "milliseconds",
            ["rocketmq_delay_message_latency"] = "seconds",
            ["rocketmq_finish_message_latency"] = "ms",
            ["rocketmq_pop_revive_lag"] = "milliseconds",
            ["rocketmq_pop_revive_latency"] = "milliseconds",
            ["rocketmq_storage_dispatch_behind_bytes"] = "bytes",
            ["rocketmq_storage_flush_behind_bytes"] = "bytes",
            ["rocketmq_storage_message_reserve_time"] = "milliseconds",
            ["rocketmq_storage_size"] = "bytes",
            ["rocketmq_timer_dequeue_latency"] = "milliseconds",
            ["rocketmq_timer_enqueue_latency"] = "milliseconds",
            ["rocketmq_topic_create_execution_time"] = "milliseconds",
        };
        await using var broker = await TestBroker.StartAsync();
        using var metrics = new MetricsListener(broker);
        var found = metrics.Units;
        Assert.Contains("rocketmq_topic_number", found.Keys);
        Assert.All(found, pair => Assert.Equal((pair.Key, units.GetValueOrDefault(pair.Key, "")), (pair.Key, pair.Value)));
    }

    private static string Name() => $"Telemetry-{Guid.NewGuid():N}";
}
