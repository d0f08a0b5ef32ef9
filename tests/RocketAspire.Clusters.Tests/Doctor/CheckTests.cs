using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Checks;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Clusters.Tests.Doctor;

/// <summary>Each check with a cluster that lacks nothing and with one where one thing is wrong.</summary>
public sealed class CheckTests
{
    [Theory]
    [InlineData("2m-2s-sync", 9)]
    [InlineData("2m-noslave", 8)]
    [InlineData("controller", 9)]
    [InlineData("dledger", 9)]
    [InlineData("single", 8)]
    public void A_cluster_that_lacks_nothing_has_one_good_word_a_check(string topology, int checks)
    {
        var findings = DoctorChecks.Examine(SoundFacts.Of(topology));
        Assert.All(findings, f => Assert.True(f.Severity == DoctorSeverity.Ok, f.ToString()));
        Assert.Equal(checks, findings.Select(f => f.Check).Distinct().Count());
        Assert.Equal(checks, findings.Count);
    }

    [Fact]
    public void A_node_that_does_not_answer_is_named_with_its_address()
    {
        var facts = SoundFacts.Of();
        Fails(
            "address",
            "broker-b doesn't answer at 127.0.0.1:12911: refused",
            facts.With("broker-b", b => new BrokerFacts(b.Node) { Unreachable = "refused" })
        );
        Fails(
            "address",
            "namesrv-2 doesn't answer at 127.0.0.1:9877: silent",
            facts with
            {
                NameServers = [facts.NameServers[0], facts.NameServers[1] with { Unreachable = "silent", RegisteredBrokers = null }],
            }
        );
        Warns(
            "address",
            "broker-a answers and doesn't tell its settings: No permission",
            facts.With("broker-a", b => b with { Refusal = "No permission", InForce = null })
        );
    }

    [Fact]
    public void Whose_port_takes_connections_is_not_said_to_have_a_wrong_address()
    {
        Assert.Contains("its address is wrong for this machine", NextStep(isListening: false), StringComparison.Ordinal);
        Assert.Contains("takes connections, so its address is right", NextStep(isListening: true), StringComparison.Ordinal);

        static string NextStep(bool isListening)
        {
            var facts = SoundFacts
                .Of()
                .With("broker-b", b => new BrokerFacts(b.Node) { Unreachable = "silent", IsListening = isListening });
            return Assert.Single(DoctorChecks.Examine(facts), f => f.Check == "address").NextStep;
        }
    }

    [Fact]
    public void A_port_that_is_published_under_another_number_fails() =>
        Fails(
            "listen port",
            "broker-a is reached at port 10911 and listens on 10921, which is what it tells clients",
            SoundFacts.Of().With("broker-a", b => b with { InForce = SoundFacts.Set(b.InForce!, "listenPort", "10921") }),
            also: "settings"
        );

    [Fact]
    public void A_closed_side_port_fails_only_where_a_copy_is_broken()
    {
        var facts = SoundFacts.Of();
        const string Closed = "the HA port of broker-a can't be reached at 127.0.0.1:10912: refused";
        var behindFirewall = facts.With("broker-a", b => b with { Ports = [b.Ports[0], b.Ports[1] with { Problem = "refused" }] });
        Warns("other ports", Closed, behindFirewall);
        var broken = behindFirewall.Reporting(static report => report with { Faults = [ReplicationFault.Broken("it lags", "wait")] });
        Assert.Equal(DoctorSeverity.Fail, Assert.Single(SidePortCheck.Examine(broken)).Severity);
        Warns(
            "other ports",
            "the VIP port of broker-a can't be reached at 127.0.0.1:10909: refused",
            facts.With("broker-a", b => b with { Ports = [b.Ports[0] with { Problem = "refused" }, b.Ports[1]] })
        );
    }

    [Fact]
    public void Name_servers_without_any_broker_fail() =>
        Fails("name servers", "no broker is registered", SoundFacts.Of() with { Brokers = [] });

    [Fact]
    public void A_name_server_that_does_not_see_a_slave_or_sees_it_elsewhere_fails()
    {
        var facts = SoundFacts.Of();
        Fails(
            "name servers",
            "namesrv-2 doesn't know broker-a-s (SLAVE, brokerId 1)",
            facts.Seeing("namesrv-2", i => i.BrokerAddrTable["broker-a"].BrokerAddrs.Remove(1))
        );
        Fails(
            "name servers",
            "namesrv-1 knows broker-b at 10.0.0.7:12911 and not at 127.0.0.1:12911",
            facts.Seeing("namesrv-1", i => i.BrokerAddrTable["broker-b"].BrokerAddrs[0] = "10.0.0.7:12911")
        );
        Fails(
            "name servers",
            "namesrv-1 sees no leader of broker-a",
            SoundFacts.Of("dledger").Seeing("namesrv-1", i => i.BrokerAddrTable["broker-a"].BrokerAddrs.Remove(0))
        );
    }

    [Fact]
    public void A_node_that_only_the_settings_of_its_group_name_is_missing()
    {
        var group = SoundFacts.Of("dledger");
        Fails(
            "name servers",
            "no name server knows n2 of broker-a, which dLegerPeers names at 127.0.0.1:12931",
            Without(group, "broker-a-n2")
        );
        Fails("name servers", "broker-a has no master: no broker takes messages for it", Without(SoundFacts.Of(), "broker-a"));
        Warns("name servers", "broker-a has 1 copy of its log, and totalReplicas=2", Without(SoundFacts.Of(), "broker-a-s"));

        static ClusterFacts Without(ClusterFacts facts, string broker) =>
            facts with
            {
                Brokers = [.. facts.Brokers.Where(b => b.Name != broker)],
                IsGenerated = false,
            };
    }

    [Fact]
    public void A_setting_that_is_not_in_force_fails_and_a_setting_that_the_broker_does_not_know_is_a_warning()
    {
        var facts = SoundFacts.Of();
        Fails(
            "settings",
            "flushDiskType of broker-a is ASYNC_FLUSH in force and SYNC_FLUSH in its file",
            facts.With("broker-a", b => b with { InForce = SoundFacts.Set(b.InForce!, "flushDiskType", "ASYNC_FLUSH") })
        );
        Warns(
            "settings",
            "broker-a doesn't know recallMessageEnable, which is true in its file",
            facts.With("broker-a", b => b with { InForce = SoundFacts.Set(b.InForce!, "recallMessageEnable", null) })
        );
        var other = facts.With("broker-a", b =>
            b with
            {
                InForce = SoundFacts.Set(
                    SoundFacts.Set(b.InForce!, "autoCreateTopicEnable", "True"),
                    "storePathRootDir",
                    b.Node.StoreDirectory + "/"
                ),
            }
        );
        Assert.DoesNotContain(DoctorChecks.Examine(other), f => f.Severity != DoctorSeverity.Ok);
    }

    [Fact]
    public void A_store_that_cannot_be_written_or_has_no_room_fails()
    {
        var facts = SoundFacts.Of();
        Fails(
            "store",
            $"broker-a can't write its store /data{Path.DirectorySeparatorChar}broker-a/store: denied",
            facts.With("broker-a", b => b with { Store = b.Store! with { WriteProblem = "denied" } })
        );
        Fails(
            "store",
            $"5 MB are free for broker-a at /data{Path.DirectorySeparatorChar}broker-a/store",
            facts.With("broker-a", b => b with { Store = b.Store! with { FreeBytes = 5 << 20 } })
        );
        Warns(
            "store",
            $"only 500 MB are free for broker-a at /data{Path.DirectorySeparatorChar}broker-a/store",
            facts.With("broker-a", b => b with { Store = b.Store! with { FreeBytes = 500 << 20 } })
        );
        Fails(
            "store",
            "the disk of broker-a is 99 % full: from 90 % on it stores nothing",
            facts.With("broker-a", b => b with { Runtime = new Dictionary<string, string> { ["commitLogDiskRatio"] = "0.99" } })
        );
        Fails("store", "the disk of broker-a is 81 % full: from 80 % on it stores nothing", facts.With("broker-a", b => b with
        {
            Runtime = new Dictionary<string, string> { ["commitLogDiskRatio"] = "0.81" },
            InForce = SoundFacts.Set(b.InForce!, "diskSpaceWarningLevelRatio", "80")
        }), also: "settings");
    }

    [Theory]
    [InlineData("0.84", "85", false, null)]
    [InlineData("0.85", "85", false, DoctorSeverity.Fail)]
    [InlineData("0.70", "70", false, DoctorSeverity.Fail)]
    [InlineData("0.85", "98", false, DoctorSeverity.Fail)]
    [InlineData("0.85", "98", true, DoctorSeverity.Warn)]
    internal void A_disk_alarms_from_85_percent_on_and_fails_where_its_broker_deletes_early(
        string used, string limit, bool isEngine, DoctorSeverity? wanted)
    {
        var runtime = new Dictionary<string, string> { ["commitLogDiskRatio"] = used };
        if (isEngine) runtime["resetsSingleQueues"] = "true";

        var finding = StoreCheck.OfDisk("broker-a", runtime, key => key == "diskSpaceCleanForciblyRatio" ? limit : null);

        Assert.Equal(wanted, finding?.Severity);
    }

    [Theory]
    [InlineData(2048, null, DoctorSeverity.Fail, "6 heaps of 512 MB are more than the machine's 2048 MB")]
    [InlineData(16384, 256, DoctorSeverity.Fail, "one node's heap may grow to 512 MB, more than the control group's limit of 256 MB")]
    [InlineData(4096, null, DoctorSeverity.Warn, "6 heaps of 512 MB leave little of the machine's 4096 MB")]
    internal void Heaps_must_fit_into_the_memory_and_its_limit(int memoryMB, int? limitMB, DoctorSeverity severity, string message)
    {
        var facts = SoundFacts.Of();
        var machine = facts.Machine! with { MemoryBytes = (long)memoryMB << 20, LimitBytes = (long?)limitMB << 20 };

        Finds(severity, "memory", message, facts with { Machine = machine }, also: null);
    }

    [Fact]
    public void Nodes_without_heaps_fit_into_little_memory()
    {
        var facts = SoundFacts.Of();
        Assert.DoesNotContain(
            DoctorChecks.Examine(facts with { Machine = facts.Machine! with { HeapBytes = null, MemoryBytes = 1 << 30 } }),
            f => f.Severity != DoctorSeverity.Ok
        );
    }

    [Theory]
    [InlineData(-3, 0, DoctorSeverity.Warn, "the clock of broker-a is 3 s behind this machine's")]
    [InlineData(3600, 0, DoctorSeverity.Fail, "the clock of broker-a is 3600 s ahead of this machine's")]
    [InlineData(1.5, -1.5, DoctorSeverity.Warn, "the clock of broker-a is 3 s ahead of broker-b's")]
    [InlineData(1, -0.9, DoctorSeverity.Ok, "4 clocks of brokers and this machine's agree")]
    internal void Clocks_are_compared_with_ours_and_with_one_another(double a, double b, DoctorSeverity severity, string message)
    {
        var facts = SoundFacts
            .Of()
            .With("broker-a", f => f with { ClockAhead = TimeSpan.FromSeconds(a) })
            .With("broker-b", f => f with { ClockAhead = TimeSpan.FromSeconds(b) });
        var finding = Assert.Single(DoctorChecks.Examine(facts), f => f.Check == "clocks");
        Assert.Equal((severity, message), (finding.Severity, finding.Message));
    }

    [Fact]
    public void A_group_without_nodes_fails_when_a_route_or_the_caller_knows_it()
    {
        const string Gone = "no node of broker-c is registered: its messages can't be consumed";
        var facts = SoundFacts.Of();
        Fails("name servers", Gone, facts with { ExpectedGroups = [new("broker-a"), new("broker-c")] });
        var mentioning = facts.NameServers.Select(static n => n with
        {
            RegisteredBrokers = n.RegisteredBrokers! with { ClusterAddrTable = new() { ["other"] = ["broker-c"] } },
        });
        Fails("name servers", Gone, facts with { NameServers = [.. mentioning] });
    }

    [Fact]
    public void A_fault_of_replication_is_the_doctor_s_finding()
    {
        var lost = ReplicationFault.Broken("broker-a has lost messages", "copy the slave's store");
        Fails("replication", "broker-a has lost messages",
            SoundFacts.Of().Reporting(report => report.Group.Name == "broker-a" ? report with { Faults = [lost] } : report));
    }

    [Fact]
    public void A_defect_of_the_running_release_is_to_be_watched_where_the_cluster_meets_it()
    {
        static IEnumerable<DoctorFinding> Defects(ClusterFacts facts) => DoctorChecks.Examine(facts).Where(f => f.Check == "release");
        var (replicated, older) = (SoundFacts.Of().Running("5.5.0"), SoundFacts.Of().Running("5.3.3"));
        var ordered = new TopicConfig { TopicName = "Orders", Attributes = new() { ["message.type"] = "FIFO" } };

        Warns("release", "RocketMQ 5.5.0 with replicas on broker-a, broker-b: " + ReleaseDefects.OffsetsNotCopied.Symptom, replicated);
        Warns("release", "RocketMQ 5.3.3 with replicas and topic attributes on broker-a, broker-b: "
            + ReleaseDefects.TopicsNotCopied.Symptom, older.Reporting(report => report with { Topics = [ordered] }));
        Assert.Empty(Defects(older));
        Assert.Empty(Defects(SoundFacts.Of("single").Running("5.5.0")));
        Assert.Empty(Defects(replicated.Reporting(report => report with { SawOffsetsCopied = true })));
        Assert.Single(Defects(SoundFacts.Of("dledger").Running("4.9.8")));
        Assert.Empty(Defects(SoundFacts.Of("dledger").Running("4.9.8", isEngine: true)));
    }

    [Theory]
    [InlineData(true, DoctorSeverity.Ok)]
    [InlineData(false, DoctorSeverity.Warn)]
    internal void The_warning_of_5_5_0_ends_only_when_the_copies_are_repaired_too(bool areRepaired, DoctorSeverity expected)
    {
        var facts = SoundFacts.Of("dledger").Running("5.5.0").Reporting(report => report with
        {
            SawOffsetsCopied = !areRepaired,
            Group = report.Group with
            {
                Leader = report.Group.Leader with { IsRepaired = true },
                Copies = [.. report.Group.Copies.Select(copy => copy with { IsRepaired = areRepaired })],
            },
        });

        var finding = Assert.Single(DoctorChecks.Examine(facts), static f => (f.Message + f.NextStep).Contains("--offsets-repair"));
        Assert.Equal(expected, finding.Severity);
    }

    [Fact]
    public void A_node_that_hides_its_settings_gets_no_advice_to_turn_the_repair_on()
    {
        var facts = SoundFacts.Of("dledger").Running("5.5.0").Reporting(static report =>
            report with { Group = report.Group with { Leader = report.Group.Leader with { IsRepaired = true } } });
        foreach (var copy in facts.Replication[0].Group.Copies)
            facts = facts.With(copy.Name, static b => b with { InForce = null, Refusal = "no such user", IsAccountRefused = true });

        Assert.DoesNotContain(DoctorChecks.Examine(facts), static f => f.NextStep.Contains("--offsets-repair"));
    }

    [Theory]
    [InlineData("minInSyncReplicas", "1002", "minInSyncReplicas=2")]
    [InlineData("reviveScanTime", "-9000", "reviveScanTime=9000")]
    public void The_setting_that_a_killed_handover_has_left_fails_with_the_command_that_restores_it(
        string key, string value, string restored)
    {
        var facts = SoundFacts.Of("controller");
        var node = facts.Brokers[1].Node;
        facts = facts.With(node.Name, b => b with { InForce = b.InForce!.With(key, value) });

        var finding = Assert.Single(DoctorChecks.Examine(facts), static f => f is { Check: "writes", Severity: DoctorSeverity.Fail });
        Assert.EndsWith($"rocketmq broker set {node.Address} {restored}", finding.NextStep);
    }

    [Fact]
    public void The_report_tells_what_to_do_and_counts()
    {
        DoctorFinding[] findings =
        [
            DoctorFinding.Ok("clocks", "all well"),
            DoctorFinding.Warn("store", "little room", "make room"),
            DoctorFinding.Fail("address", "gone", "start it"),
        ];
        Assert.Equal(
        [
            "ok    clocks       all well",
            "warn  store        little room", "                   → make room",
            "FAIL  address      gone", "                   → start it",
            "doctor: 1 ok, 1 to watch, 1 failed",
        ], DoctorReport.Lines(findings));
        Assert.DoesNotContain(DoctorReport.Lines(findings, showsOk: false), l => l.StartsWith("ok", StringComparison.Ordinal));
        Assert.Equal((true, false), (DoctorReport.HasFailed(findings), DoctorReport.HasFailed(findings[..2])));
    }

    [Fact]
    public void A_broker_that_says_why_it_stores_nothing_fails_with_its_words() =>
        Fails(
            "store",
            "broker-b stores no messages: the log in /data could not be synced to its disk, and nothing is stored until a restart",
            SoundFacts
                .Of()
                .With("broker-b", b => b with
                {
                    Runtime = new Dictionary<string, string>
                    {
                        ["commitLogDiskRatio"] = "0.5",
                        ["storeProblem"] = "the log in /data could not be synced to its disk, and nothing is stored until a restart",
                    }
                })
        );

    [Fact]
    public void A_consumer_group_that_contradicts_itself_fails_once_though_each_broker_tells()
    {
        var runtime = new Dictionary<string, string>
        {
            ["commitLogDiskRatio"] = "0.5",
            ["groupProblem_billing"] = "c1 (10.0.0.1:1) wants this and c2 (10.0.0.2:1) that",
        };
        var facts = SoundFacts.Of();
        foreach (var broker in (string[])["broker-a", "broker-b"]) facts = facts.With(broker, b => b with { Runtime = runtime });
        Fails("groups", "consumer group billing contradicts itself: c1 (10.0.0.1:1) wants this and c2 (10.0.0.2:1) that", facts);
    }

    [Fact]
    public void Stopped_writes_fail_with_their_cause()
    {
        var facts = SoundFacts.Of();
        var first = facts.NameServers[0];
        facts = facts with { NameServers = facts.NameServers.SetItem(0, first with { Closed = ["broker-b"] }) };
        Fails("writes", $"writes to broker-b are stopped at {first.Name}: producers that ask there send it no messages", facts);
        foreach (var name in (string[])["broker-b", facts.Brokers.First(b => !b.Node.IsMaster).Name])
            facts = facts.With(name, b => b with { InForce = SoundFacts.Set(b.InForce!, "brokerPermission", "4") });
        Fails("writes", "broker-b takes no messages: its brokerPermission is 4", facts);
    }

    [Theory]
    [InlineData("2m-2s-sync", "broker-a has no master")]
    [InlineData("dledger", "sees no leader of")]
    [InlineData("controller", "sees no leader of")]
    public void A_running_group_without_a_master_fails(string topology, string expected)
    {
        var facts = SoundFacts.Of(topology);
        var master = facts.Brokers[0];
        facts = facts with { Brokers = facts.Brokers.Remove(master), IsGenerated = false };
        foreach (var server in facts.NameServers)
            facts = facts.Seeing(server.Name, seen => seen.BrokerAddrTable[master.Node.BrokerName].BrokerAddrs.Remove(0));
        Assert.Contains(
            DoctorChecks.Examine(facts), f => f.Severity == DoctorSeverity.Fail && f.Message.Contains(expected, StringComparison.Ordinal));
    }

    private static void Fails(string check, string message, ClusterFacts facts, string? also = null) =>
        Finds(DoctorSeverity.Fail, check, message, facts, also);

    private static void Warns(string check, string message, ClusterFacts facts) => Finds(DoctorSeverity.Warn, check, message, facts, null);

    private static void Finds(DoctorSeverity severity, string check, string message, ClusterFacts facts, string? also)
    {
        var bad = DoctorChecks.Examine(facts).Where(f => f.Severity != DoctorSeverity.Ok && f.Check != also).ToList();
        var finding = Assert.Single(bad, f => f.Check == check);
        Assert.Equal((severity, message), (finding.Severity, finding.Message));
        Assert.NotEmpty(finding.NextStep);
    }
}
