using RocketAspire.Protocol.Config;

namespace RocketAspire.Hosting.Tests;

public sealed class ImitatedRepairTests
{
    [Theory]
    [InlineData("5.5", "true", true)]
    [InlineData("5.5", "false", false)]
    [InlineData("5.5", null, true)]
    [InlineData("5.3", "true", false)]
    public void The_imitation_is_repaired_unless_that_is_turned_off(string release, string? repair, bool isRepaired) => TestModel.Model(
        [],
        cluster =>
        {
            var topology = cluster.BehaveLike(release).Resource.Topology!;

            var states = topology.Brokers.Select(static broker => broker.Conf.Get(OffsetsRepairState.Key));
            Assert.All(states, state => Assert.Equal(isRepaired, OffsetsRepairState.IsApplied(state)));
            Assert.Equal(isRepaired, ClusterBuilder.Of(cluster).Engine.TriesOffsetsRepair(topology));
        },
        repair is null ? [] : [("RocketMQ:rocketmq:OffsetsRepair", repair)]);
}
