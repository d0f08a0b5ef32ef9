using System.Globalization;
using RocketAspire.Operations.Timelines;
using RocketAspire.Protocol.Bodies;

namespace RocketAspire.Console.Tests;

/// <summary>The time line that the terminal and the console share.</summary>
public sealed class TimelineTests
{
    private readonly GroupTimeline _timeline = new("a");

    [Fact]
    public void A_leader_of_the_engine_dates_the_loss_and_its_election_between_two_looks()
    {
        Assert.Equal(["n0 leads a since 5"], Look(10, true, Leader("n0", 1, ageMs: 5000), new("n1", true)));
        Assert.Equal(
            ["n0 was lost at 10.77", "n1 leads a since 11; the group had no leader for 0.23 s"],
            Look(12, true, new("n0", false), Leader("n1", 2, ageMs: 1000, gapMs: 230)));
        Assert.Equal(["n0 is back since 14"], Look(14, true, new("n0", true), Leader("n1", 2, ageMs: 3000, gapMs: 230)));
        Assert.Empty(Look(16, true, new("n0", true), new("n1", true, Leads: true)));
        Assert.Equal(
            ["n1 leads a since 17; the group had no leader for 0.50 s"],
            Look(18, true, new("n0", true), Leader("n1", 3, ageMs: 1000, gapMs: 500)));
    }

    [Fact]
    public void A_loss_that_was_noticed_late_gets_the_time_that_fits_the_measured_gap()
    {
        Look(10, true, Leader("n0", 1, ageMs: 5000), new("n1", true));
        var noticed = Assert.Single(_timeline.Look(At(14), true, [new("n0", false), new("n1", true)]));

        var events = _timeline.Look(At(16), true, [new("n0", false), Leader("n1", 2, ageMs: 2500, gapMs: 2000)]);

        Assert.Equal([("n0", At(11.5)), ("n1", At(13.5))], events.Select(static entry => (entry.Node, entry.At)));
        Assert.Same(noticed, events[0].Corrects);
        Assert.Equal((EventTexts.MeasuredGap, TimeSpan.FromSeconds(2)), events[1].Gap);

        static DateTimeOffset At(double seconds) => DateTimeOffset.UnixEpoch.AddSeconds(seconds);
    }

    [Fact]
    public void A_leader_that_stepped_down_before_its_loss_keeps_the_time_of_its_loss()
    {
        Look(10, true, Leader("n0", 1, ageMs: 5000), new("n1", true));
        Look(12, true, new("n0", true), new("n1", true));
        Look(20, true, new("n0", false), new("n1", true));
        Assert.Equal(
            ["n1 leads a since 21; the group had no leader for 10.00 s"],
            Look(22, true, new("n0", false), Leader("n1", 2, ageMs: 1000, gapMs: 10_000)));
    }

    [Fact]
    public void A_leader_that_slept_through_the_gap_does_not_shorten_it()
    {
        Look(10, true, Leader("n0", 1, ageMs: 5000), new("n1", true));
        Look(12, true, new("n0", false), new("n1", false));
        Assert.Equal(
            ["n1 leads a since 32; the group had no leader for about 20 s"],
            Look(32, true, new("n0", false), Leader("n1", 2, ageMs: 0, gapMs: 130)));
    }

    [Fact]
    public void Without_a_leaders_report_the_gap_is_what_the_looks_have_seen()
    {
        Assert.Equal(["n0 leads a"], Look(10, true, new("n0", true, Leads: true), new("n1", true)));
        Assert.Equal(["n0 was lost at 12"], Look(12, true, new("n0", false), new("n1", true)));
        Assert.Equal(
            ["n1 leads a since 20; the group had no leader for about 8 s"], Look(20, true, new("n0", false), new("n1", true, Leads: true)));
        Assert.Equal(["n0 is back since 21"], Look(21, true, new("n0", true, Leads: true), new("n1", true, Leads: true)));
        Assert.Equal(
            ["n0 leads a since 23.5; the group had no leader for less than 3 s"],
            Look(23.5, true, new("n0", true, Leads: true), new("n1", true)));
    }

    [Fact]
    public void No_slave_takes_over_and_the_gap_ends_with_the_masters_return()
    {
        Assert.Equal(["s doesn't answer"], Look(10, false, new("m", true, Leads: true), new("s", false)));
        Assert.Equal(["m was lost at 12", "s is back since 12"], Look(12, false, new("m", false), new("s", true)));
        Assert.Equal(
            ["m takes messages again since 42; the group had no master for about 30 s"],
            Look(42, false, new("m", true, Leads: true), new("s", true)));
    }

    [Fact]
    public void A_leader_that_only_the_name_servers_have_missed_has_led_throughout()
    {
        Assert.Equal(["n0 leads a"], Look(10, true, new("n0", true, Leads: true), new("n1", true)));
        Assert.Empty(Look(12, true, new("n0", true), new("n1", true)));
        Assert.Empty(Look(40, true, new("n0", true, Leads: true), new("n1", true)));
    }

    [Fact]
    public void A_gap_that_began_before_the_first_look_gets_no_length()
    {
        Assert.Equal(["n0 doesn't answer"], Look(10, true, new("n0", false), new("n1", true)));
        Assert.Equal(["n1 leads a since 12"], Look(12, true, new("n0", false), new("n1", true, Leads: true)));
    }

    private static SeenNode Leader(string name, int term, int ageMs, int? gapMs = null) => new(
        name, true, true, new Takeover(term, TimeSpan.FromMilliseconds(ageMs), gapMs is { } gap ? TimeSpan.FromMilliseconds(gap) : null));

    private IEnumerable<string> Look(double seconds, bool elects, params SeenNode[] nodes) =>
        _timeline.Look(DateTimeOffset.UnixEpoch.AddSeconds(seconds), elects, nodes).Select(static entry => entry.Describe(
            (entry.At - DateTimeOffset.UnixEpoch).TotalSeconds.ToString(CultureInfo.InvariantCulture), static text => text));
}
