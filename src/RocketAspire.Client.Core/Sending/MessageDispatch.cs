using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Polly;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Routing;
using RocketAspire.Client.Telemetry;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>
/// Delivers a message to a broker: selects a queue, sends, and after a failure tries another broker until the attempts or the time are used
/// up. All kinds of sends use it.
/// </summary>
/// <remarks>
/// The layers, from the outside: interceptors, the user's <see cref="RocketMQProducerOptions.SendPipeline"/>, the window of running sends,
/// <see cref="SendWithRetriesAsync"/>, one attempt, the user's pipeline for one broker. Only <see cref="SendWithRetriesAsync"/> retries,
/// unless a pipeline of the user does.
/// Source:
/// https://github.com/apache/rocketmq/blob/rocketmq-all-5.3.1/client/src/main/java/org/apache/rocketmq/client/impl/producer/DefaultMQProducerImpl.java
/// </remarks>
internal sealed class MessageDispatch(RocketMQClient client, RocketMQProducerOptions options, string group, ILogger logger)
{
    // Longer than the minimum interval between two route queries.
    private static readonly TimeSpan RouteDelay = TimeSpan.FromMilliseconds(250);

    private readonly SendWindow _window = new(options.MaxInFlight, options.MaxInFlightBytes);
    private readonly TimeProvider _time = client.Time;
    private readonly ObserverSet _observers = new(options, logger);
    private readonly SendCombiner _combiner = new(client, options, group);
    private readonly SendFailures _failures = new(client, group);
    private readonly SendResults _results = new(client, options, logger);
    private volatile bool _ending;

    public LatencyFaults Faults { get; } = new(client.Time, options.LatencyFaultTolerance);

    public int InFlight => _window.Count;

    /// <summary>Completes when no send is running. From now on, sends no longer wait for absent brokers.</summary>
    public Task EndAsync()
    {
        _ending = true;
        _failures.End();
        return _window.WhenEmptyAsync();
    }

    /// <exception cref="RocketMQException">The message wasn't stored, or the result is unknown; see the derived types.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled the send; a broker may have stored the message.</exception>
    public ValueTask<SendResult> SendAsync(
        OutgoingMessage message,
        QueueChoice choice,
        SendKind kind,
        CancellationToken cancellationToken
    ) =>
        client.Scope is { } scope
            ? SendInScopeAsync(scope, message, choice, kind, cancellationToken)
            : SendWithOptionalInterceptorsAsync(message, choice, kind, cancellationToken);

    // A method of its own, so that other sends allocate no closure.
    private ValueTask<SendResult> SendInScopeAsync(
        ClientScope scope, OutgoingMessage message, QueueChoice choice, SendKind kind, CancellationToken cancellationToken) =>
        new(scope.SendAsync(message, token => SendWithOptionalInterceptorsAsync(message, choice, kind, token), cancellationToken));

    private ValueTask<SendResult> SendWithOptionalInterceptorsAsync(
        OutgoingMessage message, QueueChoice choice, SendKind kind, CancellationToken cancellationToken) =>
        message.Interception is { } interception
            ? InterceptAsync(interception, message, choice, kind, cancellationToken)
            : SendWithOptionalPipelineAsync(message, choice, kind, cancellationToken);

    private async ValueTask<SendResult> InterceptAsync(
        SendInterception interception,
        OutgoingMessage message,
        QueueChoice choice,
        SendKind kind,
        CancellationToken cancellationToken
    )
    {
        SendResult result;
        try
        {
            result = await SendWithOptionalPipelineAsync(message, choice, kind, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            interception.Failed(e);
            throw;
        }

        interception.Succeeded(result);
        return result;
    }

    private ValueTask<SendResult> SendWithOptionalPipelineAsync(
        OutgoingMessage message,
        QueueChoice choice,
        SendKind kind,
        CancellationToken cancellationToken
    ) =>
        options.SendPipeline is { } pipeline && kind != SendKind.Oneway
            ? SendThroughPipelineAsync(pipeline, message, choice, kind, cancellationToken)
            // Applications may await a result twice or block on it, which only a task allows.
            : new(SendInWindowAsync(message, choice, kind, doubt: null, cancellationToken).AsTask());

    /// <summary>
    /// Passes failures that every attempt would repeat around the pipeline. An unacknowledged send goes around it too, because each retry
    /// would store another copy.
    /// </summary>
    private async ValueTask<SendResult> SendThroughPipelineAsync(
        ResiliencePipeline pipeline,
        OutgoingMessage message,
        QueueChoice choice,
        SendKind kind,
        CancellationToken cancellationToken
    )
    {
        ExceptionDispatchInfo? final = null;
        var doubt = new StrongBox<SendAttempt?>();
        var result = await pipeline
            .ExecuteAsync(
                async token =>
                {
                    try
                    {
                        return await SendInWindowAsync(message, choice, kind, doubt, token).ConfigureAwait(false);
                    }
                    catch (Exception e) when (e is not (RocketMQSendException { Unacknowledged: null }
                        or RocketMQNameServersUnavailableException or OperationCanceledException))
                    {
                        final = ExceptionDispatchInfo.Capture(e);
                        return null;
                    }
                },
                cancellationToken
            )
            .ConfigureAwait(false);
        final?.Throw();
        return result!;
    }

    /// <param name="doubt">
    /// Carries an attempt that may have stored the message to the pipeline's next try, whose failure would otherwise deny that.
    /// </param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendResult> SendInWindowAsync(
        OutgoingMessage message,
        QueueChoice choice,
        SendKind kind,
        StrongBox<SendAttempt?>? doubt,
        CancellationToken cancellationToken
    )
    {
        var observers = _observers.Now;
        var state = SendState.Begin(
            _time,
            options.SendTimeout,
            kind,
            observers.Count == 0
                ? null
                : new SendObservation(group, client.ClientId, kind, message) { Namespace = options.Namespace ?? "" }
        );
        state.Earlier = doubt?.Value;
        foreach (var observer in observers) observer.BeforeSend(state.Observation!);
        try
        {
            await EnterAsync(message, state, cancellationToken).ConfigureAwait(false);
            try
            {
                var result = await SendWithRetriesAsync(message, choice, state, cancellationToken).ConfigureAwait(false);
                if (state.Observation is { } seen) seen.Result = result;
                return result is null ? null! : _results.ForCaller(result, message, state);
            }
            finally
            {
                _window.Leave(message.Body.Length);
            }
        }
        catch (Exception e)
        {
            if (state.Observation is { } seen) seen.Error = e;
            doubt?.Value = state.History.FirstOrDefault(static attempt => attempt.MayBeStored);
            throw;
        }
        finally
        {
            if (state.Observation is { } seen) seen.Took = state.Took;
            foreach (var observer in observers) observer.AfterSend(state.Observation!);
            state.End();
        }
    }

    private async ValueTask EnterAsync(OutgoingMessage message, SendState state, CancellationToken cancellationToken)
    {
        try
        {
            await _window.EnterAsync(message.Body.Length, options.SendTimeout, _time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            throw OutOfTime(message, state, e);
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendResult?> SendWithRetriesAsync(
        OutgoingMessage message,
        QueueChoice choice,
        SendState state,
        CancellationToken cancellationToken
    )
    {
        SendResult? unsafeResult = null;
        var inTime = state.Left > TimeSpan.Zero;
        while (inTime && state.Counted <= options.MaxRetries)
        {
            var queues = await QueuesAsync(message, state, cancellationToken).ConfigureAwait(false);
            if (choice.Pick(queues, state.Tried, Faults) is not { } queue)
            {
                // The route is from the middle of an election. The next query follows when a new leader may be registered.
                var brokers = string.Join(',', queues.Route.BrokerDatas.Select(static broker => broker.BrokerName));
                const string Reason = "no queue of the topic is writable: its broker groups have no master or accept no writes";
                await FailedAsync(message, state, new(brokers, null, null, Reason), null, true, cancellationToken).ConfigureAwait(false);
                inTime =
                    state.Counted > options.MaxRetries || await state.PauseAsync(RouteDelay, cancellationToken).ConfigureAwait(false);
                continue;
            }

            if (state.HasTried(queue.BrokerName) && !await state.PauseAsync(default, cancellationToken).ConfigureAwait(false)) break;
            var result = await AttemptOnceAsync(
                    message,
                    queue,
                    choice,
                    choice.IsFree && state.Counted < options.MaxRetries && HasAlternative(queues, queue, state),
                    state,
                    cancellationToken
                )
                .ConfigureAwait(false);
            if (state.Kind == SendKind.Oneway && state.Sent) return null;
            inTime = state.Left > TimeSpan.Zero;
            if (result is null) continue;
            if (result.IsAcknowledged) return result;
            _results.NoteUnacknowledged(result, state);
            if (!options.RetryWhenNotSafe) return result;
            unsafeResult = result;
            state.Counted++;
        }

        // A broker has stored the message, which the result says more precisely than an exception.
        if (unsafeResult is not null) return unsafeResult;
        throw new RocketMQSendException(message.Topic, state.History, state.Counted <= options.MaxRetries, state.Took, state.LastError);
    }

    /// <summary>Null: the message is probably not stored, and another attempt may succeed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SendResult?> AttemptOnceAsync(
        OutgoingMessage message,
        MessageQueue queue,
        QueueChoice choice,
        bool canMove,
        SendState state,
        CancellationToken cancellationToken
    )
    {
        if (client.Routes.MasterOf(queue.BrokerName) is not { } address)
        {
            await FailedAsync(message, state, new(queue.BrokerName, null, null, "the broker group has no master"), null, true, cancellationToken)
                .ConfigureAwait(false);
            return null;
        }

        if (state.Observation is { } seen) (seen.BrokerAddress, seen.Attempts) = (address, seen.Attempts + 1);
        try
        {
            if (BrokerFeatures.AreNeededBy(message.Original))
            {
                await client.Connection.Features.DemandAsync(address, queue, message.Original!, LimitOf(state), cancellationToken)
                    .ConfigureAwait(false);
            }
            if (state.Kind == SendKind.Oneway)
            {
                var request = message.ToRequest(group, queue, options.NewTopicQueues, client.Connection.Options);
                await client.Connection.TellAsync(address, request, cancellationToken).ConfigureAwait(false);
                state.Sent = true;
                return null;
            }

            var (started, limit) = (_time.GetTimestamp(), LimitOf(state));
            var answer = await RequestThroughBrokerPipelineAsync(
                    address, message, queue, _combiner.Takes(message, choice, state, limit), limit,
                    client.SilentBrokers.ForSend(started, canMove), cancellationToken)
                .ConfigureAwait(false);
            if (answer.ToResult(address, message.Code, message.Id, isHalf: state.Kind == SendKind.Transaction) is { } result)
            {
                state.Observation?.Answered(answer.Fields);
                _failures.Succeeded(queue);
                if (result.IsAcknowledged) Faults.Succeeded(queue.BrokerName, _time.GetElapsedTime(started));
                else AvoidBroker(message, queue);
                return result;
            }

            await RefusedAsync(message, queue, address, answer, state, cancellationToken).ConfigureAwait(false);
        }
        catch (RocketMQNotSupportedException e)
        {
            e.IsStoredBefore = state.MayBeStored;
            state.Trace(e, queue.BrokerName, address);
            throw;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // A pipeline's timeout may try the send again.
            state.Note(new(queue.BrokerName, address, null, "cancelled before the answer") { MayBeStored = true });
            throw;
        }
        catch (Exception e) when (Failures.IsTransport(e) || e is ExecutionRejectedException)
        {
            if (e is RemotingTimeoutException or RemotingSendException) _failures.Failed(queue, e);
            var wasNotSent = e is RemotingConnectException or ExecutionRejectedException;
            await FailedAsync(message, state, new(queue.BrokerName, address, null, e.Message) { MayBeStored = !wasNotSent }, e, wasNotSent,
                cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    private TimeSpan LimitOf(SendState state) => state.Within(client.Connection.Options.RequestTimeout);

    /// <exception cref="RocketMQResponseException">Other brokers would refuse the message too.</exception>
    private async ValueTask RefusedAsync(
        OutgoingMessage message, MessageQueue queue, string address, SendAnswer answer, SendState state,
        CancellationToken cancellationToken)
    {
        var (code, remark) = SendCodes.ShowNoMaster(answer.Code, answer.Remark)
            ? (ResponseCode.ServiceNotAvailable, "the proxy knows no master of the broker group")
            : (answer.Code, answer.Remark);
        var refused = new RocketMQResponseException(address, message.Code, code, remark) { IsStoredBefore = state.MayBeStored };
        if (!SendCodes.Retried.Contains(code))
        {
            state.Trace(refused, queue.BrokerName, address);
            throw refused;
        }

        _failures.Failed(queue, refused);
        var waits = RefusedCodes.AreAboutReplicas(code, remark)
            ? await _failures.CountsReplicasFirstAsync(queue, LimitOf(state), cancellationToken).ConfigureAwait(false)
            : SendCodes.AskToWait(code, remark);
        var refusal = new SendAttempt(queue.BrokerName, address, code, remark ?? "no reason given")
        {
            MayBeStored = !waits && !SendCodes.ProveNotStored(code, remark),
        };
        await FailedAsync(message, state, refusal, refused, waits, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask<SendAnswer> RequestThroughBrokerPipelineAsync(
        string address,
        OutgoingMessage message,
        MessageQueue queue,
        bool isCombined,
        TimeSpan limit,
        CallPatience silenceLimit,
        CancellationToken cancellationToken
    ) =>
        options.BrokerPipeline is { } pipelines
            // Without a closure, which sends without a pipeline would allocate too.
            ? pipelines(queue.BrokerName).ExecuteAsync(
                static (ask, token) =>
                    ask._combiner.AskAsync(ask.address, ask.message, ask.queue, ask.isCombined, ask.limit, ask.silenceLimit, token),
                (_combiner, address, message, queue, isCombined, limit, silenceLimit),
                cancellationToken)
            : _combiner.AskAsync(address, message, queue, isCombined, limit, silenceLimit, cancellationToken);

    /// <summary>Whether the send can leave a silent node. Behind a proxy all brokers have one address, so it can't.</summary>
    private bool HasAlternative(RoutedQueues queues, MessageQueue queue, SendState state)
    {
        foreach (var broker in queues.Brokers)
        {
            if (broker != queue.BrokerName && Faults.IsAvailable(broker) && !state.HasTried(broker)
                && client.Routes.MasterOf(broker) != client.Routes.MasterOf(queue.BrokerName))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Avoids a broker that has lost its slave, and queries the route, because another broker may have regained one.</summary>
    private void AvoidBroker(OutgoingMessage message, MessageQueue queue)
    {
        Faults.Failed(queue.BrokerName);
        _ = RefreshAsync();

        async Task RefreshAsync()
        {
            try
            {
                await client.Routes.RefreshAsync(message.Topic, CancellationToken.None).ConfigureAwait(false);
            }
            catch (Exception e) when (Failures.IsCluster(e) || e is ObjectDisposedException)
            {
                // The known route stays in use.
            }
        }
    }

    /// <summary>Records a failed attempt and queries the route, because the broker may have stopped or lost the master role.</summary>
    /// <param name="message">The message to send.</param>
    /// <param name="state">The state of the send.</param>
    /// <param name="waits">True: no broker stored the message, and one may soon accept it. Such attempts don't count, so that
    /// the send survives an election, a restart or an overload.</param>
    private async ValueTask FailedAsync(
        OutgoingMessage message,
        SendState state,
        SendAttempt attempt,
        Exception? error,
        bool waits,
        CancellationToken cancellationToken
    )
    {
        if (!waits || options.MaxRetries == 0 || _ending) state.Counted++;
        state.Note(attempt, error);
        state.LastError = error;
        if (attempt.Code is not { } code || !SendCodes.OfTopic.Contains(code)) Faults.Failed(attempt.BrokerName);
        Log.SendRetried(logger, message.Topic, attempt.BrokerName, attempt.Reason);
        if (state.Left is var left && left <= TimeSpan.Zero) return;
        try
        {
            await Failures
                .Observed(client.Routes.RefreshAsync(message.Topic, cancellationToken).AsTask())
                .WaitAsync(left, _time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or RocketMQException)
        {
            // The known route stays in use.
        }
    }

    private ValueTask<RoutedQueues> QueuesAsync(OutgoingMessage message, SendState state, CancellationToken cancellationToken)
    {
        var queues = client.Routes.GetOrCreateAsync(message.Topic, options.NewTopicQueues, cancellationToken);
        return queues.IsCompletedSuccessfully ? queues : QueuesInTimeAsync(queues.AsTask(), message, state, cancellationToken);
    }

    private async ValueTask<RoutedQueues> QueuesInTimeAsync(
        Task<RoutedQueues> asking,
        OutgoingMessage message,
        SendState state,
        CancellationToken cancellationToken
    )
    {
        RocketMQNameServersUnavailableException? unavailable = null;
        while (true)
        {
            try
            {
                return await Failures.Observed(asking)
                    .WaitAsync(state.Within(options.SendTimeout), _time, cancellationToken).ConfigureAwait(false);
            }
            catch (TimeoutException e)
            {
                state.Observation?.Events?.Add(new("", null, null, "no name server has told the topic's route in time"), e);
                throw (Exception?)unavailable ?? OutOfTime(message, state, e);
            }
            catch (RocketMQNameServersUnavailableException e)
            {
                state.Trace(e);
                if (options.MaxRetries == 0 || _ending) throw;
                unavailable = e;
                // The send waits for name servers like for absent brokers.
                if (!await state.PauseAsync(default, cancellationToken).ConfigureAwait(false)) throw;
                asking = client.Routes.GetOrCreateAsync(message.Topic, options.NewTopicQueues, cancellationToken).AsTask();
            }
        }
    }

    private static RocketMQSendException OutOfTime(OutgoingMessage message, SendState state, Exception inner) =>
        new(message.Topic, state.History, ranOutOfTime: true, state.Took, inner);
}
