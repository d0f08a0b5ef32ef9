using RocketAspire.Client;
using RocketAspire.Production.Publishing.Records;
using RocketAspire.Production.Restarting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>How a rolling restart keeps the consumer offsets of a DLedger group whose followers copy none.</summary>
public sealed class RestartOffsetTests : IAsyncLifetime
{
    private const string Leader = "broker-a-n0";
    private const string First = "broker-a-n1";
    private const string Second = "broker-a-n2";

    private static readonly (string, string) Billing = ("Orders", "Billing");
    private static readonly (string, string) Audit = ("Orders", "Audit");

    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _said = [];
    private StubNodes _nodes = null!;
    private StubDeployment _deployment = null!;

    public async ValueTask InitializeAsync()
    {
        await ToolRun.OfAsync("publish", "compose", "--topology", "dledger", "--proxy", "false", "--output-path", _folder.Path);
        _nodes = new StubNodes(FormerFolder.Open(_folder.Path).Record!);
        await _nodes.StartAsync();
        _deployment = new(FormerFolder.Open(_folder.Path), _nodes) { Restarted = static _ => { } };
        _nodes.Tables[Leader].Offsets[Billing] = 42;
    }

    public async ValueTask DisposeAsync()
    {
        _deployment.Dispose();
        await _nodes.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_followers_get_the_leader_s_offsets_before_it_stops_also_those_of_a_reset_and_of_Lite_topics()
    {
        var lite = ("%LMQ%$Chats$anna", "Billing");
        var own = _nodes.Tables[Leader].Offsets;
        (own[Audit], own[lite], _nodes.Tables[First].Offsets[Audit]) = (3, 5, 9);
        List<(long, long, long)> atStop = [];
        _deployment.Restarted = node => atStop.AddRange(
            from name in new[] { First, Second }
            where node == Leader
            let offsets = _nodes.Tables[name].Offsets
            select (offsets[Billing], offsets[Audit], offsets[lite]));

        await RestartAsync(Leader, First, Second);

        Assert.Equal([(42, 3, 5), (42, 3, 5)], atStop);
        Assert.Contains(
            "copied 3 consumer offsets (Audit in Orders, Billing in %LMQ%$Chats$anna, Billing in Orders) from broker-a-n0 to broker-a-n1; "
            + "it was ahead of its leader in 1 queue, as after a reset", _said);
        Assert.Contains("broker-a-n1 had the offset 9 for Audit in queue 0 of Orders", _said);
    }

    [Fact]
    public async Task An_election_during_a_follower_s_restart_finds_the_offsets_there_and_a_refusal_keeps_no_follower_running()
    {
        _nodes.Tables[First].Writing = static () => "no permission";
        _deployment.Restarted = _ => _nodes.Leaders["broker-a"] = Second;

        Assert.Equal(1, await RestartAsync(First));

        Assert.Equal(42, _nodes.Tables[Second].Offsets[Billing]);
    }

    [Fact]
    public async Task The_former_leader_gets_the_newer_offsets_of_its_successor_and_gives_it_none()
    {
        _deployment.Restarted = _ => (_nodes.Leaders["broker-a"], _nodes.Tables[First].Offsets[Billing]) = (First, 50);
        await RestartAsync(Leader);
        _deployment.Restarted = _ => _nodes.Leaders["broker-a"] = Leader;

        await RestartAsync(First);

        Assert.Equal([50, 50, 50], new[] { Leader, First, Second }.Select(node => _nodes.Tables[node].Offsets[Billing]));
    }

    [Fact]
    public async Task A_leader_that_is_replaced_meanwhile_lowers_no_offset_of_its_successor()
    {
        _nodes.Tables[First].Reading = () =>
        {
            (_nodes.Leaders["broker-a"], _nodes.Tables[First].Offsets[Billing]) = (First, 50);
            return null;
        };

        await RestartAsync(Eventually.Limit, Leader);

        Assert.Equal(50, _nodes.Tables[First].Offsets[Billing]);
    }

    [Fact]
    public async Task A_follower_that_learns_of_the_group_late_gets_the_offset_in_the_next_round()
    {
        var refusals = new Queue<string>(["Group Billing not exist!"]);
        _nodes.Tables[Second].Writing = () => refusals.TryDequeue(out var refusal) ? refusal : null;

        await RestartAsync(Eventually.Limit, Leader);

        Assert.Equal(42, _nodes.Tables[Second].Offsets[Billing]);
    }

    [Fact]
    public async Task The_leader_keeps_running_while_a_follower_refuses_its_offsets()
    {
        _nodes.Tables[Second].Writing = static () => "no permission";

        var stop = await Assert.ThrowsAsync<ToolException>(() => RestartAsync(Leader));

        Assert.Equal(
            "broker-a-n0 keeps running, because broker-a-n2 lacks 1 consumer offset (Billing in Orders) of broker-a-n0 "
            + "and doesn't take them: no permission", stop.Message);
        Assert.Empty(_deployment.Order);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(7L)]
    public async Task A_node_that_starts_without_its_offsets_or_with_older_ones_stops_the_restart(long? found)
    {
        var offsets = _nodes.Tables[First].Offsets;
        offsets[Billing] = 42;
        _deployment.Restarted = _ =>
        {
            offsets.Clear();
            if (found is { } older) offsets[Billing] = older;
        };

        var stop = await Assert.ThrowsAsync<ToolException>(() => RestartAsync(Leader, First, Second));

        Assert.StartsWith("broker-a-n1 has lost 1 consumer offset (Billing in Orders)", stop.Message, StringComparison.Ordinal);
        Assert.Equal([First], _deployment.Order);
    }

    [Fact]
    public async Task A_reset_or_a_deletion_during_a_follower_s_restart_is_no_loss()
    {
        var (leader, follower) = (_nodes.Tables[Leader], _nodes.Tables[First]);
        follower.Offsets[Billing] = leader.Offsets[Audit] = follower.Offsets[Audit] = 42;
        _deployment.Restarted = node =>
        {
            leader.Offsets[Billing] = follower.Offsets[Billing] = 0;
            leader.Groups.TryRemove("Audit", out _);
            follower.Offsets.TryRemove(Audit, out _);
        };

        Assert.Equal(1, await RestartAsync(First));
    }

    private Task<int> RestartAsync(params string[] nodes) => RestartAsync(TimeSpan.Zero, nodes);

    private Task<int> RestartAsync(TimeSpan limit, params string[] nodes)
    {
        var options = new RocketMQClientOptions { NameServers = ["127.0.0.1:1"], RequestTimeout = Eventually.Limit };
        var restart = new RollingRestart(_deployment, options, new(limit), _said.Add);
        restart.Named.AddRange(nodes);
        return restart.RunAsync(TestContext.Current.CancellationToken);
    }
}
