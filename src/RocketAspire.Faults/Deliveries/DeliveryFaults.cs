using RocketAspire.Broker;
using RocketAspire.Broker.Requests;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Faults.Deliveries;

/// <summary>
/// Repeats and reorders what brokers deliver, by a plan and only as RocketMQ itself can. No fault loses a message. The brokers of a cluster
/// may share one instance.
/// </summary>
/// <remarks>A fault that lost a message would fail a correct service.</remarks>
internal sealed class DeliveryFaults(IDeliveryPlan plan)
{
    private readonly PullFaults _pulls = new(plan);
    private readonly PopFaults _pops = new(plan);
    private volatile bool _wasActive;
    private int _filtering;

    public bool IsBusy => Volatile.Read(ref _filtering) + _pulls.Rewinds.Count + _pulls.Takeovers.Count + _pops.Count > 0;

    /// <summary>A broker that never had a fault pays for one field.</summary>
    private bool IsNeeded => plan.IsActive ? _wasActive = true : _wasActive && (_pops.HasCopies || IsBusy);

    /// <summary>Returns the <c>WrapProcessor</c> for one start of a broker.</summary>
    /// <param name="node">Returns that broker; null while it starts or stops.</param>
    /// <param name="respond">Sends the answer to a request that was held; null: at once.</param>
    public Func<IRequestProcessor, IRequestProcessor> For(
        Func<EmbeddedBroker?> node, Action<RemotingConnection, RemotingCommand, RemotingCommand>? respond = null)
    {
        respond ??= static (connection, request, response) => connection.Respond(request, response);
        IRequestProcessor? sendBack = null;
        return processor =>
        {
            if (processor.Code == RequestCode.ConsumerSendMsgBack) sendBack = processor;
            return processor.Code is RequestCode.PullMessage or RequestCode.LitePullMessage or RequestCode.GetConsumerListByGroup
                or RequestCode.PopMessage or RequestCode.PopLiteMessage or RequestCode.AckMessage or RequestCode.BatchAckMessage
                ? Wrap(processor, () => node() is { } running ? new DeliveringBroker(running, sendBack!) : null, respond)
                : processor;
        };
    }

    private Processor Wrap(
        IRequestProcessor inner, Func<DeliveringBroker?> broker, Action<RemotingConnection, RemotingCommand, RemotingCommand> respond) =>
        new(inner.Code, (connection, request, token) =>
        {
            // Also without faults: they may begin while this request is held.
            if (connection.GetTag<IHeldAnswerSender>() is null)
                connection.SetTag<IHeldAnswerSender>(new Held(this, connection, broker, respond));
            return IsNeeded && broker() is { } running
                ? ProcessAsync(running, inner, connection, request, token)
                : inner.ProcessAsync(connection, request, token);
        });

    private async ValueTask<RemotingCommand?> ProcessAsync(
        DeliveringBroker broker, IRequestProcessor inner, RemotingConnection connection, RemotingCommand request, CancellationToken token)
    {
        if (IsProbe(request)) return await inner.ProcessAsync(connection, request, token).ConfigureAwait(false);
        switch (request.Code)
        {
            case RequestCode.GetConsumerListByGroup:
                return request.ExtFields["consumerGroup"] is { } group && broker.Member(group, connection) is { ClientId: var id }
                    && _pulls.Takeovers.TellsThatAlone(group, id)
                    ? request.CreateResponse(ResponseCode.Success, body: new ConsumerIdList([id]).Encode())
                    : await inner.ProcessAsync(connection, request, token).ConfigureAwait(false);
            case RequestCode.AckMessage or RequestCode.BatchAckMessage:
                return _pops.Loses(broker.Name, request)
                    ? request.CreateResponse(ResponseCode.Success)
                    : await inner.ProcessAsync(connection, request, token).ConfigureAwait(false);
            case RequestCode.PopMessage when _pops.TakeCopy(broker.Name, request) is { } copy:
                return copy;
            case RequestCode.PullMessage or RequestCode.LitePullMessage
                when RequestHeader.TryRead<PullMessageRequestHeader>(request.ExtFields, out var pull, out _)
                    && broker.Member(pull.ConsumerGroup, connection) is not null:
                await _pulls.Rewinds.ApplyAsync(connection, broker.Name, request, pull).ConfigureAwait(false);
                break;
        }

        return await inner.ProcessAsync(connection, request, token).ConfigureAwait(false) is { } response
            ? await FilterAsync(broker, connection, request, response).ConfigureAwait(false)
            : null;
    }

    /// <summary>A consumer also reads single messages to check its position. They reach no handler, so they meet no fault.</summary>
    private static bool IsProbe(RemotingCommand request) =>
        request.Code == RequestCode.PullMessage
        && RequestHeader.TryRead<PullMessageRequestHeader>(request.ExtFields, out var pull, out _)
        && pull is { MaxMsgNums: 1, SubVersion: 0, SuspendTimeoutMillis: 0 };

    private async Task<RemotingCommand> FilterAsync(
        DeliveringBroker broker, RemotingConnection connection, RemotingCommand request, RemotingCommand response)
    {
        if (response.Code != ResponseCode.Success || response.Body.IsEmpty) return response;
        Interlocked.Increment(ref _filtering);
        try
        {
            return request.Code is RequestCode.PopMessage or RequestCode.PopLiteMessage
                ? _pops.Filter(broker.Name, request, response)
                : await _pulls.FilterAsync(broker, connection, request, response).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or FormatException)
        {
            // The broker is stopping. The consumer asks again.
            return request.CreateResponse(ResponseCode.SystemError, e.Message);
        }
        finally
        {
            Interlocked.Decrement(ref _filtering);
        }
    }

    private sealed class Held(
        DeliveryFaults faults, RemotingConnection connection, Func<DeliveringBroker?> broker,
        Action<RemotingConnection, RemotingCommand, RemotingCommand> respond) : IHeldAnswerSender
    {
        public void Send(RemotingCommand request, RemotingCommand response)
        {
            if (faults.IsNeeded && broker() is { } running) _ = SendAsync(running, request, response);
            else respond(connection, request, response);
        }

        private async Task SendAsync(DeliveringBroker running, RemotingCommand request, RemotingCommand response) =>
            respond(connection, request, await faults.FilterAsync(running, connection, request, response).ConfigureAwait(false));
    }
}
