using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Acknowledging;

/// <summary>
/// BATCH_ACK_MESSAGE (200151): several popped messages are consumed. A missing queue or message doesn't stop the others, but is reported.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/AckMessageProcessor.java
/// </remarks>
internal sealed class BatchAckMessageProcessor(PopCheck check, PopAcks acks, PopCommit commit, ReleaseRules rules) : IRequestProcessor
{
    public int Code => RequestCode.BatchAckMessage;

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (request.Read(BatchAckBody.Decode, out var body) is { } unreadable) return unreadable;
        if (body.Acks.Count == 0) return request.CreateResponse(ResponseCode.NoMessage);
        AppendResult? written = null;
        Refusal? missing = null;
        foreach (var ack in body.Acks)
        {
            if (Acknowledge(connection, ack, ref written, ref missing) is { } refusal)
                return request.CreateResponse(refusal.Code, refusal.Remark);
        }

        if (rules.BatchAcksHideMissingMessages) missing = null;
        return (await commit.WaitAsync(written, cancellationToken).ConfigureAwait(false) ?? missing) is { } why
            ? request.CreateResponse(why.Code, why.Remark)
            : request.CreateResponse(ResponseCode.Success);
    }

    /// <param name="missing">Becomes the refusal for the first queue or message that was passed over.</param>
    private Refusal? Acknowledge(RemotingConnection connection, BatchAck ack, ref AppendResult? written, ref Refusal? missing)
    {
        var topic = ack.Retry is "1" or "2" ? PopTopics.StoredRetry(ack.Topic, ack.Group, v2: ack.Retry == "2") : ack.Topic;
        switch (check.CheckReturn(connection, topic, ack.QueueId))
        {
            case { Code: ResponseCode.TopicNotExist or ResponseCode.MessageIllegal } noQueue:
                missing ??= noQueue;
                return null;
            case { } notReady:
                return notReady;
        }

        List<long> messages = [];
        foreach (var offset in ack.Offsets)
        {
            if (acks.IsThere(topic, ack.QueueId, offset)) messages.Add(offset);
            else missing ??= AckMessageProcessor.NoMessage(topic, ack.QueueId, offset);
        }

        return acks.Acknowledge(
            new CheckPointKey(topic, ack.Group, ack.QueueId, ack.StartOffset, ack.PopTime),
            ack.ReviveQueueId,
            messages,
            ref written
        );
    }
}
