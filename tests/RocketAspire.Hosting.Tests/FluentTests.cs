using RocketAspire.Hosting.Settings;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;
using static RocketAspire.Hosting.Tests.TestModel;

namespace RocketAspire.Hosting.Tests;

/// <summary>What an AppHost's calls make of the model; nothing is started.</summary>
public sealed class FluentTests
{
    [Fact]
    public void A_cluster_has_the_default_nodes_at_once() =>
        Model([], cluster =>
            Assert.Equal(
                ["namesrv-1", "namesrv-2", "broker-a", "broker-a-s", "broker-b", "broker-b-s"],
                cluster.Resource.Nodes.Select(n => n.Name)
            )
        );

    [Fact]
    public void Groups_and_name_servers_are_what_the_calls_say() => Model(["--port-offset=0"], cluster =>
        {
            cluster.WithNameServers(3).WithMasterSlave(1, 2, Replication.Async);
            Assert.Equal("127.0.0.1:9876;127.0.0.1:9877;127.0.0.1:9878", cluster.Resource.Topology!.NameServerList);
            Assert.Equal(
                ["broker-a ASYNC_MASTER", "broker-a-s SLAVE", "broker-a-s2 SLAVE"],
                cluster.Resource.Topology.Brokers.Select(b => $"{b.Name} {b.Role}")
            );
            Assert.Equal(6, cluster.ApplicationBuilder.Resources.OfType<IRocketMQNode>().Count());
        });

    [Fact]
    public void DLedger_groups_add_up() => Model([], cluster =>
    {
        cluster.WithDLedger("broker-x", 3).WithDLedger("broker-y", 5);
        Assert.Equal(8, cluster.Resource.Topology!.Brokers.Length);
    });

    [Fact]
    public void A_node_keeps_what_the_AppHost_added_when_a_later_call_changes_the_plan() => Model([], cluster =>
    {
        var node = Node(cluster, "broker-a");
        var endpoint = node.Annotations.OfType<EndpointAnnotation>().Single();
        cluster.ApplicationBuilder.CreateResourceBuilder(node).WithEnvironment("TZ", "UTC")
            .WithCommand("kill", "Mine", static _ => Task.FromResult(CommandResults.Success()), new CommandOptions());
        var added = node.Annotations.TakeLast(2).ToList();
        var kinds = Kinds(node);

        cluster.WithBrokerSetting("maxMessageSize", "1000").WithHostPort("broker-a", 15911).WithMasterSlave(2, 1, Replication.Async);

        Assert.Same(node, Node(cluster, "broker-a"));
        Assert.Contains(node, cluster.ApplicationBuilder.Resources);
        Assert.Equal(added, node.Annotations.TakeLast(2));
        Assert.Equal(kinds, Kinds(node));
        Assert.Equal(("ASYNC_MASTER", "127.0.0.1:15911"), (node.Role, node.Address));
        Assert.Same(endpoint, node.Annotations.OfType<EndpointAnnotation>().Single());
        Assert.Equal(15911, endpoint.Port);
    });

    [Fact]
    public void Calls_that_keep_the_nodes_leave_the_model_and_its_annotations_alone() => Model(["--topology", "2m-noslave"], cluster =>
    {
        var resources = cluster.ApplicationBuilder.Resources;
        cluster.ApplicationBuilder.AddParameter("after", "the nodes");
        List<object> before = [.. resources, .. resources.SelectMany(static r => r.Annotations)];
        // The plan can't work between the first call and the last.
        cluster.WithBrokerSetting("maxMessageSize", "many");
        Assert.Empty(cluster.Resource.Nodes);
        cluster.WithHostPort("broker-a", 15911).WithBrokerSetting("maxMessageSize", "1000");
        List<object> after = [.. resources, .. resources.SelectMany(static r => r.Annotations)];
        Assert.Equal(before, after);
    });

    [Fact]
    public void Commands_follow_the_group_and_the_AppHosts_own_stay() => Model([], cluster =>
    {
        var node = Node(cluster, "broker-a");
        cluster.ApplicationBuilder.CreateResourceBuilder(node)
            .WithCommand("kill", "Mine", static _ => Task.FromResult(CommandResults.Success()), new CommandOptions());
        cluster.WithMasterSlave(1, 2, Replication.Sync);
        var commands = node.Annotations.OfType<ResourceCommandAnnotation>().ToDictionary(static c => c.Name);
        Assert.Equal("Mine", commands["kill"].DisplayName);
        Assert.Contains(commands["isolate"].Arguments[0].Options!, static peer => peer.Key == "broker-a-s2");
    });

    [Fact]
    public void A_node_that_was_left_out_for_a_while_is_the_same_one() => Model([], cluster =>
    {
        var node = Node(cluster, "broker-b");
        cluster.WithMasterSlave(1, 1, Replication.Sync);
        Assert.DoesNotContain(node, cluster.ApplicationBuilder.Resources);
        cluster.WithMasterSlave(2, 1, Replication.Sync);
        Assert.Same(node, Node(cluster, "broker-b"));
    });

    [Fact]
    public void Processes_run_in_the_folder_that_a_later_call_chooses() => Model([], cluster =>
    {
        using var folder = new TemporaryFolder();
        var proxy = cluster.ApplicationBuilder.Resources.Single(static r => r.Name == "rocketmq-proxy");
        cluster.WithDataPath(folder["data"]);
        Assert.Contains(proxy, cluster.ApplicationBuilder.Resources);
        Assert.All(
            cluster.Resource.Nodes.Append(proxy).Cast<ExecutableResource>(),
            process => Assert.Equal(folder["data"], process.WorkingDirectory)
        );
    });

    [Fact]
    public void A_broker_setting_reaches_the_brokers_it_is_for() => Model([], cluster =>
        {
            cluster
                .WithBrokerSetting("maxMessageSize", "1000")
                .WithBrokerSetting("maxMessageSize", "2000", "broker-b-s")
                .WithHostPort("broker-b-s", 15911);
            Assert.Equal(
                [1000, 1000, 1000, 2000],
                cluster.Resource.Topology!.Brokers.Select(b => b.Settings.Get(BrokerConf.MaxMessageSize))
            );
            Assert.Equal("127.0.0.1:15911", cluster.Resource.Nodes[^1].Address);
            Assert.Equal(15911, cluster.Resource.Nodes[^1].Annotations.OfType<EndpointAnnotation>().Single().Port);
        });

    [Fact]
    public void Two_settings_that_are_right_only_together_may_come_in_any_order() => Model(["--topology", "2m-noslave"], cluster =>
    {
        cluster.WithBrokerSetting("brokerRole", "SLAVE", "broker-b");
        Assert.Null(cluster.Resource.Topology);
        cluster.WithBrokerSetting("brokerName", "broker-a", "broker-b").WithBrokerSetting("brokerId", "1", "broker-b");
        Assert.Equal(["ASYNC_MASTER", "SLAVE"], cluster.Resource.Topology!.Brokers.Select(b => b.Role));
    });

    [Fact]
    public void What_is_wrong_is_said_when_the_application_starts()
    {
        var error = Assert.Throws<RocketMQSettingException>(() =>
            Model([], cluster => cluster.WithBrokerSetting("flushDiskTyp", "x"), start: true)
        );
        Assert.Equal("flushDiskTyp of broker-a: is not known; did you mean flushDiskType? (and 3 more)", error.Message);
        Assert.Equal(2, error.ExitCode);
    }

    [Fact]
    public void A_switch_wins_over_the_topology_and_the_groups_of_an_application() =>
        Model(["--topology=single", "--name-servers=2"], cluster =>
        {
            cluster.WithTopology("2m-2s-async").WithNameServers(5);
            Assert.Equal((2, 1), (cluster.Resource.Topology!.NameServers.Length, cluster.Resource.Topology.Brokers.Length));
            Assert.Single(cluster.WithMasterSlave(1, 1, Replication.Sync).Resource.Topology!.Brokers);
        });

    [Fact]
    public void A_switch_wins_over_the_groups_of_an_AppHost_for_clusters() => Model(["--topology=single"], cluster =>
    {
        HostKinds.Set(HostKinds.OptionsOf(cluster.ApplicationBuilder), HostKind.ClusterByRun);
        Assert.Single(cluster.WithMasterSlave(1, 1, Replication.Sync).Resource.Topology!.Brokers);
    });

    [Fact]
    public void Settings_come_from_the_section_too() =>
        Model([], cluster => Assert.Single(cluster.Resource.Topology!.Brokers), ("RocketMQ:Topology", "single"));

    [Fact]
    public void A_second_clusters_nodes_have_names_of_their_own() => Model(["--port-offset=auto"], cluster =>
        {
            var other = cluster.ApplicationBuilder.AddRocketMQ("other");
            Assert.Equal("other-broker-a", other.Resource.Nodes[2].Name);
            Assert.Empty(
                cluster.Resource.Topology!.Ports().Select(p => p.Port).Intersect(other.Resource.Topology!.Ports().Select(p => p.Port))
            );
        });

    private static IEnumerable<string> Kinds(IResource resource) =>
        [.. resource.Annotations.Select(static a => a.GetType().Name).Order(StringComparer.Ordinal)];
}
