using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>LOCK_BATCH_MQ (41) and UNLOCK_BATCH_MQ (42). The whole request goes to the broker of its first queue.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ConsumerManagerActivity.java
/// </remarks>
internal sealed class LockBatchProcessor(int code, Forwarder forwarder) : IRequestProcessor
{
    public int Code => code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    ) =>
        LockBatchBody.Decode(request.Body.Span).Queues is [var first, ..]
            ? forwarder.ForwardAsync(first.BrokerName, request, Forwarder.DefaultTimeout, cancellationToken)
            : new(ProxyAnswers.Of(ResponseCode.SystemError, "MessageQueue set is empty", request.Body));
}
