using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Orderly consumers: a failed message is retried after a pause, before any later message of its queue. When its retries are used up, it
/// moves to the dead letter topic.
/// </summary>
internal sealed class OrderlyResultPolicy(
    RocketMQConsumerOptions options,
    IOffsetStore offsets,
    QueueLocks? locks,
    SendBack sendBack,
    ConsumerCounters counters,
    TimeProvider time,
    ILogger logger
) : IResultPolicy<ConsumerQueue>
{
    public bool MayDeliver(ConsumerQueue queue) => locks is null || locks.MayRead(queue);

    public async ValueTask ApplyAsync(ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error,
        TimeSpan took, DeliveryPool<ConsumerQueue> pool)
    {
        counters.Consumed(messages[0].Topic, messages.Count, result.Action == ConsumeAction.Success, took);
        // The lock is held until the handler ends, so its success counts even when the queue is being released.
        var done = messages;
        List<RocketMQReceivedMessage> again = [];
        if (!result.IsSuccessForAll) (done, again) = await MoveDeadLettersAsync(queue, messages, result, error).ConfigureAwait(false);
        queue.Finish(done, offsets, evenIfDropped: MayDeliver(queue));
        if (again.Count == 0) return;
        foreach (var message in again) message.ReconsumeTimes++;
        queue.IsSuspended = true;
        queue.Return(again);
        DelayedAction.Run(time, result.SuspendFor ?? result.PauseOr(options.SuspendTime), () =>
        {
            queue.IsSuspended = false;
            pool.Offer(queue);
        });
    }

    private async ValueTask<(List<RocketMQReceivedMessage> Done, List<RocketMQReceivedMessage> Again)> MoveDeadLettersAsync(
        ConsumerQueue queue,
        List<RocketMQReceivedMessage> messages,
        ConsumeResult result,
        Exception? error
    )
    {
        var done = new List<RocketMQReceivedMessage>();
        foreach (var message in messages)
        {
            var isDone = await FinishAsync(queue, message, result.For(message), error).ConfigureAwait(false);
            if (isDone) done.Add(message);
        }

        return (done, done.Count == 0 ? messages : [.. messages.Except(done)]);
    }

    /// <returns>False: the handler gets the message again.</returns>
    private async ValueTask<bool> FinishAsync(ConsumerQueue queue, RocketMQReceivedMessage message, ConsumeResult result, Exception? error)
    {
        if (result.Action == ConsumeAction.Success) return true;
        var isDeadLetter = result.Action == ConsumeAction.DeadLetter;
        if (options.MessageModel == MessageModel.Broadcasting)
        {
            if (isDeadLetter) Log.BroadcastLost(logger, message.MessageId, queue.Queue);
            return isDeadLetter;
        }

        var isGivenUp = isDeadLetter || message.ReconsumeTimes >= (options.MaxReconsumeTimes ?? int.MaxValue);
        return isGivenUp && await sendBack.TryAsync(message, 0, deadLetter: true, result.ReasonOr(error)).ConfigureAwait(false);
    }
}
