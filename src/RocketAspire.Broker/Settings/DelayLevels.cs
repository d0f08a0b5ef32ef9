namespace RocketAspire.Broker.Settings;

/// <summary>The delay levels: level 1 is the first.</summary>
internal sealed class DelayLevels(IReadOnlyList<long> delaysMs)
{
    private readonly long[] _delaysMs = [.. delaysMs];

    public int Max => _delaysMs.Length;

    /// <summary>Delay of a level in milliseconds; 1..<see cref="Max"/>.</summary>
    public long DelayMs(int level) => _delaysMs[level - 1];
}
