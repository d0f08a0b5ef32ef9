using System.Security.Cryptography;
using System.Text;
using Polly;
using RocketAspire.Client;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Harness.Clients;

namespace RocketAspire.Scenarios.Tests.Producers;

internal static class SendScenarios
{
    [Scenario(EngineDefault = "CLUSTER MSG_REGION TRACE_ON UNIQ_KEY")]
    public static async Task<string> The_properties_that_a_message_gains(Scenario scenario) =>
        await GainedAsync(scenario, (producer, message) => producer.SendAsync(message, scenario.Ct));

    [Scenario(EngineDefault = "CLUSTER MSG_REGION TRACE_ON UNIQ_KEY")]
    public static async Task<string> The_properties_that_a_message_of_a_batch_gains(Scenario scenario) =>
        await GainedAsync(scenario, (producer, message) => producer.SendBatchAsync([message, message], scenario.Ct));

    [Scenario]
    public static async Task<string> The_messages_of_a_key_stay_in_order(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 4, type: "FIFO", everywhere: true);
        var producer = await scenario.ProducerAsync();
        var inbox = await scenario.ConsumeAsync(await scenario.MemberAsync(topic) with { Orderly = true });
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async key =>
        {
            for (var i = key * 10; i < (key + 1) * 10; i++)
                await producer.SendAsync(Message(topic, i) with { ShardingKey = $"key{key}" }, scenario.Ct);
        }));
        var received = await inbox.DistinctAsync(80);
        Assert.All(received.GroupBy(static message => message.Number() / 10), static key =>
        {
            Assert.Equal(Enumerable.Range(key.Key * 10, 10), key.Select(Clients.Number));
            Assert.Equal(
                $"key{key.Key}", Assert.Single(key.DistinctBy(static message => (message.Queue, message.ShardingKey))).ShardingKey);
        });
        return $"8 keys in {received.DistinctBy(static message => message.Queue).Count()} queues";
    }

    [Scenario]
    public static async Task A_message_goes_to_the_chosen_queue(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 3, everywhere: true);
        var producer = await scenario.ProducerAsync();
        var queues = await producer.GetQueuesAsync(topic, scenario.Ct);
        var sent = await AtOnceAsync(queues.Count, i => producer.SendAsync(Message(topic, i), queues[i], scenario.Ct));
        var received = await scenario.ReceiveAsync(topic, [.. sent.Select(static result => result.MessageId)]);
        Assert.Equal(queues, received.Select(static message => message.Queue));
    }

    [Scenario]
    public static async Task<string> Sends_without_an_answer_reach_the_queues_of_all_masters(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(queues: 2, everywhere: true);
        var producer = await scenario.ProducerAsync();
        var ids = await AtOnceAsync(50, i => producer.SendOnewayAsync(Message(topic, i), scenario.Ct));
        var received = await scenario.ReceiveAsync(topic, ids);
        return $"{received.Length} ids in {received.DistinctBy(static message => message.Queue).Count()} queues";
    }

    [Scenario]
    public static async Task Bodies_arrive_whole_with_each_compression(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var bodies = new List<string>();
        foreach (var compression in Enum.GetValues<CompressionType>())
        {
            var producer = await scenario.ProducerAsync(options => options with { Compression = compression, CompressFromBytes = 1000 });
            var own = Enumerable.Range(0, 20).Select(i => $"{compression}{i}".PadRight(i % 2 == 0 ? 100 : 5000, '.')).ToList();
            await AtOnceAsync(own.Count, i => producer.SendAsync(Message(topic, own[i]), scenario.Ct));
            bodies.AddRange(own);
        }

        var received = await (await scenario.ConsumeAsync(topic)).DistinctAsync(bodies.Count);
        Assert.Equal(bodies.Order(StringComparer.Ordinal), received.Select(Clients.Text).Order(StringComparer.Ordinal));
        Assert.All(received, static message => Assert.InRange(message.Record.Body.Length, 1, 1000));
    }

    [Scenario]
    public static async Task<string> A_body_over_the_limit_fails_alone(Scenario scenario)
    {
        var limit = (int)scenario.Cluster.Number("maxMessageSize");
        Scenario.Require(limit <= 8 << 20, "maxMessageSize is over 8 MiB");
        var topic = await scenario.TopicAsync();
        var producer = await scenario.ProducerAsync(
            options => options with { MaxMessageBytes = 2 * limit, CompressFromBytes = int.MaxValue });
        var large = new RocketMQMessage(topic, RandomNumberGenerator.GetBytes(limit + 1));
        var others = AtOnceAsync(40, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        var refusal = await RefusalAsync(async () => await producer.SendAsync(large, scenario.Ct));
        await others;
        await scenario.StoredAsync(topic, 40);
        return refusal;
    }

    [Scenario]
    public static async Task Sends_wait_for_their_limits_and_pass_pipelines_and_interceptors(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var (sends, attempts) = (0, 0);
        var producer = await scenario.ProducerAsync(options => options with
        {
            MaxInFlight = 8,
            MaxInFlightBytes = 12,
            ThrowIfUnacknowledged = false,
            SendPipeline = Counting(() => Interlocked.Increment(ref sends)),
            BrokerPipeline = _ => Counting(() => Interlocked.Increment(ref attempts)),
            Interceptors = [new Stamp()],
        });
        var sent = await AtOnceAsync(60, i => producer.SendAsync(Message(topic, i), scenario.Ct));
        var received = await scenario.ReceiveAsync(topic, [.. sent.Select(static result => result.MessageId)]);
        Assert.All(received, static message => Assert.Equal(message.Text(), message.UserProperties["stamp"]));
        Assert.Equal((60, 60), (sends, attempts));

        static ResiliencePipeline Counting(Func<int> count) => new ResiliencePipelineBuilder()
            .AddRetry(new() { ShouldHandle = _ => ValueTask.FromResult(count() < 0) })
            .Build();
    }

    [Scenario]
    public static async Task<string> A_first_send_creates_its_topic(Scenario scenario)
    {
        var topic = Scenario.NewName();
        var producer = await scenario.ProducerAsync(static options => options with { NewTopicQueues = 2, MaxRetries = 0 });
        return await OrRefusalAsync(async () =>
        {
            await producer.SendAsync(Message(topic, 0), scenario.Ct);
            await scenario.StoredAsync(topic, 1);
            return $"{(await scenario.Admin.GetRouteAsync(topic, scenario.Ct))!.QueueDatas[0].WriteQueueNums} queues";
        });
    }

    [Scenario]
    public static async Task<string> A_send_to_a_topic_without_write_permission_fails(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(perm: PermName.Read);
        var producer = await scenario.ProducerAsync(static options => options with { MaxRetries = 0 });
        var refusal = await RefusalAsync(async () => await producer.SendAsync(Message(topic, 0), scenario.Ct));
        await scenario.StoredAsync(topic, 0);
        return refusal;
    }

    [Scenario]
    public static Task<string> Concurrent_sends_without_a_key_to_a_FIFO_topic(Scenario scenario) =>
        WrongTypeAsync(scenario, "FIFO", static message => message);

    [Scenario]
    public static Task<string> Concurrent_sends_with_a_key_to_a_normal_topic(Scenario scenario) =>
        WrongTypeAsync(scenario, null, static message => message with { ShardingKey = "key" });

    [Scenario]
    public static async Task<string> A_batch_with_a_key_to_a_FIFO_topic(Scenario scenario)
    {
        var topic = await scenario.TopicAsync(type: "FIFO");
        var producer = await scenario.ProducerAsync();
        var batch = Enumerable.Range(0, 5).Select(i => Message(topic, i) with { ShardingKey = "key" }).ToList();
        return await OrRefusalAsync(async () =>
        {
            var received = await scenario.ReceiveAsync(topic, (await producer.SendBatchAsync(batch, scenario.Ct)).MessageId.Split(','));
            Assert.All(received, static message => Assert.Equal("key", message.ShardingKey));
            return "delivered";
        });
    }

    /// <summary>Brokers before 5.4 ignore a priority, so the producer must refuse it.</summary>
    [Scenario(EngineDefault = "queue 2")]
    public static async Task<string> A_priority_chooses_the_queue(Scenario scenario)
    {
        var topic = Scenario.NewName();
        await OrRefusalAsync(() => scenario.TopicAsync(queues: 4, type: "PRIORITY", name: topic));
        if (await scenario.Admin.GetRouteAsync(topic, scenario.Ct) is null) await scenario.TopicAsync(queues: 4, name: topic);
        var producer = await scenario.ProducerAsync();
        return await OrRefusalAsync(async () =>
        {
            var sent = await AtOnceAsync(4, i => producer.SendAsync(Message(topic, i) with { Priority = 2 }, scenario.Ct));
            Assert.All(sent, static result => Assert.Equal(2, result.Queue.QueueId));
            return "queue 2";
        });
    }

    [Scenario(EngineDefault = "one queue")]
    public static async Task<string> A_lite_topic_stays_in_one_queue(Scenario scenario)
    {
        var topic = Scenario.NewName();
        await OrRefusalAsync(() => scenario.TopicAsync(queues: 4, type: "LITE", everywhere: true, name: topic));
        if (await scenario.Admin.GetRouteAsync(topic, scenario.Ct) is null) await scenario.TopicAsync(queues: 4, name: topic);
        var producer = await scenario.ProducerAsync();
        return await OrRefusalAsync(async () =>
        {
            var sent = await AtOnceAsync(8, i => producer.SendAsync(Message(topic, i) with { LiteTopic = "session-1" }, scenario.Ct));
            Assert.Single(sent.DistinctBy(static result => result.Queue));
            var received = await scenario.ReceiveAsync(topic, [.. sent.Select(static result => result.MessageId)]);
            Assert.All(received, static message => Assert.Equal("session-1", message.LiteTopic));
            return "one queue";
        });
    }

    [Scenario]
    public static async Task<string> Concurrent_requests_get_their_own_replies(Scenario scenario)
    {
        var topic = await scenario.TopicAsync();
        var (asker, replier) = (await scenario.ProducerAsync(), await scenario.ProducerAsync());
        await scenario.ConsumeAsync(await scenario.MemberAsync(topic), async (request, token) =>
        {
            await replier.ReplyAsync(request, request.Body, token);
            return ConsumeResult.Success;
        });
        var results = await AtOnceAsync(20, async i => await OrRefusalAsync(async () =>
        {
            Assert.Equal(i, (await asker.RequestAsync(Message(topic, i), Scenario.Limit, scenario.Ct)).Number());
            return "20 replies";
        }));
        return Assert.Single(results.Distinct());
    }

    private static async Task<string> WrongTypeAsync(Scenario scenario, string? type, Func<RocketMQMessage, RocketMQMessage> change)
    {
        var topic = await scenario.TopicAsync(type: type);
        var producer = await scenario.ProducerAsync();
        var results = await AtOnceAsync(40, async i => await OrRefusalAsync(async () =>
        {
            await producer.SendAsync(change(Message(topic, i)), scenario.Ct);
            return "stored";
        }));
        var result = Assert.Single(results.Distinct());
        await scenario.StoredAsync(topic, result == "stored" ? 40 : 0);
        return result;
    }

    private static async Task<string> GainedAsync(Scenario scenario, Func<RocketMQProducer, RocketMQMessage, ValueTask<SendResult>> send)
    {
        var topic = await scenario.TopicAsync();
        await send(await scenario.ProducerAsync(static options => options with { DisableTracing = true }), Message(topic, 0));
        var message = Assert.Single(await (await scenario.ConsumeAsync(topic)).DistinctAsync(1));
        Assert.Empty(message.UserProperties);
        return string.Join(' ', message.Properties.Keys.Order(StringComparer.Ordinal));
    }

    private sealed class Stamp : ISendInterceptor
    {
        public void BeforeSend(SendContext send) => send.SetProperty("stamp", Encoding.UTF8.GetString(send.Messages[0].Body.Span));
    }
}
