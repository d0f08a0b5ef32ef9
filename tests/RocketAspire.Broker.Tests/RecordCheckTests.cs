using System.Text;
using RocketAspire.Broker.Tests.Lite;
using RocketAspire.Broker.Tests.Releases;
using RocketAspire.Client;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Tests;

public sealed class RecordCheckTests
{
    [Theory]
    [InlineData(1001, "colour", "red", 1, 0, "maxMessageSize is 1000")]
    [InlineData(1, "trace", "x", 32_600, 0, "its properties take")]
    [InlineData(1, "DELAY", "soon", 1, 0, "DELAY is no number")]
    [InlineData(1, "TIMER_DELAY_SEC", "9", 9, 0, "max delay")]
    [InlineData(1, "__LITE_TOPIC", "a$b", 1, 0, "other characters")]
    [InlineData(1, "__LITE_TOPIC", "n", 65, 0, "more than 64 characters")]
    [InlineData(1, "colour", "red", 1, MessageSysFlag.TransactionPrepared, "lacks the property TRAN_MSG")]
    public async Task An_illegal_message_gets_the_same_answer_alone_and_in_a_batch(
        int bodyBytes, string name, string value, int repeats, int sysFlag, string reason)
    {
        await using var broker = await TestBroker.StartAsync(static o => o with { Store = o.Store with { MaxMessageSizeBytes = 1000 } });
        await LiteConsumer.CreateTopicAsync(broker, "+message.type=LITE");
        var properties = TestBroker.Properties((name, string.Concat(Enumerable.Repeat(value, repeats))));
        var header = TestBroker.Header(LiteConsumer.Topic) with { SysFlag = sysFlag };
        BatchMessage[] batch = [new(0, new byte[1], default), new(0, new byte[bodyBytes], Encoding.UTF8.GetBytes(properties))];

        RemotingCommand[] answers =
        [
            await broker.SendAsync(header with { Properties = properties }, new byte[bodyBytes]),
            await broker.SendAsync(header with { Batch = true }, BatchMessageCodec.Encode(batch)),
        ];

        Assert.All(answers, answer => Assert.Equal(ResponseCode.MessageIllegal, answer.Code));
        Assert.All(answers, answer => Assert.Contains(reason, answer.Remark, StringComparison.Ordinal));
        Assert.Equal(0, (await broker.SentAsync(LiteConsumer.Topic, "first")).QueueOffset);
    }

    [Theory]
    [InlineData("TIMER_DELAY_SEC", "60")]
    [InlineData("TRAN_MSG", "true")]
    [InlineData(MessageProperties.Priority, "2")]
    public async Task A_batch_is_illegal_when_one_message_belongs_in_another_queue(string name, string value)
    {
        await using var broker = await TestBroker.StartAsync();

        var answer = await broker.SendBatchAsync("orders", null, "", TestBroker.Properties((name, value)));

        Assert.Equal(ResponseCode.MessageIllegal, answer.Code);
    }

    [Fact]
    public async Task A_batch_of_one_priority_goes_to_the_queue_of_that_priority()
    {
        await using var broker = await TestBroker.StartAsync();
        var properties = TestBroker.Properties((MessageProperties.Priority, "2"));

        var answer = await broker.SendBatchAsync("orders", null, properties, properties);

        Assert.Equal((0, "2"), (answer.Code, answer.ExtFields["queueId"]));
        Assert.Equal(2, (await broker.PulledAsync("orders", queueId: 2)).Count);
    }

    [Fact]
    public async Task A_retry_with_the_property_and_the_flag_of_its_transaction_arrives()
    {
        await using var broker = await TestBroker.StartAsync();
        var header = TestBroker.Header("%RETRY%consumers", 0, TestBroker.Properties(("TRAN_MSG", "true"), ("DELAY", "1")));

        var answer = await broker.SendAsync(header with { ReconsumeTimes = 1, SysFlag = MessageSysFlag.TransactionPrepared }, [1]);

        Assert.Equal(0, answer.Code);
        await broker.AdvanceAsync(ms: 1000);
        Assert.Single(await broker.PulledAsync("%RETRY%consumers"));
    }
}
