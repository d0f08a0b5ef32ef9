namespace RocketAspire.Client.Consuming;

/// <summary>
/// Looks at single messages of one queue at one node. It only pulls, because each account that consumes may pull, each proxy forwards
/// pulls, and all releases answer them alike.
/// </summary>
/// <remarks>
/// <para>
/// A search by time wouldn't do: Apache 4.9 answers it with the nearest message. The test server's delivery faults leave these pulls alone.
/// </para>
/// <para>
/// Such a pull takes an operator's pending reset from the broker. The consumer applies it in its own queues. The owner of another queue,
/// which is read for the group's oldest progress or just after a rebalance, misses a reset of that moment.
/// </para>
/// </remarks>
/// <param name="wasReset">Gets the offset of an operator's reset. Brokers tell it to the group's next pull, and only once.</param>
internal sealed class QueueProbe(ConsumerGroupCalls calls, string address, MessageQueue queue, Action<long>? wasReset = null)
{
    /// <param name="filter">Makes the node return the next message that it selects; null: the one at this offset.</param>
    public async ValueTask<PullResult> ReadAsync(long offset, CancellationToken cancellationToken, SubscriptionData? filter = null)
    {
        var answer = await calls.PullOneAsync(address, queue, offset, cancellationToken, filter).ConfigureAwait(false);
        if (!answer.IsReset) return answer;
        wasReset?.Invoke(answer.NextBeginOffset);
        return await calls.PullOneAsync(address, queue, offset, cancellationToken, filter).ConfigureAwait(false);
    }

    /// <summary>Returns the message of an answer, unless the node has passed over that offset.</summary>
    public static MessageRecord? MessageAt(long offset, PullResult answer) =>
        answer.Messages is [var message, ..] && message.QueueOffset == offset ? message : null;

    /// <summary>
    /// Returns the first offset from <paramref name="from"/> on whose message was stored after that time, or <paramref name="end"/>. The
    /// search begins at the end with steps that double, so a queue without such a message costs one request.
    /// </summary>
    public async ValueTask<long> FirstAfterAsync(long timeMs, long from, long end, CancellationToken cancellationToken)
    {
        var (low, high) = (from, end);
        for (var step = 1L; low < high; step = Math.Min(step * 2, end))
        {
            var offset = Math.Max(high - step, low + ((high - low) / 2));
            var answer = await ReadAsync(offset, cancellationToken).ConfigureAwait(false);
            // An unreadable message counts as later, so that the consumer repeats messages instead of skipping them.
            var isEarlier = answer.Messages is [var message, ..] && message.StoreTimestamp <= timeMs;
            if (isEarlier) low = offset + 1;
            else high = offset;
        }

        return high;
    }

    /// <summary>Returns the first offset from <paramref name="from"/> on that the filter selects, or <paramref name="end"/>.</summary>
    public async ValueTask<long> FirstSelectedAsync(SubscriptionData? filter, long from, long end, CancellationToken cancellationToken)
    {
        for (var offset = from; offset < end;)
        {
            var answer = await ReadAsync(offset, cancellationToken, filter).ConfigureAwait(false);
            if (answer.Messages is [var message, ..]) return Math.Min(message.QueueOffset, end);
            if (answer.NextBeginOffset <= offset) return offset;
            offset = answer.NextBeginOffset;
        }

        return end;
    }
}
