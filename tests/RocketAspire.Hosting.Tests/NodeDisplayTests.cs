using RocketAspire.Hosting.Faults;
using RocketAspire.Hosting.Nodes;
using RocketAspire.Hosting.Readiness;
using RocketAspire.Hosting.Reporting;
using static RocketAspire.Hosting.Tests.TestModel;

namespace RocketAspire.Hosting.Tests;

public sealed class NodeDisplayTests
{
    private const string Nothing = """
        {"ok":true,"pid":1,"peers":{},"disk":{"slowMs":0,"full":false,"failFlush":false},"clock":{"offsetMs":0}}
        """;

    private static readonly NodeState Running = new() { Phase = NodePhase.Running };

    [Fact]
    public void A_paused_node_says_so_until_it_is_resumed() => Node(node =>
    {
        var state = Running with { Pause = NodePause.ByCommand };
        var paused = NodeDisplay.Describe(Snapshot(KnownResourceStates.Running), node, state);
        Assert.Equal(new ResourceStateSnapshot("Paused", "warning"), paused.State);
        Assert.Equal(
            ["Role: SYNC_MASTER", "Fault: paused: its connections stay open and fall silent (Resume ends it)"],
            Shown(paused)
        );
        Assert.Same(paused, NodeDisplay.Describe(paused, node, state));

        var resumed = NodeDisplay.Describe(paused, node, Running);
        Assert.Equal((KnownResourceStates.Running, null), (resumed.State!.Text, resumed.State.Style));
        Assert.Equal(["Role: SYNC_MASTER"], Shown(resumed));
    });

    [Fact]
    public void A_container_that_somebody_else_paused_keeps_the_control_planes_word() => Node(node =>
    {
        node.Cluster.NodeStates.NoteReport(node, ControlPlaneFeed.Read(Snapshot("Paused")));
        Assert.Equal("Paused", NodeDisplay.Describe(Snapshot("Paused"), node, node.State).State!.Text);
    });

    [Fact]
    public void An_enabled_button_changes_nothing_that_is_shown() => Node(node =>
    {
        var shown = NodeDisplay.Describe(Snapshot(KnownResourceStates.Running, "resume", "heal"), node, Running);
        Assert.Equal(KnownResourceStates.Running, shown.State!.Text);
        Assert.Equal(["Role: SYNC_MASTER"], Shown(shown));
    });

    [Fact]
    public void A_pause_does_not_hide_an_end_that_the_state_lacks_yet() => Node(node =>
    {
        var shown = NodeDisplay.Describe(Snapshot(KnownResourceStates.Exited), node, Running with { Pause = NodePause.ByCommand });
        Assert.Equal(KnownResourceStates.Exited, shown.State!.Text);
    });

    [Fact]
    public void An_isolated_node_says_from_whom_and_other_faults_leave_its_state_alone() => Node(node =>
    {
        var apart = Read("""
            {"peers":{"*":{"isolated":"both","refused":false,"delayMs":0,"dropPercent":0,"duplicatePercent":0},
            "namesrv":{"isolated":"in","refused":false,"delayMs":0,"dropPercent":0,"duplicatePercent":0}},
            "disk":{"slowMs":0,"full":false,"failFlush":false},"clock":{"offsetMs":0}}
            """);
        var isolated = NodeDisplay.Describe(Snapshot(KnownResourceStates.Running), node, apart);
        Assert.Equal(new ResourceStateSnapshot("Isolated", "warning"), isolated.State);
        Assert.Equal("Fault: isolated from its group; hears nothing from the name servers (Heal ends it)", Shown(isolated)[^1]);

        var slow = NodeDisplay.Describe(isolated, node, Read("""
            {"peers":{"1":{"isolated":"none","refused":false,"delayMs":100,"dropPercent":5,"duplicatePercent":0}},
            "disk":{"slowMs":200,"full":true,"failFlush":false},"clock":{"offsetMs":-3600000}}
            """));
        Assert.Equal(KnownResourceStates.Running, slow.State!.Text);
        Assert.Equal(
            "Fault: what it sends to node-1 arrives 100 ms later; 5 % of what it sends to node-1 is lost (Heal ends it); "
                + "each flush to disk takes 200 ms longer; its disk is full (Heal disk ends it); "
                + "its clock is 3600 s behind (Clock right ends it)",
            Shown(slow)[^1]
        );
        Assert.Equal(FaultsInForce.None, Read(Nothing).Faults);
    });

    [Theory]
    [InlineData(137, "killed from outside, perhaps for lack of memory")]
    [InlineData(139, "ended by signal 11; its console log may say why")]
    [InlineData(1, "ended with code 1; its console log says why")]
    [InlineData(143, null)]
    [InlineData(0, null)]
    public void A_node_that_ended_says_what_ended_it(int code, string? fault) => Node(node =>
    {
        var ended = Reported(node, Snapshot(KnownResourceStates.Exited) with { ExitCode = code });
        Assert.Equal(fault, FaultOf(ended));
        Assert.Equal(KnownResourceStates.Exited, ended.State!.Text);
    });

    [Fact]
    public void The_list_shows_what_a_node_does_now()
    {
        var node = NodesOf("--topology", "dledger")["broker-a-n0"];
        var leading = Running with { Probe = new(null, null) { Leads = true } };
        var leader = NodeDisplay.Describe(Snapshot(KnownResourceStates.Running), node, leading);
        Assert.Equal([("leader", false)], leader.Urls.Select(static url => (url.DisplayProperties.DisplayName, url.IsInternal)));
        Assert.Same(leader, NodeDisplay.Describe(leader, node, leading));
        Assert.Empty(NodeDisplay.Describe(leader, node, Running).Urls);
    }

    [Fact]
    public void A_node_that_was_not_started_says_why() => Node(node =>
    {
        node.Cluster.NodeStates.NoteRefusal(node, "port 10911 is taken");
        var refused = Reported(node, Snapshot(KnownResourceStates.FailedToStart));
        Assert.Equal("not started: port 10911 is taken", FaultOf(refused));
    });

    [Fact]
    public void Only_what_a_browser_opens_has_its_address_in_the_table_and_each_resource_has_an_icon() => Model([], cluster =>
    {
        Assert.All(cluster.ApplicationBuilder.Resources, static r => Assert.Single(r.Annotations.OfType<ResourceIconAnnotation>()));
        foreach (var resource in cluster.ApplicationBuilder.Resources.OfType<IResourceWithEndpoints>())
        {
            var endpoint = new EndpointReference(resource, resource.Annotations.OfType<EndpointAnnotation>().Single());
            var url = new ResourceUrlAnnotation { Url = "tcp://127.0.0.1:1", Endpoint = endpoint };
            var context = new ResourceUrlsCallbackContext(cluster.ApplicationBuilder.ExecutionContext, resource, [url]);
            foreach (var callback in resource.Annotations.OfType<ResourceUrlsCallbackAnnotation>())
                Assert.True(callback.Callback(context).IsCompletedSuccessfully);
            Assert.Equal(UrlDisplayLocation.DetailsOnly, url.DisplayLocation);
        }
    });

    private static void Node(Action<IRocketMQNode> use) =>
        Model([], cluster => use(cluster.Resource.Nodes.Single(static n => n.Name == "broker-a")));

    private static NodeState Read(string answer) =>
        Running with { Faults = FaultReport.Read(answer, static peer => "node-" + peer, elects: false) };

    private static CustomResourceSnapshot Reported(IRocketMQNode node, CustomResourceSnapshot snapshot)
    {
        node.Cluster.NodeStates.NoteReport(node, ControlPlaneFeed.Read(snapshot));
        return NodeDisplay.Describe(snapshot, node, node.State);
    }

    private static object? FaultOf(CustomResourceSnapshot snapshot) =>
        snapshot.Properties.FirstOrDefault(static property => property.Name == NodeDisplay.Fault)?.Value;

    private static CustomResourceSnapshot Snapshot(string state, params string[] enabled) => new()
    {
        ResourceType = "Executable",
        Properties = [],
        State = state,
        Commands =
        [
            .. enabled.Select(static c =>
                new ResourceCommandSnapshot(c, ResourceCommandState.Enabled, c, null, null, null, null, null, false)),
        ],
    };

    private static List<string> Shown(CustomResourceSnapshot snapshot) =>
        [.. snapshot.Properties.Where(static p => p.IsHighlighted).Select(static p => $"{p.DisplayName}: {p.Value}")];
}
