using Microsoft.Extensions.Logging;
using RocketAspire.Broker.Logs;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Timers;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Transactions;

/// <summary>Writes the end of a transaction: the committed message, if there is one, and then the mark.</summary>
/// <remarks>
/// A commit delivers its message also after a rollback, as at Apache: the producer's local transaction has committed, and the rollback
/// came from a checker that couldn't see it yet. The broker skips a commit only when it knows that the message is in its topic. A mark
/// doesn't name its outcome, so a commit that is repeated after a restart or failover delivers a duplicate, which is safer than a loss.
/// </remarks>
internal sealed class TransactionEnds(
    MessageWriter writer, TransactionTable transactions, BrokerAddress address, LiveOptions liveOptions, EventMetrics events,
    TimeProvider time, ILogger logger)
{
    private readonly ReleaseRules _rules = liveOptions.Current.Rules;
    private readonly TimerAdmission _timers = new(liveOptions, time);

    // Held from the look at a transaction's state until its end is in the log, so that two commits never both find it open.
    private readonly Lock _gate = new();

    public ValueTask<RemotingCommand> WriteAsync(
        RemotingCommand request, MessageRecord half, int term, bool isCommit, CancellationToken cancellationToken)
    {
        var origin = HalfMessages.OriginOf(half);
        AppendResult? committed = null;
        lock (_gate)
        {
            var (wasEnded, wasDelivered) = transactions.StateOf(term, half.QueueOffset, origin);
            if (isCommit && !(wasDelivered && _rules.EndsTransactionsOnce) && !IsLost(half))
            {
                if (HalfMessages.ToCommitted(half, _rules.CommitsKeepRealTopic) is not { } message)
                    return new(request.CreateResponse(ResponseCode.SystemError, "the half message does not say where it is to go"));
                committed = Deliver(half, message);
                if (committed is { IsOk: false } failed) return new(Refuse(request, failed.Status));
            }

            // If the mark can't be written, the producer is asked again and the message may arrive twice, which is better than losing it.
            var isMarked = _rules.EndsTransactionsOnce ? wasEnded : transactions.IsEnded(half.QueueOffset, half.QueueOffset);
            if (isMarked || MarkEnded(half.QueueOffset)) transactions.End(term, half.QueueOffset, origin, committed is not null);
            Report(half, committed is not null, wasEnded, wasDelivered);
        }

        return committed is { } result && !request.IsOneway
            ? AnswerStoredAsync(request, result, half, cancellationToken)
            : new(request.CreateResponse(ResponseCode.Success));
    }

    /// <summary>Null when the topic was deleted. A time that can't be waited for was refused when the half message came.</summary>
    private AppendResult? Deliver(MessageRecord half, MessageRecord message) =>
        _timers.Check(message, out var timed) is null && timed.Topic == TopicNames.Timer
            ? writer.Deleted.Move(half, timed, writer.AppendNow)
            : writer.Deleted.Move(half, message, writer.Append);

    private void Report(MessageRecord half, bool isDelivered, bool wasEnded, bool wasDelivered)
    {
        var topic = HalfMessages.TopicOf(half) ?? "";
        if (isDelivered) events.Committed(topic, time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(half.BornTimestamp));
        else if (!wasEnded) events.RolledBack(topic);
        if (!isDelivered || !wasEnded) return;
        if (wasDelivered) ReleaseLog.CommittedTwice(logger, HalfMessages.IdOf(half), topic);
        else ReleaseLog.CommittedAfterEnd(logger, HalfMessages.IdOf(half), topic);
    }

    /// <summary>Apache's broker applies the delay to the half message, which overwrites the topic that the commit needs.</summary>
    private bool IsLost(MessageRecord half)
    {
        var properties = half.Properties.Span;
        var isLost = !_rules.DeliversDelayedTransactions
            && (MessageWriter.DelayLevelOf(properties) > 0 || (_rules.HasTimers && TimerProperties.IsTimed(properties)));
        if (isLost) Log.DelayedTransactionLost(logger, half.QueueOffset);
        return isLost;
    }

    private bool MarkEnded(long halfOffset)
    {
        var result = writer.AppendNow(HalfMessages.ToOp(halfOffset, address.Host, time.GetUtcNow().ToUnixTimeMilliseconds()));
        if (!result.IsOk) Log.HalfMessageNotMoved(logger, halfOffset, TopicNames.TransOpHalf, result.Status.ToString());
        return result.IsOk;
    }

    /// <summary>
    /// Disk and slaves aren't waited for, as at Apache: the half message is as safe as it was, and would be asked about again.
    /// </summary>
    private async ValueTask<RemotingCommand> AnswerStoredAsync(
        RemotingCommand request,
        AppendResult result,
        MessageRecord half,
        CancellationToken cancellationToken
    )
    {
        var code = await writer.WaitCommittedAsync(result, half.Topic, cancellationToken).ConfigureAwait(false);
        return code == ResponseCode.Success
            ? request.CreateResponse(ResponseCode.Success)
            : request.CreateResponse(code, "the commit may not have been stored; the producer will be asked again");
    }

    private RemotingCommand Refuse(RemotingCommand request, AppendStatus status) =>
        status switch
        {
            AppendStatus.MessageTooLarge
            or AppendStatus.PropertiesTooLarge
            or AppendStatus.TopicTooLong => request.CreateResponse(
                ResponseCode.MessageIllegal,
                $"The message is illegal, maybe msg body or properties length not matched. msg body length limit "
                    + $"{liveOptions.Current.Store.MaxMessageSizeBytes}B, msg properties length limit 32KB."
            ),
            _ => request.CreateResponse(ResponseCode.ServiceNotAvailable, $"Service not available now: {status}"),
        };
}
