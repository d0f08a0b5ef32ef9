using static RocketAspire.Scenarios.Tests.Combinations.CombinationRows;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>Each combination of the AppHost's features is refused by the plan, or carries a message to its dead letter.</summary>
/// <remarks>
/// The rows cover every pair of values of topology, release, accounts, automatic creation, kind of topic, mode of group, kept data, and
/// direct or proxy connection.
/// </remarks>
public sealed class CombinationTests
{
    public static TheoryData<string> QuickRows => [.. Quick];

    public static TheoryData<string> RefusedRows => [.. Refused];

    private static HashSet<(string, string)> WorkingPairs => PairsOf([.. Quick, .. Slow]);

    [Fact]
    public void The_rows_have_each_pair_of_values()
    {
        var all = Combination.Dimensions.SelectMany((values, index) =>
            from one in values from other in Combination.Dimensions.Skip(index + 1).SelectMany(static later => later) select (one, other));
        Assert.Equal(all.Order(), WorkingPairs.Union(PairsOf(Refused)).Order());
        Assert.All([.. Quick, .. Slow], static row => Assert.Null(new Combination(row).Refusal()));
    }

    [Fact]
    public void A_pair_that_only_refused_rows_have_is_refused_with_all_other_values()
    {
        var refusedPairs = PairsOf(Refused).Except(WorkingPairs).ToHashSet();
        var rows = Combination.Dimensions.Select(static values => values.AsEnumerable())
            .Aggregate(static (begun, values) => from row in begun from value in values select $"{row} {value}");
        Assert.DoesNotContain(
            rows.Select(static row => new Combination(row)), one => refusedPairs.Overlaps(one.Pairs) && one.Refusal() is null);
    }

    [Theory]
    [MemberData(nameof(RefusedRows))]
    public void A_refusal_names_the_reason_and_the_alternative(string row) =>
        Assert.Matches("RocketMQ.*( has no .+; (use|leave out)| get no messages .+ Use) .+, or ", new Combination(row).Refusal());

    [Theory]
    [MemberData(nameof(QuickRows))]
    public Task A_quick_row_carries_a_message(string row) => RunAsync(row, static one => new CombinedEngine(one));

    private static HashSet<(string, string)> PairsOf(string[] rows) => [.. rows.SelectMany(static row => new Combination(row).Pairs)];

    internal static async Task RunAsync(string row, Func<Combination, CombinedCluster> create)
    {
        var combination = new Combination(row);
        await using var cluster = create(combination);
        await new CombinedService(combination, cluster).RunAsync();
    }
}
