using RocketAspire.Client;
using RocketAspire.Clusters.Doctor;
using RocketAspire.Clusters.Doctor.Replication;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Protocol.Config;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>What <c>doctor</c> and <c>verify</c> find of a master and its slave.</summary>
public sealed class ReplicationTests : StubDeploymentCase
{
    private static readonly (string, string) Billing = ("Orders", "Billing");
    private static readonly (string, string) Audit = ("Orders", "Audit");

    private readonly List<string> _progress = [];

    private StubTables Master => Nodes.Tables["broker-a"];

    private StubTables Slave => Nodes.Tables["broker-a-s"];

    public override async ValueTask InitializeAsync()
    {
        await StartAsync("2m-2s-sync");
        Nodes.HaStatus = static request =>
            request.CreateResponse(0, body: new HaRuntimeInfo { Connections = [new("slave", 100, 0, true, 0, 100)] }.Encode());
    }

    [Fact]
    public async Task Entries_that_no_application_needs_keep_no_check_waiting()
    {
        Master.Offsets[Billing] = Slave.Offsets[Billing] = 42;
        Master.Topics[TestMessage.Topic] = Master.Topics["RocketAspireProbe"] = Master.Topics["broker-a"] = 1;
        Master.Groups["TOOLS_CONSUMER"] = 16;
        Master.Offsets[("Orders", "TOOLS_CONSUMER")] = Master.Offsets[("Orders", "Deleted")] = Master.Offsets[("Deleted", "Audit")] = 1;

        var report = await ReportAsync();

        Assert.Equal(DoctorSeverity.Ok, Assert.Single(report.StrictFindings).Severity);
        Assert.Empty(_progress);
        Assert.False(report.SawOffsetsCopied);
    }

    [Fact]
    public async Task A_slave_passes_with_an_offset_that_its_busy_master_has_already_left_behind()
    {
        (Master.Offsets[Billing], Slave.Offsets[Billing]) = (100, 10);
        var looks = 0;
        Slave.Reading = () =>
        {
            Master.Offsets[Billing] += 50;
            looks++;
            if (looks == 2) Slave.Offsets[Billing] = 170;
            return null;
        };

        var report = await ReportAsync();

        Assert.Empty(report.Faults);
        Assert.True(report.SawOffsetsCopied);
        Assert.Equal(2, looks);
    }

    [Fact]
    public async Task What_is_reset_changed_or_deleted_during_the_check_fails_no_slave()
    {
        (Master.Offsets[Billing], Master.Offsets[Audit], Master.Topics["Gone"], Master.Topics["Grown"]) = (100, 7, 4, 4);
        Slave.Reading = () =>
        {
            Master.Offsets[Billing] = Slave.Offsets[Billing] = 0;
            Master.Topics["Grown"] = Slave.Topics["Grown"] = 8;
            Master.Groups.TryRemove("Audit", out _);
            Master.Topics.TryRemove("Gone", out _);
            return null;
        };

        Assert.Empty((await ReportAsync()).Faults);
    }

    [Theory]
    [InlineData("V5_5_0", "slaves and followers copy no consumer offsets")]
    [InlineData("V5_3_3", "loses topics")]
    [InlineData("V4_9_8", "from broker-a within")]
    public async Task A_slave_that_doesn_t_copy_fails_with_what_it_lacks_and_the_known_cause(string release, string cause)
    {
        Nodes.Release = release;
        // The slave has missed a reset of Audit.
        (Master.Offsets[Billing], Master.Offsets[Audit], Slave.Offsets[Audit]) = (42, 0, 9);
        (Master.Topics["Parcels"], Master.Groups["Audit"]) = (4, 3);

        var finding = Assert.Single((await ReportAsync()).StrictFindings);

        const string Missing = "2 consumer offsets (Audit in Orders, Billing in Orders) and 1 topic (Parcels) and 1 group (Audit)";
        Assert.Equal(("replication", DoctorSeverity.Fail), (finding.Check, finding.Severity));
        Assert.StartsWith("broker-a-s hasn't copied " + Missing, finding.Message, StringComparison.Ordinal);
        Assert.Contains(cause, finding.Message, StringComparison.Ordinal);
        Assert.Contains("for broker-a-s to copy " + Missing, Assert.Single(_progress), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("V4_9_8", 48)]
    [InlineData("V5_3_3", 98)]
    public void The_wait_follows_the_release_s_interval(string release, int seconds)
    {
        var runtime = new Dictionary<string, string> { ["brokerVersionDesc"] = release };
        var slave = new ReplicaNode(new("slave", "127.0.0.1", PropertiesFile.Parse("brokerId=1"u8)), "", "", runtime);
        var settled = slave with
        {
            Runtime = new Dictionary<string, string> { ["bootTimestamp"] = "0", ["runtime"] = "[ 0 days, 1 hours, 0 minutes, 0 seconds ]" },
        };

        Assert.Equal(TimeSpan.FromSeconds(seconds), CopyInterval.Of(slave, slave));
        Assert.Equal(TimeSpan.FromSeconds(seconds - 30), CopyInterval.Of(slave, settled));
    }

    [Fact]
    public async Task A_master_with_less_than_its_slave_has_lost_messages()
    {
        Nodes.Lagging["broker-a"] = true;

        var finding = Assert.Single((await ReportAsync()).StrictFindings);

        Assert.Equal(DoctorSeverity.Fail, finding.Severity);
        Assert.StartsWith("broker-a has lost messages", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_master_is_asked_for_its_connections_only_when_its_release_knows_the_request()
    {
        var asked = 0;
        Nodes.HaStatus = request =>
        {
            asked++;
            return request.CreateResponse(0, body: new HaRuntimeInfo().Encode());
        };
        Nodes.Release = "V4_7_0";
        Assert.Empty((await ReportAsync()).Faults);
        Assert.Equal(0, asked);

        Nodes.Release = "V5_3_3";
        Assert.Equal("0 of 1 copies are in sync with broker-a", Assert.Single((await ReportAsync()).StrictFindings).Message);
    }

    [Fact]
    public async Task What_a_node_doesn_t_tell_is_a_warning_of_the_doctor_and_fails_verify()
    {
        Nodes.Release = "V5_3_3";
        Nodes.HaStatus = static request => request.CreateResponse(ResponseCode.SystemBusy, "busy");
        Slave.Reading = static () => "busy";

        var report = await ReportAsync();

        var findings = report.StrictFindings.ToList();
        Assert.Equal([DoctorSeverity.Warn, DoctorSeverity.Warn], report.Faults.Select(static fault => fault.Finding.Severity));
        Assert.Equal([DoctorSeverity.Fail, DoctorSeverity.Fail], findings.Select(static finding => finding.Severity));
        Assert.All(findings, static finding => Assert.StartsWith("it is unknown whether", finding.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_master_that_refuses_its_offsets_fails_verify_and_one_without_the_request_for_connections_doesn_t()
    {
        Nodes.Release = "V5_3_3";
        Nodes.HaStatus = static request => request.CreateResponse(ResponseCode.RequestCodeNotSupported, "unknown request");
        Assert.Equal(DoctorSeverity.Ok, Assert.Single((await ReportAsync()).StrictFindings).Severity);

        Master.Reading = static () => "busy";
        Assert.Equal(DoctorSeverity.Fail, Assert.Single((await ReportAsync()).StrictFindings).Severity);
    }

    [Fact]
    public async Task Equal_offsets_on_5_5_0_pass_only_with_a_warning_of_its_defect()
    {
        Nodes.Release = "V5_5_0";
        Master.Offsets[Billing] = Slave.Offsets[Billing] = 42;

        var findings = (await ReportAsync()).StrictFindings.ToList();

        Assert.Equal([DoctorSeverity.Ok, DoctorSeverity.Warn], findings.Select(static finding => finding.Severity));
        Assert.Contains("copy no consumer offsets", findings[1].Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restart_doesn_t_stop_a_master_that_doesn_t_tell_whether_its_slave_is_connected()
    {
        Nodes.Release = "V5_3_3";
        Nodes.HaStatus = static request => request.CreateResponse(ResponseCode.SystemBusy, "busy");
        var restart = new RollingRestart(Deployment, Options, new(TimeSpan.Zero), static _ => { }) { Named = { "broker-a" } };
        // The first of the two masters is the only one that refuses.
        Nodes.Connected["broker-b"] = true;

        var stop = await Assert.ThrowsAsync<ToolException>(() => restart.RunAsync(Ct));

        Assert.Contains("it is unknown whether the copies of broker-a are connected", stop.Message, StringComparison.Ordinal);
        Assert.Empty(Deployment.Order);
    }

    /// <summary>The first line of progress ends the wait.</summary>
    private async Task<ReplicationReport> ReportAsync()
    {
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);
        return await ReplicationReport.OfAsync(cluster.ReplicasOf("broker-a")!, cluster.Connection, line =>
        {
            _progress.Add(line);
            Time.Skip(CopyInterval.Longest);
        }, Ct);
    }
}
