using System.Text.Json;
using System.Text.RegularExpressions;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;
using RocketAspire.Console.Text;
using RocketAspire.Operations.Lag;
using RocketAspire.TestSupport.Consoles;

namespace RocketAspire.Console.Tests;

/// <summary>When problems begin and end.</summary>
public sealed partial class ProblemTrackerTests
{
    private static readonly DateTimeOffset Start = new(2026, 7, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly AlertRules _rules = new() { AfterSeconds = 60, BacklogMessages = 100 };
    private AlertState _state = new() { Clusters = { ["default"] = new ClusterMemory() } };
    private ProblemTracker _tracker;
    private ClusterSnapshot _now = Healthy;

    public ProblemTrackerTests() => _tracker = new ProblemTracker("default", _state.Clusters["default"]);

    private static ClusterSnapshot Healthy => new()
    {
        At = Start,
        ProgressAt = Start,
        NameServers = [new NameServerState("10.0.0.1:9876", null, TimeSpan.Zero, [])],
        Groups =
        [
            Group("broker-a", Node("broker-a", 0, "10.0.0.2:10911"), Node("broker-a", 1, "10.0.0.3:10911")),
            Group("broker-b", Node("broker-b", 0, "10.0.0.4:10911")),
        ],
        DeadLetters = new Dictionary<string, long> { ["billing"] = 7 },
    };

    [Fact]
    public void A_problem_is_reported_once_after_it_has_lasted_and_once_after_it_has_ended()
    {
        Assert.Empty(After(0, Healthy));
        Assert.Empty(After(2, WithBacklog(500)));
        Assert.Empty(After(50, WithBacklog(700)));
        var begun = Assert.Single(After(20, WithBacklog(900)));
        Assert.Equal((ProblemKind.Backlog, "billing", null), (begun.Problem.Kind, begun.Problem.Subject, begun.Until));
        Assert.Equal(Start.AddSeconds(2), begun.Since);
        Assert.Empty(After(600, WithBacklog(900)));

        // A short pause is no end.
        Assert.Empty(After(10, Healthy));
        Assert.Empty(After(10, WithBacklog(900)));
        Assert.Empty(After(10, Healthy));
        var ended = Assert.Single(After(60, Healthy));
        Assert.Equal((begun.Since, Start.AddSeconds(702)), (ended.Since, ended.Until));
        Assert.Empty(After(600, Healthy));
    }

    [Fact]
    public void A_short_problem_is_not_reported()
    {
        Assert.Empty(After(0, WithBacklog(500)));
        Assert.Empty(After(30, Healthy));
        Assert.Empty(After(600, Healthy));
        Assert.Empty(_tracker.Problems);
    }

    [Fact]
    public void A_restarted_console_repeats_nothing_and_reports_the_end()
    {
        After(0, WithBacklog(500));
        Assert.Single(After(60, WithBacklog(500)));

        Restart();

        Assert.Empty(After(5, WithBacklog(500)));
        Assert.Empty(After(600, WithBacklog(500)));
        Assert.Empty(After(5, Healthy));
        Assert.NotNull(Assert.Single(After(60, Healthy)).Until);
    }

    [Fact]
    public void Each_lost_broker_is_a_problem_also_after_a_restart_and_takes_no_other_problem_away()
    {
        After(0, WithBacklog(500));
        Assert.Single(After(60, WithBacklog(500)));
        var master = Node("broker-a", 0, "10.0.0.2:10911", BrokerHealth.Silent);
        var silent = Healthy with { Groups = [Group("broker-a", master), Healthy.Groups[1]] };
        After(5, silent);
        var lost = After(60, silent);
        Assert.Equal(["broker-a", "broker-a (2)"], lost.Select(static report => report.Problem.Subject));
        Assert.All(lost, static report => Assert.Equal(ProblemKind.LostNode, report.Problem.Kind));

        // Its name server has forgotten it, and the console has too.
        Restart();
        var gone = Healthy with { Groups = [Healthy.Groups[1]] };
        Assert.Empty(After(5, gone));
        Assert.Empty(After(600, gone));
        // The master is back at another address, its slave is not.
        var half = Healthy with { Groups = [Group("broker-a", Node("broker-a", 0, "10.0.0.9:10911")), Healthy.Groups[1]] };
        After(5, half);
        Assert.Equal(["broker-a", "billing"], After(60, half).Select(static report => report.Problem.Subject).Reverse());
        After(5, Healthy);
        Assert.Equal("broker-a (2)", Assert.Single(After(60, Healthy)).Problem.Subject);
    }

    [Fact]
    public void A_lost_slave_has_its_own_words_and_lets_backlogs_end_and_begin()
    {
        After(0, WithBacklog(500));
        Assert.Single(After(60, WithBacklog(500)));
        var alone = Healthy with { Groups = [Group("broker-a", Healthy.Groups[0].Nodes[0]), Healthy.Groups[1]] };
        After(5, alone);
        Assert.Equal(
            [("A slave doesn't answer", false), ("A consumer group falls behind", true)],
            After(60, alone).Select(static report => (report.Problem.Text, report.Until is not null)));
        var behind = WithBacklog(500) with { Groups = alone.Groups };
        After(5, behind);
        Assert.Equal("billing", Assert.Single(After(60, behind)).Problem.Subject);

        var none = Healthy with { Groups = [Healthy.Groups[1]] };
        After(5, none);
        Assert.Equal("A broker group has no master and takes no messages", Assert.Single(After(60, none)).Problem.Text);
    }

    [Fact]
    public void A_mute_holds_back_its_subjects_over_a_restart_and_what_is_still_open_is_reported_after_it()
    {
        _state.Mutes.AddRange([new("default", "audit, bill*", Start.AddHours(1)), new("other", AlertMute.Everything, Start.AddHours(1))]);
        var broken = WithBacklog(500) with { Groups = [Group("broker-a", Healthy.Groups[0].Nodes[0]), Healthy.Groups[1]] };
        After(0, Healthy);
        After(5, broken);
        Assert.Equal("broker-a (2)", Assert.Single(After(60, broken)).Problem.Subject);
        Restart();
        Assert.Empty(After(60, broken));

        _state.Mutes.Clear();

        var held = Assert.Single(After(5, broken));
        Assert.Equal(("billing", Start.AddSeconds(5)), (held.Problem.Subject, held.Since));
    }

    [Fact]
    public void A_forgotten_broker_is_not_expected_back()
    {
        After(0, Healthy);
        var less = Healthy with { Groups = [Healthy.Groups[0]] };
        After(5, less);
        Assert.Single(After(60, less));

        _tracker.Forget(_tracker.Problems[0].Problem);

        Assert.Empty(After(5, less));
        Assert.Empty(After(600, less));
        Assert.Empty(_tracker.Problems);
    }

    [Fact]
    public void When_no_name_server_answers_all_other_problems_stay_as_they_were()
    {
        After(0, WithBacklog(500));
        Assert.Single(After(60, WithBacklog(500)));
        var dark = Healthy with
        {
            Problem = new TimeoutException(),
            NameServers = [new NameServerState("10.0.0.1:9876", "timed out", TimeSpan.Zero, [])],
        };

        After(5, dark);
        Assert.Equal("10.0.0.1:9876", Assert.Single(After(60, dark)).Problem.Subject);
        Assert.Equal(2, _tracker.Problems.Count);
    }

    [Fact]
    public void Only_dead_letters_that_came_while_the_console_knew_the_group_are_news()
    {
        Assert.Empty(After(0, Healthy));
        Assert.Empty(After(60, Healthy));
        var more = Healthy with { DeadLetters = new Dictionary<string, long> { ["billing"] = 9, ["audit"] = 1 } };
        After(5, more);
        var news = After(60, more);
        Assert.Equal([("billing", "2"), ("audit", "1")], news.Select(static one => (one.Problem.Subject, one.Problem.Values[0].Value)));

        After((int)ProblemFinder.LettersQuiet.TotalSeconds, more);
        Assert.Equal(2, After(60, more).Count(static report => report.Until is not null));
    }

    [Fact]
    public void The_first_message_after_a_quiet_night_is_not_hours_late()
    {
        After(0, Healthy);
        After(5, Late(1, TimeSpan.FromHours(8)));
        Assert.Empty(After(60, Late(1, TimeSpan.FromHours(8))));

        After(600, Late(1, TimeSpan.FromHours(8)));
        var late = Assert.Single(After(60, Late(1, TimeSpan.FromHours(8))));
        Assert.Equal("12 min", late.Problem.Values[1].Value);
    }

    [Fact]
    public void A_group_that_never_consumed_becomes_late_when_it_was_behind_before_the_console_started()
    {
        After(0, WithBacklog(1));
        After(600, WithBacklog(1));

        Assert.Equal("11 min", Assert.Single(After(60, WithBacklog(1))).Problem.Values[1].Value);
    }

    [Fact]
    public void A_group_is_as_late_as_its_oldest_waiting_message_and_not_as_its_last_consumed_one()
    {
        ClusterSnapshot Waiting(int minutes) => Late(1, TimeSpan.FromHours(8)) with
        {
            GroupRows = new Dictionary<string, GroupRow>
            {
                ["billing"] = new(new(LagState.Unclear, ""), false, 1, 1, TimeSpan.FromMinutes(minutes), 0, []),
            },
        };

        After(0, Waiting(2));
        Assert.Empty(After(60, Waiting(3)));

        After(600, Waiting(13));
        Assert.Equal("14 min", Assert.Single(After(60, Waiting(14))).Problem.Values[1].Value);
    }

    [Fact]
    public void Ignored_groups_and_limits_of_zero_are_no_problem()
    {
        var rules = _rules with { AfterSeconds = 0, IgnoredGroups = "audit, bill*" };
        Assert.Empty(_tracker.Update(WithBacklog(500) with { At = Start.AddSeconds(1) }, rules));
        rules = _rules with { AfterSeconds = 0, BacklogMessages = 0, BacklogMinutes = 0 };
        Assert.Empty(_tracker.Update(WithBacklog(500) with { At = Start.AddSeconds(2) }, rules));
        rules = _rules with { AfterSeconds = 0 };
        Assert.Single(_tracker.Update(WithBacklog(500) with { At = Start.AddSeconds(3) }, rules));
    }

    [Fact]
    public void A_full_disk_is_a_problem()
    {
        var full = Healthy with { Groups = [Group("broker-a", Node("broker-a", 0, "10.0.0.2:10911", disk: "0.93")), Healthy.Groups[1]] };

        var found = Assert.Single(_tracker.Update(full, _rules with { AfterSeconds = 0 }));

        Assert.Equal((ProblemKind.Disk, "broker-a", "93 %"), (found.Problem.Kind, found.Problem.Subject, found.Problem.Values[1].Value));
    }

    [Fact]
    public void Each_problem_has_a_Chinese_text()
    {
        var files = Directory.EnumerateFiles(Path.Combine(ConsoleProcess.Sources, "Alerts"), "*Finder.cs");
        var source = string.Concat(files.Select(File.ReadAllText));
        string[] texts = [.. ProblemText().Matches(source).Select(static match => match.Groups[1].Value)];

        Assert.Equal(9, texts.Length);
        Assert.Equal([], texts.Where(static text => Translations.Find(text, "zh") is null));
    }

    [GeneratedRegex("\"(A [^\"]+)\"")]
    private static partial Regex ProblemText();

    private static BrokerGroupState Group(string name, params BrokerState[] nodes) => new("DefaultCluster", name, nodes);

    private static BrokerState Node(
        string group, long id, string address, BrokerHealth health = BrokerHealth.Up, string disk = "0.4") => new()
        {
            Cluster = "DefaultCluster",
            Group = group,
            Id = id,
            Address = address,
            Health = health,
            Runtime = new Dictionary<string, string> { ["commitLogDiskRatio"] = disk },
        };

    private static ClusterSnapshot WithBacklog(long messages) =>
        Healthy with { Backlog = new Dictionary<string, long> { ["billing"] = messages } };

    /// <summary>A backlog whose last consumed message is of a certain age when the test begins.</summary>
    private static ClusterSnapshot Late(long messages, TimeSpan age) =>
        WithBacklog(messages) with { Progress = [new TopicProgress("billing", "orders", 10, 10 - messages, Start - age)] };

    private IReadOnlyList<ProblemReport> After(int seconds, ClusterSnapshot next)
    {
        var at = _now.At.AddSeconds(seconds);
        _now = next with { At = at, ProgressAt = at };
        return _tracker.Update(_now, _rules, _state.Mutes);
    }

    /// <summary>Continues with what the state file keeps.</summary>
    private void Restart()
    {
        _state = JsonSerializer.Deserialize<AlertState>(_state.ToBytes(), AlertStateJson.Default.AlertState)!;
        _tracker = new ProblemTracker("default", _state.Clusters["default"]);
    }
}
