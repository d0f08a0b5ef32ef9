using RocketAspire.Clusters.Doctor;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Production.Verifying;
using RocketAspire.Tool.Commands;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>Brokers that work now, and would lose messages, offsets or settings later.</summary>
public sealed class BrokerChecksTests : StubDeploymentCase
{
    private protected override string Published => Folder["my shop"];

    public override async ValueTask InitializeAsync()
    {
        await StartAsync();
        Nodes.HandsOver = true;
    }

    [Theory]
    [InlineData("0.84", 0)]
    [InlineData("0.86", 3)]
    public async Task Verify_fails_for_each_disk_on_which_a_broker_deletes_messages_early(string used, int failures)
    {
        Nodes.DiskUsed = used;

        Assert.Equal(failures, (await FailuresAsync()).Count);
    }

    [Fact]
    public async Task A_broker_that_starts_without_the_offsets_repair_ends_the_restart_and_fails_each_later_command()
    {
        Nodes.Revisions["broker-a-n1"] = Nodes.Revisions["broker-a-n2"] = "old";
        Deployment.Restarted = node => Nodes.RepairStates[node] = "failed";
        var command = $"rocketmq restart \"{Published}\" broker-a-n1";

        Assert.Contains(command, await FailedRestartAsync(), StringComparison.Ordinal);
        Assert.Equal(["broker-a-n1"], Deployment.Order);

        Deployment.Restarted = static _ => { };
        Assert.Contains(command, await FailedRestartAsync(), StringComparison.Ordinal);
        Assert.EndsWith(command, Assert.Single(await FailuresAsync()).NextStep, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restart_fails_after_it_has_stopped_a_leader_whose_followers_had_other_settings()
    {
        Nodes.Revisions["broker-a-n0"] = "old";
        Nodes.Tables["broker-a-n0"].Topics["Orders"] = 7;

        Assert.Contains("apply your declarations again", await FailedRestartAsync(), StringComparison.Ordinal);
        Assert.Equal(["broker-a-n0"], Deployment.Order);
    }

    private async Task<string> FailedRestartAsync()
    {
        var restart = new RollingRestart(Deployment, Options, new(TimeSpan.Zero), static _ => { });
        var failure = await Assert.ThrowsAsync<ToolException>(() => DeploymentCommands.RestartAsync(restart, Ct));
        return failure.Message;
    }

    private async Task<List<DoctorFinding>> FailuresAsync()
    {
        await using var cluster = await RunningCluster.LookAsync(Deployment, Options, Ct);
        return [.. BrokerChecks.Of(cluster, Deployment).Where(static finding => finding.Severity == DoctorSeverity.Fail)];
    }
}
