using RocketAspire.Production.Restarting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>When a group may pause, for clients that poll their routes every 30 s.</summary>
public sealed class RoutePollsTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly RoutePolls _polls;

    public RoutePollsTests()
    {
        _polls = new(TimeSpan.FromSeconds(30), _time);
        See();
    }

    [Fact]
    public void The_first_group_waits_too_because_an_earlier_command_may_have_restarted_another()
    {
        AssertWaits("a");
        _time.Advance(TimeSpan.FromSeconds(35));
        See();
        Assert.Equal(TimeSpan.Zero, _polls.RemainingFor("a"));
    }

    [Fact]
    public void The_time_counts_from_a_group_s_return_and_only_for_the_other_groups()
    {
        _polls.Forget("a");
        _time.Advance(TimeSpan.FromMinutes(5));
        See();

        AssertWaits("b");
        Assert.Equal(TimeSpan.Zero, _polls.RemainingFor("a"));
    }

    [Fact]
    public void A_name_server_s_restart_an_election_and_a_closing_each_begin_the_time_again()
    {
        _time.Advance(TimeSpan.FromMinutes(5));
        _polls.Forget(null);
        See();
        AssertWaits("a");

        _time.Advance(TimeSpan.FromMinutes(5));
        _polls.See("b", "another");
        AssertWaits("a");

        _time.Advance(TimeSpan.FromMinutes(5));
        _polls.NoteClosing("a");
        AssertWaits("a");
    }

    private void AssertWaits(string group) => Assert.InRange(_polls.RemainingFor(group).TotalSeconds, 30, 35);

    private void See()
    {
        _polls.See("a", "master of a");
        _polls.See("b", "master of b");
    }
}
