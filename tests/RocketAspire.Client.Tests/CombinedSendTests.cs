using System.Collections.Concurrent;
using System.Text;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class CombinedSendTests
{
    [Fact]
    public async Task Each_sender_gets_the_place_and_ids_of_its_own_message()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await WarmUpAsync(producer, topic);
        var results = await Task.WhenAll(Enumerable.Range(0, 600).Select(async i =>
        {
            var message = new RocketMQMessage(topic, Encoding.UTF8.GetBytes($"{i}")) { Tag = $"tag-{i % 7}", Keys = [$"key-{i}"] };
            return (Number: i, Result: await producer.SendAsync(message, Ct));
        }));

        var stored = (await cluster.ReadAsync(topic, 608)).ToDictionary(static message => (message.Queue, message.QueueOffset));
        Assert.Equal(608, stored.Count);
        foreach (var (number, result) in results)
        {
            var message = stored[(result.Queue, result.QueueOffset)];
            Assert.Equal($"{number}", Received.Text(message));
            Assert.Equal((result.MessageId, result.OffsetMessageId), (message.MessageId, message.OffsetMessageId));
            Assert.Equal(($"tag-{number % 7}", $"key-{number}"), (message.Tag, message.Keys.Single()));
        }
    }

    [Theory]
    [InlineData("AA,BB,CC", "CC")]
    [InlineData("AA,BB", "AA,BB")]
    [InlineData("AABBCCDD", "AABBCCDD")]
    public void A_message_gets_its_own_id_only_from_an_answer_that_names_all(string ids, string third)
    {
        var response = new RemotingCommand { Code = 0, ExtFields = { { "msgId", ids }, { "queueId", "1" }, { "queueOffset", "10" } } };

        var result = Sending.SendAnswer.Of(response, new("T", "broker-a", 0)).For(2, 3).ToResult("a:1", RequestCode.SendMessageV2, "id")!;

        Assert.Equal((third, 1, 12), (result.OffsetMessageId, result.Queue.QueueId, result.QueueOffset));
    }

    [Fact]
    public async Task A_send_can_be_awaited_twice()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);

        var send = producer.SendAsync(new RocketMQMessage(await cluster.TopicAsync(), "x"u8.ToArray()), Ct);

        Assert.Same(await send, await send);
    }

    [Fact]
    public async Task A_message_with_too_many_properties_fails_alone()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a");
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var tooMany = new RocketMQMessage(topic, "x"u8.ToArray())
        {
            Properties = new Dictionary<string, string> { ["long"] = new string('ä', 20_000) },
        };
        var sends = Enumerable.Range(0, 300)
            .Select(i => producer.SendAsync(i % 10 == 5 ? tooMany : new RocketMQMessage(topic, "x"u8.ToArray()), Ct).AsTask())
            .ToList();
        await Task.WhenAll(sends).ContinueWith(static _ => { }, TaskScheduler.Default);

        Assert.Equal(30, sends.Count(static send => send.Exception?.InnerException is ArgumentException));
        Assert.Equal(270, sends.Count(static send => send.IsCompletedSuccessfully));
        Assert.True((await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct)).IsAcknowledged);
    }

    [Fact]
    public async Task A_killed_broker_costs_no_sender_its_message()
    {
        await using var cluster = await EmbeddedCluster.StartAsync("broker-a", "broker-b");
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        var ids = new ConcurrentBag<string>();
        using var stop = new CancellationTokenSource();
        var senders = Enumerable.Range(0, 32).Select(async _ =>
        {
            while (!stop.IsCancellationRequested)
                ids.Add((await producer.SendAsync(new RocketMQMessage(topic, "x"u8.ToArray()), Ct)).MessageId);
        }).ToList();
        await Eventually.TrueAsync("messages", () => ids.Count > 500);
        await cluster.StopBrokerAsync("broker-a");
        var before = ids.Count;
        await Eventually.TrueAsync("messages without broker-a", () => ids.Count > before + 500);
        await cluster.StartBrokerAsync("broker-a");
        await stop.CancelAsync();
        await Task.WhenAll(senders);

        var stored = (await cluster.ReadAsync(topic, ids.Count)).Select(static message => message.MessageId).ToHashSet();
        Assert.DoesNotContain(ids, id => !stored.Contains(id));
    }

    [Fact]
    public async Task Messages_that_wait_for_a_silent_broker_fail_in_time()
    {
        await using var cluster = new StubCluster();
        using var hangs = new ManualResetEventSlim();
        var broker = await cluster.ServeAsync(
            (RequestCode.SendMessageV2, request =>
            {
                hangs.Wait(Eventually.LongestHold, Ct);
                return request.CreateResponse(ResponseCode.SystemBusy);
            }
        ),
            (RequestCode.HeartBeat, static request => request.CreateResponse(ResponseCode.Success)));
        var names = await cluster.ServeRoutesAsync(() => StubAnswers.Route(queues: 4, ("broker-a", new() { [0] = broker })));
        var options = new RocketMQProducerOptions
        {
            NameServers = names,
            Group = "g",
            SendTimeout = TimeSpan.FromMilliseconds(600),
            MaxRetries = 0,
        };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);
        var message = new RocketMQMessage("T", "x"u8.ToArray());
        var sends = Enumerable.Range(0, 40).Select(_ => producer.SendAsync(message, Ct).AsTask()).ToList();
        await Task.WhenAll(sends).ContinueWith(static _ => { }, TaskScheduler.Default).SoonAsync();
        hangs.Set();

        Assert.All(sends, static send => Assert.IsType<RocketMQSendException>(send.Exception?.InnerException));
    }

    /// <summary>The producer combines messages only for brokers that have stored a single one.</summary>
    private static async Task WarmUpAsync(RocketMQProducer producer, string topic)
    {
        for (var i = 0; i < 8; i++) await producer.SendAsync(new RocketMQMessage(topic, "first"u8.ToArray()), Ct);
    }
}
