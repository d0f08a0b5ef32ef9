using RocketAspire.Scenarios.Tests.Harness;

namespace RocketAspire.Scenarios.Long.Tests;

/// <summary>Runs the scenarios on clusters outside this process.</summary>
public sealed class OtherClusterTests
{
    /// <summary>Explicit, because it changes a file of the repository, and many machines have ROCKETMQ_HOME set.</summary>
    /// <remarks>The results of <see cref="UnrecordedRelease"/> are compared instead.</remarks>
    [Fact(Explicit = true)]
    public async Task The_results_of_the_release_in_ROCKETMQ_HOME_are_recorded()
    {
        var home = Cluster.Variable("ROCKETMQ_HOME");
        Assert.True(home is not null, "set ROCKETMQ_HOME to the folder of an unpacked Apache RocketMQ");
        Assert.True(ScenarioMethod.Selected.Count > 0, "ROCKETMQ_SCENARIOS matches no scenario; their names have spaces between the words");
        var distribution = Path.GetFullPath(home);
        var release = ApacheCluster.ReleaseOf(distribution);
        var failures = new List<string>();
        foreach (var setup in Enum.GetValues<Setup>().Where(static setup => Runner.Of(setup).Any()))
        {
            await using var nodes = new ApacheCluster(distribution, setup);
            var cluster = await nodes.StartAsync(Ct);
            foreach (var address in Addresses(cluster))
            {
                var outcomes = await Runner.RunAsync(Runner.Of(setup), cluster, address, Ct);
                var (table, column) = (ResultTable.Read(), ResultTable.ColumnOf(release, throughProxy: address is not null));
                var isCompared = release.ToString() == UnrecordedRelease.Name;
                var problems = isCompared ? table.Differences(column, outcomes) : Runner.Failures(outcomes);
                failures.AddRange(problems.Select(problem => $"{column}: {problem}"));
                if (isCompared) continue;
                table.Record(column, outcomes);
                await File.WriteAllTextAsync(ResultTable.FilePath, table.ToString(), Ct);
            }
        }

        Runner.AssertNone(failures);
    }

    /// <summary>Only the assertions count, because the table doesn't know this cluster's settings.</summary>
    [Fact(Explicit = true)]
    public async Task The_scenarios_pass_on_the_cluster_of_ROCKETMQ_NAMESRV()
    {
        var named = Cluster.FromEnvironment();
        Assert.True(named is not null, "set ROCKETMQ_NAMESRV to the name servers of a running cluster");
        var cluster = await named.InspectAsync(masters: 1, Ct);
        await using var leftovers = await Leftovers.WatchAsync(cluster);
        var scenarios = Runner.Of(Setup.Defaults).Where(static scenario => !scenario.Needs.Alone).ToList();
        var failures = new List<string>();
        foreach (var address in Addresses(cluster))
        {
            var outcomes = await Runner.RunAsync(scenarios, cluster, address, Ct);
            var way = address is null ? "directly" : "through the proxy";
            failures.AddRange(Runner.Failures(outcomes).Select(failure => $"{way}: {failure}"));
        }

        Runner.AssertNone(failures);
    }

    private static string?[] Addresses(Cluster cluster) => cluster.Proxy is null ? [null] : [null, cluster.Proxy];
}
