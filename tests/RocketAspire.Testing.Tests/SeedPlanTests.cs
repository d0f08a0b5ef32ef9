using RocketAspire.Testing.Chaos;
using RocketAspire.Testing.Injection;

namespace RocketAspire.Testing.Tests;

/// <summary>Which faults the seeds plan.</summary>
public sealed class SeedPlanTests
{
    /// <summary>The fingerprints were recorded with the planning code of d818bd3d.</summary>
    [Theory]
    [InlineData(RocketMQFaults.Default, "DDB388673F6C7C8F")]
    [InlineData(~RocketMQFaults.FailedCommit, "DDB388673F6C7C8F")]
    [InlineData(~RocketMQFaults.UnacknowledgedSend, "DDB388673F6C7C8F")]
    [InlineData(RocketMQFaults.All, "BF8A57C18292C1C8")]
    [InlineData(~RocketMQFaults.None, "BF8A57C18292C1C8")]
    [InlineData(~RocketMQFaults.Failover, "69C94307042F0CF7")]
    [InlineData(RocketMQFaults.Default & ~RocketMQFaults.Failover, "36CE37ED8325F074")]
    [InlineData(RocketMQFaults.CrashAtCommit, "4962E5265E4A14C6")]
    [InlineData(RocketMQFaults.LateDuplicate, "C476D2957780114D")]
    public void The_first_run_of_each_seed_has_the_faults_of_version_0_2_0(RocketMQFaults faults, string recorded)
    {
        var plans = PlansOf(faults);

        Assert.Equal(recorded, SampleReference.Fingerprint(seed => plans.Of(seed)[0]));
    }

    /// <summary>The fingerprints were recorded with the planning code of 87fd3633.</summary>
    [Theory]
    [InlineData(RocketMQFaults.Default, "B8FCE9B4BCF62FD4")]
    [InlineData(~RocketMQFaults.Failover, "6EBD3A546A4AA6F3")]
    [InlineData(RocketMQFaults.FailedCommit, "582CBC62C160101C")]
    [InlineData(RocketMQFaults.CrashAtSend, "AC4D72E54759CD3F")]
    public void Each_seed_keeps_the_runs_of_version_0_4_0(RocketMQFaults faults, string recorded)
    {
        var plans = PlansOf(faults);

        Assert.Equal(recorded, SampleReference.Fingerprint(seed => [.. plans.Of(seed).Where(IsReleased).SelectMany(static run => run)]));

        static bool IsReleased(List<PlannedFault> run) => !run.TrueForAll(static fault => fault.Kind == FaultKind.UnacknowledgedSend);
    }

    [Fact]
    public void One_default_seed_in_eighteen_runs_again_and_leaves_each_type_of_message_unacknowledged()
    {
        var plans = PlansOf(RocketMQFaults.Default);

        Assert.Equal([8, 9, 26, 27, 44, 45], Enumerable.Range(0, 51).Where(seed => plans.Of(seed).Count == 2));
        Assert.All(plans.Of(9)[1], static fault => Assert.Equal(FaultKind.UnacknowledgedSend, fault.Kind));
        Assert.Equal(["Books", "Orders:paid", "Orders:placed"], plans.Of(9)[1].Select(static fault => fault.Known.Type).Distinct().Order());
    }

    [Fact]
    public void One_default_seed_in_eighteen_runs_again_and_fails_each_kind_of_commit()
    {
        var plans = PlansOf(~RocketMQFaults.UnacknowledgedSend);

        Assert.Equal([8, 26, 44], Enumerable.Range(0, 51).Where(seed => plans.Of(seed).Count == 2));
        Assert.All(plans.Of(8)[1], static fault => Assert.Equal(FaultKind.FailedCommit, fault.Kind));
        Assert.Equal(["Books", "Orders:paid", "Orders:placed", "POST /orders"], plans.Of(8)[1].Select(TypeOf).Order());
        Assert.NotEqual(plans.Of(8)[1].Select(static fault => $"{fault}").Order(), plans.Of(26)[1].Select(static one => $"{one}").Order());

        static string TypeOf(PlannedFault fault) => fault.Known.Type;
    }

    [Theory]
    [InlineData(~RocketMQFaults.Failover, RocketMQFaults.Failover)]
    [InlineData(~RocketMQFaults.FailedCommit, RocketMQFaults.FailedCommit)]
    [InlineData(~RocketMQFaults.UnacknowledgedSend, RocketMQFaults.UnacknowledgedSend)]
    [InlineData(~RocketMQFaults.CrashAtCommit, RocketMQFaults.CrashAtCommit)]
    [InlineData(RocketMQFaults.Default & ~RocketMQFaults.Failover, RocketMQFaults.Failover)]
    [InlineData(RocketMQFaults.Default, RocketMQFaults.None)]
    public void Twenty_seeds_plan_each_variant_that_the_options_do_not_leave_out(RocketMQFaults faults, RocketMQFaults leftOut)
    {
        var planned = Enumerable.Range(1, 20).SelectMany(PlansOf(faults).Of).SelectMany(static run => run).Select(static one => one.Kind);

        Assert.Equal(Enum.GetValues<FaultKind>().Where(kind => kind.Family() != leftOut), planned.Distinct().Order());
        Assert.Equal(leftOut, FaultSelection.Of(faults).LeftOut);
        Assert.Null(FaultSelection.Of(faults).Warning());
    }

    [Fact]
    public void Each_seed_fails_commits_when_that_is_the_only_fault() => Assert.All(
        Enumerable.Range(0, 3).Select(PlansOf(RocketMQFaults.FailedCommit).Of),
        static runs => Assert.Equal(4, Assert.Single(runs).Count(static fault => fault.Kind == FaultKind.FailedCommit)));

    private static SeedPlans PlansOf(RocketMQFaults faults) => new(SampleReference.Create(), FaultSelection.Of(faults));
}
