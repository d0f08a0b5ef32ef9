using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Orderly consumers: a failed message is retried after a pause, before any later message of its queue. When its retries are used up, it
/// moves to the dead letter topic.
/// </summary>
internal sealed class OrderlyResultPolicy(
    RocketMQConsumerOptions options,
    ConsumerSession session,
    SendBack sendBack,
    ILogger logger
) : IResultPolicy<ConsumerQueue>
{
    private readonly TimeProvider _time = session.Client.Time;
    private readonly OrderedRetries _retries = new(session.Client, options, session.Settings.Group, session.Order);
    private readonly ConditionalWeakTable<RocketMQReceivedMessage, StrongBox<long>> _failingSince = [];

    public bool MayDeliver(ConsumerQueue queue) => session.Locks?.MayRead(queue) != false;

    public async ValueTask ApplyAsync(ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error,
        TimeSpan took, DeliveryPool<ConsumerQueue> pool)
    {
        session.Counters.Consumed(messages[0].Topic, messages.Count, result.Action == ConsumeAction.Success, took);
        // The lock is held until the handler ends, so its success counts even when the queue is being released.
        var done = messages;
        List<RocketMQReceivedMessage> again = [];
        if (!result.IsSuccessForAll) (done, again) = await MoveDeadLettersAsync(queue, messages, result, error).ConfigureAwait(false);
        queue.Finish(done, session.Offsets, evenIfDropped: MayDeliver(queue));
        if (again.Count == 0) return;
        var pause = OrderedRetries.PauseAfter(again[0].ReconsumeTimes, result, options);
        foreach (var message in again) message.ReconsumeTimes++;
        queue.IsSuspended = true;
        queue.Return(again);
        DelayedAction.Run(_time, pause, () =>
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
            var isDropped = isDeadLetter || message.ReconsumeTimes >= await _retries.LimitAsync(queue.Queue).ConfigureAwait(false);
            if (isDropped) Log.BroadcastLost(logger, message.MessageId, queue.Queue);
            return isDropped;
        }

        var since = _failingSince.GetValue(message, _ => new(_time.GetTimestamp())).Value;
        var isGivenUp = isDeadLetter
            || await _retries.AreUsedUpAsync(queue.Queue, message.ReconsumeTimes, since, result).ConfigureAwait(false);
        return isGivenUp && await sendBack.TryAsync(message, 0, deadLetter: true, result.ReasonOr(error)).ConfigureAwait(false);
    }
}
