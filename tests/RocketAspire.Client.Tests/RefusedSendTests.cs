using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>Which refusals of Apache's brokers and proxy a send waits out, and which may have stored its message.</summary>
public sealed class RefusedSendTests : OnScriptedCluster
{
    private const string FewReplicas = "in-sync replicas not enough";

    [Theory]
    [InlineData(ResponseCode.SystemError, FewReplicas)]
    [InlineData(ResponseCode.SystemError, "create mapped file failed, server is busy or broken.")]
    [InlineData(ResponseCode.SystemError, "timer message is under flow control, max num limit is 2")]
    [InlineData(ResponseCode.SystemError, "broker unable to service, until 2030-01-01")]
    [InlineData(ResponseCode.RequestCodeNotSupported, " request type 310 not supported")]
    public async Task A_passing_refusal_before_the_store_uses_up_no_retry(int code, string remark)
    {
        Broker.Script = (_, request, work) =>
            request.Code == RequestCode.SendMessageV2 && Attempts(Broker) <= 3 ? new(request.CreateResponse(code, remark)) : work();

        var failure = await Assert.ThrowsAsync<RocketMQSendException>(() => SendAsync(Cluster, maxRetries: 0));
        Assert.Equal((1, false, true), (Attempts(Broker), failure.MayBeStored, failure.IsTransient));

        await SendAsync(Cluster, maxRetries: 1);
        Assert.Equal(4, Attempts(Broker));
        Assert.Single(Broker.Content.All()[0]);
    }

    /// <summary>A DLedger leader misses its replicas only after it has appended the message, so it refuses the probe's size.</summary>
    [Theory]
    [InlineData(FewReplicas, true)]
    [InlineData("UNKNOWN_ERROR", true)]
    [InlineData("connect to 127.0.0.1:10911 failed", true)]
    [InlineData("accurate timer message is not enabled, timerWheelEnable is false", false)]
    [InlineData("org.apache.rocketmq.acl.common.AclException: No default permission for topic:Orders", false)]
    [InlineData("User:shop has no permission to access Topic:Orders", false)]
    public async Task Other_system_errors_use_up_the_retries(string remark, bool mayBeStored)
    {
        Broker.Script = (_, request, work) => IsAttempt(request) ? new(request.CreateResponse(ResponseCode.SystemError, remark)) : work();

        var failure = await Assert.ThrowsAsync<RocketMQSendException>(() => SendAsync(Cluster, maxRetries: 1));

        Assert.Equal((2, mayBeStored), (Attempts(Broker), failure.MayBeStored));
        Assert.Empty(Broker.Content.All()[0]);
    }

    [Theory]
    [InlineData(RequestCode.PullMessage, "[REJECTREQUEST]system busy", "slaveReadEnable=true")]
    [InlineData(RequestCode.SendMessageV2, "[REJECTREQUEST]system busy", "has a master")]
    [InlineData(RequestCode.SendMessageV2, "[TIMEOUT_CLEAN_QUEUE]broker busy", "add brokers")]
    public void The_advice_tells_a_slave_from_a_busy_broker(int request, string remark, string advice) => Assert.Contains(
        advice, new RocketMQResponseException("a", request, ResponseCode.SystemBusy, remark).Advice, StringComparison.Ordinal);

    private static bool IsAttempt(RemotingCommand request) =>
        request.Code == RequestCode.SendMessageV2 && request.ExtFields["i"]?.Length < short.MaxValue;

    private static int Attempts(ScriptedBroker broker) => broker.Requests.Count(IsAttempt);

    private static async Task SendAsync(ScriptedCluster cluster, int maxRetries)
    {
        var options = cluster.Producer() with { SendTimeout = Eventually.Limit, RequestTimeout = Eventually.Limit };
        await using var producer = await RocketMQProducer.StartAsync(options with { MaxRetries = maxRetries }, Ct);
        await producer.SendAsync(ScriptedCluster.Topic, 1, Ct);
    }
}
