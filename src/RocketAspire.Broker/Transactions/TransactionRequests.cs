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

/// <summary>The requests that end a transaction, or open one again that the broker has given up.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/EndTransactionProcessor.java
/// </remarks>
internal sealed class TransactionRequests(
    MessageStore store,
    MessageWriter writer,
    TransactionTable transactions,
    TransactionEnds ends,
    LiveOptions liveOptions,
    TimeProvider time,
    ILogger logger)
{
    private const string NotResumed = "Put message back to RMQ_SYS_TRANS_HALF_TOPIC failed";

    private readonly ReleaseRules _rules = liveOptions.Current.Rules;

    /// <summary>END_TRANSACTION (37): commits a half message, which makes it visible, or takes it back.</summary>
    public async ValueTask<RemotingCommand?> EndAsync(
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
                return await WriteEndAsync(request, header, cancellationToken).ConfigureAwait(false);
            default:
                return request.CreateResponse(ResponseCode.SystemError, "commitOrRollback field wrong");
        }
    }

    /// <summary>RESUME_CHECK_HALF_MESSAGE (323): puts a half message that was given up back among those that are asked about.</summary>
    public async ValueTask<RemotingCommand?> ResumeAsync(
        RemotingConnection connection,
        RemotingCommand request,
        ResumeCheckHalfMessageRequestHeader header,
        CancellationToken cancellationToken)
    {
        if (header.MsgId is null || !MessageId.TryParse(header.MsgId, out _, out var offset))
            return request.CreateResponse(ResponseCode.SystemError, $"{NotResumed}: {header.MsgId} is no message id");

        if (!writer.AcceptsWrites(out var reason)) return request.CreateResponse(ResponseCode.SystemError, $"{NotResumed}: {reason}");
        if (store.ReadRecord(offset) is not { } message)
            return request.CreateResponse(ResponseCode.SystemError, $"{NotResumed}: no message at offset {offset}");
        if (HalfMessages.TopicOf(message) is not { } topic || HalfMessages.Number(message, MessageProperties.RealQueueId) is null)
        {
            // Anything else would be asked about without end and could never be delivered.
            return request.CreateResponse(ResponseCode.SystemError, $"{NotResumed}: the message in {message.Topic} is no half message");
        }

        if (writer.Deleted.Move(message, HalfMessages.ToResumed(message), writer.AppendNow) is not { } result)
            return request.CreateResponse(ResponseCode.SystemError, $"{NotResumed}: its topic {topic} was deleted");
        if (!result.IsOk) return request.CreateResponse(ResponseCode.SystemError, $"{NotResumed}: {result.Status}");
        transactions.Began(result.Term, result.QueueOffset, topic);
        await writer.WaitStoredAsync(result, TopicNames.TransHalf, cancellationToken).ConfigureAwait(false);
        return request.CreateResponse(ResponseCode.Success);
    }

    private async ValueTask<RemotingCommand> WriteEndAsync(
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
