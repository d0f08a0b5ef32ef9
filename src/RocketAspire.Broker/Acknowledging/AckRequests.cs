using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Acknowledging;

/// <summary>The requests by which consumers finish popped messages or keep them longer.</summary>
/// <remarks>
/// Sources:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/AckMessageProcessor.java
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/ChangeInvisibleTimeProcessor.java
/// </remarks>
internal sealed class AckRequests(PopCheck check, PopAcks acks, PopCommit commit, LiteService lite, ReleaseRules rules)
{
    /// <summary>ACK_MESSAGE (200051): a popped message is consumed.</summary>
    public async ValueTask<RemotingCommand?> AcknowledgeAsync(
        RemotingConnection connection, RemotingCommand request, AckMessageRequestHeader header, CancellationToken cancellationToken)
    {
        AppendResult? written = null;
        var refusal =
            Acknowledge(connection, header, ref written) ?? await commit.WaitAsync(written, cancellationToken).ConfigureAwait(false);
        return refusal is { } why ? request.CreateResponse(why.Code, why.Remark) : request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>
    /// BATCH_ACK_MESSAGE (200151): several popped messages are consumed. A missing queue or message doesn't stop the others, but is
    /// reported.
    /// </summary>
    public async ValueTask<RemotingCommand?> AcknowledgeBatchAsync(
        RemotingConnection connection, RemotingCommand request, CancellationToken cancellationToken)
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

    /// <summary>
    /// CHANGE_MESSAGE_INVISIBLETIME (200053): a popped message stays invisible for longer, or comes again sooner. The answer makes its new
    /// receipt.
    /// </summary>
    public async ValueTask<RemotingCommand?> ChangeInvisibleTimeAsync(
        RemotingConnection connection,
        RemotingCommand request,
        ChangeInvisibleTimeRequestHeader header,
        CancellationToken cancellationToken)
    {
        var refusal =
            Change(connection, header, out var changed, out var written)
            ?? await commit.WaitAsync(written, cancellationToken).ConfigureAwait(false);
        if (refusal is { } why) return request.CreateResponse(why.Code, why.Remark);
        var response = request.CreateResponse(ResponseCode.Success);
        changed.AddTo(response.ExtFields);
        return response;
    }

    private static Refusal NoMessage(string topic, int queueId, long offset) =>
        new(ResponseCode.NoMessage, $"offset is illegal, key:{topic}@{queueId}, commit:{offset}");

    private Refusal? Acknowledge(RemotingConnection connection, AckMessageRequestHeader header, ref AppendResult? written)
    {
        if (header.Topic.Length > PopTopics.MaxRetryLength)
            header = header with { Topic = PopTopics.Stored(header.Topic, header.ConsumerGroup) };
        if (check.CheckReturn(connection, header.Topic, header.QueueId) is { } refusal) return refusal;
        if (PopReceipt.Parse(header.ExtraInfo) is not { } receipt)
            return new(ResponseCode.MessageIllegal, $"extraInfo is no receipt: {header.ExtraInfo}");
        if (header.LiteTopic is { Length: > 0 } liteTopic)
            return lite.Acknowledge(header.Topic, liteTopic, header.ConsumerGroup, header.Offset, receipt);
        if (!acks.IsThere(header.Topic, header.QueueId, header.Offset)) return NoMessage(header.Topic, header.QueueId, header.Offset);
        return acks.Acknowledge(
            new CheckPointKey(header.Topic, header.ConsumerGroup, header.QueueId, receipt.StartOffset, receipt.PopTime),
            receipt.ReviveQid,
            [header.Offset],
            ref written
        );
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
            else missing ??= NoMessage(topic, ack.QueueId, offset);
        }

        return acks.Acknowledge(
            new CheckPointKey(topic, ack.Group, ack.QueueId, ack.StartOffset, ack.PopTime),
            ack.ReviveQueueId,
            messages,
            ref written
        );
    }

    private Refusal? Change(
        RemotingConnection connection,
        ChangeInvisibleTimeRequestHeader header,
        out ChangeInvisibleTimeResponseHeader changed,
        out AppendResult? written
    )
    {
        (changed, written) = (null!, null);
        if (header.Topic.Length > PopTopics.MaxRetryLength)
            header = header with { Topic = PopTopics.Stored(header.Topic, header.ConsumerGroup) };
        if (check.CheckReturn(connection, header.Topic, header.QueueId) is { } refusal) return refusal;
        if (rules.CountsSuspendedInOrder && PopReceipt.Parse(header.ExtraInfo) is { IsOrder: true })
            header = header with { Suspend = false };
        if (!string.IsNullOrEmpty(header.LiteTopic)) return ChangeLite(header, out changed);
        // At the end of the queue, a receipt of a deleted topic would make the next message come twice.
        if (!acks.IsThere(header.Topic, header.QueueId, header.Offset) || !acks.IsThere(header.Topic, header.QueueId, header.Offset + 1))
            return new(ResponseCode.NoMessage, $"offset is illegal, key:{header.Topic}@{header.QueueId}, change:{header.Offset}");
        if (PopReceipt.Parse(header.ExtraInfo) is not { } receipt)
            return new(ResponseCode.MessageIllegal, $"extraInfo is no receipt: {header.ExtraInfo}");
        var key = new CheckPointKey(header.Topic, header.ConsumerGroup, header.QueueId, receipt.StartOffset, receipt.PopTime);
        var failed = acks.Change(
            receipt, key, header.Offset, header.InvisibleTime, header.Suspend, out var popTime, out var invisibleTime, out written);
        if (failed is not null) return failed;
        changed = new(popTime, invisibleTime, receipt.ReviveQid);
        return null;
    }

    private Refusal? ChangeLite(ChangeInvisibleTimeRequestHeader header, out ChangeInvisibleTimeResponseHeader changed)
    {
        changed = null!;
        if (PopReceipt.Parse(header.ExtraInfo) is not { } receipt)
            return new(ResponseCode.MessageIllegal, $"extraInfo is no receipt: {header.ExtraInfo}");
        if (lite.Follow(header.Topic) is not { } parent)
            return new(ResponseCode.InvalidParameter, $"the topic {header.Topic} has no lite topics");
        changed = lite.Reader.Change(parent, header, receipt);
        return null;
    }
}
