namespace RocketAspire.Faults;

/// <summary>What a <see cref="FaultyDevice"/> does at the moment. Changes count from the next call on.</summary>
internal sealed class DiskFaults
{
    /// <summary>How much longer each flush takes, of a file or of a folder's names. Writes go to the page cache and stay quick.</summary>
    public volatile int SlowMs;

    /// <summary>Nothing new can be written.</summary>
    public volatile bool IsFull;

    public volatile bool FailsFlush;
}
