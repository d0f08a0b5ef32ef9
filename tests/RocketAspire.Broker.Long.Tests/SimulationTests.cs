using RocketAspire.Broker.Simulation;
using RocketAspire.Broker.Simulation.Groups;
using RocketAspire.Broker.Simulation.Plans;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Long.Tests;

/// <summary>The first seeds of the brokers' simulation. The page on tests has the command for more.</summary>
public sealed class SimulationTests
{
    [Theory]
    [InlineData("Alone", 24)]
    [InlineData("Slave", 12)]
    [InlineData("DLedger", 12)]
    public async Task Brokers_keep_their_promises_under_faults(string topology, int episodes)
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

    /// <summary>The real client against the real engine. <see cref="UnknownPositions"/> is the only excuse.</summary>
    [Fact]
    public async Task A_group_skips_no_acknowledged_message_and_is_seldom_excused()
    {
        const int Seeds = 60;

        var outcomes = await GroupRun.RunAsync(Enumerable.Range(1, Seeds), GroupRun.EpisodesAtOnce, static _ => { });

        var failures = outcomes.Where(static outcome => outcome.HasFailed).Select(static outcome => outcome.Report).ToList();
        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
        var excused = outcomes.Count(static outcome => outcome.Counts.ExcusedBeyondEnd + outcome.Counts.ExcusedNoOffsets > 0);
        Assert.InRange(excused, 0, Seeds / 5);
        // Without these the law would hold for a client that does nothing about lost tails.
        Assert.InRange(outcomes.Count(static outcome => outcome.Counts.ReceivedAndLost > 0), Seeds / 3, Seeds);
        Assert.InRange(outcomes.Sum(static outcome => outcome.Counts.Owed), 50 * Seeds, int.MaxValue);
        Assert.Contains(outcomes, static outcome => !outcome.HasLostTail);
    }
}
