using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Simulation;

/// <summary>The fixed seeds of CI. The page on faults has the command for a long run.</summary>
public sealed class SeededRunTests
{
    [Theory]
    [InlineData("Slave", 1)]
    [InlineData("DLedger", 1)]
    public Task Brokers_keep_their_promises_under_faults(string topology, int episodes) => CheckAsync(topology, episodes);

    [Fact]
    public void The_same_seed_makes_the_same_steps() => Assert.Equal(Plan.Of(Topology.Slave, 7).Steps, Plan.Of(Topology.Slave, 7).Steps);

    [Fact]
    public async Task A_failure_is_shortened_to_the_steps_that_cause_it()
    {
        var steps = Plan.Of(Topology.Alone, 1).Steps;
        Step[] causes = [steps[17], steps[80]];

        var shortest = await Shrinker.ShrinkAsync(steps, fewer => Task.FromResult(causes.All(fewer.Contains)), static () => true);

        Assert.Equal(causes, shortest);
    }

    internal static async Task CheckAsync(string topology, int episodes)
    {
        var (failures, deliveries) = (new List<string>(), 0L);
        var plans = Enumerable.Range(1, episodes).Select(seed => Plan.Of(Enum.Parse<Topology>(topology), seed));
        await Parallel.ForEachAsync(plans, new ParallelOptions { MaxDegreeOfParallelism = 3 }, async (plan, _) =>
        {
            var outcome = await Episode.RunAsync(plan, Eventually.Limit);
            Interlocked.Add(ref deliveries, outcome.Deliveries);
            if (outcome.Violation is null) return;
            var report = await Report.OfAsync(plan, outcome, TimeSpan.FromSeconds(20));
            lock (failures) failures.Add(report);
        });

        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
        Assert.InRange(deliveries, 20 * episodes, long.MaxValue);
    }
}
