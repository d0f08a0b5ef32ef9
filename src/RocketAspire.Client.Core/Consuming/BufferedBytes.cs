namespace RocketAspire.Client.Consuming;

/// <summary>The size of the fetched, unfinished messages in all queues of one consumer, and of the answers that it expects.</summary>
/// <param name="maxBytes">The consumer's own limit. Where it exceeds the budget, it replaces it.</param>
internal sealed class BufferedBytes(long maxBytes, PrefetchBudget budget)
{
    private readonly long _processBytes = Math.Clamp(maxBytes, budget.LimitBytes, long.MaxValue / 2);
    private long _total;

    public long Total => Volatile.Read(ref _total);

    /// <summary>The free bytes for queues that have messages; zero or less: there are none.</summary>
    public long Room => Math.Min(maxBytes - Total, RoomUpTo(_processBytes));

    /// <summary>The free bytes for queues without messages. They have a reserve, so that full queues don't stop them.</summary>
    public long RoomWithReserve => RoomUpTo(2 * _processBytes);

    public void Add(long bytes)
    {
        if (bytes == 0) return;
        var after = Interlocked.Add(ref _total, bytes);
        budget.Change(after - bytes, after);
    }

    private long RoomUpTo(long processBytes) => Math.Max(processBytes - budget.Total, budget.ShareBytes - Total);
}
