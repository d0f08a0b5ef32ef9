using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Acknowledging;

/// <summary>
/// CHANGE_MESSAGE_INVISIBLETIME (200053): a popped message stays invisible for longer, or comes again sooner. The answer makes its new
/// receipt.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/ChangeInvisibleTimeProcessor.java
/// </remarks>
internal sealed class ChangeMessageInvisibletimeProcessor(
    PopCheck check, PopAcks acks, PopCommit commit, LiteService lite, ReleaseRules rules)
    : HeaderProcessor<ChangeInvisibleTimeRequestHeader>(RequestCode.ChangeMessageInvisibletime)
{
    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, ChangeInvisibleTimeRequestHeader header,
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
