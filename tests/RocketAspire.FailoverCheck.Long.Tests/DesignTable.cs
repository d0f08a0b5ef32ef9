using RocketAspire.AppHost.Tests;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;

namespace RocketAspire.FailoverCheck.Long.Tests;

/// <summary>
/// The check must fail each bug for its own reason, and pass each right design. The rows take turns with the topologies, and a bug runs
/// only the round that finds it. The journey of the check has two further bugs.
/// </summary>
public sealed class DesignTable
{
    private const string ByHandler = "were accepted before the outage";
    private const string ByApi = "were accepted during the outage";
    private const string WithoutSlave = "were accepted while the slaves were down";

    [Theory]
    [InlineData(Design.RetriesThenAnswers503, "controller")]
    [InlineData(Design.Ordered, "dledger")]
    [InlineData(Design.Pop, Shops.SyncPair)]
    public async Task A_right_design_passes(Design design, string topology)
    {
        await using var shop = await Shops.StartAsync(design, topology);

        var report = await shop.CheckAsync();

        TestContext.Current.TestOutputHelper!.WriteLine(report.ToString());
        var hasSlaves = topology == Shops.SyncPair;
        Assert.Equal(hasSlaves ? FailoverRounds.All : FailoverRounds.All & ~FailoverRounds.LostDisk, report.Rounds);
        Assert.Equal(!hasSlaves, report.Notes.Any(static note => note.StartsWith("The lost disk doesn't apply", StringComparison.Ordinal)));
        var unmet = report.Notes.Where(static note => note.Contains("didn't run during the outage", StringComparison.Ordinal));
        if (design is not (Design.Pop or Design.Ordered)) Assert.Empty(unmet);
    }

    [Theory]
    [InlineData(Design.SwallowsFailedSend, "dledger", FailoverRounds.Outage, ByApi)]
    [InlineData(Design.QueuesInMemory, "single", FailoverRounds.Outage, ByApi)]
    [InlineData(Design.SwallowsFailedFollowUp, "controller", FailoverRounds.Outage, ByHandler)]
    [InlineData(Design.AcknowledgesBeforeWork, Shops.SyncPair, FailoverRounds.Outage, ByHandler)]
    [InlineData(Design.SendsOneWay, Shops.SyncPair, FailoverRounds.LostDisk, WithoutSlave)]
    [InlineData(Design.Answers503, Shops.AsyncPair, FailoverRounds.LostDisk, "acknowledged messages without a slave")]
    public async Task A_lost_order_is_reported_with_its_reason(Design design, string topology, FailoverRounds round, string reason)
    {
        await using var shop = await Shops.StartAsync(design, topology);
        // A service that has just started is slow, so its first orders get the usual time.
        await shop.CheckAsync(new() { Rounds = FailoverRounds.None });

        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(() => shop.CheckAsync(ShopApplication.ExpectingLoss(round)));

        TestContext.Current.TestOutputHelper!.WriteLine(failure.Message);
        var cause = topology == Shops.AsyncPair ? FailoverCause.Topology : FailoverCause.Service;
        Assert.True((round, cause) == (failure.Round, failure.Cause), failure.Message);
        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
        Assert.Empty(failure.DoubledIds);
        await shop.AssertStaysLostAsync(failure);
    }
}
