namespace RocketAspire.Broker.Simulation.Groups;

/// <summary>The real client against the real engine, under seeded faults. <see cref="UnknownPositions"/> is the only excuse.</summary>
public sealed class GroupRunTests
{
    /// <summary>These seeds cover all modes, power cuts, lagging slaves and a first start during an outage.</summary>
    [Fact]
    public Task A_group_skips_no_acknowledged_message_in_a_few_seeds() => CheckAsync([4, 12, 14, 20, 21, 23, 27]);

    [Fact]
    public void The_same_seed_makes_the_same_steps() => Assert.Equal(GroupPlan.Of(7).Steps, GroupPlan.Of(7).Steps);

    internal static async Task<IReadOnlyList<GroupOutcome>> CheckAsync(int[] seeds)
    {
        var outcomes = await GroupRun.RunAsync(seeds, GroupRun.EpisodesAtOnce, static _ => { });

        var failures = outcomes.Where(static outcome => outcome.HasFailed).Select(static outcome => outcome.Report).ToList();
        Assert.True(failures.Count == 0, string.Join(Environment.NewLine, failures));
        // Without these the law would hold for a client that does nothing about lost tails.
        Assert.InRange(outcomes.Count(static outcome => outcome.Counts.ReceivedAndLost > 0), seeds.Length / 3, seeds.Length);
        Assert.InRange(outcomes.Sum(static outcome => outcome.Counts.Owed), 50 * seeds.Length, int.MaxValue);
        Assert.Contains(outcomes, static outcome => !outcome.HasLostTail);
        return outcomes;
    }
}
