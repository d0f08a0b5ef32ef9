using RocketAspire.Protocol;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Callbacks;

/// <summary>The requests that brokers send to a client's consumers. Those without an answer are one-way.</summary>
internal sealed class MemberCallbacks(ClientGroups groups)
{
    private delegate ValueTask<RemotingCommand?> Answer<THeader>(RemotingCommand request, THeader header, CancellationToken token);

    public IEnumerable<IRequestProcessor> Processors =>
    [
        new Processor<ConsumerGroupRequestHeader>(RequestCode.NotifyConsumerIdsChanged, GroupChanged),
        new Processor<NotifyUnsubscribeLiteRequestHeader>(RequestCode.NotifyUnsubscribeLite, LiteTopicLost),
        new Processor<ResetOffsetRequestHeader>(RequestCode.ResetConsumerClientOffset, ResetOffsetsAsync),
        new Processor<GetConsumerStatusRequestHeader>(RequestCode.GetConsumerStatusFromClient, Status),
        new Processor<GetConsumerRunningInfoRequestHeader>(RequestCode.GetConsumerRunningInfo, RunningInfo),
        new Processor<ConsumeMessageDirectlyRequestHeader>(RequestCode.ConsumeMessageDirectly, ConsumeDirectlyAsync),
    ];

    private static RemotingCommand NoConsumer(RemotingCommand request, string group) =>
        request.CreateResponse(ResponseCode.SystemError, $"The Consumer Group <{group}> not exist in this consumer");

    /// <summary>A client joined or left a group. The group's consumer rebalances its queues at once.</summary>
    private ValueTask<RemotingCommand?> GroupChanged(RemotingCommand _, ConsumerGroupRequestHeader header, CancellationToken token)
    {
        groups.Consumer(header.ConsumerGroup)?.GroupChanged();
        return default;
    }

    /// <summary>Another member of the group has taken a Lite topic over.</summary>
    private ValueTask<RemotingCommand?> LiteTopicLost(RemotingCommand _, NotifyUnsubscribeLiteRequestHeader header, CancellationToken token)
    {
        groups.Consumer(header.ConsumerGroup)?.LiteTopicLost(header.LiteTopic);
        return default;
    }

    /// <summary>Sets a consumer's queues to the offsets that an operator requested.</summary>
    private async ValueTask<RemotingCommand?> ResetOffsetsAsync(
        RemotingCommand request, ResetOffsetRequestHeader header, CancellationToken token)
    {
        if (groups.Consumer(header.Group) is not { } consumer) return null;
        var offsets = QueueOffsetsBody.Decode(request.Body.Span).Offsets.ToDictionary();
        await consumer.ResetOffsetsAsync(header.Topic, offsets, token).ConfigureAwait(false);
        return null;
    }

    /// <summary>Returns this client's offsets in a topic's queues.</summary>
    private ValueTask<RemotingCommand?> Status(RemotingCommand request, GetConsumerStatusRequestHeader header, CancellationToken token)
    {
        var offsets = groups.Consumer(header.Group)?.Offsets(header.Topic).ToList() ?? [];
        var body = new ConsumerStatusBody([], offsets).Encode(request.Version >= RocketMQVersion.V4_9_4);
        return new(request.CreateResponse(ResponseCode.Success, body: body));
    }

    /// <summary>Java's thread stacks don't exist here and are omitted.</summary>
    private ValueTask<RemotingCommand?> RunningInfo(
        RemotingCommand request, GetConsumerRunningInfoRequestHeader header, CancellationToken token)
    {
        if (groups.Consumer(header.ConsumerGroup) is not { } consumer) return new(NoConsumer(request, header.ConsumerGroup));
        var body = consumer.RunningInfo().Encode(request.Version >= RocketMQVersion.V4_9_4);
        return new(request.CreateResponse(ResponseCode.Success, body: body));
    }

    /// <summary>The consumer's handler processes one message that an operator selected, and the response contains the result.</summary>
    private async ValueTask<RemotingCommand?> ConsumeDirectlyAsync(
        RemotingCommand request, ConsumeMessageDirectlyRequestHeader header, CancellationToken token)
    {
        if (!MessageRecordCodec.TryDecode(request.Body.Span, out var record))
            return request.CreateResponse(ResponseCode.SystemError, "the message can't be read");
        if (groups.Consumer(header.ConsumerGroup) is not { } consumer) return NoConsumer(request, header.ConsumerGroup);
        var result = await consumer.ConsumeDirectlyAsync(record!, header.BrokerName ?? "", token).ConfigureAwait(false);
        return result is null
            ? NoConsumer(request, header.ConsumerGroup)
            : request.CreateResponse(ResponseCode.Success, body: result.Encode());
    }

    private sealed class Processor<THeader>(int code, Answer<THeader> answer) : HeaderProcessor<THeader>(code)
        where THeader : class, IRequestHeader<THeader>
    {
        protected override ValueTask<RemotingCommand?> ProcessAsync(
            RemotingConnection connection, RemotingCommand request, THeader header, CancellationToken cancellationToken) =>
            answer(request, header, cancellationToken);
    }
}
