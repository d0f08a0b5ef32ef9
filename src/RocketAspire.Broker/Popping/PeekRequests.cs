using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>The requests that look at the pops of a group and change nothing.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/PeekMessageProcessor.java
/// </remarks>
internal sealed class PeekRequests(PopService pop, MessageStore store, TopicConfigTable topics, LiveOptions liveOptions)
{
    /// <summary>PEEK_MESSAGE (200052): what a pop would get, without taking it.</summary>
    public RemotingCommand Peek(RemotingConnection connection, RemotingCommand request, PeekMessageRequestHeader header)
    {
        var refusal = pop.Check.CheckRead(connection, "peeking message", header.ConsumerGroup, header.Topic, header.QueueId, out var topic);
        if (refusal is { } why) return request.CreateResponse(why.Code, why.Remark);

        var body = new MemoryStream();
        var room = header.MaxMsgNums;
        long rest = 0;
        void Look(string name, int queueId, IQueueFilter? filter = null)
        {
            var at = pop.Positions.Peek(header.ConsumerGroup, name, queueId);
            rest += Math.Max(0, store.QueueBounds(name, queueId).Max - at);
            if (room <= 0) return;
            var read = store.ReadQueue(name, queueId, at, room, liveOptions.Current.MaxTransferBytes, filter);
            if (read.Status is QueueReadStatus.OffsetTooSmall or QueueReadStatus.OffsetOverflowBadly)
                read = store.ReadQueue(name, queueId, read.NextBeginOffset, room, liveOptions.Current.MaxTransferBytes, filter);
            body.Write(read.Body.Span);
            room -= read.Count;
        }

        if (header.QueueId >= 0) Look(topic.TopicName, header.QueueId);
        else for (var queueId = 0; queueId < topic.ReadQueueNums; queueId++) Look(topic.TopicName, queueId);
        foreach (var retry in pop.RetryTopics.ToRead(header.Topic, header.ConsumerGroup))
        {
            var queues = topics.Find(retry)?.ReadQueueNums ?? 0;
            for (var queueId = 0; queueId < queues; queueId++) Look(retry, queueId, pop.RetryTopics.FilterOf(retry));
        }

        var response = body.Length > 0
            ? request.CreateResponse(ResponseCode.Success, "FOUND", body.ToArray())
            : request.CreateResponse(ResponseCode.PullNotFound, "NO_MESSAGE_IN_QUEUE");
        new PopMessageResponseHeader { RestNum = rest }.AddTo(response.ExtFields);
        return response;
    }

    /// <summary>POLLING_INFO (200055): how many of a group's pops wait for a queue.</summary>
    public RemotingCommand CountHeld(RemotingConnection connection, RemotingCommand request, PollingInfoRequestHeader header)
    {
        if (pop.Check.CheckRead(connection, "peeking message", header.ConsumerGroup, header.Topic, header.QueueId, out _) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);

        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("pollingNum", pop.HeldPops.CountOf(header.Topic, header.ConsumerGroup, header.QueueId));
        return response;
    }
}
