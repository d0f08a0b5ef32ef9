using RocketAspire.Broker.Simulation;
using RocketAspire.Broker.Simulation.Groups;

namespace RocketAspire.Broker.Long.Tests;

/// <summary>More seeds than the simulation's own tests run.</summary>
public sealed class SimulationTests
{
    [Theory]
    [InlineData("Alone", 24)]
    [InlineData("Slave", 12)]
    [InlineData("DLedger", 12)]
    public Task Brokers_keep_their_promises_under_faults(string topology, int episodes) => SeededRunTests.CheckAsync(topology, episodes);

    [Fact]
    public async Task A_group_skips_no_acknowledged_message_and_is_seldom_excused()
    {
        var outcomes = await GroupRunTests.CheckAsync([.. Enumerable.Range(1, 60)]);

        var excused = outcomes.Count(static outcome => outcome.Counts.ExcusedBeyondEnd + outcome.Counts.ExcusedNoOffsets > 0);
        Assert.InRange(excused, 0, outcomes.Count / 5);
    }
}
