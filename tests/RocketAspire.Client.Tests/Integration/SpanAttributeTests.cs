using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Integration;

/// <summary>Attributes of OpenTelemetry's conventions for messaging, and what samplers see of them.</summary>
public sealed class SpanAttributeTests
{
    [Fact]
    public async Task Samplers_see_the_attributes_of_sends_and_deliveries()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        using var spans = new SampledSpans();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer() with { Namespace = "" }, Ct);
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(topic, "readers"), received.HandleAsync, Ct);

        await producer.SendAsync(new RocketMQMessage(topic, "1"u8.ToArray()) { ShardingKey = "ada", Tag = "paid" }, Ct);
        await received.HasAsync(1);

        var send = spans.Of($"send {topic}").Single();
        Assert.Equal(
            ("rocketmq", topic, "send", "", "fifo", "ada", "paid"),
            (send["messaging.system"], send["messaging.destination.name"], send["messaging.operation.type"],
                send["messaging.rocketmq.namespace"], send["messaging.rocketmq.message.type"], send["messaging.rocketmq.message.group"],
                send["messaging.rocketmq.message.tag"]));
        var process = spans.Of($"process {topic}").Single();
        Assert.Equal(
            ("readers", "process", "", "fifo", "ada", "clustering", "broker-a:0"),
            (process["messaging.consumer.group.name"], process["messaging.operation.type"], process["messaging.rocketmq.namespace"],
                process["messaging.rocketmq.message.type"], process["messaging.rocketmq.message.group"],
                process["messaging.rocketmq.consumption_model"], process["messaging.destination.partition.id"]));
        Assert.Equal(send["messaging.message.id"], process["messaging.message.id"]);
    }

    [Fact]
    public async Task A_batch_has_a_count_and_no_message_id()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        using var spans = new SampledSpans();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        await producer.SendBatchAsync([new RocketMQMessage(topic, "1"u8.ToArray()), new RocketMQMessage(topic, "2"u8.ToArray())], Ct);

        var send = spans.Of($"send {topic}").Single();
        Assert.Equal(2, send["messaging.batch.message_count"]);
        Assert.DoesNotContain("messaging.message.id", send.Keys);
    }

    [Fact]
    public async Task A_reader_has_spans_that_link_to_the_producers_and_is_counted()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(queues: 1);
        using var spans = new SampledSpans();
        using var counted = new CountedMessages(topic);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        for (var i = 0; i < 3; i++) await producer.SendAsync(new RocketMQMessage(topic, "1"u8.ToArray()), Ct);
        await cluster.ReadAsync(topic, 3);
        await using var consumer = await RocketMQLitePullConsumer.StartAsync(
            new()
            {
                NameServers = cluster.NameServers,
                Group = "readers",
                Subscriptions = [topic],
                ConsumeFromWhere = ConsumeFromWhere.FirstOffset,
            },
            Ct);

        var read = 0;
        await foreach (var message in consumer.ReadAllAsync(Ct))
        {
            if (++read == 2) break;
        }

        var receive = spans.Of($"receive {topic}").First();
        Assert.Equal(
            ("receive", "receive", "readers", "broker-a:0"),
            (receive["messaging.operation.name"], receive["messaging.operation.type"], receive["messaging.consumer.group.name"],
                receive["messaging.destination.partition.id"]));
        var ended = spans.Ended.First(span => span.DisplayName == $"receive {topic}");
        var sends = spans.Ended.Where(span => span.DisplayName == $"send {topic}").Select(static span => span.SpanId);
        Assert.Equal(ActivityKind.Client, ended.Kind);
        Assert.NotEmpty(ended.Links);
        Assert.All(ended.Links, link => Assert.Contains(link.Context.SpanId, sends));
        Assert.Equal(2, counted.Total("messaging.client.consumed.messages", "receive"));
        Assert.True(counted.Has("messaging.client.operation.duration", "receive"));
    }

    [Fact]
    public async Task Each_failed_attempt_is_an_event_with_its_broker_and_cause()
    {
        await using var stubs = new StubCluster();
        var codes = new Queue<int>([ResponseCode.SystemError, ResponseCode.SystemError, ResponseCode.MessageIllegal]);
        var broker = await stubs.ServeAsync((RequestCode.SendMessageV2, request => request.CreateResponse(codes.Dequeue(), "no way")));
        var server = await stubs.ServeRoutesAsync(() => StubAnswers.Route(queues: 1, ("a", new() { [0] = broker })));
        using var spans = new SampledSpans();
        await using var producer = await RocketMQProducer.StartAsync(
            new() { NameServers = server, Group = "shop", SendTimeout = Eventually.Limit }, Ct);

        await Assert.ThrowsAsync<RocketMQResponseException>(() => producer.SendAsync(new("Attempts", new byte[1]), Ct).AsTask());

        var events = spans.EventsOf("send Attempts");
        Assert.Equal(["1", "1", "13"], events.Select(static tags => (string?)tags["error.type"]));
        Assert.All(events, tags =>
        {
            Assert.Equal(("a", broker), (tags["rocketmq.broker.name"], $"{tags["server.address"]}:{tags["server.port"]}"));
            Assert.Contains("no way", (string?)tags["rocketmq.send.cause"], StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_send_without_a_route_has_an_event_that_names_no_broker()
    {
        await using var stubs = new StubCluster();
        var server = await stubs.ServeRouteAsync("Other");
        using var spans = new SampledSpans();
        await using var producer = await RocketMQProducer.StartAsync(new() { NameServers = server, Group = "shop", MaxRetries = 0 }, Ct);
        await stubs.StopAsync(server);

        await Assert.ThrowsAnyAsync<RocketMQException>(() => producer.SendAsync(new("Unrouted", new byte[1]), Ct).AsTask());

        Assert.Equal(["error.type", "rocketmq.send.cause"], Assert.Single(spans.EventsOf("send Unrouted")).Keys.Order());
    }

    [Fact]
    public void A_span_counts_the_attempts_beyond_its_limit_of_events()
    {
        using var span = new Activity("send");
        var events = new AttemptEvents(span);

        for (var i = 0; i < 1000; i++) events.Add(new("a", null, null, "no master"), null);

        Assert.Equal((128, 1000), (span.Events.Count(), span.GetTagItem("rocketmq.send.failed_attempts")));
    }

    /// <summary>Samples all spans, and keeps the attributes that a sampler sees.</summary>
    private sealed class SampledSpans : IDisposable
    {
        private readonly ConcurrentQueue<(string Name, Dictionary<string, object?> Tags)> _started = [];
        private readonly ActivityListener _listener;

        public SampledSpans()
        {
            _listener = new ActivityListener
            {
                ShouldListenTo = static source => source.Name == ClientTelemetry.Name,
                Sample = (ref ActivityCreationOptions<ActivityContext> options) =>
                {
                    _started.Enqueue((options.Name, new Dictionary<string, object?>(options.Tags ?? [])));
                    return ActivitySamplingResult.AllDataAndRecorded;
                },
                ActivityStopped = Ended.Enqueue,
            };
            ActivitySource.AddActivityListener(_listener);
        }

        public ConcurrentQueue<Activity> Ended { get; } = [];

        public List<Dictionary<string, object?>> EventsOf(string name) =>
            [.. Ended.Single(span => span.DisplayName == name).Events.Select(static one => one.Tags.ToDictionary())];

        public IEnumerable<Dictionary<string, object?>> Of(string name) =>
            _started.Where(span => span.Name == name).Select(static span => span.Tags);

        public void Dispose() => _listener.Dispose();
    }

    /// <summary>The measurements of one topic.</summary>
    private sealed class CountedMessages : IDisposable
    {
        private readonly ConcurrentQueue<(string Instrument, string? Operation, double Value)> _measured = [];
        private readonly MeterListener _listener = new();

        public CountedMessages(string topic)
        {
            _listener.InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Meter.Name == ClientTelemetry.Name) listener.EnableMeasurementEvents(instrument);
            };
            _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Note(instrument, value, tags));
            _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Note(instrument, value, tags));
            _listener.Start();

            void Note(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
            {
                var all = new Dictionary<string, object?>(tags.ToArray());
                if (Equals(all.GetValueOrDefault("messaging.destination.name"), topic))
                    _measured.Enqueue((instrument.Name, all.GetValueOrDefault("messaging.operation.type") as string, value));
            }
        }

        public double Total(string instrument, string operation) =>
            _measured.Where(one => one.Instrument == instrument && one.Operation == operation).Sum(static one => one.Value);

        public bool Has(string instrument, string operation) =>
            _measured.Any(one => one.Instrument == instrument && one.Operation == operation);

        public void Dispose() => _listener.Dispose();
    }
}
