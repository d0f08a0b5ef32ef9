using RocketAspire.Client;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Operations.Replicas;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Messages;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>A master of Apache's controllers refuses sends from before an election until it is a slave.</summary>
public sealed class HandoverTests : StubDeploymentCase
{
    private const string AllSteps = "set 1002, elect, demote, set 2";

    private readonly List<string> _said = [];
    private List<string> _unrepaired = [];
    private StubControllers _controllers = null!;
    private string _master = "";

    private string Steps => string.Join(", ", _controllers.Steps);

    public override async ValueTask InitializeAsync()
    {
        await PublishAsync("controller", "--image-tag", "5.5.0");
        _controllers = new(Deployment.Record, Nodes);
        Nodes.Requests = _controllers.RequestsOf;
        await Nodes.StartAsync();
        _master = Nodes.Leaders["broker-a"];
    }

    [Fact]
    public async Task A_restart_elects_only_when_the_successor_has_the_log_of_the_fenced_master()
    {
        long end = 97;
        _controllers.CopiedEnd = () => Interlocked.Increment(ref end);
        _controllers.Allows = step => step != "elect" || Interlocked.Read(ref end) == 100;

        await RestartAsync([_master], Ct);

        Assert.Equal(AllSteps, Steps);
        Assert.Equal([_master], Deployment.Order);
    }

    [Fact]
    public async Task A_successor_that_stays_behind_is_not_elected()
    {
        _controllers.CopiedEnd = () =>
        {
            Time.Skip(ReplicaCheck.CatchUpLimit);
            return 99;
        };

        await RestartAsync([_master], Ct);

        Assert.Equal("set 1002, set 2", Steps);
        Assert.Contains(_said, static line => line.Contains("hasn't copied the end of its master's log", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("set 1002", "set 1002, set 2")]
    [InlineData("elect", AllSteps)]
    [InlineData("demote", AllSteps)]
    public async Task An_interrupted_handover_restores_the_setting_and_never_before_a_due_demotion(string during, string expected)
    {
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        _controllers.Allows = step =>
        {
            if (step == during) interruption.Cancel();
            return true;
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RestartAsync([_master], interruption.Token));

        Assert.Equal(expected, Steps);
        Assert.Empty(Deployment.Order);
    }

    [Theory]
    [InlineData(false, "set 3")]
    [InlineData(true, "demote, set 3")]
    public async Task The_next_restart_restores_what_a_killed_command_has_left(bool hasElected, string expected)
    {
        _controllers.Changed[(_master, "minInSyncReplicas")] = "1003";
        if (hasElected) _controllers.Elect(2);

        await RestartAsync([], Ct);

        Assert.Equal(expected, Steps);
        Assert.Empty(Deployment.Order);
    }

    [Theory]
    [InlineData(null, 0, AllSteps, "")]
    [InlineData("set 1002", 1, "", "could lose acknowledged messages")]
    [InlineData("elect", 1, "set 1002, set 2", "refused")]
    [InlineData("set 2", 1, "set 1002, elect, demote", "run rocketmq broker set 127.0.0.1:")]
    public async Task Controller_elect_removes_or_reports_its_fence_after_each_step(string? refused, int code, string steps, string text)
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        _controllers.Allows = step => step != refused;

        var run = await ElectAsync();

        Assert.Equal((code, steps), (run.ExitCode, Steps));
        Assert.Contains(text, run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Controller_elect_refuses_a_replica_in_sync_that_lacks_the_start_of_the_log()
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        foreach (var store in Nodes.Stores.Values) store.StoredAtMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        Nodes.Stores["broker-a-n1"].LogStart = 20;

        (await ElectAsync()).Failed(1, "the master stays, because replica 2 lacks the start of the log");

        Assert.Equal("", Steps);
    }

    [Fact]
    public async Task Controller_elect_refuses_a_replica_that_lacks_an_account()
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        _controllers.Changed[(_master, "authenticationEnabled")] = "true";
        Nodes.Stores[_master].Users.Add("billing");

        (await ElectAsync()).Failed(1, "the master stays, because replica 2 lacks 1 account (billing)");

        Assert.Equal("", Steps);
    }

    [Fact]
    public async Task Controller_elect_replaces_a_master_that_answers_only_in_part_and_reads_no_timers()
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        _controllers.Changed[(_master, "authenticationEnabled")] = "true";
        Nodes.Stores[_master].UsersAnswer = ResponseCode.SystemBusy;
        foreach (var store in Nodes.Stores.Values) store.Runtime["timerOffsetBehind"] = "7";

        var run = await ElectAsync();

        Assert.Equal((0, AllSteps), (run.ExitCode, Steps));
        Assert.Contains("replica 2 wasn't compared with its master", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Controller_elect_waits_until_the_replica_has_read_its_timers()
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        var (store, unread) = (Nodes.Stores["broker-a-n1"], 2);
        store.Runtime["timerOffsetBehind"] = $"{unread}";
        store.Queue = topic =>
        {
            if (topic != TopicNames.Timer) return null;
            store.Runtime["timerOffsetBehind"] = $"{--unread}";
            return new(0, 2, 1);
        };
        _controllers.Allows = _ => unread == 0;

        Assert.Equal((0, AllSteps), ((await ElectAsync()).ExitCode, Steps));
    }

    [Fact]
    public async Task Both_masters_put_off_the_retries_of_pops_while_they_refuse_writes()
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        _controllers.Changed[(_master, "reviveScanTime")] = "7000";
        _controllers.Changed[("broker-a-n1", "reviveScanTime")] = "9000";
        _controllers.Connections.AddRange([new("127.0.0.1:1", 100, 0, true, 0, 100), new("127.0.0.1:2", 100, 0, true, 0, 100)]);

        var run = await ElectAsync();

        Assert.Equal((0, $"set -9000, set -7000, {AllSteps}, set 9000, set 7000"), (run.ExitCode, Steps));
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, ", set 9000")]
    public async Task A_restart_ends_the_pause_of_the_new_master_only_when_that_has_replicas(bool joins, string lastStep)
    {
        _controllers.Changed[("broker-a-n1", "reviveScanTime")] = "9000";
        Deployment.Restarted = _ => _controllers.Connections.Add(new("127.0.0.1:1", 100, 0, joins, 0, 100));

        await RestartAsync([_master], Ct);

        Assert.Equal($"set -9000, {AllSteps}{lastStep}", Steps);
        Assert.Equal(joins ? 0 : 1, _unrepaired.Count);
        Assert.All(_unrepaired, static line => Assert.EndsWith("reviveScanTime=9000", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restart_restarts_a_replica_once_that_stays_out_of_sync_after_its_handover(bool helps)
    {
        const string Third = "broker-a-n2";
        var limit = TimeSpan.FromSeconds(30);
        Nodes.Release = "V5_3_3";
        var connections = _controllers.Connections;
        connections.AddRange([ConnectionOf(_master), ConnectionOf(Third)]);
        Deployment.Restarted = node =>
        {
            if (node == _master) connections.RemoveAt(1);
            else if (helps) connections.Add(ConnectionOf(Third));
        };
        _controllers.OutOfSync = () =>
        {
            if (connections.Count == 2) return [];
            Time.Skip(limit / 2);
            return [Third];
        };

        var failure = await Record.ExceptionAsync(() => RestartAsync([_master], Ct, limit));

        Assert.True(helps == failure is null, failure?.Message);
        Assert.Equal([_master, Third], Deployment.Order);
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(int.MaxValue, 1)]
    public async Task An_election_waits_for_the_third_replica_and_names_one_that_stays_out_of_sync(int looksBehind, int problems)
    {
        _controllers.AddressOf = node => Nodes.Addresses[node.Name];
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);
        var before = (await new RunningControllers(Deployment, cluster, Ct).ReplicasAsync("broker-a"))!;
        var looks = 0;
        _controllers.OutOfSync = () =>
        {
            Time.Skip(TimeSpan.FromSeconds(10));
            return ++looks <= looksBehind ? ["broker-a-n2"] : [];
        };

        var election = new MasterElection(cluster.Context(Ct), Nodes.Addresses["namesrv-1"], "shop", before, before.InSync[1]);
        var unfinished = await election.RunAsync();

        Assert.Equal(problems, unfinished.Count);
        Assert.All(unfinished, static line => Assert.StartsWith("replica 3 at", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_restart_stops_a_master_that_it_can_t_fence_instead_of_electing_beside_it()
    {
        var unused = StubCluster.UnusedAddress();
        _controllers.AddressOf = node => node.Name == _master ? unused : $"{Nodes.HostOf(node)}:{node.Port}";

        await RestartAsync([_master], Ct);

        Assert.Equal("", Steps);
        Assert.Equal([_master], Deployment.Order);
    }

    [Fact]
    public async Task An_unreachable_master_only_causes_a_warning()
    {
        var unused = StubCluster.UnusedAddress();
        _controllers.AddressOf = node => node.Name == _master ? unused : Nodes.Addresses[node.Name];

        var run = await ElectAsync();

        Assert.Equal((0, "elect"), (run.ExitCode, Steps));
        Assert.Contains("the election may lose the last messages", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_that_copies_from_the_former_master_is_the_only_suspect_so_that_it_may_restart()
    {
        Nodes.Release = "V5_3_3";
        _controllers.Connections.Add(ConnectionOf("broker-a-n1"));
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);

        var faults = await new LogCheck(cluster.Connection, Ct).RunAsync(cluster.ReplicasOf("broker-a")!);

        Assert.Equal(["broker-a-n2"], Assert.Single(faults).Suspects);
    }

    private HaConnectionInfo ConnectionOf(string node) =>
        new(Nodes.HostOf(Deployment.Record.Find(node)!) + ":40000", 100, 0, true, 0, 100);

    private Task<ToolRun> ElectAsync()
    {
        var server = Nodes.Addresses["namesrv-1"];
        return ToolRun.OfAsync("controller", "elect", "broker-a", "2", "-n", server, "--controllers", server);
    }

    private Task<int> RestartAsync(string[] named, CancellationToken token, TimeSpan? limit = null)
    {
        var restart = new RollingRestart(Deployment, Options, new(limit ?? Eventually.Limit), _said.Add);
        restart.Named.AddRange(named);
        _unrepaired = restart.Unrepaired;
        return restart.RunAsync(token);
    }
}
