namespace RocketAspire.Operations.Lag;

/// <summary>What several broker groups have answered, together with those whose part is missing.</summary>
/// <param name="Gaps">The reasons, by the names of the broker groups.</param>
internal sealed record Gathered<T>(T Value, IReadOnlyDictionary<string, Exception> Gaps, bool HasAnswer)
{
    public bool IsWhole => HasAnswer && Gaps.Count == 0;

    public Gathered<TNext> Select<TNext>(Func<T, TNext> convert) => new(convert(Value), Gaps, HasAnswer);
}
