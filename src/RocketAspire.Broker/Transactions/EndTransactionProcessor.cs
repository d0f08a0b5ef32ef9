using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Transactions;

/// <summary>END_TRANSACTION (37): commits a half message, which makes it visible, or takes it back.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/EndTransactionProcessor.java
/// </remarks>
internal sealed class EndTransactionProcessor(
    MessageStore store, MessageWriter writer, TransactionEnds ends, LiveOptions liveOptions, TimeProvider time, ILogger logger)
    : HeaderProcessor<EndTransactionRequestHeader>(RequestCode.EndTransaction)
{
    private readonly ReleaseRules _rules = liveOptions.Current.Rules;

    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, EndTransactionRequestHeader header, CancellationToken cancellationToken)
    {
        if (liveOptions.IsSlave) return request.CreateResponse(ResponseCode.SlaveNotAvailable);
        if (!writer.AcceptsWrites(out var reason))
            return request.CreateResponse(ResponseCode.ServiceNotAvailable, "service not available now: " + reason);
        switch (header.CommitOrRollback)
        {
            case MessageSysFlag.TransactionNot:
                // The producer doesn't know yet: it will be asked.
                Log.TransactionPending(logger, header.TranStateTableOffset, connection.RemoteAddress, request.Remark ?? "");
                return null;
            case MessageSysFlag.TransactionCommit or MessageSysFlag.TransactionRollback:
                return await EndAsync(request, header, cancellationToken).ConfigureAwait(false);
            default:
                return request.CreateResponse(ResponseCode.SystemError, "commitOrRollback field wrong");
        }
    }

    private async ValueTask<RemotingCommand> EndAsync(
        RemotingCommand request,
        EndTransactionRequestHeader header,
        CancellationToken cancellationToken
    )
    {
        if (store.ReadRecord(header.CommitLogOffset) is not { Topic: TopicNames.TransHalf } half)
            return request.CreateResponse(ResponseCode.SystemError, "Find prepared transaction message failed");

        if (!header.FromTransactionCheck && IsTooLate(half))
        {
            // Producers send an end one-way, so only the log can tell them.
            ReleaseLog.EndTooLate(logger, HalfMessages.IdOf(half));
            return request.CreateResponse(
                ResponseCode.IllegalOperation, "the transaction is older than its check immunity time; only a check can end it now");
        }

        if (WhyNotItsOwn(half, header) is { } wrong) return request.CreateResponse(ResponseCode.SystemError, wrong);
        var isCommit = header.CommitOrRollback == MessageSysFlag.TransactionCommit;
        return await ends.WriteAsync(request, half, store.Terms.Last, isCommit, cancellationToken).ConfigureAwait(false);
    }

    private bool IsTooLate(MessageRecord half) =>
        _rules.RefusesLateTransactionEnd
        && HalfMessages.Number(half, MessageProperties.CheckImmunityTimeInSeconds) is { } seconds
        && time.GetUtcNow().ToUnixTimeMilliseconds() - half.BornTimestamp
            > Math.Max(seconds * 1000.0, liveOptions.Current.TransactionTimeOut.TotalMilliseconds);

    private static string? WhyNotItsOwn(MessageRecord half, EndTransactionRequestHeader header)
    {
        if (MessageProperties.Get(half.Properties.Span, MessageProperties.ProducerGroup) != header.ProducerGroup)
            return "The producer group wrong";
        return half.QueueOffset == header.TranStateTableOffset ? null : "The transaction state table offset wrong";
    }
}
