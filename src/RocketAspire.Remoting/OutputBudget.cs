namespace RocketAspire.Remoting;

/// <summary>
/// Limits the unsent bytes of all connections together. Each connection has its own limit, but a thousand of them add up. While the
/// budget is spent, a connection reads no request until its peer has taken the pending answers.
/// </summary>
internal sealed class OutputBudget(long bytes)
{
    private const long Least = 32L * 1024 * 1024;
    private const long Most = 128L * 1024 * 1024;

    private long _used;

    /// <summary>The process's: a sixteenth of the memory there is, from 32 to 128 MiB.</summary>
    public static OutputBudget Process { get; } = new(Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16, Least, Most));

    /// <summary>Bytes that are being sent to peers which don't take them at once, or wait behind those.</summary>
    public long Used => Volatile.Read(ref _used);

    public bool IsSpent => Used > bytes;

    /// <summary>Whether twice the budget is used, by answers to requests that were already running.</summary>
    internal bool IsOverdrawn => Used > 2 * bytes;

    internal void Add(long count) => Interlocked.Add(ref _used, count);
}
