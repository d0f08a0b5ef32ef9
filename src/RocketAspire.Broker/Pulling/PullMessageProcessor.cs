using RocketAspire.Broker.Requests;
using RocketAspire.Broker.Settings;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.Store;

namespace RocketAspire.Broker.Pulling;

/// <summary>
/// PULL_MESSAGE (11) and LITE_PULL_MESSAGE (361): messages of one queue from an offset on; a pull that finds none may be held until one
/// comes.
/// </summary>
/// <remarks>
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-4.9.8/broker/src/main/java/org/apache/rocketmq/broker/processor/PullMessageProcessor.java
/// </remarks>
internal sealed class PullMessageProcessor(
    int code, PullCheck check, SubscriptionInquiry inquiry, PullReader reader, PullHoldTable holds, MessageStore store,
    LiveOptions liveOptions) : IRequestProcessor, IHeldPullOwner
{
    public int Code => code;

    public ValueTask<RemotingCommand?> ProcessAsync(
        RemotingConnection connection,
        RemotingCommand request,
        CancellationToken cancellationToken
    )
    {
        if (!RequestHeader.TryRead<PullMessageRequestHeader>(request.ExtFields, out var header, out var problem))
            return ValueTask.FromResult<RemotingCommand?>(request.CreateResponse(ResponseCode.SystemError, problem));

        // A pull that may wait at the end of its queue gets a message when it arrives there.
        if (!header.Has(PullSysFlag.Suspend) || header.QueueOffset > store.QueueBounds(header.Topic, header.QueueId).Max) store.CatchUp();
        var response = Pull(connection, request, header, null);
        return response is { Code: ResponseCode.SubscriptionNotExist or ResponseCode.SubscriptionNotLatest }
            && liveOptions.Current.Rules.AsksForSubscriptions
            ? AskAndPullAsync(connection, request, header, response)
            : ValueTask.FromResult(response);
    }

    /// <summary>
    /// Answers a held pull with what it finds now. If its expression rejects all new messages, the pull is held again after them.
    /// </summary>
    public void AnswerHeld(HeldPull held)
    {
        if (!held.Connection.IsOpen) return;
        RemotingCommand? response;
        try
        {
            response = Pull(held.Connection, held.Request, held.Header, held);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            response = held.Request.CreateResponse(ResponseCode.SystemError, e.Message);
        }

        if (response is not null) HeldAnswers.Send(held.Connection, held.Request, response);
    }

    private async ValueTask<RemotingCommand?> AskAndPullAsync(
        RemotingConnection connection,
        RemotingCommand request,
        PullMessageRequestHeader header,
        RemotingCommand refusal
    ) => await inquiry.AskAsync(connection, header).ConfigureAwait(false) ? Pull(connection, request, header, null) : refusal;

    /// <param name="header">The request's header, with the offset advanced past what a held pull has already read.</param>
    /// <param name="held">Null the first time.</param>
    private RemotingCommand? Pull(RemotingConnection connection, RemotingCommand request, PullMessageRequestHeader header, HeldPull? held)
    {
        if (check.Check(connection, header, out var group, out var filter) is { } refusal)
            return request.CreateResponse(refusal.Code, refusal.Remark);
        var result = reader.Pull(header, group, filter);
        if (held is null) reader.CommitOffset(header);
        if (result.Code == ResponseCode.PullNotFound && held is null && header.Has(PullSysFlag.Suspend))
            return Hold(new HeldPull(this, connection, request, header, filter, ExpiryOf(header)));

        if (result.NothingMatched && filter is { ReadsRecords: true } && held is not null && !holds.IsExpired(held))
            return Hold(held with { Filter = filter, Header = header with { QueueOffset = result.Header.NextBeginOffset } });

        var response = request.CreateResponse(result.Code, result.Remark, result.Body);
        result.Header.AddTo(response.ExtFields);
        return response;
    }

    private RemotingCommand? Hold(HeldPull held)
    {
        var capacity = liveOptions.Current.PullQueueCapacity;
        if (!holds.TryHold(held, capacity))
            return held.Request.CreateResponse(ResponseCode.SystemBusy, $"broker busy: {capacity} pulls wait already");

        // A message may have arrived between the read and the hold, without waking this request.
        if (store.QueueBounds(held.Header.Topic, held.Header.QueueId).Max > held.Header.QueueOffset) holds.WakeNow(held);
        return null;
    }

    private long ExpiryOf(PullMessageRequestHeader header)
    {
        var options = liveOptions.Current;
        return holds.ExpiryAfter(
            options.LongPollingEnable ? TimeSpan.FromMilliseconds(Math.Max(0, header.SuspendTimeoutMillis)) : options.ShortPollingTime
        );
    }
}
