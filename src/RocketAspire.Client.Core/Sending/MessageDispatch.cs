using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Polly;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Routing;
using RocketAspire.Client.Telemetry;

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
    private readonly BrokerAttempts _attempts = new(client, options, group, logger);

    public LatencyFaults Faults => _attempts.Faults;

    public int InFlight => _window.Count;

    /// <summary>Completes when no send is running. From now on, sends no longer wait for absent brokers.</summary>
    public Task EndAsync()
    {
        _attempts.End();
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
    /// Passes failures that every attempt would repeat around the pipeline. An unacknowledged send goes around it too, because a slave is
    /// seldom back within a pipeline's time.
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
                    catch (Exception e) when (e is not (RocketMQSendException { IsUnacknowledged: false }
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
                : new SendObservation(group, options.Namespace ?? "", client.ClientId, kind, message)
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
                return result is null ? null! : ForCaller(result, message, state);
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
        var isFinal = false;
        var inTime = state.Left > TimeSpan.Zero;
        while (inTime && state.Counted <= options.MaxRetries)
        {
            var queues = await QueuesAsync(message, state, cancellationToken).ConfigureAwait(false);
            if (choice.Pick(queues, state.Tried, Faults) is not { } queue)
            {
                // The route is from the middle of an election. The next query follows when a new leader may be registered.
                var brokers = string.Join(',', queues.Route.BrokerDatas.Select(static broker => broker.BrokerName));
                const string Reason = "no queue of the topic is writable: its broker groups have no master or accept no writes";
                await _attempts.FailedAsync(message, state, new(brokers, null, null, Reason), null, true, cancellationToken)
                    .ConfigureAwait(false);
                inTime =
                    state.Counted > options.MaxRetries || await state.PauseAsync(RouteDelay, cancellationToken).ConfigureAwait(false);
                continue;
            }

            if (SendAttempt.AnyUnacknowledged(state.Tried, queue.BrokerName))
            {
                // No other broker group is left, and this one would only store another copy.
                isFinal = true;
                break;
            }

            if (state.HasTried(queue.BrokerName) && !await state.PauseAsync(default, cancellationToken).ConfigureAwait(false)) break;
            var result = await _attempts.MakeAsync(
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
            if (!DemandsAcknowledgement(state))
            {
                _attempts.AvoidBroker(message, queue);
                return result;
            }

            await _attempts.UnacknowledgedAsync(message, result, state, cancellationToken).ConfigureAwait(false);
            unsafeResult = result;
        }

        // Observers learn where the message is stored.
        if (unsafeResult is not null) return unsafeResult;
        var ranOutOfTime = !isFinal && state.Counted <= options.MaxRetries;
        throw new RocketMQSendException(message.Topic, state.History, ranOutOfTime, state.Took, state.LastError);
    }

    /// <summary>Removes the namespace.</summary>
    /// <exception cref="RocketMQSendException">The send needs an acknowledgement, and the result has none.</exception>
    private SendResult ForCaller(SendResult stored, OutgoingMessage message, SendState state)
    {
        if (!stored.IsAcknowledged && DemandsAcknowledgement(state))
            throw new RocketMQSendException(message.Topic, state.History, ranOutOfTime: false, state.Took);
        return stored.Without(options.Namespace);
    }

    private bool DemandsAcknowledgement(SendState state) => AcknowledgementGate.DemandsAcknowledgement(state.Kind, options);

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
                if (options.MaxRetries == 0 || _attempts.IsEnding) throw;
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
