namespace RocketAspire.Client.Consuming;

/// <summary>The memory that the consumers of a process share for their fetched, unfinished messages.</summary>
internal sealed class PrefetchBudget(long limitBytes)
{
    private const long LargestDefaultBytes = 256L * 1024 * 1024;

    private long _total;
    private int _holders;

    /// <summary>An eighth of the heap's limit: answers, payloads and the application need the rest.</summary>
    public static PrefetchBudget OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8);

    /// <summary>The default of one consumer's limit.</summary>
    public static long DefaultBytes => Math.Min(LargestDefaultBytes, OfProcess.LimitBytes);

    public long LimitBytes => limitBytes;

    public long Total => Volatile.Read(ref _total);

    /// <summary>What a consumer may hold even while the others have used up the budget.</summary>
    public long ShareBytes => limitBytes / Math.Max(1, Volatile.Read(ref _holders));

    public void Change(long before, long after)
    {
        Interlocked.Add(ref _total, after - before);
        if ((before > 0) != (after > 0)) Interlocked.Add(ref _holders, after > 0 ? 1 : -1);
    }
}
