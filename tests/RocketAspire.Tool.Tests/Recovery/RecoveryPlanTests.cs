using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Recovery;
using RocketAspire.Production.Restarting;
using RocketAspire.Production.Running;
using RocketAspire.TestSupport;
using RocketAspire.Tool.Tests.Deployments;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>What <c>recover</c> and <c>restart</c> decide from the stores, while the master <c>broker-a</c> doesn't answer.</summary>
public sealed class RecoveryPlanTests : IAsyncLifetime
{
    private const string Master = "broker-a";
    private const string Slave = "broker-a-s";
    private const string PartialSlave = "broker-a-s2";

    /// <summary>Where the log of each stub ends.</summary>
    private const int LogEnd = 100;

    private readonly TemporaryFolder _folder = new();
    private StubNodes _nodes = null!;
    private StubDeployment _deployment = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await ToolRun.OfAsync("publish", "hosts", "--hosts", "10.0.0.1,10.0.0.2", "--proxy", "false", "--accounts", "false",
            "--output-path", _folder["out"]);
        await StartNodesAsync();
        WriteStore(Slave, 'a', LogEnd);
    }

    public async ValueTask DisposeAsync()
    {
        _deployment.Dispose();
        await _nodes.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(0, "rebuild broker-a from broker-a-s")]
    [InlineData(LogEnd - 1, "stop broker-a, set its store aside, and rebuild it from broker-a-s")]
    [InlineData(LogEnd, "start broker-a, which has its store")]
    public async Task A_master_is_rebuilt_unless_it_has_the_whole_log(int bytes, string expected)
    {
        if (bytes > 0) WriteStore(Master, 'a', bytes);

        var plan = await PlanAsync([Master]);

        Assert.StartsWith(expected, Assert.Single(plan.Lines));
    }

    [Theory]
    [InlineData('a', LogEnd + 1)]
    [InlineData('b', 1)]
    public async Task A_store_with_messages_of_its_own_is_replaced_only_on_request(char content, int bytes)
    {
        WriteStore(Master, content, bytes);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => PlanAsync([Master]));
        var plan = await PlanAsync([Master], setAside: Master);

        Assert.Contains("add --set-aside broker-a", refusal.Message);
        Assert.True(Assert.Single(plan.Rebuilds).MayDiffer);
    }

    [Theory]
    [InlineData("broker-a-s doesn't answer, and may have the latest messages", Master)]
    [InlineData("broker-a has no survivor to copy from", Master, Slave)]
    public async Task A_group_without_a_running_survivor_is_refused(string reason, params string[] names)
    {
        _nodes.Addresses[Slave] = StubCluster.UnusedAddress();

        var refusal = await Assert.ThrowsAsync<ToolException>(() => PlanAsync(names));

        Assert.StartsWith(reason, refusal.Message);
    }

    [Fact]
    public async Task A_plan_for_the_survivor_names_the_node_that_stays_down()
    {
        var plan = await PlanAsync([Slave]);

        Assert.Equal(["broker-a-s runs, and keeps its store", "leave broker-a down, which you haven't named"], plan.Lines);
    }

    [Fact]
    public async Task A_named_slave_without_the_start_of_the_log_is_rebuilt_together_with_its_master()
    {
        await AddPartialSlaveAsync();

        var plan = await PlanAsync([Master, PartialSlave]);

        Assert.Equal([(Master, Slave), (PartialSlave, Slave)], plan.Rebuilds.Select(static one => (one.Target.Name, one.Source.Name)));
    }

    [Fact]
    public async Task A_slave_without_the_start_of_the_log_keeps_its_store_if_only_it_has_the_end()
    {
        await AddPartialSlaveAsync();
        _nodes.Lagging[Slave] = true;
        WriteStore(Slave, 'a', 1);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => PlanAsync([Master, PartialSlave]));
        var plan = await PlanAsync([Master, Slave, PartialSlave], setAside: Slave);

        Assert.Contains("--set-aside broker-a-s2", refusal.Message);
        Assert.Equal([PartialSlave, PartialSlave], plan.Rebuilds.Select(static one => one.Source.Name));
    }

    [Fact]
    public async Task A_survivor_whose_files_are_not_at_the_recorded_place_is_refused()
    {
        Directory.Delete(StoreOf(Slave), recursive: true);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => PlanAsync([Master]));

        Assert.Contains("check --prefix", refusal.Message);
    }

    [Fact]
    public async Task A_restart_starts_the_master_only_with_a_store()
    {
        await using var cluster = await LookAsync();

        var refusal = await Assert.ThrowsAsync<ToolException>(() => EmptyMasters.DemandNoneAsync(_deployment, cluster, Assert.Fail, Token));
        Assert.EndsWith($"run rocketmq recover {_folder["out"]} broker-a", refusal.Message);

        WriteStore(Master, 'a', LogEnd);
        await EmptyMasters.DemandNoneAsync(_deployment, cluster, Assert.Fail, Token);
    }

    private async Task StartNodesAsync()
    {
        var folder = FormerFolder.Open(_folder["out"]);
        _nodes = new(folder.Record!);
        await _nodes.StartAsync();
        _nodes.Addresses[Master] = StubCluster.UnusedAddress();
        _deployment = new(folder, _nodes) { Restarted = static _ => { }, Stores = _folder.Path };
    }

    private async Task AddPartialSlaveAsync()
    {
        var record = _deployment.Record;
        var slave = record.Find(Slave)!;
        var second = slave with { Name = PartialSlave, Host = "10.0.0.3", Settings = slave.Settings.With("brokerId", "2") };
        var text = RecordFile.Write(record with { Nodes = [.. record.Nodes, second] });
        await File.WriteAllTextAsync(Path.Combine(_folder["out"], RecordFile.Name), text, Token);
        _deployment.Dispose();
        await _nodes.DisposeAsync();
        await StartNodesAsync();

        var nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var store in _nodes.Stores.Values) store.StoredAtMs = nowMs;
        _nodes.Stores[PartialSlave].LogStart = 20;
        WriteStore(PartialSlave, 'a', LogEnd);
    }

    private string StoreOf(string node) => _folder[node] + _deployment.Record.Find(node)!.Broker!.StoreDirectory;

    private void WriteStore(string node, char content, int bytes)
    {
        Directory.CreateDirectory(StoreOf(node) + "/config");
        Directory.CreateDirectory(StoreOf(node) + "/commitlog");
        File.WriteAllText($"{StoreOf(node)}/commitlog/{0:D20}", new string(content, bytes).PadRight(2 * LogEnd, '\0'));
    }

    private Task<RunningCluster> LookAsync()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "published nodes run on Linux");
        return RunningCluster.LookAsync(_deployment, new() { NameServers = ["127.0.0.1:1"], RequestTimeout = Eventually.Limit }, Token);
    }

    private async Task<RecoveryPlan> PlanAsync(string[] names, params string[] setAside)
    {
        await using var cluster = await LookAsync();
        var targets = RecoveryTargets.Of(_deployment.Record, names, setAside);
        return await new RecoveryPlanner(_deployment, cluster, static _ => { }, Token).PlanAsync(targets);
    }
}
