namespace RocketAspire.Testing.Chaos;

/// <summary>Decides which runs a seed has. A fault that joined the first run would change the plans of all seeds.</summary>
/// <remarks>
/// Users keep seeds as regression tests. So a seed's first run has the faults that version 0.2.0 planned, and <c>SeedPlanTests</c> compares
/// the plans with recorded ones. With the default faults, seeds 8, 26 and so on run a second time for a failed commit.
/// </remarks>
internal sealed class SeedPlans(ReferenceRun reference, FaultSelection selection, bool isReplay = false)
{
    // In each round of seeds, each variant of the second runs gets one seed. The first round is 8 to 25, so the default seeds pay once.
    private const int FirstRoundSeed = 8;
    private const int RoundSeeds = 18;

    // The place in each round of the seed that runs again for the third selection: 9, 27 and so on.
    private const int PlaceOfThird = 1;

    private readonly SeededFaults _first = new(reference, selection.First, !isReplay && selection.First == RocketMQFaults.Default);
    private readonly SeededFaults _second = new(reference, selection.Second, sparesOrder: true);
    private readonly SeededFaults _third = new(reference, selection.Third, sparesOrder: true);

    public bool IsEmpty => _first.IsEmpty && _second.IsEmpty && _third.IsEmpty;

    /// <inheritdoc cref="SeededFaults.All"/>
    public IEnumerable<PlannedFault> All => _first.All.Concat(_second.All).Concat(_third.All);

    /// <inheritdoc cref="SeededFaults.Spared"/>
    public IEnumerable<PlannedFault> Spared => _first.Spared.Concat(_second.Spared);

    /// <summary>Returns the faults of each run of the seed.</summary>
    public List<List<PlannedFault>> Of(int seed)
    {
        if (_first.IsEmpty && _second.IsEmpty) return [_third.Of(seed)];
        var runs = ReleasedRunsOf(seed);
        var (round, place) = Math.DivRem(seed - FirstRoundSeed, RoundSeeds);
        if (place == PlaceOfThird && !_third.IsEmpty) runs.Add(_third.Of(round + 1));
        return runs;
    }

    /// <summary>The runs of version 0.4.0.</summary>
    private List<List<PlannedFault>> ReleasedRunsOf(int seed)
    {
        if (_first.IsEmpty) return [_second.Of(seed)];
        var (round, place) = Math.DivRem(seed - FirstRoundSeed, RoundSeeds);
        var hasSecondRun = seed >= FirstRoundSeed && place < _second.Variants;
        return hasSecondRun ? [_first.Of(seed), _second.Of((round * _second.Variants) + place + 1)] : [_first.Of(seed)];
    }
}
