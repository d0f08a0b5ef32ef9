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
    private readonly OrderedRetries _retries = new(session.Client, options, session.Settings.Group, session.Order);

    public bool MayDeliver(PoppedQueue queue) => true;

    public async ValueTask ApplyAsync(
        PoppedQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error, TimeSpan took,
        DeliveryPool<PoppedQueue> pool)
    {
        session.Counters.Consumed(messages[0].Topic, messages.Count, result.Action == ConsumeAction.Success, took);
        var isLast = queue.IsOrdered && !result.IsSuccessForAll && await IsLastAsync(queue, messages[0], result).ConfigureAwait(false);
        var settled = await Task.WhenAll(messages.Select(message => SettleAsync(queue, message.Lease!, result.For(message), error, isLast)))
            .ConfigureAwait(false);
        if (!settled.Contains(false))
        {
            queue.ForgetFailures();
            return;
        }

        var pause = OrderedRetries.PauseAfter(messages[0].ReconsumeTimes, result, options);
        foreach (var message in messages.Where(static message => !message.Finished))
        {
            message.ReconsumeTimes++;
            message.Lease!.PutOff(result.PauseOr(TimeSpan.Zero));
        }

        queue.SetSuspended(true);
        queue.Return(messages);
        // A pause or the stop may have begun during the call.
        inbox.Review();
        DelayedAction.Run(session.Client.Time, pause, () =>
        {
            queue.SetSuspended(false);
            pool.Offer(queue);
        });
    }

    private ValueTask<bool> IsLastAsync(PoppedQueue queue, RocketMQReceivedMessage first, ConsumeResult result)
    {
        var (earlier, since) = queue.CountFailure(first.QueueOffset, session.Client.Time.GetTimestamp());
        return _retries.AreUsedUpAsync(queue.Queue, earlier + first.Record.ReconsumeTimes, since, result);
    }

    /// <summary>False, in order only: the handler must get the message again.</summary>
    private async Task<bool> SettleAsync(PoppedQueue queue, PopLease lease, ConsumeResult result, Exception? error, bool isLast)
    {
        try
        {
            // After its invisible time the message comes again by itself, which the acknowledgement reports.
            var isDone = result.Action == ConsumeAction.Success || lease.IsExpired;
            if (isDone || await SendBackAsync(lease, result, error, isLast).ConfigureAwait(false))
                await (lease.IsInOrder ? lease.AcknowledgeAsync() : acknowledgements.SendAsync(lease)).ConfigureAwait(false);
            else if (lease.IsInOrder)
                return false;
            else
                await lease.RetryAsync(SendBack.FallbackDelay(result)).ConfigureAwait(false);
        }
        catch (Exception e) when (PopLease.IsFailure(e))
        {
            Log.NotAcknowledged(logger, lease.Message, (e as RocketMQException)?.Explanation ?? e.Message);
            if (lease.IsInOrder) queue.Abandon(lease);
        }

        inbox.Release(lease);
        return true;
    }

    private ValueTask<bool> SendBackAsync(PopLease lease, ConsumeResult result, Exception? error, bool isLast) =>
        isLast ? sendBack.TryAsync(lease.Message, 0, deadLetter: true, result.ReasonOr(error))
        : !lease.IsInOrder || result.Action == ConsumeAction.DeadLetter ? sendBack.TryAsync(lease.Message, result, error)
        : default;
}
