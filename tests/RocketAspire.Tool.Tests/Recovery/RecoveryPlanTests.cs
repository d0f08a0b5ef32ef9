using RocketAspire.Production.Restarting;
using static RocketAspire.Tool.Tests.Recovery.StubHosts;

namespace RocketAspire.Tool.Tests.Recovery;

/// <summary>What <c>recover</c> and <c>restart</c> decide from the stores, while the master <c>broker-a</c> doesn't answer.</summary>
public sealed class RecoveryPlanTests : IAsyncLifetime
{
    private const string PartialSlave = "broker-a-s2";

    private StubHosts _hosts = null!;

    public async ValueTask InitializeAsync()
    {
        _hosts = await StartAsync();
        _hosts.Silence(Master);
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    [Theory]
    [InlineData(0, "rebuild broker-a from broker-a-s")]
    [InlineData(LogEnd - 1, "stop broker-a, set its store aside, and rebuild it from broker-a-s")]
    [InlineData(LogEnd, "start broker-a, which has its store")]
    public async Task A_master_is_rebuilt_unless_it_has_the_whole_log(int bytes, string expected)
    {
        if (bytes > 0) _hosts.WriteStore(Master, 'a', bytes);

        var plan = await _hosts.PlanAsync([Master]);

        Assert.StartsWith(expected, Assert.Single(plan.Lines));
    }

    [Theory]
    [InlineData('a', LogEnd + 1)]
    [InlineData('b', 1)]
    public async Task A_store_with_messages_of_its_own_is_replaced_only_on_request(char content, int bytes)
    {
        _hosts.WriteStore(Master, content, bytes);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => _hosts.PlanAsync([Master]));
        var plan = await _hosts.PlanAsync([Master], setAside: Master);

        Assert.Contains("add --set-aside broker-a", refusal.Message);
        Assert.True(Assert.Single(plan.Rebuilds).MayDiffer);
    }

    [Theory]
    [InlineData("broker-a-s doesn't answer, and may have the latest messages", Master)]
    [InlineData("broker-a has no survivor to copy from", Master, Slave)]
    public async Task A_group_without_a_running_survivor_is_refused(string reason, params string[] names)
    {
        _hosts.Silence(Slave);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => _hosts.PlanAsync(names));

        Assert.StartsWith(reason, refusal.Message);
    }

    [Fact]
    public async Task A_plan_for_the_survivor_names_the_node_that_stays_down()
    {
        var plan = await _hosts.PlanAsync([Slave]);

        Assert.Equal(["broker-a-s runs, and keeps its store", "leave broker-a down, which you haven't named"], plan.Lines);
    }

    [Fact]
    public async Task A_named_slave_without_the_start_of_the_log_is_rebuilt_together_with_its_master()
    {
        await AddPartialSlaveAsync();

        var plan = await _hosts.PlanAsync([Master, PartialSlave]);

        Assert.Equal([(Master, Slave), (PartialSlave, Slave)], plan.Rebuilds.Select(static one => (one.Target.Name, one.Source.Name)));
    }

    [Fact]
    public async Task A_slave_without_the_start_of_the_log_keeps_its_store_if_only_it_has_the_end()
    {
        await AddPartialSlaveAsync();
        _hosts.Nodes.Lagging[Slave] = true;
        _hosts.WriteStore(Slave, 'a', 1);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => _hosts.PlanAsync([Master, PartialSlave]));
        var plan = await _hosts.PlanAsync([Master, Slave, PartialSlave], setAside: Slave);

        Assert.Contains("--set-aside broker-a-s2", refusal.Message);
        Assert.Equal([PartialSlave, PartialSlave], plan.Rebuilds.Select(static one => one.Source.Name));
    }

    [Fact]
    public async Task A_survivor_whose_files_are_not_at_the_recorded_place_is_refused()
    {
        Directory.Delete(_hosts.StoreOf(Slave), recursive: true);

        var refusal = await Assert.ThrowsAsync<ToolException>(() => _hosts.PlanAsync([Master]));

        Assert.Contains("check --prefix", refusal.Message);
    }

    [Fact]
    public async Task A_restart_starts_the_master_only_with_a_store()
    {
        await using var cluster = await _hosts.LookAsync();
        Task CheckAsync() => EmptyMasters.DemandNoneAsync(_hosts.Deployment, cluster, Assert.Fail, Ct);

        var refusal = await Assert.ThrowsAsync<ToolException>(CheckAsync);
        Assert.EndsWith($"run rocketmq recover {_hosts.Published} broker-a", refusal.Message);

        _hosts.WriteStore(Master, 'a', LogEnd);
        await CheckAsync();
    }

    private async Task AddPartialSlaveAsync()
    {
        await _hosts.DisposeAsync();
        _hosts = await StartAsync(static record =>
        {
            var slave = record.Find(Slave)!;
            var second = slave with { Name = PartialSlave, Host = "10.0.0.3", Settings = slave.Settings.With("brokerId", "2") };
            return record with { Nodes = [.. record.Nodes, second] };
        });
        _hosts.Silence(Master);

        var nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var store in _hosts.Nodes.Stores.Values) store.StoredAtMs = nowMs;
        _hosts.Nodes.Stores[PartialSlave].LogStart = 20;
        _hosts.WriteStore(PartialSlave, 'a', LogEnd);
    }
}
