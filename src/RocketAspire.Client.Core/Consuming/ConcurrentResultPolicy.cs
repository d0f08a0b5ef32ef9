namespace RocketAspire.Client.Consuming;

/// <summary>
/// Concurrent consumers: failed messages go back to their broker, and the queue continues. When no broker accepts a message, this consumer
/// retries it.
/// </summary>
internal sealed class ConcurrentResultPolicy(IOffsetStore offsets, SendBack sendBack, ConsumerCounters counters, TimeProvider time)
    : IResultPolicy<ConsumerQueue>
{
    public bool MayDeliver(ConsumerQueue queue) => true;

    public async ValueTask ApplyAsync(ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, Exception? error,
        TimeSpan took, DeliveryPool<ConsumerQueue> pool)
    {
        counters.Consumed(messages[0].Topic, messages.Count, result.Action == ConsumeAction.Success, took);
        if (queue.IsDropped) return;
        var done = result.IsSuccessForAll ? messages : await ReturnAsync(queue, messages, result, error, pool).ConfigureAwait(false);
        queue.Finish(done, offsets);
    }

    private async ValueTask<List<RocketMQReceivedMessage>> ReturnAsync(
        ConsumerQueue queue,
        List<RocketMQReceivedMessage> messages,
        ConsumeResult result,
        Exception? error,
        DeliveryPool<ConsumerQueue> pool
    )
    {
        var done = new List<RocketMQReceivedMessage>(messages.Count);
        var left = new List<RocketMQReceivedMessage>();
        foreach (var message in messages)
        {
            var own = result.For(message);
            var taken = own.Action == ConsumeAction.Success || await sendBack.TryAsync(message, own, error).ConfigureAwait(false);
            if (taken)
                done.Add(message);
            else
                left.Add(message);
        }

        if (left.Count > 0) _ = RetryAsync(queue, left, result, pool);
        return done;
    }

    /// <summary>A message that waits here holds back its queue's progress, so during a long delay the brokers are asked again.</summary>
    private async Task RetryAsync(
        ConsumerQueue queue, List<RocketMQReceivedMessage> messages, ConsumeResult result, DeliveryPool<ConsumerQueue> pool)
    {
        var (left, pause) = (SendBack.FallbackDelay(result), SendBack.FallbackDelay(ConsumeResult.RetryLater));
        for (; left > pause; pause *= 2)
        {
            await Task.Delay(pause, time).ConfigureAwait(false);
            left -= pause;
            foreach (var message in messages.Where(message => !message.Finished && !queue.IsDropped))
            {
                var rest = ConsumeResult.RetryAfter(left) with { Unreadable = result.Unreadable };
                if (await sendBack.TryAsync(message, rest.For(message), null).ConfigureAwait(false)) queue.Finish([message], offsets);
            }

            if (queue.IsDropped || messages.TrueForAll(static message => message.Finished)) return;
        }

        await Task.Delay(left, time).ConfigureAwait(false);
        foreach (var message in messages) message.ReconsumeTimes++;
        queue.Return(messages);
        pool.Offer(queue);
    }
}
