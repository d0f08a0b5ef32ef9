using RocketAspire.Testing.Chaos;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Tests;

public sealed class SeedPlanTests
{
    [Theory]
    [InlineData(RocketMQFaults.All, RocketMQFaults.None)]
    [InlineData(~RocketMQFaults.Failover, RocketMQFaults.Failover)]
    [InlineData(RocketMQFaults.Default & ~RocketMQFaults.FailedCommit, RocketMQFaults.FailedCommit)]
    [InlineData(RocketMQFaults.Default & ~RocketMQFaults.UnacknowledgedSend, RocketMQFaults.UnacknowledgedSend)]
    [InlineData(RocketMQFaults.Default & ~RocketMQFaults.CrashAtCommit, RocketMQFaults.CrashAtCommit)]
    public void Twenty_seeds_plan_each_variant_that_the_options_do_not_leave_out(RocketMQFaults faults, RocketMQFaults leftOut)
    {
        var planned = Enumerable.Range(1, 20).SelectMany(PlansOf(faults).Of).Select(static one => one.Kind);

        Assert.Equal(Enum.GetValues<FaultKind>().Where(kind => kind.Family() != leftOut), planned.Distinct().Order());
    }

    [Theory]
    [InlineData(RocketMQFaults.FailedCommit, new[] { "Books", "Orders:paid", "Orders:placed", "POST /orders" })]
    [InlineData(RocketMQFaults.UnacknowledgedSend, new[] { "Books", "Orders:paid", "Orders:placed" })]
    public void One_seed_of_a_failed_commit_or_send_reaches_each_type(RocketMQFaults fault, string[] types) =>
        Assert.Equal(types, PlansOf(fault).Of(1).Select(static one => one.Known.Type).Distinct().Order());

    [Theory]
    [InlineData(RocketMQFaults.Default, false)]
    [InlineData(RocketMQFaults.Default & ~RocketMQFaults.Failover, false)]
    [InlineData(RocketMQFaults.LateDuplicate, true)]
    public void An_ordered_group_gets_late_duplicates_only_as_the_only_fault_or_in_a_replay(RocketMQFaults faults, bool isDrawn)
    {
        var plans = PlansOf(faults);

        Assert.Equal(isDrawn, plans.All.Contains(plans.Named("LateDuplicate of Books #1")));
    }

    private static SeededFaults PlansOf(RocketMQFaults faults) => new(SampleReference.Create(), faults);
}
