using Polly;
using RocketAspire.Client.Tests.Scripted;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Client.Tests;

public sealed class BusyBrokerTests : OnScriptedCluster
{
    [Fact]
    public async Task A_send_waits_for_a_busy_broker_unless_it_may_not_retry()
    {
        var attempts = 0;
        Broker.Script = (_, request, work) =>
            request.Code == RequestCode.SendMessageV2 && Interlocked.Increment(ref attempts) <= 5
                ? new(request.CreateResponse(ResponseCode.SystemBusy, "[TIMEOUT_CLEAN_QUEUE]broker busy"))
                : work();
        var options = Cluster.Producer() with { SendTimeout = Eventually.Limit, RequestTimeout = Eventually.Limit };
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
        Broker.Script = static (_, request, work) => request.Code == RequestCode.SendMessageV2
            ? new(request.CreateResponse(ResponseCode.SystemError, "[PC_SYNCHRONIZED]broker busy"))
            : work();
        var options = Cluster.Producer() with { SendTimeout = Eventually.Limit, RequestTimeout = Eventually.Limit };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var failure = await Assert.ThrowsAsync<RocketMQSendException>(async () => await producer.SendAsync(ScriptedCluster.Topic, 1, Ct));
        Assert.Equal((3, true), (Broker.Count(RequestCode.SendMessageV2), failure.MayBeStored));
    }

    [Theory]
    [InlineData(ResponseCode.SystemBusy)]
    [InlineData(ResponseCode.MessageIllegal)]
    public async Task A_refusal_of_the_pipelines_second_try_says_that_the_first_may_have_stored_the_message(int refusal)
    {
        var attempts = 0;
        Broker.Script = (_, request, work) => request.Code != RequestCode.SendMessageV2 ? work()
            : Interlocked.Increment(ref attempts) == 1
                ? new(request.CreateResponse(ResponseCode.SystemError, "[PC_SYNCHRONIZED]broker busy"))
                : new(request.CreateResponse(refusal, "[TIMEOUT_CLEAN_QUEUE]broker busy"));
        var twice = new ResiliencePipelineBuilder().AddRetry(new() { MaxRetryAttempts = 1, Delay = TimeSpan.Zero }).Build();
        var options = Cluster.Producer() with { SendTimeout = Eventually.Limit, MaxRetries = 0, SendPipeline = twice };
        await using var producer = await RocketMQProducer.StartAsync(options, Ct);

        var first = await Assert.ThrowsAnyAsync<RocketMQException>(async () => await producer.SendAsync(ScriptedCluster.Topic, 1, Ct));
        Assert.Equal((2, true), (attempts, first.MayBeStored));
        var second = await Assert.ThrowsAnyAsync<RocketMQException>(async () => await producer.SendAsync(ScriptedCluster.Topic, 2, Ct));
        Assert.False(second.MayBeStored);
    }

    [Fact]
    public async Task A_refusal_after_a_try_that_the_pipeline_cancelled_says_that_the_message_may_be_stored()
    {
        using var firstTry = new CancellationTokenSource();
        Broker.Script = (_, request, work) =>
        {
            if (request.Code != RequestCode.SendMessageV2) return work();
            if (firstTry.IsCancellationRequested) return new(request.CreateResponse(ResponseCode.MessageIllegal, "too large"));
            firstTry.Cancel();
            return default;
        };
        var pipeline = new ResiliencePipelineBuilder().AddStrategy(_ => new CancelledOnce(firstTry.Token)).Build();
        var options = Cluster.Producer() with { SendTimeout = Eventually.Limit, RequestTimeout = Eventually.Limit };
        await using var producer = await RocketMQProducer.StartAsync(options with { SendPipeline = pipeline }, Ct);

        var send = producer.SendAsync(ScriptedCluster.Topic, 1, Ct).AsTask();
        Assert.True((await Assert.ThrowsAsync<RocketMQResponseException>(() => send)).MayBeStored);
    }

    /// <summary>Acts as a timeout with one retry, but needs no clock.</summary>
    private sealed class CancelledOnce(CancellationToken firstTry) : ResilienceStrategy
    {
        protected override async ValueTask<Outcome<TResult>> ExecuteCore<TResult, TState>(
            Func<ResilienceContext, TState, ValueTask<Outcome<TResult>>> callback, ResilienceContext context, TState state)
        {
            var limited = ResilienceContextPool.Shared.Get(firstTry);
            Assert.IsAssignableFrom<OperationCanceledException>((await callback(limited, state)).Exception);
            return await callback(context, state);
        }
    }
}
