using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Recovery;
using RocketAspire.Protocol.Messages;
using RocketAspire.Tool.Tests.Deployments;
using static RocketAspire.Tool.Tests.Recovery.StubHosts;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>A master and its slave with equal logs, whose queues may begin later than these logs.</summary>
public sealed class HiddenMessageTests : IAsyncLifetime
{
    private const long FileBytes = 1L << 30;

    private readonly long _nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
    private StubHosts _hosts = null!;

    private StubStore OfMaster => _hosts.Nodes.Stores[Master];

    private StubStore OfSlave => _hosts.Nodes.Stores[Slave];

    private StubStore[] Both => [OfMaster, OfSlave];

    public async ValueTask InitializeAsync()
    {
        _hosts = await StartAsync();
        foreach (var tables in _hosts.Nodes.Tables.Values)
        {
            foreach (var topic in (string[])["Idle", TopicNames.Schedule, TopicNames.Timer, TopicNames.TransHalf, PopTopics.ReviveLog("c")])
                tables.Topics[topic] = 1;
        }

        foreach (var store in Both) (store.StoredAtMs, store.Queue) = (_nowMs - 1, _ => Range(0, 9));
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    [Theory]
    [InlineData("Orders")]
    [InlineData(TopicNames.Schedule)]
    [InlineData(TopicNames.Timer)]
    [InlineData(TopicNames.TransHalf)]
    [InlineData("rmq_sys_REVIVE_LOG_c")]
    public async Task A_queue_that_begins_late_in_a_whole_log_fails_with_a_command_that_can_be_pasted(string late)
    {
        OfSlave.Queue = topic => Range(topic == late ? 4 : 0, 9);

        var finding = Assert.Single(await FaultsAsync()).Finding;

        Assert.Equal(DoctorSeverity.Fail, finding.Severity);
        Assert.EndsWith($"broker-a-s begin later than its log, and hide messages of at least 1 topic ({late})", finding.Message);
        Assert.Equal($"repair them with rocketmq recover {_hosts.Published} broker-a-s", finding.NextStep);
    }

    [Fact]
    public async Task Blank_entries_are_found_on_both_nodes_although_their_ranges_begin_at_0()
    {
        foreach (var store in Both) store.Entry = static (_, offset) => offset < 4 ? new(0, int.MaxValue, 0) : new(50, 10, 0);

        Assert.Equal([Master, Slave], await FailedAsync());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task After_an_expiry_a_queue_fails_only_if_it_begins_behind_a_record_of_it(long filesLater, bool fails)
    {
        SetLogs(firstFile: 3, files: 16);
        foreach (var store in Both) (store.Queue, store.Entry) = (_ => Range(4, 9), (_, _) => new((3 + filesLater) * FileBytes, 10, 0));

        Assert.Equal(fails ? [Master, Slave] : [], await FailedAsync());
    }

    [Fact]
    public async Task A_file_that_expires_during_the_check_is_no_fault()
    {
        OfSlave.Queue = _ =>
        {
            OfSlave.LogStart = 20;
            return Range(4, 9);
        };
        OfSlave.Entry = static (_, _) => new(20, 10, 0);

        Assert.Empty(await FaultsAsync());
    }

    [Fact]
    public async Task A_queue_that_only_the_master_has_is_not_taken_for_an_expired_one()
    {
        OfSlave.Queue = topic => topic == "Idle" ? new(0, 0, 0) : Range(0, 9);
        OfMaster.Entry = static (topic, _) => new(topic == "Idle" ? 30 : 0, 10, 0);
        OfSlave.TopicAt = static position => position == 30 ? "Idle" : "Orders";

        Assert.Equal([Slave], await FailedAsync());
    }

    [Theory]
    [InlineData(TopicNames.Schedule, "V5_3_3", DoctorSeverity.Fail)]
    [InlineData("Idle", "V5_5_0", DoctorSeverity.Warn)]
    [InlineData("Idle", "V5_3_3", null)]
    [InlineData("Deleted", "V5_5_0", null)]
    internal async Task A_queue_that_both_lack_fails_unless_it_may_be_deleted(string old, string release, DoctorSeverity? expected)
    {
        LoseQueueOf(old, release);

        var severities = (await FaultsAsync()).Select(static fault => (DoctorSeverity?)fault.Finding.Severity);

        Assert.Equal(expected is null ? [] : [expected, expected], severities);
    }

    [Fact]
    public async Task A_topic_that_was_created_again_and_has_new_messages_is_no_fault()
    {
        _hosts.Nodes.Release = "V5_5_0";
        SetLogs(firstFile: 3, files: 16);
        foreach (var store in Both) store.Entry = static (_, _) => new(18 * FileBytes, 10, 0);

        Assert.Empty(await FaultsAsync());
    }

    [Fact]
    public async Task Both_nodes_keep_their_stores_and_a_master_restarts_only_if_it_is_named()
    {
        foreach (var store in Both) store.Queue = _ => Range(4, 9);

        var plan = await _hosts.PlanAsync([Slave, Master]);

        Assert.Equal([Master, Slave], plan.QueueRebuilds.Select(static node => node.Name));
        Assert.Empty(plan.Rebuilds);
        Assert.StartsWith("broker-a can deliver the timed and delayed messages", Assert.Single(plan.Warnings));
        Assert.EndsWith($"first run rocketmq recover {_hosts.Published} broker-a", await _hosts.RefusalAsync(Slave));
    }

    [Fact]
    public async Task A_lost_master_does_not_inherit_such_queues()
    {
        OfSlave.Queue = _ => Range(4, 9);
        _hosts.Silence(Master);

        var plan = await _hosts.PlanAsync([Master]);

        Assert.Equal(Slave, Assert.Single(plan.QueueRebuilds).Name);
        Assert.Equal(["restart broker-a-s", "rebuild broker-a"], plan.Lines.Select(static line => string.Join(' ', line.Split(' ')[..2])));
    }

    [Fact]
    public async Task Messages_that_may_have_been_deleted_come_back_only_on_request()
    {
        LoseQueueOf("Idle", "V5_5_0");
        var targets = RecoveryTargets.Of(_hosts.Deployment.Record, [Master], []);

        Assert.Empty((await _hosts.PlanAsync(targets)).QueueRebuilds);
        Assert.Equal(Master, Assert.Single((await _hosts.PlanAsync(targets with { RebuildsQueues = true })).QueueRebuilds).Name);
    }

    [Fact]
    public async Task A_master_starts_again_without_its_late_queues_its_timers_and_its_checkpoint()
    {
        string[] kept = ["config/topics.json", "consumequeue/Expired/0/0", "consumequeue/Recreated/0/0"];
        string[] dropped =
        [
            "checkpoint", "config/delayOffset.json", "config/timercheck", "consumequeue/Orders/0/0",
            $"consumequeue/{TopicNames.Schedule}/0/0", "timerlog/0", "timerwheel",
        ];
        foreach (var file in kept.Concat(dropped)) _hosts.Write(Master, file, "x");
        OfMaster.Queue = topic => topic switch { "Expired" => Range(9, 9), "Recreated" => Range(0, 9), _ => Range(4, 9) };

        await new QueueRebuild(_hosts.Watch(), _hosts.Deployment.Record.Find(Master)!, new(_hosts.Deployment.Record)).RunAsync();

        var aside = Assert.Single(Directory.GetDirectories(_hosts.StoreOf(Master), "replaced-*"));
        Assert.Equal(dropped, FilesOf(aside));
        Directory.Delete(aside, recursive: true);
        Assert.Equal(["abort", .. kept], FilesOf(_hosts.StoreOf(Master)));
        Assert.Equal([Master], _hosts.Deployment.Order);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(50, false)]
    public async Task A_replica_gets_a_missing_queue_unless_its_messages_have_expired_there(long logStart, bool getsQueue)
    {
        foreach (var file in (string[])["checkpoint", "consumequeue/Idle/0/0"]) _hosts.Write(Master, file, "x");
        (OfSlave.LogStart, OfSlave.Queue) = (logStart, static _ => null);

        await new QueueRepair(_hosts.Watch(), _hosts.Deployment.Record.Find(Slave)!).RunAsync();

        Assert.Equal(getsQueue, File.Exists(_hosts.StoreOf(Slave) + "/consumequeue/Idle/0/0"));
    }

    [Theory]
    [InlineData(TopicNames.Schedule, true)]
    [InlineData("Idle", false)]
    public async Task A_replica_keeps_a_queue_that_its_master_may_have_lost(string lost, bool fails)
    {
        LoseQueueOf(lost, "V5_5_0");
        OfSlave.Queue = _ => Range(0, 9);
        _hosts.Write(Master, "checkpoint", "x");
        _hosts.Write(Slave, $"consumequeue/{lost}/0/0", "x");

        var failure = await Record.ExceptionAsync(new QueueRepair(_hosts.Watch(), _hosts.Deployment.Record.Find(Slave)!).RunAsync);

        Assert.Equal(fails, failure is ToolException);
        Assert.True(File.Exists($"{_hosts.StoreOf(Slave)}/consumequeue/{lost}/0/0"));
    }

    [Fact]
    public void The_doctor_names_the_node_and_asks_for_the_folder_in_words() =>
        Assert.Equal("rocketmq recover (it needs the published folder, and broker-a)", new RecoveryAdvice(Master).Recover);

    private static IEnumerable<string> FilesOf(string folder) => Directory.GetFiles(folder, "*", SearchOption.AllDirectories)
        .Select(file => Path.GetRelativePath(folder, file)).Order(StringComparer.Ordinal);

    private TopicOffset Range(long first, long end) => new(first, end, _nowMs);

    private void SetLogs(long firstFile, long files)
    {
        foreach (var store in Both)
            (store.LogStart, store.Runtime["commitLogMaxOffset"]) = (firstFile * FileBytes, $"{(firstFile + files) * FileBytes}");
    }

    /// <summary>The second file of both logs begins with a message of that topic, and neither node has its queue.</summary>
    private void LoseQueueOf(string old, string release)
    {
        _hosts.Nodes.Release = release;
        SetLogs(firstFile: 0, files: 16);
        foreach (var store in Both)
        {
            store.TopicAt = position => position == FileBytes ? old : "Orders";
            store.Queue = topic => topic == old ? new(0, 0, 0) : Range(0, 9);
        }
    }

    private async Task<IEnumerable<string>> FailedAsync()
    {
        var faults = await FaultsAsync();
        Assert.All(faults, static one => Assert.Equal((DoctorSeverity.Fail, FaultCause.OwnQueues), (one.Finding.Severity, one.Cause)));
        return faults.SelectMany(static fault => fault.Suspects);
    }

    private async Task<List<ReplicationFault>> FaultsAsync()
    {
        await using var cluster = await _hosts.LookAsync();
        return await new FullCopyCheck(cluster.Connection, Ct).RunAsync(cluster.ReplicasOf(Master)!);
    }
}
