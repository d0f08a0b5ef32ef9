using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

/// <summary>A new leader asks a consumer which locks it holds, and makes it wait a minute for the others.</summary>
public sealed class LockProofTests
{
    // The consumer trusts a lock for 30 s, and brokers keep it for 60 s.
    private static readonly TimeSpan Election = TimeSpan.FromSeconds(32);

    [Fact]
    public async Task A_consumer_still_reports_a_lock_that_it_could_not_renew_during_an_election()
    {
        await using var cluster = await ScriptedCluster.StartAsync(nameServers: 1, queues: 1, "broker-a");
        var (broker, options) = (cluster["broker-a"], cluster.Consumer() with { Orderly = true });
        await using var consumer = await RocketMQConsumer.StartAsync(options, new Received().HandleAsync, Ct);
        await consumer.WaitUntilAssignedAsync(Ct);
        broker.Script = (_, request, work) =>
            request.Code == RequestCode.LockBatchMq ? new(request.CreateResponse(ResponseCode.ServiceNotAvailable, "no leader")) : work();
        await TestClock.DelayAsync(Election);

        var fields = new GetConsumerRunningInfoRequestHeader(options.Group, consumer.Client.ClientId).ToExtFields();
        var question = RemotingCommand.CreateRequest(RequestCode.GetConsumerRunningInfo, fields);
        var answer = await broker.ConnectionsOf(consumer.Client.ClientId).First().InvokeAsync(question, Eventually.Limit, Ct);

        var queue = ConsumerRunningInfo.Decode(answer.Body.Span).Queues.Single(static one => one.Key.Topic == ScriptedCluster.Topic).Value;
        Assert.True(queue.Locked);
        Assert.True(DateTimeOffset.FromUnixTimeMilliseconds(queue.LastLockTimestamp) < TestClock.Now.AddSeconds(-30));
    }
}
