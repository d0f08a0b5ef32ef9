using RocketAspire.Client;
using RocketAspire.Hosting.Doctor;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.Production.Verifying;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Commands;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>Brokers that work now, and would lose messages, offsets or settings later.</summary>
public sealed class BrokerChecksTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly RocketMQClientOptions _options = new() { NameServers = ["127.0.0.1:1"], RequestTimeout = Eventually.Limit };
    private StubNodes _nodes = null!;
    private StubDeployment _deployment = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await ToolRun.OfAsync("publish", "compose", "--topology", "dledger", "--proxy", "false", "--output-path", _folder["my shop"]);
        var folder = FormerFolder.Open(_folder["my shop"]);
        _nodes = new(folder.Record!) { HandsOver = true };
        await _nodes.StartAsync();
        _deployment = new(folder, _nodes) { Restarted = static _ => { } };
    }

    public async ValueTask DisposeAsync()
    {
        _deployment.Dispose();
        await _nodes.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("0.84", 0)]
    [InlineData("0.86", 3)]
    public async Task Verify_fails_for_each_disk_on_which_a_broker_deletes_messages_early(string used, int failures)
    {
        _nodes.DiskUsed = used;

        Assert.Equal(failures, (await FailuresAsync()).Count);
    }

    [Fact]
    public async Task A_broker_that_starts_without_the_offsets_repair_ends_the_restart_and_fails_each_later_command()
    {
        _nodes.Revisions["broker-a-n1"] = _nodes.Revisions["broker-a-n2"] = "old";
        _deployment.Restarted = node => _nodes.RepairStates[node] = "failed";
        var command = $"rocketmq restart \"{_folder["my shop"]}\" broker-a-n1";

        Assert.Contains(command, await FailedRestartAsync(), StringComparison.Ordinal);
        Assert.Equal(["broker-a-n1"], _deployment.Order);

        _deployment.Restarted = static _ => { };
        Assert.Contains(command, await FailedRestartAsync(), StringComparison.Ordinal);
        Assert.EndsWith(command, Assert.Single(await FailuresAsync()).NextStep, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restart_fails_after_it_has_stopped_a_leader_whose_followers_had_other_settings()
    {
        _nodes.Revisions["broker-a-n0"] = "old";
        _nodes.Tables["broker-a-n0"].Topics["Orders"] = 7;

        Assert.Contains("apply your declarations again", await FailedRestartAsync(), StringComparison.Ordinal);
        Assert.Equal(["broker-a-n0"], _deployment.Order);
    }

    private async Task<string> FailedRestartAsync()
    {
        var restart = new RollingRestart(_deployment, _options, new(TimeSpan.Zero), static _ => { });
        var failure = await Assert.ThrowsAsync<ToolException>(() => DeploymentCommands.RestartAsync(restart, Token));
        return failure.Message;
    }

    private async Task<List<DoctorFinding>> FailuresAsync()
    {
        await using var cluster = await RunningCluster.LookAsync(_deployment, _options, Token);
        return [.. BrokerChecks.Of(cluster, _deployment).Where(static finding => finding.Severity == DoctorSeverity.Fail)];
    }
}
