using Microsoft.Extensions.Diagnostics.HealthChecks;
using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Reporting;

namespace RocketAspire.Hosting.Tests;

/// <summary>How commands, probes and Aspire's events change a node's state, and the health that follows. Nothing is started.</summary>
public sealed class NodeStatesTests
{
    private static readonly NodeRun First = new(ProcessId: 100, StartedAt: null);
    private static readonly NodeRun Second = new(ProcessId: 200, StartedAt: null);

    private readonly Dictionary<string, IRocketMQNode> _nodes = TestModel.NodesOf();
    private readonly IRocketMQNode _master;
    private readonly NodeStates _states;
    private readonly ClusterReadiness _readiness;

    public NodeStatesTests()
    {
        _master = _nodes["broker-a"];
        _states = _master.Cluster.NodeStates;
        _readiness = ClusterReadiness.Of(_master.Cluster);
        foreach (var node in _nodes.Values) _states.NoteReport(node, new(NodePhase.Running, First));
        AnswerAll();
    }

    [Fact]
    public void A_pause_reaches_the_health_reports_without_a_display_or_a_probe()
    {
        Assert.Equal(HealthStatus.Healthy, _readiness.Health().Status);

        _states.NotePaused(_master, First);

        const string Problem = "broker-a: paused: its connections stay open and fall silent (Resume ends it)";
        Assert.Equal((HealthStatus.Unhealthy, Problem), Read(_readiness.HealthOf(_master)));
        Assert.Equal((HealthStatus.Degraded, Problem), Read(_readiness.Health()));
        Assert.Equal(["broker-b"], _readiness.Masters.Select(static master => master.Node));
    }

    [Fact]
    public void A_resumed_master_counts_only_after_new_answers_of_itself_and_the_name_servers()
    {
        var epoch = _master.State.Epoch;
        _states.NotePaused(_master, First);
        _states.NoteResumed(_master, First);
        Assert.Equal("broker-a: has not answered yet", _readiness.Health().Description);

        Answer(_master);
        Assert.Equal("namesrv-1, namesrv-2: has not answered yet", _readiness.Health().Description);
        AnswerAll();

        Assert.True(_readiness.IsReady);
        Assert.True(_master.State.Epoch > epoch);
    }

    [Fact]
    public void Reports_of_a_running_process_do_not_end_its_pause()
    {
        _states.NotePaused(_master, First);
        _states.NoteReport(_master, new(NodePhase.Running, First, IsPaused: false));
        Assert.True(_master.State.IsPaused);
    }

    [Fact]
    public void Faults_end_with_their_process_also_when_its_end_was_never_reported()
    {
        _states.NotePaused(_master, First);
        _states.NoteDisconnected(_master, First, isDisconnected: true);
        _states.NoteFaults(_master, First, new("its disk is full") { HasFullDisk = true });

        _states.NoteReport(_master, new(NodePhase.Running, Second));

        Assert.Equal((false, false, null), (_master.State.IsDown, _master.State.IsIsolated, _master.State.Fault));
    }

    [Fact]
    public void Late_results_for_an_earlier_process_change_nothing()
    {
        var round = _master.State.ProbeRound;
        _states.NoteStart(_master);
        _states.NoteReport(_master, new(NodePhase.Running, Second));
        var started = _master.State;

        _states.NotePaused(_master, First);
        _states.NoteFaults(_master, First, new("its disk is full") { HasFullDisk = true });
        _states.NoteProbe(_master, round, new(null));

        Assert.Equal(started, _master.State);
    }

    [Fact]
    public void What_the_display_publishes_does_not_flow_back_into_the_state()
    {
        var running = Snapshot(KnownResourceStates.Running);
        _states.NoteReport(_master, ControlPlaneFeed.Read(running));
        _states.NotePaused(_master, First);
        var shownPaused = NodeDisplay.Describe(running, _master, _master.State);
        _states.NoteResumed(_master, First);

        _states.NoteReport(_master, ControlPlaneFeed.Read(shownPaused));

        Assert.Equal("Paused", shownPaused.State!.Text);
        Assert.True(_master.State.IsActive);
    }

    [Fact]
    public void A_container_that_is_paused_from_outside_is_down_until_the_control_plane_says_that_it_runs()
    {
        _states.NoteReport(_master, ControlPlaneFeed.Read(Snapshot("Paused")));
        Assert.Equal((true, "paused"), (_master.State.IsDown, _master.State.Problem));

        _states.NoteReport(_master, ControlPlaneFeed.Read(Snapshot(KnownResourceStates.Running)));
        Assert.True(_master.State.IsActive);
    }

    [Fact]
    public void A_refusal_lasts_until_Aspire_reports_the_next_attempt()
    {
        _states.NoteReport(_master, new(NodePhase.Starting));
        _states.NoteRefusal(_master, "not yet");
        _states.NoteReport(_master, new(NodePhase.Starting));
        _states.NoteReport(_master, new(NodePhase.FailedToStart));
        Assert.Equal("not yet", _master.State.Refusal);

        _states.NoteReport(_master, new(NodePhase.Starting));

        Assert.Null(_master.State.Refusal);
    }

    [Fact]
    public void A_kill_is_the_cause_of_an_end_until_the_next_start()
    {
        var killed = ControlPlaneFeed.Read(Snapshot(KnownResourceStates.Finished) with { ExitCode = -1 });
        _states.NoteKilled(_master, wasKilled: true);
        _states.NoteReport(_master, killed);
        Assert.Equal((NodePhase.Exited, "killed by the command Kill"), (_master.State.Phase, _master.State.Problem));

        _states.NoteStart(_master);
        _states.NoteReport(_master, new(NodePhase.Running, Second));
        _states.NoteReport(_master, killed with { Run = Second });
        Assert.Equal("killed from outside, perhaps for lack of memory", _master.State.Problem);
    }

    [Theory]
    [InlineData("*", false, false)]
    [InlineData("* namesrv", false, true)]
    [InlineData("*", true, true)]
    [InlineData("n1 namesrv", true, false)]
    public void An_isolated_broker_is_unhealthy_and_is_down_only_when_it_can_take_no_messages(string peers, bool elects, bool isDown)
    {
        const string Isolated = """{"isolated":"both","refused":false,"delayMs":0,"dropPercent":0,"duplicatePercent":0}""";
        const string Others = """ "disk":{"slowMs":0,"full":false,"failFlush":false},"clock":{"offsetMs":0} """;
        var faults = string.Join(',', peers.Split(' ').Select(static peer => $"\"{peer}\":{Isolated}"));

        _states.NoteFaults(_master, First, FaultReport.Read($$"""{"peers":{{{faults}}},{{Others}}}""", static peer => peer, elects));

        Assert.Equal(HealthStatus.Unhealthy, _readiness.HealthOf(_master).Status);
        Assert.Equal(isDown, _master.State.IsDown);
        Assert.Equal(!isDown, _readiness.Masters.Any(static master => master.Node == "broker-a"));
    }

    [Fact]
    public void A_cluster_is_first_ready_with_its_topics_and_a_later_outage_only_degrades_it() => TestModel.Model([], cluster =>
    {
        cluster.AddTopic("orders");
        var (nodes, states, readiness) = (cluster.Resource.Nodes, cluster.Resource.NodeStates, ClusterReadiness.Of(cluster.Resource));
        foreach (var node in nodes) states.NoteReport(node, new(NodePhase.Running, First));
        foreach (var node in nodes) states.NoteProbe(node, node.State.ProbeRound, new(null));
        readiness.NoteDeclarations("topic orders is missing on broker-b");
        Assert.Equal((HealthStatus.Unhealthy, "topic orders is missing on broker-b"), Read(readiness.Health()));
        Assert.False(readiness.WasReadyWithDeclarations);

        readiness.NoteDeclarations(awaited: null);
        Assert.Equal(HealthStatus.Healthy, readiness.Health().Status);
        states.NotePaused(nodes.Single(static node => node.Name == "broker-b"), First);

        Assert.Equal(HealthStatus.Degraded, readiness.Health().Status);
        Assert.True(readiness.WasReadyWithDeclarations);
    });

    [Fact]
    public void A_second_cluster_keeps_its_own_states() => TestModel.Model([], cluster =>
    {
        var other = cluster.ApplicationBuilder.AddRocketMQ("other").Resource;
        var node = cluster.Resource.Nodes[0];

        cluster.Resource.NodeStates.NoteRefusal(node, "its port is taken");

        Assert.Equal("its port is taken", node.State.Problem);
        Assert.All(other.Nodes, static one => Assert.Equal(NodeState.Initial, one.State));
    });

    [Theory]
    [InlineData("single", 1, 1)]
    [InlineData("2m-2s-async", 1, 1)]
    [InlineData("2m-2s-sync", 1, 2)]
    [InlineData("dledger", 2, 2)]
    [InlineData("controller", 1, 2)]
    public void A_group_knows_how_many_nodes_it_needs(string topology, int toLead, int toAcknowledge) =>
        TestModel.Model(["--topology", topology], cluster =>
        {
            var group = new GroupNodes(cluster.Resource, "broker-a");
            Assert.Equal((toLead, toAcknowledge), (group.NeededToLead, group.NeededToAcknowledge));
        });

    private static (HealthStatus, string?) Read(HealthCheckResult result) => (result.Status, result.Description);

    private static CustomResourceSnapshot Snapshot(string state) =>
        new() { ResourceType = "Executable", Properties = [new("executable.pid", First.ProcessId)], State = state };

    private void Answer(IRocketMQNode node) => _states.NoteProbe(node, node.State.ProbeRound, new(null));

    private void AnswerAll()
    {
        foreach (var node in _nodes.Values) Answer(node);
    }
}
