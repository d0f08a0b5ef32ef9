using System.Net;
using System.Text;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class DeadLetterTests
{
    [Theory]
    [InlineData("RETRY_TOPIC", "shop%Orders", "Orders")]
    [InlineData("DLQ_ORIGIN_TOPIC", "shop%Orders", "Orders")]
    [InlineData("RETRY_TOPIC", "%RETRY%shop%new_parcels_shop%Paid_Orders", "Paid_Orders")]
    [InlineData("RETRY_TOPIC", "%RETRY%shop%new_parcels+shop%Orders", "Orders")]
    [InlineData("other", "Orders", "%DLQ%new_parcels")]
    public void A_dead_letter_names_its_original_topic_without_the_namespace(string property, string value, string expected)
    {
        var record = new MessageRecord
        {
            Topic = "%DLQ%shop%new_parcels",
            Body = "x"u8.ToArray(),
            Properties = Encoding.UTF8.GetBytes($"{property}\u0001{value}"),
            BornHost = new(IPAddress.Loopback, 1),
            StoreHost = new(IPAddress.Loopback, 1),
        };
        var message = new RocketMQReceivedMessage(record, "broker-a", "shop");

        Assert.Equal(("%DLQ%new_parcels", expected, expected), (message.Topic, message.OriginalTopic, message.ToMessage().Topic));
    }

    [Fact]
    public void A_reason_is_one_line_of_limited_length()
    {
        Assert.Equal("a b c d", ConsumeResult.DeadLetterBecause(" a\u0001b\u0002c\nd\n").DeadLetterReason);
        Assert.Equal(new string('x', 511) + "…", ConsumeResult.DeadLetterBecause(new string('x', 40_000)).DeadLetterReason);
        Assert.Equal(new string('x', 510) + "…", ConsumeResult.DeadLetterBecause(new string('x', 510) + "😀😀").DeadLetterReason);
        Assert.Equal(ConsumeResult.DeadLetter, ConsumeResult.DeadLetterBecause(" \u0001"));
    }

    [Fact]
    public async Task With_the_limit_of_its_group_the_log_announces_each_retry_and_the_dead_letter_has_the_exception()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync(1);
        var (options, logs) = (cluster.Consumer(topic), new CollectedLogs());
        await cluster.Admin.Groups.CreateOrUpdateAsync(new() { GroupName = options.Group, RetryMaxTimes = 1 }, cancellationToken: Ct);
        await using var producer = await RocketMQProducer.StartAsync(cluster.Producer(), Ct);
        await using var consumer = await RocketMQConsumer.StartAsync(options with { LoggerFactory = logs }, (message, _) =>
            ValueTask.FromException<ConsumeResult>(new InvalidOperationException($"attempt {message.ReconsumeTimes + 1}")), Ct);

        await producer.SendAsync(new(topic, "x"u8.ToArray()) { Tag = "paid" }, Ct);

        var dead = Assert.Single(await cluster.ReadAsync(TopicNames.Dlq(options.Group), 1));
        Assert.Equal("InvalidOperationException: attempt 2", dead.DeadLetterReason);
        Assert.Equal(("paid", 0), (dead.Tag, dead.ToMessage().Properties.Count));
        // On a busy machine the first line doesn't wait for the group's settings.
        Assert.Matches(@"retry 1 of (1|the group's limit \(16 by default\)) follows in 10s", logs.ToString());
        Assert.Contains("its 1 retries are used up, so it becomes a dead letter", logs.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_whose_copy_is_refused_becomes_a_dead_letter_without_its_reason()
    {
        await using var cluster = await ScriptedCluster.StartAsync(1, 1, "a");
        cluster["a"].Content.Store(0, "x");
        cluster["a"].Script = static (_, request, work) => request.Code switch
        {
            RequestCode.SendMessageV2 => new(request.CreateResponse(ResponseCode.NoPermission, "no")),
            RequestCode.ConsumerSendMsgBack => new(request.CreateResponse(ResponseCode.Success)),
            _ => work(),
        };
        var received = new Received();
        await using var consumer = await RocketMQConsumer.StartAsync(cluster.Consumer(), (message, _) =>
        {
            received.Add(message);
            return new(ConsumeResult.DeadLetterBecause("no stock"));
        }, Ct);

        await Eventually.TrueAsync("the progress", () => cluster["a"].Content.Progress("consumers", 0) == 1);
        var copy = Assert.Single(cluster["a"].Requests, static request => request.Code == RequestCode.SendMessageV2);
        var back = Assert.Single(cluster["a"].Requests, static request => request.Code == RequestCode.ConsumerSendMsgBack);
        Assert.Equal(("consumers", "-1", 1), (copy.ExtFields["a"], back.ExtFields["delayLevel"], received.Count));
    }
}
