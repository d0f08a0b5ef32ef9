using RocketAspire.Client;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Production.Verifying;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>The order of a rolling restart, where it stops, and how it continues.</summary>
public sealed class RestartTests : StubDeploymentCase
{
    [Fact]
    public async Task Followers_restart_first_also_when_the_leader_changes_on_the_way()
    {
        await StartAsync();
        Nodes.Revisions["namesrv-2"] = Nodes.Revisions["broker-a-n0"] = Nodes.Revisions["broker-a-n1"] = Nodes.Revisions["broker-a-n2"] =
            "old";
        Deployment.Restarted = node => Nodes.Leaders["broker-a"] = node == "broker-a-n1" ? "broker-a-n2" : Nodes.Leaders["broker-a"];

        Assert.Equal(4, await RunAsync());

        Assert.Equal(["namesrv-2", "broker-a-n1", "broker-a-n0", "broker-a-n2"], Deployment.Order);
    }

    [Fact]
    public async Task A_node_that_doesn_t_catch_up_stops_the_restart_and_a_second_call_continues()
    {
        await StartAsync();
        foreach (var node in Nodes.Revisions.Keys.Where(static name => name[0] == 'b')) Nodes.Revisions[node] = "old";
        Deployment.Restarted = node => Nodes.Lagging[node] = true;

        var stop = await Assert.ThrowsAsync<ToolException>(() => RunAsync());
        Assert.Contains("broker-a-n1 lacks 99 bytes", stop.Message, StringComparison.Ordinal);
        Assert.Equal(["broker-a-n1"], Deployment.Order);

        Nodes.Lagging.Clear();
        Deployment.Restarted = static _ => { };
        Assert.Equal(2, await RunAsync());
        Assert.Equal(["broker-a-n1", "broker-a-n2", "broker-a-n0"], Deployment.Order);
    }

    [Fact]
    public async Task A_node_that_starts_with_its_former_files_stops_the_restart()
    {
        await StartAsync();
        Nodes.Revisions["broker-a-n0"] = Nodes.Revisions["broker-a-n1"] = "old";
        Deployment.Restarted = node => Nodes.Revisions[node] = "old";

        var stop = await Assert.ThrowsAsync<ToolException>(() => RunAsync());

        Assert.Contains("not with the files of this publish", stop.Message, StringComparison.Ordinal);
        Assert.Equal(["broker-a-n1"], Deployment.Order);
    }

    [Fact]
    public async Task A_node_whose_former_files_keep_it_behind_restarts_first()
    {
        await StartAsync();
        (Nodes.Revisions["namesrv-1"], Nodes.Revisions["broker-a-n2"], Nodes.Lagging["broker-a-n2"]) = ("old", "old", true);
        Deployment.Restarted = _ => Nodes.Lagging.Clear();

        await RunAsync();

        Assert.Equal(["broker-a-n2", "namesrv-1"], Deployment.Order);
    }

    [Fact]
    public async Task No_node_restarts_while_a_master_has_less_than_its_slave()
    {
        await StartAsync("2m-2s-sync");
        (Nodes.Revisions["broker-a"], Nodes.Revisions["broker-a-s"], Nodes.Lagging["broker-a"]) = ("old", "old", true);

        var stop = await Assert.ThrowsAsync<ToolException>(() => RunAsync());

        Assert.Contains("broker-a has lost messages", stop.Message, StringComparison.Ordinal);
        Assert.Empty(Deployment.Order);
    }

    [Fact]
    public async Task Verify_fails_for_a_cluster_that_doesn_t_run_and_names_each_node()
    {
        var offset = FreePorts.Next() - 9876;
        await ToolRun.OfAsync("publish", "hosts", "--hosts", "127.0.0.1", "--topology", "single", "--proxy", "false",
            "--port-offset", $"{offset}", "--output-path", Folder.Path);

        var run = await ToolRun.OfAsync("verify", Folder.Path, "-o", "json", "--timeout", "1");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("namesrv-1 at 127.0.0.1", run.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("\"ok\"", run.Output, StringComparison.Ordinal);
        (await ToolRun.OfAsync("restart", Folder.Path, "broker-x")).Failed(4, "no node broker-x");
        (await ToolRun.OfAsync("verify", Folder["none"])).Failed(2, "rocketmq adopt");
    }

    [Fact]
    public async Task The_second_master_stops_only_after_clients_have_polled_the_route_of_the_first()
    {
        await StartAsync("2m-2s-async");
        Nodes.Revisions["broker-a"] = Nodes.Revisions["broker-b"] = "old";
        var poll = TimeSpan.FromHours(1);
        List<long> times = [];
        Deployment.Restarted = _ => times.Add(Time.GetTimestamp());

        await RunAsync(poll: poll);

        Assert.Equal(["broker-a", "broker-b"], Deployment.Order);
        Assert.True(Time.GetElapsedTime(times[0], times[1]) > poll);
    }

    [Theory]
    [InlineData("V4_9_8", "broker-a-n0 has handed the lead of broker-a to broker-a-n1", "for a few seconds")]
    [InlineData("V4_7_0", "broker-a-n0 stops without handing over the lead: RocketMQ 4.7.0 has no request for it", "has elected")]
    public async Task A_DLedger_leader_hands_its_role_over_where_the_release_can(string release, string line, string pause)
    {
        await StartAsync();
        (Nodes.Release, Nodes.HandsOver, Nodes.Revisions["broker-a-n0"]) = (release, true, "old");
        List<string> said = [];

        await RunAsync(said.Add);

        Assert.Equal([line, "restarting broker-a-n0"], [said[0], said[2]]);
        Assert.Contains(pause, said[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_keeps_running_while_a_follower_lacks_one_of_its_topics()
    {
        await StartAsync();
        Nodes.Revisions["broker-a-n0"] = "old";
        Nodes.Tables["broker-a-n2"].Topics.Clear();

        var stop = await Assert.ThrowsAsync<ToolException>(() => RunAsync());

        Assert.Contains("the group would lose Orders, which broker-a-n2 doesn't copy", stop.Message, StringComparison.Ordinal);
        Assert.Empty(Deployment.Order);
    }

    [Theory]
    [InlineData("/data/store/commitlog/", null, false)]
    [InlineData("/home/mq/store/commitlog", null, true)]
    [InlineData("/home/mq/store/commitlog", "an earlier publish", false)]
    public void A_broker_that_was_started_by_hand_must_find_its_log_again(string log, string? revision, bool isRefused)
    {
        var recorded = new RecordedNode("a", "127.0.0.1", false, PropertiesFile.From([new("storePathRootDir", "/data/store")]));
        var settings = new Dictionary<string, string> { ["storePathRootDir"] = "/data/store", ["storePathCommitLog"] = log };
        if (revision is not null) settings["publishedRevision"] = revision;

        var why = RecordChecks.WhyAnotherStore(new(recorded with { Revision = "new" }, "", "") { Settings = settings });

        Assert.Equal(isRefused, why is not null);
    }

    [Fact]
    public async Task A_synchronous_master_has_not_caught_up_before_it_acknowledges_although_the_logs_are_equal()
    {
        await StartAsync("2m-2s-sync");
        foreach (var tables in Nodes.Tables.Values) tables.Topics[TestMessage.Topic] = 1;
        Nodes.Revisions["broker-a"] = Nodes.Revisions["broker-b"] = "old";
        Nodes.SendAnswer = ResponseCode.SlaveNotAvailable;

        var stop = await Assert.ThrowsAsync<ToolException>(() => RunAsync());
        Assert.Contains("broker-a doesn't acknowledge messages yet: SlaveNotAvailable", stop.Message, StringComparison.Ordinal);
        Assert.Equal(["broker-a"], Deployment.Order);

        Nodes.SendAnswer = ResponseCode.Success;
        Assert.Equal(1, await RunAsync());
    }

    [Theory]
    [InlineData("2m-2s-sync", "broker-a")]
    [InlineData("2m-2s-async", "broker-a-s")]
    public async Task A_started_broker_of_RocketMQ_4_is_not_in_sync_before_its_group_copies_a_message(string topology, string node)
    {
        await StartAsync(topology);
        foreach (var tables in Nodes.Tables.Values) tables.Topics[TestMessage.Topic] = 1;
        var address = Nodes.Addresses[node];
        Deployment.Started = name => Nodes.Addresses[name] = address;

        Nodes.Addresses[node] = StubCluster.UnusedAddress();
        Nodes.Replicates = false;
        var stop = await Assert.ThrowsAsync<ToolException>(() => RunAsync());
        Assert.Contains("broker-a-s lacks 99 bytes", stop.Message, StringComparison.Ordinal);

        Nodes.Addresses[node] = StubCluster.UnusedAddress();
        Nodes.Replicates = true;
        Assert.Equal(0, await RunAsync());
    }

    [Fact]
    public async Task The_time_limit_reaches_the_scripts_and_ends_a_call_of_a_silent_host()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the silent host is a shell script");
        await ToolRun.OfAsync("publish", "hosts", "--hosts", "127.0.0.1", "--topology", "single", "--proxy", "false",
            "--port-offset", $"{FreePorts.Next() - 9876}", "--output-path", Folder["out"]);
        await File.WriteAllTextAsync(Folder["mute"], "exec sleep 100", Ct);

        var run = await ToolRun.OfAsync("restart", Folder["out"], "--wait", "1s", "--with", $"sh \"{Folder["mute"]}\"");

        run.Failed(1, "didn't end within 1 s");
        Assert.Contains("START_SECONDS=1 STOP_SECONDS=1", run.Errors, StringComparison.Ordinal);
    }

    private Task<int> RunAsync(Action<string>? say = null, TimeSpan poll = default) =>
        new RollingRestart(Deployment, Options, new(TimeSpan.Zero) { RoutePoll = poll }, say ?? (static _ => { })).RunAsync(Ct);
}
