using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Polly;
using RocketAspire.Client.Common;
using RocketAspire.Client.Messages;
using RocketAspire.Client.Telemetry;
using RocketAspire.Remoting;

namespace RocketAspire.Client.Sending;

/// <summary>Makes one attempt of a send at one broker, and remembers what its outcome says about that broker.</summary>
internal sealed class BrokerAttempts(RocketMQClient client, RocketMQProducerOptions options, string group, ILogger logger)
{
    private readonly TimeProvider _time = client.Time;
    private readonly SendCombiner _combiner = new(client, options, group);
    private readonly SendFailures _failures = new(client, group);
    private readonly AcknowledgementGate _gate = new(options);
    private volatile bool _isEnding;

    public LatencyFaults Faults { get; } = new(client.Time, options.LatencyFaultTolerance);

    /// <summary>The producer stops, so sends no longer wait for absent brokers.</summary>
    public bool IsEnding => _isEnding;

    public void End()
    {
        _isEnding = true;
        _failures.End();
    }

    /// <summary>Null: the message is probably not stored, and another attempt may succeed.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<SendResult?> MakeAsync(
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
            var attempt = new SendAttempt(queue.BrokerName, null, null, "the broker group has no master");
            await FailedAsync(message, state, attempt, null, true, cancellationToken).ConfigureAwait(false);
            return null;
        }

        if (state.Observation is { } seen) (seen.BrokerAddress, seen.Attempts) = (address, seen.Attempts + 1);
        var hasLeft = false;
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
                hasLeft = true;
                await client.Connection.TellAsync(address, request, cancellationToken).ConfigureAwait(false);
                state.Sent = true;
                return null;
            }

            var isHeldBack = _gate.IsClosed(queue.BrokerName, message, state.Kind)
                && !await ProbeAsync(message, queue, address, canMove, state, cancellationToken).ConfigureAwait(false);
            if (isHeldBack) return null;
            hasLeft = true;
            var (started, limit) = (_time.GetTimestamp(), LimitOf(state));
            var answer = await RequestThroughBrokerPipelineAsync(
                    address, message, queue, _combiner.Takes(message, choice, state, limit), limit,
                    client.SilentBrokers.ForSend(started, canMove), cancellationToken)
                .ConfigureAwait(false);
            if (answer.ToResult(address, message.Code, message.Id, isHalf: state.Kind == SendKind.Transaction) is { } result)
            {
                state.Observation?.Answered(answer.Fields);
                Stored(message, queue, result, state, started);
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
            state.Note(new(queue.BrokerName, address, null, "cancelled before the answer") { MayBeStored = hasLeft });
            if (hasLeft) _gate.Doubted(queue.BrokerName, message, state.Kind);
            throw;
        }
        catch (Exception e) when (Failures.IsTransport(e) || e is ExecutionRejectedException)
        {
            if (e is RemotingTimeoutException or RemotingSendException) _failures.Failed(queue, e);
            var wasNotSent = !hasLeft || e is RemotingConnectException or ExecutionRejectedException;
            await FailedAsync(message, state, new(queue.BrokerName, address, null, e.Message) { MayBeStored = !wasNotSent }, e, wasNotSent,
                cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Records an attempt that has stored the message without the acknowledgement that the send needs.</summary>
    public ValueTask UnacknowledgedAsync(OutgoingMessage message, SendResult result, SendState state, CancellationToken cancellationToken)
    {
        message.Abandon(result);
        var (broker, code) = (result.Queue.BrokerName, SendAnswer.CodeOf(result.Status));
        var attempt = new SendAttempt(broker, client.Routes.MasterOf(broker), code, $"stored, but {result.Status}");
        return FailedAsync(message, state, attempt with { MayBeStored = true }, null, waits: false, cancellationToken);
    }

    private void Stored(OutgoingMessage message, MessageQueue queue, SendResult result, SendState state, long started)
    {
        _failures.Succeeded(queue);
        if (!result.IsAcknowledged) return;
        _gate.Acknowledged(queue.BrokerName, message, state.Kind);
        Faults.Succeeded(queue.BrokerName, _time.GetElapsedTime(started));
    }

    /// <summary>False: the broker still doesn't acknowledge, and the attempt has failed without the message.</summary>
    private async ValueTask<bool> ProbeAsync(
        OutgoingMessage message, MessageQueue queue, string address, bool canMove, SendState state, CancellationToken cancellationToken)
    {
        var silenceLimit = client.SilentBrokers.ForSend(_time.GetTimestamp(), canMove);
        var probe = AcknowledgementGate.Probe(message);
        var answer = await RequestThroughBrokerPipelineAsync(address, probe, queue, false, LimitOf(state), silenceLimit, cancellationToken)
            .ConfigureAwait(false);
        // A refusal would meet the message too, which then gets its own answer.
        var letsMessagePass = answer.Code == ResponseCode.Success || SendCodes.ProveNotStored(answer.Code, answer.Remark);
        if (letsMessagePass) return true;
        var reason = answer.Status is { } status ? $"not sent, because the broker still answers {status}" : $"not sent: {answer.Remark}";
        await FailedAsync(message, state, new(queue.BrokerName, address, answer.Code, reason), null, true, cancellationToken)
            .ConfigureAwait(false);
        return false;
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

    /// <summary>Avoids a broker that has lost its slave, and queries the route, because another broker may have regained one.</summary>
    public void AvoidBroker(OutgoingMessage message, MessageQueue queue)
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
    /// <param name="waits">True: no broker stored the message, and one may soon accept it. Such attempts don't count, so that
    /// the send survives an election, a restart or an overload.</param>
    public async ValueTask FailedAsync(
        OutgoingMessage message,
        SendState state,
        SendAttempt attempt,
        Exception? error,
        bool waits,
        CancellationToken cancellationToken
    )
    {
        if (!waits || options.MaxRetries == 0 || IsEnding) state.Counted++;
        state.Note(attempt, error);
        state.LastError = error;
        if (attempt.MayBeStored) _gate.Doubted(attempt.BrokerName, message, state.Kind);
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
}
