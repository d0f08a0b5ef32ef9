using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class TransientFailureTests
{
    [Theory]
    [InlineData(ResponseCode.SystemBusy, "[PCBUSY_CLEAN_QUEUE]broker busy", true)]
    [InlineData(ResponseCode.ServiceNotAvailable, "service not available now", true)]
    [InlineData(ResponseCode.SystemError, "create mapped file failed", true)]
    [InlineData(ResponseCode.SystemError, "org.apache.rocketmq.acl.common.AclException: no rights", false)]
    [InlineData(ResponseCode.NoPermission, "the broker's permission is 4", false)]
    [InlineData(ResponseCode.MessageIllegal, "the body is too large", false)]
    [InlineData(ResponseCode.RequestCodeNotSupported, "request type 370 not supported", false)]
    public void A_refusal_says_whether_it_can_pass(int code, string remark, bool isTransient)
    {
        var refused = new RocketMQResponseException("127.0.0.1:10911", RequestCode.SendMessageV2, code, remark);
        Assert.Equal(isTransient, refused.IsTransient);

        var sent = new RocketMQSendException("Orders", [new("broker-a", refused.Address, code, remark)], false, TimeSpan.Zero);
        Assert.Equal(isTransient, sent.IsTransient);
    }

    [Fact]
    public async Task An_unreachable_node_may_be_there_later()
    {
        await using var stubs = new StubCluster();
        var unused = StubCluster.UnusedAddress();
        var connection = stubs.Connect(unused);
        var request = RemotingCommand.CreateRequest(RequestCode.GetBrokerRuntimeInfo);

        var failure = await Assert.ThrowsAsync<RemotingConnectException>(() => connection.AskAsync(unused, request, Ct).AsTask());

        Assert.True(failure.IsTransient);
    }

    [Fact]
    public async Task A_node_without_an_answer_may_have_done_what_it_was_asked()
    {
        await using var stubs = new StubCluster();
        var silent = await stubs.ServeAsync((RequestCode.SendMessageV2, static _ => null));
        var connection = stubs.Connect(
            new RocketMQClientOptions { NameServers = [silent], RequestTimeout = TimeSpan.FromMilliseconds(200) });
        // On a busy machine, connecting can take longer than the timeout.
        await connection.AskAsync(silent, RemotingCommand.CreateRequest(RequestCode.HeartBeat), Ct, Eventually.Limit);
        var sender = new MessageSender(connection);

        var failure = await Assert.ThrowsAsync<RemotingTimeoutException>(() =>
            sender.SendAsync(silent, new("Orders", "broker-a", 0), new RocketMQMessage("Orders", "1"u8.ToArray()), Ct).AsTask());

        Assert.Equal((true, true), (failure.IsTransient, failure.MayBeStored));
    }

    [Fact]
    public async Task A_send_that_reaches_no_broker_can_be_repeated_later()
    {
        await using var cluster = await EmbeddedCluster.StartAsync();
        var topic = await cluster.TopicAsync();
        await using var producer = await RocketMQProducer.StartAsync(
            cluster.Producer() with { MaxRetries = 0, RequestTimeout = Eventually.Limit }, Ct);
        await producer.SendAsync(new RocketMQMessage(topic, "1"u8.ToArray()), Ct);
        await cluster.StopBrokerAsync("broker-a");

        var failure = await Assert.ThrowsAsync<RocketMQSendException>(() =>
            producer.SendAsync(new RocketMQMessage(topic, "2"u8.ToArray()), Ct).AsTask());

        Assert.True(failure.IsTransient);
    }
}
