namespace RocketAspire.Client.Consuming;

/// <summary>Filters the messages of a pull by their tags, and buffers in their queue as many as the memory allows.</summary>
internal sealed class QueueIntake(
    ConsumerQueue queue, FetchSettings settings, SubscriptionData subscription, IOffsetStore offsets, ConsumerCounters counters,
    BufferedBytes buffered, Action<ConsumerQueue> arrived)
{
    // More than brokers send at once by default, so only an answer that grows by unpacking is cut.
    private const long UncutBytes = 1024 * 1024;

    private long _lastBytes;
    private long _reservedBytes;

    /// <summary>
    /// Counts the next answer in advance, so that not all queues pull for the same free bytes. A pull that the broker holds reserves
    /// nothing, because quiet queues would keep the room from busy ones.
    /// </summary>
    public void Reserve()
    {
        _reservedBytes = queue.BrokerEnd > queue.NextOffset ? _lastBytes : 0;
        buffered.Add(_reservedBytes);
    }

    public void Release()
    {
        buffered.Add(-_reservedBytes);
        _reservedBytes = 0;
    }

    /// <returns>The part of the answer that the queue has taken; null: there is no room, or it was dropped or moved meanwhile.</returns>
    public PullResult? Take(long asked, PullResult result, TimeSpan took)
    {
        if (result.Messages.Count > 0 && _reservedBytes == 0 && buffered.RoomWithReserve <= 0)
        {
            _lastBytes = result.Messages.Sum(static record => (long)record.TotalSize);
            return null;
        }

        var (messages, taken) = Select(asked, result);
        if (!queue.Put(asked, messages, taken.NextBeginOffset)) return null;
        Release();
        // The duration of an empty pull shows how long the broker held it, not how long a pull takes.
        if (result.Messages.Count > 0) counters.Pulled(queue.Queue.Topic, messages.Count, took);
        if (messages.Count > 0) arrived(queue);
        else if (settings.NotesProgress) queue.Finish([], offsets);
        return taken;
    }

    private (List<RocketMQReceivedMessage> Messages, PullResult Taken) Select(long asked, PullResult result)
    {
        var messages = new List<RocketMQReceivedMessage>(result.Messages.Count);
        _lastBytes = 0;
        for (var i = 0; i < result.Messages.Count; i++)
        {
            var record = result.Messages[i];
            var canResumeHere = record.QueueOffset > asked && record.QueueOffset < result.NextBeginOffset;
            if (canResumeHere && IsFull())
                return (messages, result with { Messages = [.. result.Messages.Take(i)], NextBeginOffset = record.QueueOffset });
            var message = new RocketMQReceivedMessage(record, queue.Queue.BrokerName, settings.Namespace, queue.Queue, settings.Group);
            if (!settings.Selects(subscription, message)) continue;
            messages.Add(message);
            _lastBytes += message.Weigh();
            // Other queues unpack their answers at the same time.
            if (_lastBytes > UncutBytes) ReserveAtLeast(_lastBytes);
        }

        return (messages, result);
    }

    private bool IsFull() =>
        _lastBytes > UncutBytes && (buffered.Room + _reservedBytes <= _lastBytes || queue.Cached.Bytes + _lastBytes >= settings.MaxBytes);

    private void ReserveAtLeast(long bytes)
    {
        var more = Math.Max(0, bytes - _reservedBytes);
        buffered.Add(more);
        _reservedBytes += more;
    }
}
