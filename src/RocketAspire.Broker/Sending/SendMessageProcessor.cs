using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Broker.Transactions;
using RocketAspire.Broker.Writing;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Sending;

/// <summary>
/// SEND_MESSAGE (10), SEND_MESSAGE_V2 (310) and SEND_BATCH_MESSAGE (320): stores messages and answers when they are as safe as promised.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/SendMessageProcessor.java
/// </remarks>
internal sealed class SendMessageProcessor(
    int code, SendRecords sends, MessageWriter writer, SendAdmission admission, ITableCommit topicsCommit, TransactionTable transactions,
    LiveOptions liveOptions)
    : IRequestProcessor
{
    private readonly Func<RemotingConnection, CombinedSends> _combine = connection => new CombinedSends(connection, writer);

    public int Code => code;

    /// <summary>The body is in the log before the processor first waits.</summary>
    public bool KeepsBody => false;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (!SendMessageRequestHeader.TryRead(request, out var header, out var problem))
            return request.CreateResponse(ResponseCode.SystemError, problem);
        var options = liveOptions.Current;
        if (!admission.TryEnter(request.Body.Length))
        {
            return request.CreateResponse(
                ResponseCode.SystemBusy,
                $"[PCBUSY_CLEAN_QUEUE]broker busy, start flow control for a while: {admission.Capacity} sends or {options.SendQueueBytes} "
                    + $"bytes wait for disk or slave"
            );
        }

        try
        {
            if (topicsCommit.Begin(out var ticket) is { } notHere) return Answer(request, notHere.Code, notHere.Remark);
            if (sends.Prepare(connection, request, header, out var records, out var queueId, out var wait) is { } refusal)
                return Answer(request, refusal.Code, refusal.Remark);

            using var span = BrokerTelemetry.Storing(header.Topic, records[0].Properties.Span, records.Count);
            // A topic that this send created must survive what the message survives. In the log it comes before the message.
            var topicSafe = topicsCommit.CommitAsync(ticket);
            var half = !header.Batch && records[0].Topic == TopicNames.TransHalf;
            var safety = request.IsOneway ? SendSafety.Appended : wait ? SendSafety.Stored : SendSafety.Committed;
            AppendResult result;
            int stored;
            if (!half && connection.Gather(_combine) is { } others)
            {
                var send = header.Batch ? new CombinedSend(records, safety) : new CombinedSend(records[0], safety);
                stored = await others.StoreAsync(send).ConfigureAwait(false);
                result = send.Result;
            }
            else
            {
                result = header.Batch ? writer.AppendBatch(records) : writer.AppendNow(records[0]);
                if (half && result.IsOk) transactions.Began(result.Term, result.QueueOffset, header.Topic);
                if (!result.IsOk) safety = SendSafety.Appended;
                stored = await writer.WaitAsync(result, header.Topic, safety, 1, cancellationToken).ConfigureAwait(false);
            }

            var topicLost = await topicSafe.ConfigureAwait(false);
            if (!result.IsOk) return Answer(request, result.Status);
            // The message is in the log, so the answer must not say that it was refused, even when the table's change failed.
            if (topicLost is { } lost) return Answer(request, ResponseCode.SystemError, $"{lost.Remark}; {StoredAnswer.MayBeStored}");
            if (stored == ResponseCode.SystemError) return Answer(request, stored, StoredAnswer.MayBeStored);
            var response = Answer(request, stored, null);
            sends.Describe(header, records, queueId, result).AddTo(response.ExtFields);
            return response;
        }
        finally
        {
            admission.Leave(request.Body.Length);
        }
    }

    private RemotingCommand Answer(RemotingCommand request, AppendStatus status) =>
        status switch
        {
            AppendStatus.MessageTooLarge or AppendStatus.PropertiesTooLarge or AppendStatus.TopicTooLong =>
                Answer(request, ResponseCode.MessageIllegal, $"the message is illegal: the log can't hold it ({status})"),
            AppendStatus.DiskFull => Answer(request, ResponseCode.ServiceNotAvailable, "service not available now: " + writer.StoreProblem),
            AppendStatus.WriteFailed => Answer(request, ResponseCode.SystemError, "the log could not be written"),
            AppendStatus.NotLeader => Answer(
                request,
                ResponseCode.ServiceNotAvailable,
                "service not available now: this broker does not lead its group"
            ),
            AppendStatus.Poisoned => Answer(
                request,
                ResponseCode.ServiceNotAvailable,
                "service not available now: the log could not be synced to disk, and nothing is stored until a restart"
            ),
            _ => Answer(request, ResponseCode.ServiceNotAvailable, "service not available now: the store has been shut down"),
        };

    private RemotingCommand Answer(RemotingCommand request, int responseCode, string? remark) =>
        SendParts.Answer(request, responseCode, remark, liveOptions.Current);
}
