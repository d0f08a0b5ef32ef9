using System.Text.RegularExpressions;
using RocketAspire.Scenarios.Tests.Combinations;
using RocketAspire.Scenarios.Tests.Harness;
using static RocketAspire.Scenarios.Tests.Combinations.CombinationRows;

namespace RocketAspire.Scenarios.Long.Tests;

/// <summary>The slow rows of <see cref="CombinationTests"/>, and its rows on Apache RocketMQ.</summary>
public sealed class CombinationRunTests
{
    /// <summary>Rows mostly wait for timers and elections.</summary>
    private const int RowsAtOnce = 6;

    [Fact]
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

    [Fact]
    public Task Each_slow_row_carries_a_message() => RunAllAsync(Slow, RowsAtOnce, static one => new CombinedEngine(one));

    /// <summary>Explicit, because a row starts up to seven JVMs, and many machines have ROCKETMQ_HOME set.</summary>
    [Fact(Explicit = true)]
    public Task The_rows_of_the_release_in_ROCKETMQ_HOME_carry_a_message() => RunOnApacheAsync(usesScript: false);

    /// <inheritdoc cref="The_rows_of_the_release_in_ROCKETMQ_HOME_carry_a_message"/>
    [Fact(Explicit = true)]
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

    private static async Task RunAllAsync(IEnumerable<string> rows, int atOnce, Func<Combination, CombinedCluster> create)
    {
        var chosen = rows.Where(static row => Regex.IsMatch(row, Cluster.Variable("ROCKETMQ_COMBINATIONS") ?? "")).ToList();
        Assert.True(chosen.Count > 0, "no row has this release and matches ROCKETMQ_COMBINATIONS");
        var failures = new string?[chosen.Count];
        await Parallel.ForAsync(0, chosen.Count, new ParallelOptions { MaxDegreeOfParallelism = atOnce }, async (index, _) =>
        {
            var failure = await Record.ExceptionAsync(() => CombinationTests.RunAsync(chosen[index], create));
            if (failure is not null) failures[index] = $"{chosen[index]}: {failure}";
            TestContext.Current.SendDiagnosticMessage($"{chosen[index]}: {failure?.Message ?? "passed"}");
        });
        Runner.AssertNone([.. failures.OfType<string>()]);
    }
}
