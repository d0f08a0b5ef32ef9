using RocketAspire.AppHost.Tests;
using RocketAspire.FailoverCheck.Service;
using RocketAspire.Hosting;

namespace RocketAspire.FailoverCheck.Long.Tests;

/// <summary>
/// The check must fail each bug at its own hop, and pass each right design. The rows take turns with the topologies, and a bug runs only
/// the round that finds it. The journey of the check has two further bugs.
/// </summary>
public sealed class DesignTable
{
    private const string InSend = "vanished in the send of api: topic Orders lacks its message";
    private const string NoFollowUp = ", which acknowledged its message in topic Orders, but sent no follow-up to topic Parcels";
    private const string InPackers = "vanished in group packers of api" + NoFollowUp;
    private const string InWorker = "vanished in group packers of worker" + NoFollowUp;
    private const string InNotifier = "vanished in group notifiers of notifier, which acknowledged its message in topic Parcels";

    [Theory]
    [InlineData(Design.RetriesThenAnswers503, "controller")]
    [InlineData(Design.Ordered, "dledger")]
    [InlineData(Design.Pop, Shops.SyncPair)]
    [InlineData(Design.RelaysWithLease, Shops.SyncPair)]
    [InlineData(Design.CallsApi, Shops.SyncPair)]
    public async Task A_right_design_passes(Design design, string topology)
    {
        await using var shop = await Shops.StartAsync(design, topology);

        var report = await shop.CheckAsync();

        TestContext.Current.TestOutputHelper!.WriteLine(report.ToString());
        var hasSlaves = Shops.Chosen(topology) == Shops.SyncPair;
        Assert.Equal(hasSlaves ? FailoverRounds.All : FailoverRounds.All & ~FailoverRounds.LostDisk, report.Rounds);
        Assert.Equal(!hasSlaves, report.Notes.Any(static note => note.StartsWith("The lost disk doesn't apply", StringComparison.Ordinal)));
        var unmet = report.Notes.Where(static note => note.Contains("didn't run during the outage", StringComparison.Ordinal));
        if (design is not (Design.Pop or Design.Ordered)) Assert.Empty(unmet);
        string[] moments = ["send to topic Orders", "send to topic Parcels", "in group packers", "in group notifiers"];
        Assert.StartsWith("The orders passed topic Orders from api, topic Parcels", report.Covered[0], StringComparison.Ordinal);
        Assert.All(moments, moment => Assert.Contains(report.Covered, line => line.Contains(moment, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_relay_of_another_service_may_repeat_an_unanswered_send()
    {
        await using var shop = await Shops.StartAsync(Design.Outbox, "dledger");

        var report = await shop.CheckAsync(new() { Rounds = FailoverRounds.Crash });

        Assert.Contains(report.Covered, static line => line.Contains("send to topic Orders", StringComparison.Ordinal));
        Assert.DoesNotContain(report.Notes, static note => note.Contains("hasn't repeated", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Design.SwallowsFailedSend, "dledger", FailoverRounds.Outage, InSend, "failed unnoticed")]
    [InlineData(Design.QueuesInMemory, "single", FailoverRounds.Outage, InSend, "waited in memory")]
    [InlineData(Design.SwallowsFailedFollowUp, "controller", FailoverRounds.Outage, InPackers, "hid a failed send")]
    [InlineData(Design.SkipsRetry, Shops.SyncPair, FailoverRounds.Outage, InPackers, "committed first and then skipped the retry")]
    [InlineData(Design.AcknowledgesBeforeWork, Shops.SyncPair, FailoverRounds.Outage, InPackers, "returned Success before its work")]
    [InlineData(Design.CoarseKey, Shops.SyncPair, FailoverRounds.Outage, InWorker, "give each order a key of its own")]
    [InlineData(Design.SavesByTimer, Shops.SyncPair, FailoverRounds.Crash, InWorker, "returned Success before its work")]
    [InlineData(Design.HidesFailedCall, Shops.SyncPair, FailoverRounds.Crash, InNotifier, "hid a failed call to api")]
    [InlineData(Design.SendsOneWay, Shops.SyncPair, FailoverRounds.LostDisk, InSend, "the send was one-way")]
    [InlineData(Design.Answers503, Shops.AsyncPair, FailoverRounds.LostDisk, "while the slaves were down", "without a slave")]
    public async Task A_lost_order_is_reported_with_its_hop(Design design, string topology, FailoverRounds round, string hop, string remedy)
    {
        await using var shop = await Shops.StartAsync(design, topology);

        var failure = await FailureAsync(shop, round, hop, remedy);

        Assert.Equal(topology == Shops.AsyncPair ? FailoverCause.Topology : FailoverCause.Service, failure.Cause);
        Assert.Empty(failure.DoubledIds);
        await shop.AssertStaysLostAsync(failure);
    }

    [Theory]
    [InlineData(Design.RelaysWithNewId, "doubled in the send of api: topic Orders has it under", "again under a new id")]
    // The order has one follow-up or two, because the crash can come between the handler's commit and its send.
    [InlineData(Design.RemembersInMemory, "doubled in group packers of api,", "Record each handled message in the transaction")]
    public async Task A_doubled_order_is_reported_with_its_hop(Design design, string hop, string remedy)
    {
        await using var shop = await Shops.StartAsync(design, Shops.SyncPair);

        var failure = await FailureAsync(shop, FailoverRounds.Crash, hop, remedy);

        Assert.Equal(FailoverCause.Service, failure.Cause);
        Assert.True(await shop.CountAsync(failure.DoubledIds[0], TestContext.Current.CancellationToken) > 1);
    }

    [Fact]
    public async Task Steps_that_share_a_topic_are_told_by_their_tags()
    {
        const string Hop = "vanished in group packers of worker, which acknowledged its message in topic Orders (tag placed), "
            + "but sent no follow-up to topic Orders (tag packed)";
        await using var shop = await Shops.StartAsync(Design.CoarseKeyInOneTopic, Shops.SyncPair);
        await shop.AssertRunsAsync(id: 1);
        // The group's own offset passes the follow-up only when its pull ends, after 20 s.
        await shop.RocketMQ.WaitUntilConsumedAsync("Orders", "packers", TimeSpan.FromSeconds(10), TestContext.Current.CancellationToken);

        await FailureAsync(shop, FailoverRounds.Outage, Hop, "give each order a key of its own");
    }

    private static async Task<RocketMQFailoverException> FailureAsync(ShopApplication shop, FailoverRounds round, string hop, string remedy)
    {
        // A service that has just started is slow, so its first order gets the usual time.
        await shop.AssertRunsAsync(id: 1);

        var failure = await Assert.ThrowsAsync<RocketMQFailoverException>(() => shop.CheckAsync(ShopApplication.ExpectingLoss(round)));

        TestContext.Current.TestOutputHelper!.WriteLine(failure.Message);
        Assert.Equal(round, failure.Round);
        Assert.Contains(hop, failure.Message, StringComparison.Ordinal);
        Assert.Contains(remedy, failure.Message, StringComparison.Ordinal);
        // Two orders that race for a coarse key make their handler fail, and that warning belongs in the message.
        var others = failure.Message.Split('\n').Where(static line => !line.Contains("failed: HandledKeys.Id", StringComparison.Ordinal));
        Assert.DoesNotContain(others, static line => line.Contains("warn: RocketAspire", StringComparison.Ordinal));
        return failure;
    }
}
