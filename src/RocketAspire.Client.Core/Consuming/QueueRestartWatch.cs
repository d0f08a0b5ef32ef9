namespace RocketAspire.Client.Consuming;

/// <summary>
/// Detects that a queue began again at offset 0, because its topic was deleted and created again. Brokers don't report this, and no
/// connection breaks. The queue began again when its first message is newer than one that this consumer has seen in it.
/// </summary>
/// <remarks>
/// Apache's brokers keep a held pull while its topic is deleted and created, and then answer it from the old offset. The consumer asks for
/// the first message's time after idle pulls, and after gaps in the log that could hold a whole new queue.
/// </remarks>
internal sealed class QueueRestartWatch(MessageQueue queue, ConsumerGroupCalls calls, TimeProvider time)
{
    // The fixed fields of a record.
    private const int SmallestRecordBytes = 91;

    private static readonly TimeSpan IdleCheckInterval = TimeSpan.FromSeconds(2);

    private long _checkedAt = time.GetTimestamp();

    /// <summary>Examines a node's answer to a pull from this position. Asks that node only when a restart is possible.</summary>
    public async ValueTask<bool> HasRestartedAsync(
        string address, ReadPosition position, PullResult result, CancellationToken cancellationToken)
    {
        if (position.Last is not { } seen || !MayHaveRestarted(position.Offset, seen, result)) return false;
        var hasRestarted = await calls.FirstStoreTimeAsync(queue, address, cancellationToken).ConfigureAwait(false) is { } first
            ? first > seen.StoredMs
            // A proxy forwards only the search. Some brokers answer it with the message before, which may be the first one.
            : seen.Offset > 0 && await calls.BeginsAfterAsync(queue, address, seen.StoredMs, cancellationToken).ConfigureAwait(false);
        _checkedAt = time.GetTimestamp();
        return hasRestarted;
    }

    private bool MayHaveRestarted(long asked, SeenMessage seen, PullResult result)
    {
        if (result is not { MinOffset: 0, MaxOffset: > 0 }) return false;
        if (result.Messages is not [var first, ..]) return time.GetElapsedTime(_checkedAt) >= IdleCheckInterval;
        // After a restart, all messages before this one lie between it and the last record in the log. In a busy or old queue they don't
        // fit.
        return first.PhysicalOffset <= seen.PhysicalOffset || first.PhysicalOffset - seen.PhysicalOffset >= asked * SmallestRecordBytes;
    }
}
