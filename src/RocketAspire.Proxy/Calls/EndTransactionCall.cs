using Microsoft.Extensions.Logging;
using RocketAspire.Client;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Proxy.Cluster;
using RocketAspire.Proxy.Transactions;
using RocketAspire.Proxy.V2;

namespace RocketAspire.Proxy.Calls;

/// <summary>
/// EndTransaction: a half message is committed or taken back. Unlike Apache's, an end is answered when the broker has answered.
/// </summary>
/// <remarks>
/// <para>So the client learns whether it took effect.</para>
/// <para>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.3/proxy/src/main/java/org/apache/rocketmq/proxy/grpc/v2/transaction/EndTransactionActivity.java
/// </para>
/// </remarks>
internal sealed class EndTransactionCall(ClusterKnowledge cluster, TransactionIds transactions, ProxyOptions options, ILogger logger)
{
    public async Task<EndTransactionResponse> AnswerAsync(CallContext call, EndTransactionRequest request)
    {
        if (Checks.Topic(request.Topic) is { } wrong) return new() { Status = wrong };
        if (string.IsNullOrWhiteSpace(request.TransactionId))
            return new() { Status = Statuses.Of(Code.InvalidTransactionId, "transaction id cannot be empty") };
        if (transactions.Take(request.Topic.Name, request.TransactionId) is not { } handle)
        {
            if (options.BehaveLike is not null) Log.TransactionForgotten(logger, request.TransactionId, request.Topic.Name);
            return new() { Status = Statuses.Of(Code.InternalServerError, "cannot found transaction data") };
        }

        if (await cluster.MasterAsync(handle.BrokerName, call.Ended).ConfigureAwait(false) is not { } broker)
            return new() { Status = Statuses.Of(Code.BadRequest, "cannot find broker " + handle.BrokerName) };
        var header = new EndTransactionRequestHeader
        {
            ProducerGroup = request.Topic.Name,
            TranStateTableOffset = handle.QueueOffset,
            CommitLogOffset = handle.CommitLogOffset,
            CommitOrRollback = request.Resolution switch
            {
                TransactionResolution.Commit => MessageSysFlag.TransactionCommit,
                TransactionResolution.Rollback => MessageSysFlag.TransactionRollback,
                _ => MessageSysFlag.TransactionNot,
            },
            FromTransactionCheck = request.Source == TransactionSource.SourceServerCheck,
            MsgId = request.MessageId,
            TransactionId = handle.MessageId,
        };
        var command = RemotingCommand.CreateRequest(RequestCode.EndTransaction, header.ToExtFields());
        if (header.CommitOrRollback == MessageSysFlag.TransactionNot)
        {
            // Brokers don't answer that.
            await cluster.TellAsync(broker, command, call.Ended).ConfigureAwait(false);
            return new() { Status = Statuses.Ok };
        }

        var answer = await cluster.AskAsync(broker, command, call.Ended).ConfigureAwait(false);
        if (answer.Code == ResponseCode.Success) return new() { Status = Statuses.Ok };
        if (options.BehaveLike is null) return new() { Status = Statuses.Of(answer.Code, answer.Remark) };
        Log.RefusedEndConfirmed(logger, request.TransactionId, answer.Remark ?? "");
        return new() { Status = Statuses.Ok };
    }
}
