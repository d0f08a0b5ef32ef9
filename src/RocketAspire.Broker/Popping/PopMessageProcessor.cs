using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Stats;
using RocketAspire.Broker.Tables;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Popping;

/// <summary>
/// POP_MESSAGE (200050): messages that no other consumer gets until their time is over; a pop that finds none may wait until one comes.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/broker/src/main/java/org/apache/rocketmq/broker/processor/PopMessageProcessor.java
/// </remarks>
internal sealed class PopMessageProcessor(
    PopCheck check, PopReader reader, PopCommit commit, PopHoldTable holds, LiveOptions liveOptions, Measurements measurements,
    TimeProvider time) : IRequestProcessor, IHeldPopOwner
{
    private const int MaxMessages = 32;
    private const long MostLateMs = 500;

    public int Code => RequestCode.PopMessage;

    /// <summary>Retries a held pop, which may be held again until it expires.</summary>
    public void AnswerHeld(HeldPop held) => _ = AnswerHeldAsync(held);

    private async Task AnswerHeldAsync(HeldPop held)
    {
        if (!held.Connection.IsOpen) return;
        RemotingCommand? response;
        try
        {
            response = await ProcessAsync(held.Connection, held.Request, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            response = held.Request.CreateResponse(ResponseCode.SystemError, e.Message);
        }

        if (response is not null) HeldAnswers.Send(held.Connection, held.Request, response);
    }

    public async ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        HeldPop.NoteBirth(request, time);
        if (!RequestHeader.TryRead<PopMessageRequestHeader>(request.ExtFields, out var header, out var problem))
            return request.CreateResponse(ResponseCode.SystemError, problem);
        TopicConfig topic;
        IQueueFilter? filter;
        PopBatch batch;
        using (check.BeginUse())
        {
            if (Check(connection, header, out topic, out filter) is { } refusal)
                return request.CreateResponse(refusal.Code, refusal.Remark);
            batch = reader.Pop(header, topic, filter);
        }

        if (await commit.WaitAsync(batch.Written, cancellationToken).ConfigureAwait(false) is { } late)
            return request.CreateResponse(late.Code, late.Remark);
        var (counters, _, events) = measurements;
        counters.Got(header.ConsumerGroup, header.Topic, batch.Count, batch.Bytes);
        var retried = batch.Retried;
        events.Read(header.Topic, header.ConsumerGroup, isRetry: false, batch.Count - retried.Messages, batch.Bytes - retried.Bytes);
        events.Read(header.Topic, header.ConsumerGroup, isRetry: true, retried.Messages, retried.Bytes);
        if (batch.Count > 0)
        {
            // More messages are left, so another held pop is woken.
            if (batch.Rest > 0) holds.Notify(header.Topic, header.ConsumerGroup, header.QueueId);
            return Answer(request, header, batch, ResponseCode.Success, "FOUND");
        }

        if (header.PollTime <= 0) return Answer(request, header, batch, ResponseCode.PollingTimeout, "NO_MESSAGE_IN_QUEUE");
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
        var options = liveOptions.Current.Pop;
        switch (holds.TryHold(held, header.Order ? [] : reader.RetryTopics(header.Topic, header.ConsumerGroup), options))
        {
            case PopHold.Held:
                // A message may have arrived between the read and the hold, without waking this request.
                if (reader.HasMore(header, topic, batch)) holds.WakeNow(held);
                return null;
            case PopHold.Full:
                return Answer(request, header, batch, ResponseCode.PollingFull, "NO_MESSAGE_IN_QUEUE");
            default:
                return Answer(request, header, batch, ResponseCode.PollingTimeout, "NO_MESSAGE_IN_QUEUE");
        }
    }

    private Refusal? Check(RemotingConnection connection, PopMessageRequestHeader header, out TopicConfig topic, out IQueueFilter? filter)
    {
        topic = null!;
        filter = null;
        var options = liveOptions.Current;
        if (time.GetUtcNow().ToUnixTimeMilliseconds() - header.BornTime - header.PollTime > MostLateMs)
            return new(ResponseCode.PollingTimeout, $"the broker[{options.BrokerIP1}] pop message is timeout too much");

        if (header.MaxMsgNums > MaxMessages)
            return new(options.Rules.InvalidReadCode, $"the broker[{options.BrokerIP1}] pop message's num is greater than {MaxMessages}");
        if (options.Rules.PopNeedsTimers && !options.TimerWheelEnable)
            return new(ResponseCode.SystemError, "the release that behaveLike names offers pop only with timerWheelEnable=true");
        if (check.CheckRead(connection, "pop message", header.ConsumerGroup, header.Topic, header.QueueId, out topic) is { } refusal)
            return refusal;
        return check.CheckFilter(header.ConsumerGroup, header.Topic, header.Exp, header.ExpType, out filter);
    }

    private static RemotingCommand Answer(RemotingCommand request, PopMessageRequestHeader header, PopBatch batch, int code, string remark)
    {
        var response = request.CreateResponse(code, remark, batch.ToBody());
        batch.ToHeader(header).AddTo(response.ExtFields);
        return response;
    }
}
