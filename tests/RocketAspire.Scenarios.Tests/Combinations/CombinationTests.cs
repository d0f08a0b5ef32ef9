using System.Text.RegularExpressions;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Combinations.CombinationRows;

namespace RocketAspire.Scenarios.Tests.Combinations;

/// <summary>Each combination of the AppHost's features is refused by the plan, or carries a message to its dead letter.</summary>
/// <remarks>
/// The rows cover every pair of values of topology, release, accounts, automatic creation, kind of topic, mode of group, kept data, and
/// direct or proxy connection.
/// </remarks>
public sealed class CombinationTests
{
    /// <summary>Rows mostly wait for timers and elections.</summary>
    private const int RowsAtOnce = 6;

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
    [Trait("Run", "Long")]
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

    [Fact]
    [Trait("Run", "Long")]
    public async Task With_accounts_the_imitation_of_5_3_gives_a_gRPC_consumer_no_message_either()
    {
        var combination = new Combination(Refused[^1]);
        await using var cluster = new CombinedEngine(combination);
        await cluster.StartAsync();
        await new CombinedService(combination, cluster).SendAsync();
        using var consumer = new GrpcReceiver(cluster.Proxy!.Value.Grpc, combination, cluster.Limit);
        await consumer.StartAsync();
        Assert.Null(await consumer.ReceiveAsync());
    }

    [Theory]
    [MemberData(nameof(QuickRows))]
    public Task A_quick_row_carries_a_message(string row) => RunAsync(row, static one => new CombinedEngine(one));

    [Fact]
    [Trait("Run", "Full")]
    public Task Each_slow_row_carries_a_message() => RunAllAsync(Slow, RowsAtOnce, static one => new CombinedEngine(one));

    /// <summary>Explicit, because a row starts up to seven JVMs, and many machines have ROCKETMQ_HOME set.</summary>
    [Fact(Explicit = true)]
    [Trait("Run", "Manual")]
    public Task The_rows_of_the_release_in_ROCKETMQ_HOME_carry_a_message() => RunOnApacheAsync(usesScript: false);

    /// <inheritdoc cref="The_rows_of_the_release_in_ROCKETMQ_HOME_carry_a_message"/>
    [Fact(Explicit = true)]
    [Trait("Run", "Manual")]
    public Task The_published_setup_script_prepares_the_release_in_ROCKETMQ_HOME() => RunOnApacheAsync(usesScript: true);

    private static Task RunOnApacheAsync(bool usesScript)
    {
        var home = Cluster.Variable("ROCKETMQ_HOME");
        Assert.True(home is not null, "set ROCKETMQ_HOME to the folder of an unpacked Apache RocketMQ");
        var distribution = Path.GetFullPath(home);
        var release = ApacheCluster.ReleaseOf(distribution).ToString(2);
        var rows = Quick.Concat(Slow).Where(row => new Combination(row).Release?.Name == release);
        return RunAllAsync(rows, 1, one => new CombinedApache(one, distribution, usesScript));
    }

    private static HashSet<(string, string)> PairsOf(string[] rows) => [.. rows.SelectMany(static row => new Combination(row).Pairs)];

    private static async Task RunAsync(string row, Func<Combination, CombinedCluster> create)
    {
        var combination = new Combination(row);
        await using var cluster = create(combination);
        await new CombinedService(combination, cluster).RunAsync();
    }

    private static async Task RunAllAsync(IEnumerable<string> rows, int atOnce, Func<Combination, CombinedCluster> create)
    {
        var chosen = rows.Where(static row => Regex.IsMatch(row, Cluster.Variable("ROCKETMQ_COMBINATIONS") ?? "")).ToList();
        Assert.True(chosen.Count > 0, "no row has this release and matches ROCKETMQ_COMBINATIONS");
        var failures = new string?[chosen.Count];
        await Parallel.ForAsync(0, chosen.Count, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, async (index, _) =>
        {
            var failure = await Record.ExceptionAsync(() => RunAsync(chosen[index], create));
            if (failure is not null) failures[index] = $"{chosen[index]}: {failure}";
            TestContext.Current.SendDiagnosticMessage($"{chosen[index]}: {failure?.Message ?? "passed"}");
        });
        Runner.AssertNone([.. failures.OfType<string>()]);
    }
}
