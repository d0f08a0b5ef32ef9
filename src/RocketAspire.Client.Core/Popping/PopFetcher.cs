namespace RocketAspire.Client.Popping;

/// <summary>Pops one source for a consumer, while the consumer has room, until the source is retired or the consumer stops.</summary>
internal sealed class PopFetcher(PopSession session, PopSource source, PopInbox inbox, RocketMQConsumerOptions options)
{
    private static readonly TimeSpan PausedDelay = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _wait = options.PollTimeout < PopSource.LongestWait ? options.PollTimeout : PopSource.LongestWait;

    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (!source.IsRetired)
            {
                if (source.RestLeft is { Ticks: > 0 } rest) await Task.Delay(rest, session.Client.Time, stop).ConfigureAwait(false);
                // Also during a pause, so that messages which arrive during it aren't before the start of a new group.
                if (!source.IsStarted) await source.ReadyAsync().WaitAsync(stop).ConfigureAwait(false);
                if (!source.IsStarted) continue;
                if (source.Queues.All(inbox.Wants)) await PopAsync(-1, waits: !source.HasMore, stop).ConfigureAwait(false);
                else await PopSingleQueuesAsync(stop).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The consumer stops.
        }
    }

    /// <summary>A pop takes one queue or all. So while some are paused, the fetcher asks the others in turn.</summary>
    private async Task PopSingleQueuesAsync(CancellationToken stop)
    {
        var count = 0;
        foreach (var queue in source.Queues.Where(inbox.Wants))
            count += await PopAsync(queue.QueueId, waits: false, stop).ConfigureAwait(false);
        if (count == 0) await Task.Delay(PausedDelay, session.Client.Time, stop).ConfigureAwait(false);
    }

    /// <summary>
    /// A waiting pop reserves no room, because quiet topics would keep it from the busy ones. It takes only one message, which may then
    /// wait for a worker. In order, a place stands for a queue with all messages that the pop brings.
    /// </summary>
    private async Task<int> PopAsync(int queueId, bool waits, CancellationToken stop)
    {
        var isOrdered = session.IsInOrder;
        var most = waits ? 0 : isOrdered ? 1 : Math.Min(options.PullBatchSize, PopSource.MaxMessages);
        var reserved = await inbox.ReserveAsync(most, stop).ConfigureAwait(false);
        // A pause may have begun during the wait for room.
        var isWanted = source.Queues.Where(queue => queueId < 0 || queue.QueueId == queueId).All(inbox.Wants) && !source.IsRetired;
        var max = isOrdered ? inbox.OrderlyBatchSize : Math.Max(1, reserved);
        var wait = waits ? _wait : TimeSpan.Zero;
        var pop = TakeAsync(isWanted ? source.PopAsync(max, wait, queueId, isOrdered) : Task.FromResult<List<PopLease>>([]));
        // A stopping consumer gives back what this pop brings.
        session.Returns.TrackPop(pop, waits && !source.IsAwaitedAtStop);
        return await pop.WaitAsync(stop).ConfigureAwait(false);

        async Task<int> TakeAsync(Task<List<PopLease>> popping)
        {
            var leases = await popping.ConfigureAwait(false);
            inbox.Put(leases, reserved);
            return leases.Count;
        }
    }
}
