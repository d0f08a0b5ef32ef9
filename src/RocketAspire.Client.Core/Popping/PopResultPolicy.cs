using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;
using RocketAspire.Client.Consuming;

namespace RocketAspire.Client.Popping;

/// <summary>
/// Applies a handler's result to popped messages. Failed ones take the same way as with queues, so that the broker's delays and the group's
/// retries apply: back to the broker or, in order, to the handler again after a pause. Then the consumer acknowledges the original.
/// </summary>
internal sealed class PopResultPolicy(
    PopSession session, RocketMQConsumerOptions options, PopInbox inbox, PopAcknowledgements acknowledgements, SendBack sendBack,
    ILogger logger) : IResultPolicy<PoppedQueue>
{
    public bool MayDeliver(PoppedQueue queue) => true;

    public async ValueTask ApplyAsync(
        PoppedQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error, TimeSpan took,
        DeliveryPool<PoppedQueue> pool)
    {
        session.Counters.Consumed(messages[0].Topic, messages.Count, result.Action == ConsumeAction.Success, took);
        var isLast = options.Orderly && queue.CountFailure(messages[0].QueueOffset) + messages[0].Record.ReconsumeTimes
            >= options.MaxReconsumeTimes;
        var settled = await Task.WhenAll(messages.Select(message => SettleAsync(queue, message.Lease!, result.For(message), error, isLast)))
            .ConfigureAwait(false);
        if (!settled.Contains(false))
        {
            queue.ForgetFailures();
            return;
        }

        foreach (var message in messages.Where(static message => !message.Finished))
        {
            message.ReconsumeTimes++;
            message.Lease!.PutOff(result.PauseOr(TimeSpan.Zero));
        }

        queue.SetSuspended(true);
        queue.Return(messages);
        // A pause or the stop may have begun during the call.
        inbox.Review();
        DelayedAction.Run(session.Client.Time, result.SuspendFor ?? result.PauseOr(options.SuspendTime), () =>
        {
            queue.SetSuspended(false);
            pool.Offer(queue);
        });
    }

    /// <summary>False, in order only: the handler must get the message again.</summary>
    private async Task<bool> SettleAsync(PoppedQueue queue, PopLease lease, ConsumeResult result, Exception? error, bool isLast)
    {
        try
        {
            // After its invisible time the message comes again by itself, which the acknowledgement reports.
            var isDone = result.Action == ConsumeAction.Success || lease.IsExpired;
            if (isDone || await SendBackAsync(lease, result, error, isLast).ConfigureAwait(false))
                await (options.Orderly ? lease.AcknowledgeAsync() : acknowledgements.SendAsync(lease)).ConfigureAwait(false);
            else if (options.Orderly)
                return false;
            else
                await lease.RetryAsync(SendBack.FallbackDelay(result)).ConfigureAwait(false);
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            PopLog.NotAcknowledged(logger, lease.Message, (e as RocketMQException)?.Explanation ?? e.Message);
            if (options.Orderly) queue.Abandon(lease);
        }

        inbox.Release(lease);
        return true;
    }

    private ValueTask<bool> SendBackAsync(PopLease lease, ConsumeResult result, Exception? error, bool isLast) =>
        isLast ? sendBack.TryAsync(lease.Message, 0, deadLetter: true, result.ReasonOr(error))
        : !options.Orderly || result.Action == ConsumeAction.DeadLetter ? sendBack.TryAsync(lease.Message, result, error)
        : default;
}
