using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class BusyBrokerTests
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_send_waits_for_a_busy_broker_unless_it_may_not_retry()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var attempts = 0;
        cluster["broker-a"].Script = (_, request, work) =>
            request.Code == RequestCode.SendMessageV2 && Interlocked.Increment(ref attempts) <= 5
                ? new(request.CreateResponse(ResponseCode.SystemBusy, "[TIMEOUT_CLEAN_QUEUE]broker busy"))
                : work();
        var options = cluster.Producer() with { SendTimeout = Eventually.Limit, RequestTimeout = Eventually.Limit };
        var message = new RocketMQMessage(ScriptedCluster.Topic, new byte[1]);
        await using var once = await RocketMQProducer.StartAsync(options with { MaxRetries = 0 }, Ct);
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var failure = await Assert.ThrowsAsync<RocketMQSendException>(async () => await once.SendAsync(message, Ct));
        Assert.Equal((1, false), (attempts, failure.MayBeStored));
        Assert.True((await producer.SendAsync(message, Ct)).IsAcknowledged);
        Assert.Equal(6, attempts);
    }

    [Fact]
    public async Task A_leader_of_4_9_that_waits_for_its_followers_may_have_stored_each_attempt()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        cluster["broker-a"].Script = static (_, request, work) => request.Code == RequestCode.SendMessageV2
            ? new(request.CreateResponse(ResponseCode.SystemError, "[PC_SYNCHRONIZED]broker busy"))
            : work();
        var options = cluster.Producer() with { SendTimeout = Eventually.Limit, RequestTimeout = Eventually.Limit };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var failure = await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(ScriptedCluster.Topic, 1, Ct));
        Assert.Equal((3, true), (cluster["broker-a"].Count(RequestCode.SendMessageV2), failure.MayBeStored));
    }
}
