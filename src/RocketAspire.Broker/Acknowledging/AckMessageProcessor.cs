using RocketAspire.Broker.Lite;
using RocketAspire.Broker.Popping;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Acknowledging;

/// <summary>ACK_MESSAGE (200051): a popped message is consumed.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/AckMessageProcessor.java
/// </remarks>
internal sealed class AckMessageProcessor(PopCheck check, PopAcks acks, PopCommit commit, LiteService lite)
    : HeaderProcessor<AckMessageRequestHeader>(RequestCode.AckMessage)
{
    protected override async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection, RemotingCommand request, AckMessageRequestHeader header, CancellationToken cancellationToken)
    {
        AppendResult? written = null;
        var refusal =
            Acknowledge(connection, header, ref written) ?? await commit.WaitAsync(written, cancellationToken).ConfigureAwait(false);
        return refusal is { } why ? request.CreateResponse(why.Code, why.Remark) : request.CreateResponse(ResponseCode.Success);
    }

    public static Refusal NoMessage(string topic, int queueId, long offset) =>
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
}
