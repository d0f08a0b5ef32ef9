using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Broker.Popping;

/// <summary>NOTIFICATION (200054): tells whether there is something to pop, as soon as there is.</summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/NotificationProcessor.java
/// </remarks>
internal sealed class NotificationProcessor(
    PopCheck check, PopProbe probe, PopRetryTopics retryTopics, PopHoldTable holds, LiveOptions liveOptions, TimeProvider time)
    : IRequestProcessor, IHeldPopOwner
{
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
        var found = probe.HasMessage(header, topic, filter);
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
                if (probe.HasMessage(header, topic, filter)) holds.WakeNow(held);
                return null;
            }
        }

        var response = request.CreateResponse(ResponseCode.Success);
        response.ExtFields.Add("hasMsg", found);
        return response;
    }
}
