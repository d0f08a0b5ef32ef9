using System.Globalization;
using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Callbacks;

/// <summary>The requests that brokers send to a client. Those without an answer are one-way.</summary>
internal sealed class BrokerCallbacks(ClientGroups groups, PendingReplies replies, ILogger logger)
{
    public IEnumerable<IRequestProcessor> Processors =>
    [
        Processor.Of(RequestCode.CheckTransactionState, CheckTransaction),
        Processor.Of<ConsumerGroupRequestHeader>(RequestCode.NotifyConsumerIdsChanged, GroupChanged),
        Processor.Of<NotifyUnsubscribeLiteRequestHeader>(RequestCode.NotifyUnsubscribeLite, LiteTopicLost),
        Processor.Of<ResetOffsetRequestHeader>(RequestCode.ResetConsumerClientOffset, ResetOffsetsAsync),
        Processor.Of<GetConsumerStatusRequestHeader>(RequestCode.GetConsumerStatusFromClient, Status),
        Processor.Of<GetConsumerRunningInfoRequestHeader>(RequestCode.GetConsumerRunningInfo, RunningInfo),
        Processor.Of<ConsumeMessageDirectlyRequestHeader>(RequestCode.ConsumeMessageDirectly, ConsumeDirectlyAsync),
        Processor.Of<ReplyMessageRequestHeader>(RequestCode.PushReplyMessageToClient, Reply),
    ];

    private static RemotingCommand NoConsumer(RemotingCommand request, string group) =>
        request.CreateResponse(ResponseCode.SystemError, $"The Consumer Group <{group}> not exist in this consumer");

    /// <summary>A client joined or left a group. The group's consumer rebalances its queues at once.</summary>
    private ValueTask<RemotingCommand?> GroupChanged(
        RemotingConnection _, RemotingCommand request, ConsumerGroupRequestHeader header, CancellationToken token)
    {
        groups.Consumer(header.ConsumerGroup)?.GroupChanged();
        return default;
    }

    /// <summary>Another member of the group has taken a Lite topic over.</summary>
    private ValueTask<RemotingCommand?> LiteTopicLost(
        RemotingConnection _, RemotingCommand request, NotifyUnsubscribeLiteRequestHeader header, CancellationToken token)
    {
        groups.Consumer(header.ConsumerGroup)?.LiteTopicLost(header.LiteTopic);
        return default;
    }

    /// <summary>Sets a consumer's queues to the offsets that an operator requested.</summary>
    private async ValueTask<RemotingCommand?> ResetOffsetsAsync(
        RemotingConnection _, RemotingCommand request, ResetOffsetRequestHeader header, CancellationToken token)
    {
        if (groups.Consumer(header.Group) is not { } consumer) return null;
        var offsets = QueueOffsetsBody.Decode(request.Body.Span).Offsets.ToDictionary();
        await consumer.ResetOffsetsAsync(header.Topic, offsets, token).ConfigureAwait(false);
        return null;
    }

    /// <summary>Returns this client's offsets in a topic's queues.</summary>
    private RemotingCommand Status(RemotingCommand request, GetConsumerStatusRequestHeader header)
    {
        var offsets = groups.Consumer(header.Group)?.Offsets(header.Topic).ToList() ?? [];
        var body = new ConsumerStatusBody([], offsets).Encode(request.Version >= RocketMQVersion.V4_9_4);
        return request.CreateResponse(ResponseCode.Success, body: body);
    }

    /// <summary>Java's thread stacks don't exist here and are omitted.</summary>
    private RemotingCommand RunningInfo(RemotingCommand request, GetConsumerRunningInfoRequestHeader header)
    {
        if (groups.Consumer(header.ConsumerGroup) is not { } consumer) return NoConsumer(request, header.ConsumerGroup);
        var body = consumer.RunningInfo().Encode(request.Version >= RocketMQVersion.V4_9_4);
        return request.CreateResponse(ResponseCode.Success, body: body);
    }

    /// <summary>The consumer's handler processes one message that an operator selected, and the response contains the result.</summary>
    private async ValueTask<RemotingCommand?> ConsumeDirectlyAsync(
        RemotingConnection _, RemotingCommand request, ConsumeMessageDirectlyRequestHeader header, CancellationToken token)
    {
        if (!MessageRecordCodec.TryDecode(request.Body.Span, out var record))
            return request.CreateResponse(ResponseCode.SystemError, "the message can't be read");
        if (groups.Consumer(header.ConsumerGroup) is not { } consumer) return NoConsumer(request, header.ConsumerGroup);
        var result = await consumer.ConsumeDirectlyAsync(record!, header.BrokerName ?? "", token).ConfigureAwait(false);
        return result is null
            ? NoConsumer(request, header.ConsumerGroup)
            : request.CreateResponse(ResponseCode.Success, body: result.Encode());
    }

    /// <summary>A broker asks for the state of a half message. The client answers with END_TRANSACTION.</summary>
    private ValueTask<RemotingCommand?> CheckTransaction(RemotingConnection connection, RemotingCommand request, CancellationToken token)
    {
        if (!RequestHeader.TryRead<CheckTransactionStateRequestHeader>(request.ExtFields, out var header, out _)
            || !MessageRecordCodec.TryDecode(request.Body.Span, out var record))
        {
            Log.CheckNotAnswered(logger, connection.RemoteAddress, "?", "the request can't be read");
            return default;
        }

        var half = new RocketMQReceivedMessage(record!, brokerName: "");
        var group = half.Property(MessageProperties.ProducerGroup);
        if (group is not null && groups.Producer(group) is { } producer)
            producer.EnqueueCheck(connection.PeerAddress, request.ExtFields[BrokerNameField.Name], header, half.Record);
        else Log.CheckNotAnswered(logger, connection.RemoteAddress, half.MessageId, $"this client has no producer of group {group}");
        return default;
    }

    /// <summary>Delivers the reply to a request of this client.</summary>
    private RemotingCommand Reply(RemotingCommand request, ReplyMessageRequestHeader header)
    {
        var properties = Encoding.UTF8.GetBytes(header.Properties ?? "");
        properties = MessageProperties.With(properties, MessageProperties.ArriveTime, replies.NowMs.ToString(CultureInfo.InvariantCulture));
        var reply = new RocketMQReceivedMessage(
            new MessageRecord
            {
                Topic = header.Topic,
                QueueId = header.QueueId,
                Flag = header.Flag,
                SysFlag = header.SysFlag,
                BornTimestamp = header.BornTimestamp,
                BornHost = Endpoint(header.BornHost),
                StoreTimestamp = header.StoreTimestamp,
                StoreHost = Endpoint(header.StoreHost),
                ReconsumeTimes = header.ReconsumeTimes ?? 0,
                Body = request.Body,
                Properties = properties,
            },
            brokerName: "");
        var correlation = reply.Property(MessageProperties.CorrelationId);
        if (correlation is null || !replies.Complete(correlation, reply)) Log.LateReply(logger, correlation);
        return request.CreateResponse(ResponseCode.Success);
    }

    /// <summary>Java writes some addresses as /1.2.3.4:5.</summary>
    private static IPEndPoint Endpoint(string text) =>
        IPEndPoint.TryParse(text.TrimStart('/'), out var endpoint) ? endpoint : new IPEndPoint(IPAddress.None, 0);
}
