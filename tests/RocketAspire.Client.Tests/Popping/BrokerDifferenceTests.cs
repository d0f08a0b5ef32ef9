using System.Collections.Concurrent;
using RocketAspire.Client.Popping;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests.Popping;

/// <summary>Releases and settings of Apache's brokers that the scenarios don't run on.</summary>
public sealed class BrokerDifferenceTests
{
    /// <param name="messages">Each with its Lite topic and its offset there.</param>
    [Theory]
    [InlineData("a0 a1 b0", "2;2;0", "2 2 0")]
    [InlineData("a15 a16", "0 qo0%16 1;0 qo0%15 3", "3 1")]
    [InlineData("a0 a1 b0 c0", "0 qo0%0 4;0;0 qo0%0 1", "4 0 0 1")]
    [InlineData("a0 a1 b1", "0 qo0%0 4;0 qo0%1 2", "4 0 2")]
    [InlineData("a0 a1", "0 qo0%7 4", "0 0")]
    [InlineData("a0", "", "0")]
    public void Each_Lite_message_gets_its_own_count(string messages, string text, string counts)
    {
        var body = messages.Split(' ').SelectMany(static name =>
        {
            var sent = RocketMQReceivedMessage.Create(new("Chats", "x"u8.ToArray()) { LiteTopic = name[..1] }).Record;
            var properties = MessageProperties.With(sent.Properties.Span, MessageProperties.InnerMultiQueueOffset, name[1..]);
            var record = new MessageRecord { Topic = "t", Properties = properties, BornHost = sent.BornHost, StoreHost = sent.StoreHost };
            return MessageRecordCodec.EncodeAll(record);
        });
        var answer = new RemotingCommand { Body = body.ToArray() };
        new PopLiteMessageResponseHeader { OrderCountInfo = text }.AddTo(answer.ExtFields);

        Assert.Equal(counts, string.Join(' ', PopAnswer.ReadLite(answer, "broker-a", out _)!.Select(static one => one.ReconsumeTimes)));
    }

    [Fact]
    public async Task A_broker_of_4_7_retries_as_often_as_the_group_allows()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9");
        var (topic, received, failures) = (await cluster.TopicAsync(1), new Received(), 0);
        var relay = await cluster.RelayAsync(async (request, forward) =>
        {
            if (request is not { Code: RequestCode.ConsumerSendMsgBack, Version: > RocketMQVersion.V3_1_8 }) return await forward();
            failures++;
            var failure = request.CreateResponse(ResponseCode.SystemError, "java.lang.NullPointerException");
            failure.MarkSender(new(LanguageCode.Java, 353));
            return failure;
        });
        var options = cluster.Consumer(topic) with { NameServers = relay };
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = options.Group, RetryMaxTimes = 1 }, cancellationToken: Ct);
        await cluster.JoinAsync(options, (message, _) => new(received.Add(message) == default ? ConsumeResult.RetryLater : default));

        await cluster.SendAsync(topic, "a");

        await cluster.ReadAsync($"%DLQ%{options.Group}", 1);
        Assert.Equal((2, 1), (received.Count, failures));
    }

    [Fact]
    public async Task A_retry_waits_in_the_consumer_when_no_delay_level_is_long_enough()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9");
        var (topic, calls, delay) = (await cluster.TopicAsync(1), new ConcurrentQueue<long>(), TimeSpan.FromSeconds(5.5));
        var consumer = await cluster.JoinAsync(cluster.Consumer(topic) with { MaxReconsumeTimes = 1 }, (_, _) =>
        {
            calls.Enqueue(TestClock.Current.GetTimestamp());
            return new(ConsumeResult.RetryAfter(delay));
        });

        await cluster.SendAsync(topic, "a");

        await cluster.ReadAsync($"%DLQ%{consumer.Group}", 1);
        Assert.InRange(Assert.Single(calls.Zip(calls.Skip(1), TestClock.Current.GetElapsedTime)), delay, TimeSpan.MaxValue);
    }

    [Fact]
    public async Task RocketMQ_4_gets_no_operator_for_parts_of_texts_also_not_later_or_for_a_missing_topic()
    {
        await using var cluster = await EmbeddedCluster.StartWithAsync("behaveLike=4.9\nenablePropertyFilter=true");
        var topic = await cluster.TopicAsync(1);
        var options = cluster.Consumer(topic) with { Subscriptions = [TopicSubscription.Sql(topic, "a = 'it CONTAINS ''b'''")] };
        var consumer = await cluster.JoinAsync(options, new Received().HandleAsync);

        foreach (var name in (string[])[topic, "Missing"])
        {
            await Assert.ThrowsAsync<RocketMQNotSupportedException>(
                () => consumer.SubscribeAsync(TopicSubscription.Sql(name, "a = 'b' OR c endswith 'd'"), Ct).AsTask());
        }
    }
}
