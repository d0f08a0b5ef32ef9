namespace RocketAspire.Chaos.Check;

/// <summary>A run without faults or without traffic finds no violation, so it must not pass.</summary>
/// <remarks>
/// A run is inconclusive when it applied less than a third of its faults, or when a group acknowledged nothing for a minute.
/// </remarks>
internal static class EffortCheck
{
    private const int LongestGapSeconds = 60;

    /// <param name="leftOut">Some faults are always left out, because their nodes are in another fault's hands.</param>
    /// <param name="longestGap">The longest time in which a group acknowledged nothing.</param>
    public static IEnumerable<Violation> Check(int planned, int leftOut, TimeSpan longestGap)
    {
        if ((planned - leftOut) * 3 < planned)
            yield return new(ViolationKind.Inconclusive, $"only {planned - leftOut} of {planned} faults were applied");
        if (longestGap.TotalSeconds > LongestGapSeconds)
            yield return new(ViolationKind.Inconclusive, $"a group acknowledged nothing for {(int)longestGap.TotalSeconds} s");
    }
}
