using System.Text.Json;
using RocketAspire.Console.Alerts;
using RocketAspire.Console.Cluster;
using RocketAspire.Console.Settings;

namespace RocketAspire.Console.Tests;

/// <summary>Problems have the names of the Overview, and only knowledge ends them.</summary>
public sealed class TrueAlertTests
{
    private static readonly DateTimeOffset Start = new(2026, 7, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly BrokerState Master = Node("broker-a", 0);
    private static readonly BrokerState Slave = Node("broker-a-s", 1);
    private static readonly BrokerState Second = Node("broker-a-s2", 2);

    private readonly AlertRules _rules = new() { AfterSeconds = 0 };
    private AlertState _state = new() { Clusters = { ["default"] = new ClusterMemory() } };
    private ProblemTracker _tracker;
    private DateTimeOffset _at = Start;

    public TrueAlertTests() => _tracker = new("default", _state.Clusters["default"]);

    private static ClusterSnapshot OneWaits => With(Master) with { Backlog = new Dictionary<string, long> { ["billing"] = 1 } };

    [Fact]
    public void A_late_message_stays_a_problem_over_a_restart_of_its_master_and_of_the_console()
    {
        Poll(OneWaits);
        _at += TimeSpan.FromMinutes(11);
        Assert.Equal("+billing", Poll(OneWaits));

        Assert.Equal("+broker-a", Poll(With(Silent(Master)) with { Unread = ["broker-a"] }));
        Assert.Equal("-broker-a", Poll(OneWaits));
        Restart();
        Assert.Equal("", Poll(OneWaits));
        Assert.Equal("-billing", Poll(With(Master)));
    }

    [Theory]
    [InlineData("the master answers, but not with its table")]
    [InlineData("the master refuses the console")]
    [InlineData("the group has not been asked for its omitted queues")]
    public void A_backlog_that_is_unknown_has_not_ended(string reason)
    {
        Assert.Equal("+billing", Poll(With(Master) with { Backlog = new Dictionary<string, long> { ["billing"] = 20_000 } }));
        var refusing = Master with { Health = BrokerHealth.Refusing, Refusal = new("refused", "", "") };
        var unknown = reason switch
        {
            "the master answers, but not with its table" => With(Master) with { Unread = ["broker-a"] },
            "the master refuses the console" => With(refusing),
            _ => With(Master) with { Shortened = ["billing"] },
        };

        var isRefused = unknown.Nodes.Contains(refusing);
        Assert.Equal(isRefused ? "+console" : "", Poll(unknown));
        Assert.True(_tracker.Problems.Single(static one => one.Problem.Subject == "billing").IsUnknown);
        Assert.Contains("-billing", Poll(With(Master)), StringComparison.Ordinal);
        Assert.Empty(_tracker.Problems);
    }

    [Fact]
    public void Dead_letters_that_are_not_counted_yet_have_not_ended()
    {
        Poll(With(Master));
        Assert.Equal("+billing", Poll(With(Master) with { DeadLetters = new Dictionary<string, long> { ["billing"] = 1 } }));

        Restart();

        Assert.Equal("", Poll(With(Master) with { DeadLetters = null }));
        Assert.Equal("", Poll(With(Master)));
    }

    [Fact]
    public void A_disk_that_its_broker_does_not_report_is_still_full()
    {
        Assert.Equal("+broker-a", Poll(With(Full(Master))));
        Assert.Equal("", Poll(With(Master with { Runtime = new Dictionary<string, string> { ["brokerVersionDesc"] = "V5_3_3" } })));
        Assert.Equal("-broker-a", Poll(With(Master)));
    }

    [Fact]
    public void Each_lost_slave_has_its_name_also_when_the_pages_no_longer_show_it()
    {
        Poll(With(Master, Slave, Second));
        Assert.Equal("+broker-a-s", Poll(With(Master, Silent(Slave), Second)));
        Restart();
        Assert.Equal("+broker-a-s2", Poll(With(Master)));
        Assert.Equal("-broker-a-s", Poll(With(Master, Slave)));
    }

    [Fact]
    public void A_problem_that_was_reported_under_a_number_keeps_it()
    {
        Poll(With(Master, Slave with { KnownName = null }));
        Assert.Equal("+broker-a (2)", Poll(With(Master)));

        Assert.Equal("", Poll(With(Master, Silent(Slave))));
        Assert.Equal("-broker-a (2)", Poll(With(Master, Slave)));
    }

    [Theory]
    [InlineData("broker-a-s namesrv-2", "+broker-a")]
    [InlineData("10.0.0.1:10911, 10.0.1.2:9876", "+broker-a")]
    [InlineData("broker-a", "+namesrv-2")]
    public void A_mute_takes_the_names_and_addresses_of_the_Overview(string subjects, string reported)
    {
        var mute = new AlertMute("default", subjects, Start.AddHours(1));
        _state.Mutes.Add(mute);
        var broken = With(Silent(Master), Silent(Slave));
        broken = broken with { NameServers = [broken.NameServers[0], broken.NameServers[1] with { Problem = "timed out" }] };
        Poll(With(Master, Slave));

        Assert.Equal(reported, Poll(broken));
        Assert.Empty(mute.UnknownSubjects(With(Master, Slave) with { ProgressAt = Start }, []));
    }

    [Fact]
    public void A_mute_names_its_subjects_that_do_not_exist()
    {
        var mute = new AlertMute("default", "broker-a-s, broker-as batch-*", Start);

        Assert.Equal(["broker-as"], mute.UnknownSubjects(With(Master, Slave) with { ProgressAt = Start }, []));
        Assert.Empty(mute.UnknownSubjects(ClusterSnapshot.Empty, []));
    }

    [Theory]
    [InlineData("lost")]
    [InlineData("lost without a name")]
    [InlineData("full")]
    public void The_mute_of_a_slave_does_not_silence_its_master(string trouble)
    {
        var slave = trouble == "lost without a name" ? Slave with { KnownName = null } : Slave;
        Poll(With(Master, slave));
        slave = trouble == "full" ? Full(slave) : Silent(slave);
        Poll(With(Master, slave));
        var open = Assert.Single(_tracker.Problems);

        _state.Mutes.Add(new("default", open.Problem.MuteName, Start.AddHours(1)));

        Assert.True(_state.Mutes[0].Covers(open));
        Assert.Equal("+broker-a", Poll(With(Silent(Master), slave)));
    }

    [Fact]
    public void A_killed_leader_is_named_and_not_called_a_follower()
    {
        Poll(With(Peer(0, leads: true), Peer(1), Peer(2)));
        Assert.Equal("+broker-a +broker-a-n0", Poll(With(Silent(Peer(0, leads: true)), Peer(1), Peer(2))));
        Assert.Equal("-broker-a", Poll(With(Gone(Peer(0)), Peer(1, leads: true), Peer(2))));
        Assert.Equal("A broker doesn't answer", Assert.Single(_tracker.Problems).Problem.Text);

        static BrokerState Peer(int index, bool leads = false) =>
            Node($"broker-a-n{index}", index) with { Id = leads ? 0 : index + 1, IsElected = true };
    }

    [Theory]
    [InlineData(BrokerHealth.Silent, false)]
    [InlineData(BrokerHealth.Gone, false)]
    [InlineData(BrokerHealth.Gone, true)]
    public void A_forgotten_slave_stays_forgotten_until_it_has_been_back(BrokerHealth health, bool isExpected)
    {
        var broken = With(Master, Slave with { Health = health, IsExpected = isExpected }, Gone(Second));
        Poll(With(Master, Slave, Second));
        Assert.Equal("+broker-a-s +broker-a-s2", Poll(broken));

        _tracker.Forget(_tracker.Problems[0].Problem);

        Assert.Equal("", Poll(broken));
        Restart();
        Assert.Equal("", Poll(broken));
        Assert.Equal("broker-a-s2", Assert.Single(_tracker.Problems).Problem.Subject);
        Assert.Equal("-broker-a-s2", Poll(With(Master, Slave, Second)));
        Assert.Equal("+broker-a-s", Poll(With(Master, Gone(Slave), Second)));
    }

    [Fact]
    public void A_forgotten_group_takes_its_problems_along_and_lets_others_end()
    {
        var other = new BrokerGroupState("DefaultCluster", "broker-b", [Node("broker-b", 0) with { Group = "broker-b" }]);
        ClusterSnapshot Beside(ClusterSnapshot now) => now with { Groups = [.. now.Groups, other] };
        Poll(Beside(With(Full(Master), Slave)) with { Backlog = new Dictionary<string, long> { ["billing"] = 20_000 } });
        var stopped = Beside(With(Gone(Master), Gone(Slave)));
        Assert.Equal("+broker-a +broker-a-s", Poll(stopped));

        _tracker.ForgetGroup("broker-a");

        // A poll that was under way still has the group.
        Assert.Equal("", Poll(stopped));
        Assert.Equal("-billing", Poll(stopped with { Groups = [other] }));
        Assert.Empty(_state.Clusters["default"].Problems);
    }

    [Fact]
    public void A_lost_broker_without_a_name_stays_a_problem_while_its_group_has_no_master()
    {
        var (leader, first, second) = (Master with { KnownName = null }, Slave with { KnownName = null }, Second with { KnownName = null });
        Poll(With(leader, first, second));
        Assert.Equal("+broker-a (2)", Poll(With(leader, first, Silent(second))));

        Assert.Equal("+broker-a", Poll(With(leader with { Id = 3 }, first, Silent(second))));
    }

    [Fact]
    public void A_group_that_the_pages_remember_from_an_earlier_run_is_a_problem() => Assert.Equal("+broker-a", Poll(With()));

    private static BrokerState Node(string name, int id) => new()
    {
        Cluster = "DefaultCluster",
        Group = "broker-a",
        Id = id,
        Address = $"10.0.0.{id}:10911",
        KnownName = name,
        Runtime = new Dictionary<string, string> { ["commitLogDiskRatio"] = "0.4" },
    };

    private static NameServerState NameServer(int i) => new($"10.0.1.{i}:9876", null, TimeSpan.Zero, []) { Name = $"namesrv-{i}" };

    private static BrokerState Silent(BrokerState node) => node with { Health = BrokerHealth.Silent };

    private static BrokerState Gone(BrokerState node) => node with { Health = BrokerHealth.Gone };

    private static BrokerState Full(BrokerState node) =>
        node with { Runtime = new Dictionary<string, string> { ["commitLogDiskRatio"] = "0.95" } };

    private static ClusterSnapshot With(params BrokerState[] nodes) => new()
    {
        NameServers = [NameServer(1), NameServer(2)],
        Groups = [new("DefaultCluster", "broker-a", nodes)],
        DeadLetters = new Dictionary<string, long>(),
    };

    /// <summary>Returns the reported subjects, with + for a beginning and - for an end.</summary>
    private string Poll(ClusterSnapshot next)
    {
        _at += TimeSpan.FromSeconds(5);
        var reports = _tracker.Update(next with { At = _at, ProgressAt = _at }, _rules, _state.Mutes);
        return string.Join(' ', reports.Select(static report => (report.Until is null ? "+" : "-") + report.Problem.Subject));
    }

    private void Restart()
    {
        _state = JsonSerializer.Deserialize(_state.ToBytes(), AlertStateJson.Default.AlertState)!;
        _tracker = new("default", _state.Clusters["default"]);
    }
}
