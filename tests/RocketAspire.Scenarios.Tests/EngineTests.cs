using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Tests;

/// <summary>Runs the scenarios on the embedded engine and compares them with the table.</summary>
/// <remarks>A journey does so with the default behaviour, and long tests with each value of <c>behaveLike</c>.</remarks>
public abstract class EngineTests(string? behaveLike, string release, bool throughProxy = false)
{
    [Fact]
    public async Task The_scenarios_have_the_results_of_the_table()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var outcomes = await Task.WhenAll(Enum.GetValues<Setup>().Select(async setup =>
        {
            await using var nodes = new EngineCluster(setup, behaveLike, throughProxy);
            var cluster = await nodes.StartAsync(cancellationToken);
            return behaveLike is null && setup == Setup.Defaults
                ? await RunAndCleanUpAsync(cluster, cancellationToken)
                : await Runner.RunAsync(Runner.Of(setup), cluster, cluster.Proxy, cancellationToken);
        }));
        var column = ResultTable.ColumnOf(Version.Parse(release), throughProxy);
        Runner.AssertNone(ResultTable.Read().Differences(column, [.. outcomes.SelectMany(static one => one)], behaveLike is null));
    }

    /// <summary>Cleans up as on a user's cluster, and insists that only what the brokers keep for themselves is left.</summary>
    private static async Task<List<Outcome>> RunAndCleanUpAsync(Cluster cluster, CancellationToken cancellationToken)
    {
        var before = await Leftovers.ListAsync(cluster);
        List<Outcome> outcomes;
        await using (await Leftovers.WatchAsync(cluster))
            outcomes = await Runner.RunAsync(Runner.Of(Setup.Defaults), cluster, null, cancellationToken);
        var after = await Leftovers.ListAsync(cluster);
        Assert.Empty(after.Groups.Except(before.Groups));
        Assert.All(
            after.Topics.Except(before.Topics), static topic => Assert.StartsWith("RMQ_SYS_", topic, StringComparison.OrdinalIgnoreCase));
        return outcomes;
    }
}
