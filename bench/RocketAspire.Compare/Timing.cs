namespace RocketAspire.Compare;

/// <summary>How often and how long each contestant runs.</summary>
/// <param name="Rounds">Runs of each, by turns.</param>
/// <param name="WarmupSeconds">Load that isn't counted: both runtimes compile their busy code anew meanwhile.</param>
/// <param name="Seconds">The measured time.</param>
internal sealed record Timing(int Rounds, int WarmupSeconds, int Seconds)
{
    /// <summary>Reading follows sending, which has warmed up much of its code.</summary>
    public int ReadWarmupSeconds => (WarmupSeconds + 3) / 4;
}
