using Microsoft.Extensions.Logging;
using RocketAspire.Client.Common;

namespace RocketAspire.Client.Consuming;

/// <summary>
/// Concurrent broadcasting consumers: brokers keep no retries for them, so the member holds a failed message and retries it itself. The
/// queue continues meanwhile, but its progress stays before the message.
/// </summary>
internal sealed class BroadcastResultPolicy(
    RocketMQConsumerOptions options, IOffsetStore offsets, ConsumerCounters counters, TimeProvider time, ILogger logger)
    : IResultPolicy<ConsumerQueue>
{
    public static int LimitOf(RocketMQConsumerOptions options) => options.MaxReconsumeTimes ?? RetryLimit.Default;

    public bool MayDeliver(ConsumerQueue queue) => true;

    public ValueTask ApplyAsync(ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error,
        TimeSpan took, DeliveryPool<ConsumerQueue> pool)
    {
        counters.Consumed(messages[0].Topic, messages.Count, result.Action == ConsumeAction.Success, took);
        if (!queue.IsDropped) queue.Finish(result.IsSuccessForAll ? messages : Retry(queue, messages, result, pool), offsets);
        return default;
    }

    /// <returns>The messages that get no retry.</returns>
    private List<RocketMQReceivedMessage> Retry(
        ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, DeliveryPool<ConsumerQueue> pool)
    {
        List<RocketMQReceivedMessage> done = [], again = [];
        foreach (var message in messages)
        {
            var action = result.For(message).Action;
            var hasFailed = action != ConsumeAction.Success;
            var isGivenUp = hasFailed && (action == ConsumeAction.DeadLetter || message.ReconsumeTimes >= LimitOf(options));
            if (isGivenUp) Log.BroadcastLost(logger, message.MessageId, queue.Queue);
            (hasFailed && !isGivenUp ? again : done).Add(message);
        }

        if (again.Count == 0) return done;
        var pause = RetryDelays.GrowingPause(again.Max(static message => message.ReconsumeTimes));
        DelayedAction.Run(time, result.SuspendFor ?? result.PauseOr(pause), () =>
        {
            foreach (var message in again) message.ReconsumeTimes++;
            queue.Return(again);
            pool.Offer(queue);
        });
        return done;
    }
}
