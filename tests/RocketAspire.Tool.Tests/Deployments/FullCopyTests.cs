using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Commands;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>Replicas whose logs end where their leader's does, and that still aren't full copies.</summary>
public sealed class FullCopyTests : StubDeploymentCase
{
    private readonly long _nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    private StubStore Leader => Nodes.Stores["broker-a-n0"];

    private StubStore First => Nodes.Stores["broker-a-n1"];

    private StubStore Second => Nodes.Stores["broker-a-n2"];

    public override async ValueTask InitializeAsync()
    {
        await StartAsync();
        Nodes.HandsOver = true;
        Leader.StoredAtMs = First.StoredAtMs = Second.StoredAtMs = _nowMs;
    }

    [Theory]
    [InlineData("broker-a-n0")]
    [InlineData("broker-a-n1")]
    public async Task A_node_without_the_start_of_the_log_fails(string node)
    {
        Nodes.Stores[node].LogStart = 20;

        await AssertNeedsRebuildAsync(node, $"{node} lacks the start of the log");
    }

    [Fact]
    public async Task A_replica_that_gets_its_first_file_during_the_check_is_judged_by_that_file()
    {
        First.LogStart = 20;
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);
        var group = cluster.ReplicasOf("broker-a")!;
        var empty = new Dictionary<string, string> { ["commitLogMinOffset"] = "-1", ["commitLogMaxOffset"] = "0" };

        var faults = await new FullCopyCheck(cluster.Connection, Ct)
            .RunAsync(group with { Copies = [group.Copies[0] with { Runtime = empty }] });

        Assert.Equal(["broker-a-n1"], Assert.Single(faults).Suspects);
    }

    [Fact]
    public async Task A_replica_may_lack_expired_files_and_a_missing_end_of_an_emptied_queue_causes_a_warning()
    {
        var expiredMs = _nowMs - (73 * TimeSpan.MillisecondsPerHour);
        Leader.StoredAtMs = First.StoredAtMs = Second.StoredAtMs = expiredMs;
        First.LogStart = 20;
        foreach (var tables in Nodes.Tables.Values) tables.Topics["Emptied"] = 1;
        Leader.Queue = topic => topic == "Emptied" ? new(9, 9, -1) : new(0, 9, expiredMs);
        Second.Queue = Leader.Queue;
        First.Queue = static topic => topic == "Emptied" ? new(9, 9, -1) : new(0, 0, 0);
        Assert.Empty((await ReportAsync()).Faults);

        First.Queue = static _ => new(0, 0, 0);

        Assert.Equal(DoctorSeverity.Warn, Assert.Single((await ReportAsync()).StrictFindings).Severity);
    }

    [Theory]
    [InlineData("100", true, false)]
    [InlineData("101", true, true)]
    [InlineData("101", false, false)]
    public void Only_the_engine_may_have_deleted_recent_messages_beyond_its_size_limit(string logEnd, bool isEngine, bool expected)
    {
        var runtime = new Dictionary<string, string> { ["commitLogMaxOffset"] = logEnd };
        if (isEngine) runtime["resetsSingleQueues"] = "true";
        var node = new ReplicaNode(new("slave", "127.0.0.1", PropertiesFile.Parse("commitLogSizeLimit=100"u8)), "", "", runtime);

        Assert.Equal(expected, node.MayHaveDeleted(_nowMs, Time));
    }

    [Fact]
    public async Task Logs_that_begin_with_different_messages_differ()
    {
        First.StoredAtMs = _nowMs - 1;

        await AssertNeedsRebuildAsync("broker-a-n1", "they have different messages at byte 0");
    }

    [Theory]
    [InlineData(284)]
    [InlineData(320)]
    public async Task A_queue_that_stays_shorter_or_ends_with_another_message_shows_that_the_logs_differ(long end)
    {
        Leader.Queue = _ => new(0, 320, _nowMs);
        First.Queue = _ =>
        {
            Time.Skip(QueueCheck.Limit);
            return new(0, end, _nowMs - 1);
        };

        await AssertNeedsRebuildAsync("broker-a-n1", "broker-a-n1 lacks messages of 1 topic (Orders)");
    }

    [Fact]
    public async Task Under_traffic_a_replica_may_answer_with_less_or_more_than_its_leader_did()
    {
        long end = 100;
        Leader.Queue = Second.Queue = _ => new(0, Interlocked.Add(ref end, 10), _nowMs);
        First.Queue = _ => new(0, Interlocked.Read(ref end) - 35, _nowMs);

        Assert.Empty((await ReportAsync()).Faults);
    }

    [Fact]
    public async Task The_old_queues_of_a_topic_that_was_created_again_only_cause_a_warning()
    {
        Leader.Queue = _ => new(0, 2, _nowMs);
        First.Queue = _ => new(0, 50, _nowMs - 1);

        Assert.Equal(DoctorSeverity.Warn, Assert.Single((await ReportAsync()).StrictFindings).Severity);
    }

    [Fact]
    public async Task Each_node_is_asked_once_for_the_ranges_of_each_of_1000_topics()
    {
        foreach (var tables in Nodes.Tables.Values)
            for (var i = 1; i < 1000; i++) tables.Topics[$"Topic{i}"] = 1;
        Leader.Queue = First.Queue = Second.Queue = _ => new(0, 5, _nowMs);

        Assert.Empty((await ReportAsync()).Faults);
        Assert.Equal((1000, 1000, 1000), (Leader.QueueRequests, First.QueueRequests, Second.QueueRequests));
    }

    [Theory]
    [InlineData(437, false)]
    [InlineData(462, true)]
    public async Task Only_an_offset_beyond_the_end_of_its_queue_fails_verify(long offset, bool fails)
    {
        foreach (var tables in Nodes.Tables.Values) tables.Offsets[("Orders", "Billing")] = offset;
        Leader.Queue = _ => new(0, 437, _nowMs);

        var findings = (await ReportAsync()).StrictFindings;

        Assert.Equal(fails, findings.Any(static finding => finding is { Check: "offsets", Severity: DoctorSeverity.Fail }));
    }

    [Theory]
    [InlineData("broker-a-n0")]
    [InlineData("broker-a-n2")]
    public async Task A_node_that_lacks_an_account_of_the_others_fails(string node)
    {
        foreach (var (name, store) in Nodes.Stores) store.Users.Add(name == node ? "nodes-0a1b2c3d" : "billing");

        await AssertNeedsRebuildAsync(node, $"{node} lacks 1 account (billing)");
    }

    [Fact]
    public async Task A_refusal_of_the_command_s_account_fails_verify()
    {
        First.UsersAnswer = ResponseCode.NoPermission;
        await AssertNeedsRebuildAsync("broker-a-n1", "refuses this command's account");

        Leader.UsersAnswer = Second.UsersAnswer = ResponseCode.NoPermission;
        Assert.Equal(DoctorSeverity.Fail, Assert.Single((await ReportAsync()).StrictFindings).Severity);
    }

    [Fact]
    public async Task A_leader_without_a_whole_follower_keeps_running_and_the_restart_fails_after_the_other_nodes()
    {
        First.LogStart = Second.LogStart = 20;

        var failure = await Assert.ThrowsAsync<ToolException>(() => RestartAsync("broker-a-n0", "broker-a-n1"));

        Assert.Equal(ToolExit.Failed, failure.ExitCode);
        Assert.Contains("broker-a-n0 keeps running, because broker-a-n1 lacks the start", failure.Message, StringComparison.Ordinal);
        Assert.Contains("broker-a-n2 lacks the start", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["broker-a-n1"], Deployment.Order);
        Assert.Equal("broker-a-n0", Nodes.Leaders["broker-a"]);
    }

    [Fact]
    public async Task A_restart_that_stops_no_node_still_fails_for_a_partial_copy()
    {
        Assert.EndsWith("in sync", await RestartAsync(), StringComparison.Ordinal);
        First.LogStart = 20;

        var failure = await Assert.ThrowsAsync<ToolException>(() => RestartAsync());

        Assert.StartsWith("0 started, 0 restarted, but broker-a-n1 lacks the start", failure.Message, StringComparison.Ordinal);
        Assert.Contains("rocketmq recover", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("broker-a-n2", "broker-a-n1")]
    [InlineData("broker-a-n1", "broker-a-n2")]
    [InlineData("broker-a-n2", "broker-a-n0", "broker-a-n1")]
    public async Task A_restart_hands_the_lead_to_the_follower_that_has_the_whole_log(string complete, params string[] partial)
    {
        foreach (var node in partial) Nodes.Stores[node].LogStart = 20;

        await Assert.ThrowsAsync<ToolException>(RestartLeaderAsync);

        Assert.Equal(["broker-a-n0"], Deployment.Order);
        Assert.Equal(complete, Nodes.Leaders["broker-a"]);
    }

    [Fact]
    public async Task A_leader_keeps_its_role_while_a_follower_has_not_read_its_timers()
    {
        First.Runtime["timerOffsetBehind"] = "7";
        First.Queue = _ =>
        {
            Time.Skip(Eventually.Limit);
            return new(0, 7, _nowMs);
        };

        var stop = await Assert.ThrowsAsync<ToolException>(RestartLeaderAsync);

        Assert.Contains("has yet to read 7 timers", stop.Message, StringComparison.Ordinal);
        Assert.Equal("broker-a-n0", Nodes.Leaders["broker-a"]);
    }

    [Fact]
    public async Task An_account_whose_secret_no_node_tells_fails_its_recovery()
    {
        Leader.Users.Add("billing");
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);
        var target = cluster.Nodes.Single(static one => one.Name == "broker-a-n1");

        var failures = await new AccountCopy(cluster, target, Ct).RunAsync(Assert.Fail);

        Assert.StartsWith("broker-a-n0 doesn't tell the secret of billing", Assert.Single(failures));
    }

    [Fact]
    public async Task A_restart_hands_the_lead_to_the_follower_that_has_the_accounts_and_fails_for_the_other()
    {
        Leader.Users.Add("billing");
        Second.Users.Add("billing");

        var failure = await Assert.ThrowsAsync<ToolException>(RestartLeaderAsync);

        Assert.Equal("broker-a-n2", Nodes.Leaders["broker-a"]);
        Assert.StartsWith("0 started, 1 restarted, but broker-a-n1 lacks 1 account (billing)", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_restart_that_starts_a_replica_leaves_its_accounts_to_the_set_up()
    {
        Leader.Users.Add("billing");
        Second.Users.Add("billing");
        var address = Nodes.Addresses["broker-a-n1"];
        Nodes.Addresses["broker-a-n1"] = StubCluster.UnusedAddress();
        Deployment.Started = node => Nodes.Addresses[node] = address;

        Assert.StartsWith("1 started, 0 restarted; all nodes", await RestartAsync(), StringComparison.Ordinal);

        var second = await Assert.ThrowsAsync<ToolException>(() => RestartAsync());
        Assert.Matches("broker-a-n1 lacks 1 account .* setup.sh", second.Message);
    }

    [Fact]
    public async Task Brokers_that_store_no_accounts_themselves_can_be_restarted()
    {
        Leader.UsersAnswer = First.UsersAnswer = Second.UsersAnswer = ResponseCode.SystemError;

        Assert.EndsWith("in sync", await RestartLeaderAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_that_is_too_busy_to_list_its_accounts_keeps_running()
    {
        Leader.UsersAnswer = ResponseCode.SystemBusy;

        var stop = await Assert.ThrowsAsync<ToolException>(() => RestartAsync(TimeSpan.Zero, "broker-a-n0"));

        Assert.Contains("broker-a-n0 doesn't tell its accounts", stop.Message, StringComparison.Ordinal);
        Assert.Empty(Deployment.Order);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_leader_keeps_running_when_a_node_without_its_accounts_could_follow_it(bool handsOver)
    {
        Nodes.HandsOver = handsOver;
        Leader.Users.Add("billing");
        if (!handsOver) Second.Users.Add("billing");

        var stop = await Assert.ThrowsAsync<ToolException>(RestartLeaderAsync);

        Assert.Contains("keeps running, because broker-a-n1 lacks 1 account (billing)", stop.Message, StringComparison.Ordinal);
        Assert.Empty(Deployment.Order);
    }

    private protected override async Task<FormerFolder> OpenAsync()
    {
        var record = FormerFolder.Open(Published).Record!;
        var withUsers = record.Nodes.Select(static node => node with { Settings = node.Settings.With("authenticationEnabled", "true") });
        await File.WriteAllTextAsync(Folder[RecordFile.Name], RecordFile.Write(record with { Nodes = [.. withUsers] }), Ct);
        return FormerFolder.Open(Published);
    }

    private Task<string> RestartLeaderAsync() => RestartAsync("broker-a-n0");

    private Task<string> RestartAsync(params string[] named) => RestartAsync(Eventually.Limit, named);

    private Task<string> RestartAsync(TimeSpan limit, params string[] named)
    {
        var restart = new RollingRestart(Deployment, Options, new(limit), static _ => { });
        restart.Named.AddRange(named);
        return DeploymentCommands.RestartAsync(restart, Ct);
    }

    private async Task AssertNeedsRebuildAsync(string node, string text)
    {
        var faults = (await ReportAsync()).Faults;

        Assert.Equal([node], faults.SelectMany(static fault => fault.Suspects).Distinct());
        Assert.Equal(DoctorSeverity.Fail, faults[0].Finding.Severity);
        Assert.Contains(text, faults[0].Finding.Message, StringComparison.Ordinal);
        Assert.Contains(new RecoveryAdvice(node, Folder.Path).Recover, faults[0].Finding.NextStep);
    }

    private async Task<ReplicationReport> ReportAsync()
    {
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);
        return await ReplicationReport.OfAsync(cluster.ReplicasOf("broker-a")!, cluster.Connection, static _ => { }, Ct);
    }
}
