using RocketAspire.Hosting.Survival;

namespace RocketAspire.Hosting.Tests.Survival;

/// <summary>An API sends claims, a judge makes decisions of them, and a mailer and an auditor read those.</summary>
public sealed class HopFinderTests
{
    private const int Unreadable = -1;

    private static readonly List<HopGroup> Groups =
    [
        new("judges", ["Claims"], ["judge"]), new("mailers", ["Decisions"], ["mailer"]), new("auditors", ["Decisions"], ["api"]),
    ];

    [Theory]
    [InlineData(0, 0, "vanished in the send of api: topic Claims lacks its message.")]
    [InlineData(1, 0, "vanished in group judges of judge, which acknowledged its message in topic Claims, but sent no follow-up")]
    [InlineData(1, 1, "vanished in group mailers of mailer or group auditors of api, which acknowledged its message in topic Decisions")]
    public void A_lost_order_vanishes_before_the_first_topic_that_lacks_it(int claims, int decisions, string hop) =>
        Assert.StartsWith(hop, Finder(claims, decisions).OfLost().Text, StringComparison.Ordinal);

    [Theory]
    [InlineData(2, 2, "doubled in the send of api: topic Claims has it under 2 message ids, for group judges of judge.")]
    [InlineData(1, 2, "doubled in group judges of judge, behind topic Claims")]
    [InlineData(2, 1, "doubled in group mailers of mailer or group auditors of api")]
    public void A_doubled_order_doubles_where_the_copies_that_last_begin(int claims, int decisions, string hop) =>
        Assert.StartsWith(hop, Finder(claims, decisions).OfDoubled().Text, StringComparison.Ordinal);

    [Fact]
    public void A_topic_without_ids_is_named_and_no_topic_with_ids_names_no_hop()
    {
        Assert.Contains("can't recognize orders in topic Decisions", Finder(1, Unreadable).OfLost().Text, StringComparison.Ordinal);
        Assert.Equal(HopKind.Unknown, Finder(Unreadable, Unreadable).OfLost().Kind);
        Assert.Equal(HopKind.Unknown, Finder(Unreadable, Unreadable).OfDoubled().Kind);
    }

    [Fact]
    public void Only_a_group_that_has_finished_counts_as_having_acknowledged()
    {
        Assert.Equal(HopKind.DeadLetter, new HopFinder(Trail(1, 0), Groups, SendersOf) { GaveUp = ["judges"] }.OfLost().Kind);
        Assert.Equal(HopKind.Unfinished, new HopFinder(Trail(1, 0), Groups, SendersOf) { Behind = ["judges"] }.OfLost().Kind);
        Assert.Equal(HopKind.FollowUp, new HopFinder(Trail(1, 0), Groups, SendersOf) { Behind = ["mailers"] }.OfLost().Kind);
    }

    [Fact]
    public void A_crash_behind_an_acknowledgement_points_to_its_group_although_the_follow_up_was_sent()
    {
        var hop = new HopFinder(Trail(1, 1), Groups, SendersOf) { Acknowledged = "judges" }.OfLost();

        Assert.Equal((HopKind.Effect, "judges"), (hop.Kind, Assert.Single(hop.Groups).Name));
        var called = new HopFinder(Trail(1, 1), Groups, SendersOf) { Acknowledged = "judges", HasFailedCalls = true }.OfLost();
        Assert.Equal(["mailers", "auditors", "judges"], called.Groups.Select(static group => group.Name));
    }

    private static HopFinder Finder(int claims, int decisions) => new(Trail(claims, decisions), Groups, SendersOf);

    private static List<string> SendersOf(string topic) => topic == "Claims" ? ["api"] : ["judge"];

    private static List<TopicSighting> Trail(int claims, int decisions) => [Sighting("Claims", claims), Sighting("Decisions", decisions)];

    private static TopicSighting Sighting(string topic, int ids) =>
        ids == Unreadable ? new(topic, Ids: 0, Usual: 0, IsReadable: false) : new(topic, ids, Usual: 1, IsReadable: true);
}
