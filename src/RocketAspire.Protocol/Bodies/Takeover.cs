using System.Globalization;

namespace RocketAspire.Protocol.Bodies;

/// <summary>
/// How an elected leader of our engine got its role, as it reports in its runtime information. Elections are shorter than any poll, so only
/// the leader can measure them. Apache's brokers report none of this.
/// </summary>
/// <param name="Age">The time since it began to take messages.</param>
/// <param name="Gap">The time from its last contact with a leader until then; null when it has known none since its start.</param>
internal sealed record Takeover(int Term, TimeSpan Age, TimeSpan? Gap)
{
    private const string TermKey = "leaderTerm";
    private const string AgeKey = "leaderAgeMs";
    private const string GapKey = "leaderGapMs";

    /// <summary>Returns null for a broker that reports none.</summary>
    public static Takeover? Of(IReadOnlyDictionary<string, string> runtime)
    {
        if (Number(TermKey) is not { } term || Number(AgeKey) is not { } ageMs) return null;
        return new((int)term, TimeSpan.FromMilliseconds(ageMs), Number(GapKey) is { } gapMs ? TimeSpan.FromMilliseconds(gapMs) : null);

        long? Number(string key) =>
            long.TryParse(runtime.GetValueOrDefault(key), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                && value <= TimeSpan.FromDays(36_500).TotalMilliseconds ? value : null;
    }

    public void AddTo(IDictionary<string, string> runtime)
    {
        runtime[TermKey] = Term.ToString(CultureInfo.InvariantCulture);
        runtime[AgeKey] = Milliseconds(Age);
        if (Gap is { } gap) runtime[GapKey] = Milliseconds(gap);

        static string Milliseconds(TimeSpan time) => ((long)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);
    }
}
