using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>The requests with which consumers take messages.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/PullMessageActivity.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/RemotingProtocolServer.java
/// </remarks>
internal sealed class ConsumerRequests(Forwarder forwarder, Members members, ILogger logger, CancellationToken stopping)
{
    private const long MarginMs = 10_000;
    private const long MaxSuspendMs = 24 * 60 * 60 * 1000;
    private const string NoPop = "pop doesn't work through the remoting port of a proxy; use pull, or the gRPC port";

    /// <summary>
    /// PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361). The broker has no heartbeat of the group, so the proxy adds the group's subscription
    /// to a pull that has none.
    /// </summary>
    public async ValueTask<RemotingCommand?> PullAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (!RequestHeader.TryRead<PullMessageRequestHeader>(request.ExtFields, out var header, out var problem))
            return ProxyAnswers.Error(problem);
        if (!header.Has(PullSysFlag.Subscription))
        {
            if (members.FindSubscriptions(header.ConsumerGroup) is not { } subscriptions)
                return ProxyAnswers.Of(ResponseCode.SubscriptionNotLatest, "the consumer's subscription not latest");
            if (subscriptions.FirstOrDefault(known => known.Topic == header.Topic) is not { } subscription)
                return ProxyAnswers.Of(ResponseCode.SubscriptionNotExist, "the consumer's subscription not exist");
            request.ExtFields.Add("sysFlag", header.SysFlag | PullSysFlag.Subscription);
            request.ExtFields.Add("subscription", subscription.SubString);
            request.ExtFields.Add("expressionType", subscription.ExpressionType);
        }

        var timeout = TimeSpan.FromMilliseconds(Math.Clamp(header.SuspendTimeoutMillis, 0, MaxSuspendMs) + MarginMs);
        // A held pull must not delay the proxy's stop.
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, stopping);
        try
        {
            return await forwarder.ForwardAsync(request, timeout, waiting.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (waiting.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>
    /// POP_MESSAGE (200050), ACK_MESSAGE (200051) and CHANGE_MESSAGE_INVISIBLETIME (200053). Apache's proxy accepts these codes but passes
    /// them to the wrong handlers: a pop fails, and the other two get no response.
    /// </summary>
    public ValueTask<RemotingCommand?> RefusePopAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
    {
        if (request.Code == RequestCode.PopMessage) return new(ProxyAnswers.Error(NoPop));
        Log.NotAnswered(logger, request.Code, connection.RemoteAddress, NoPop);
        return default;
    }
}
