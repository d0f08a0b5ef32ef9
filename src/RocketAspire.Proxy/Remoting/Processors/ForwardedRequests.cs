using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>The requests that go to a broker as they are.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/ConsumerManagerActivity.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/RecallMessageActivity.java
/// </remarks>
internal sealed class ForwardedRequests(Forwarder forwarder, CachedCluster cluster, ProxyOptions options)
{
    /// <summary>A request that the proxy passes to the broker unchanged: offsets and CONSUMER_SEND_MSG_BACK (36).</summary>
    public ValueTask<RemotingCommand?> ForwardAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
            forwarder.ForwardAsync(request, Forwarder.DefaultTimeout, cancellationToken);

    /// <summary>LOCK_BATCH_MQ (41) and UNLOCK_BATCH_MQ (42). The whole request goes to the broker of its first queue.</summary>
    public ValueTask<RemotingCommand?> LockAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken) =>
        LockBatchBody.Decode(request.Body.Span).Queues is [var first, ..]
            ? forwarder.ForwardAsync(first.BrokerName, request, Forwarder.DefaultTimeout, cancellationToken)
            : new(ProxyAnswers.Of(ResponseCode.SystemError, "MessageQueue set is empty", request.Body));

    /// <summary>RECALL_MESSAGE (370), for topics that accept delayed messages.</summary>
    public async ValueTask<RemotingCommand?> RecallAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        var topic = request.ExtFields["topic"] ?? "";
        var refusal = options.ChecksMessageType
            ? await cluster.RefuseTypeAsync(topic, "DELAY", cancellationToken).ConfigureAwait(false)
            : null;
        return refusal ?? await forwarder.ForwardAsync(request, TimeSpan.FromSeconds(2), cancellationToken).ConfigureAwait(false);
    }
}
