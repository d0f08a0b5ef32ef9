using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>NOTIFICATION (200054): tells whether there is something to pop, as soon as there is.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/NotificationProcessor.java
/// </remarks>
internal sealed class NotificationProcessor(
    PopCheck check,
    PopPositions positions,
    PopRetryTopics retryTopics,
    OrderInfoTable orders,
    PopHoldTable holds,
    MessageStore store,
    TopicConfigTable topics,
    LiveOptions liveOptions,
    TimeProvider time) : IRequestProcessor, IHeldPopOwner
{
    // The same limit as for a pop whose filter rejects nearly all messages.
    private const int MaxReads = 64;

    public int Code => RequestCode.Notification;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    ) => ValueTask.FromResult(Look(connection, request));

    /// <summary>Checks again for a held request.</summary>
    public void AnswerHeld(HeldPop held)
    {
        if (held.Connection.IsOpen && Look(held.Connection, held.Request) is { } response) held.Connection.Respond(held.Request, response);
    }

    private RemotingCommand? Look(RemotingConnection connection, RemotingCommand request)
    {
        HeldPop.NoteBirth(request, time);
        if (!RequestHeader.TryRead<NotificationRequestHeader>(request.ExtFields, out var header, out var problem))
            return request.CreateResponse(ResponseCode.SystemError, problem);
        if (
            check.CheckRead(connection, "peeking message", header.ConsumerGroup, header.Topic, header.QueueId, out var topic) is { } refusal
        )
        {
            return request.CreateResponse(refusal.Code, refusal.Remark);
        }

        if (check.CheckFilter(header.ConsumerGroup, header.Topic, header.Exp, header.ExpType, out var filter) is { } wrong)
            return request.CreateResponse(wrong.Code, wrong.Remark);
        var found = HasMessage(header, topic, filter);
        if (!found && header.PollTime > 0)
        {
            var held = new HeldPop(
                this,
                connection,
                request,
                header.Topic,
                header.ConsumerGroup,
                header.QueueId,
                header.BornTime + header.PollTime,
                filter
            );
            var retries = retryTopics.ToRead(header.Topic, header.ConsumerGroup);
            if (holds.TryHold(held, retries, liveOptions.Current.Pop) == PopHold.Held)
            {
                if (HasMessage(header, topic, filter)) holds.WakeNow(held);
                return null;
            }
        }

        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("hasMsg", found);
        return response;
    }

    /// <summary>Whether a pop would get a message. None is handed out.</summary>
    private bool HasMessage(NotificationRequestHeader header, TopicConfig topic, IQueueFilter? filter)
    {
        if (header.QueueId >= 0 ? HasMessage(header, topic.TopicName, header.QueueId, filter) : HasMessageInAny(header, topic, filter))
            return true;
        foreach (var name in retryTopics.ToRead(header.Topic, header.ConsumerGroup))
        {
            if (topics.Find(name) is { } retry && HasMessageInAny(header, retry, retryTopics.FilterOf(name))) return true;
        }

        return false;
    }

    private bool HasMessageInAny(NotificationRequestHeader header, TopicConfig topic, IQueueFilter? filter)
    {
        for (var queueId = 0; queueId < topic.ReadQueueNums; queueId++)
        {
            if (HasMessage(header, topic.TopicName, queueId, filter)) return true;
        }

        return false;
    }

    private bool HasMessage(NotificationRequestHeader header, string topic, int queueId, IQueueFilter? filter)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        if (header.Order && orders.Blocks(header.AttemptId, header.Topic, header.ConsumerGroup, queueId, now)) return false;
        var at = positions.Peek(header.ConsumerGroup, topic, queueId);
        for (var reads = 0; store.QueueBounds(topic, queueId).Max > at; reads++)
        {
            // A false notification costs one empty pop, while a missing one makes the consumer wait.
            if (filter is null || reads == MaxReads) return true;
            var read = store.ReadQueue(topic, queueId, at, 1, 1, filter);
            if (read.Count > 0) return true;
            if (read.NextBeginOffset <= at) return false;
            at = read.NextBeginOffset;
        }

        return false;
    }
}
