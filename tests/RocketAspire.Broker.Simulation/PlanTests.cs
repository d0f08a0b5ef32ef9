using RocketAspire.Broker.Simulation.Groups;
using RocketAspire.Broker.Simulation.Plans;

namespace RocketAspire.Broker.Simulation;

/// <summary>The broker's long tests run these plans. An episode uses threads and sockets, so a seed fixes only its steps.</summary>
public sealed class PlanTests
{
    [Fact]
    public void The_same_seed_makes_the_same_steps()
    {
        Assert.Equal(Plan.Of(Topology.Slave, 7).Steps, Plan.Of(Topology.Slave, 7).Steps);
        Assert.Equal(GroupPlan.Of(7).Steps, GroupPlan.Of(7).Steps);
    }

    [Fact]
    public async Task A_failure_is_shortened_to_the_steps_that_cause_it()
    {
        var steps = Plan.Of(Topology.Alone, 1).Steps;
        Step[] causes = [steps[17], steps[80]];

        var shortest = await Shrinker.ShrinkAsync(steps, fewer => Task.FromResult(causes.All(fewer.Contains)), static () => true);

        Assert.Equal(causes, shortest);
    }
}
