using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Proxy.Remoting.Processors;

/// <summary>
/// END_TRANSACTION (37). Apache's proxy learns the place of a half message only from a broker's check. It drops a commit or rollback that
/// comes before the check and still answers SUCCESS, so the producer's answer to the check decides.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/remoting/activity/TransactionActivity.java
/// </remarks>
internal sealed class EndTransactionProcessor(Forwarder forwarder, CheckedTransactions transactions, ILogger logger) : IRequestProcessor
{
    public int Code => RequestCode.EndTransaction;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (!RequestHeader.TryRead<EndTransactionRequestHeader>(request.ExtFields, out var header, out var problem))
            return ProxyAnswers.Error(problem);
        if (transactions.Take(header.ProducerGroup, header.TransactionId) is not { } place)
        {
            Log.EndDropped(logger, header.MsgId, header.ProducerGroup);
            return ProxyAnswers.Of(ResponseCode.Success);
        }

        var fields = (header with { TranStateTableOffset = place.QueueOffset, CommitLogOffset = place.CommitLogOffset }).ToExtFields();
        fields.Add("topic", request.ExtFields["topic"]);
        var end = RemotingCommand.CreateRequest(RequestCode.EndTransaction, fields);
        end.MarkOneway();
        await forwarder.ForwardAsync(place.BrokerName, end, Forwarder.DefaultTimeout, cancellationToken).ConfigureAwait(false);
        return ProxyAnswers.Of(ResponseCode.Success);
    }
}
