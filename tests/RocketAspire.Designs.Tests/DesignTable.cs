using RocketAspire.DesignShop;
using RocketAspire.Hosting;

namespace RocketAspire.Designs.Tests;

/// <summary>The check must fail each bug for its own reason, and pass each right design.</summary>
public sealed class DesignTable
{
    private const string ByHandler = "were accepted before the outage";
    private const string ByApi = "were accepted during the outage";
    private const string WithoutSlave = "were accepted while the slaves were down";

    private static readonly string[] Topologies = [ShopApplication.MasterSlave, "dledger", "controller"];

    private static readonly Design[] RightDesigns =
        [Design.Answers503, Design.RetriesThenAnswers503, Design.Outbox, Design.Ordered, Design.Pop, Design.SingleProcess];

    private static readonly Dictionary<Design, (FailoverRounds Round, FailoverCause Cause, string Text)> Reasons = new()
    {
        [Design.SwallowsFailedSend] = (FailoverRounds.Outage, FailoverCause.Service, ByApi),
        [Design.SendsWithoutAwaiting] = (FailoverRounds.Outage, FailoverCause.Service, ByApi),
        [Design.BackgroundSenderDies] = (FailoverRounds.Outage, FailoverCause.Service, ByApi),
        [Design.QueuesInMemory] = (FailoverRounds.Outage, FailoverCause.Service, ByApi),
        [Design.SwallowsFailedFollowUp] = (FailoverRounds.Outage, FailoverCause.Service, ByHandler),
        [Design.AcknowledgesBeforeWork] = (FailoverRounds.Outage, FailoverCause.Service, ByHandler),
        // The outage repeats messages too.
        [Design.NotIdempotent] = (FailoverRounds.Outage, FailoverCause.Service, "have more than one effect"),
        [Design.SendsOneWay] = (FailoverRounds.LostDisk, FailoverCause.Service, WithoutSlave),
        [Design.IgnoresIsAcknowledged] = (FailoverRounds.LostDisk, FailoverCause.Service, WithoutSlave),
        [Design.AsynchronousMasters] = (FailoverRounds.LostDisk, FailoverCause.Topology, "acknowledged messages without a slave"),
    };

    public static IEnumerable<TheoryDataRow<Design, string>> Right =>
        from topology in Topologies
        from design in RightDesigns
        select Row(design, topology, isSample: design == Design.Outbox);

    public static IEnumerable<TheoryDataRow<Design, string>> Bugs =>
        from topology in Topologies
        from bug in Reasons
        where topology == ShopApplication.MasterSlave || bug.Value.Round != FailoverRounds.LostDisk
        select Row(bug.Key, topology, isSample: bug.Key == Design.SwallowsFailedFollowUp);

    [Theory]
    [MemberData(nameof(Right))]
    public async Task A_right_design_passes(Design design, string topology)
    {
        await using var shop = await ShopApplication.StartAsync(design, topology);

        var report = await shop.CheckAsync();

        TestContext.Current.TestOutputHelper!.WriteLine(report.ToString());
        var hasSlaves = topology == ShopApplication.MasterSlave;
        Assert.Equal(hasSlaves ? FailoverRounds.All : FailoverRounds.All & ~FailoverRounds.LostDisk, report.Rounds);
        Assert.Equal(!hasSlaves, report.Notes.Any(static note => note.StartsWith("The lost disk doesn't apply", StringComparison.Ordinal)));
        var unmet = report.Notes.Where(static note => note.Contains("didn't run during the outage", StringComparison.Ordinal));
        if (design is not (Design.Pop or Design.Ordered)) Assert.Empty(unmet);
    }

    [Theory]
    [MemberData(nameof(Bugs))]
    public async Task A_bug_fails_for_its_own_reason(Design design, string topology)
    {
        await using var shop = await ShopApplication.StartAsync(design, topology);

        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(() => shop.CheckAsync());

        TestContext.Current.TestOutputHelper!.WriteLine(failure.Message);
        var (round, cause, text) = Reasons[design];
        Assert.True((round, cause) == (failure.Round, failure.Cause), failure.Message);
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.Equal(design == Design.NotIdempotent, failure.LostIds.Count == 0);
        Assert.Equal(design == Design.NotIdempotent, failure.DoubledIds.Count > 0);
        await shop.AssertRunsAsync(id: 1);
    }

    private static TheoryDataRow<Design, string> Row(Design design, string topology, bool isSample)
    {
        var row = new TheoryDataRow<Design, string>(design, topology) { Label = $"{design} on {topology}" };
        return isSample && topology == ShopApplication.MasterSlave ? row : row.WithTrait("Run", "Full");
    }
}
