using RocketAspire.Protocol.Config;

namespace RocketAspire.Broker.Settings;

/// <summary>The delay levels: level 1 is the first.</summary>
internal sealed class DelayLevels
{
    public const string DefaultText = DelayLevelText.Default;

    private readonly long[] _delaysMs;

    public DelayLevels(IReadOnlyList<long> delaysMs) => _delaysMs = [.. delaysMs];

    public int Max => _delaysMs.Length;

    /// <summary>Delay of a level in milliseconds; 1..<see cref="Max"/>.</summary>
    public long DelayMs(int level) => _delaysMs[level - 1];

    /// <summary>Reads messageDelayLevel: blank-separated numbers with s, m, h or d. Null when it isn't of that form.</summary>
    public static long[]? Parse(string text) => DelayLevelText.Parse(text);
}
