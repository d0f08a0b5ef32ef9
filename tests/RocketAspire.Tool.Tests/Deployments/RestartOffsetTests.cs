using RocketAspire.Production.Restarting;
using RocketAspire.TestSupport;

namespace RocketAspire.Tool.Tests.Deployments;

/// <summary>How a rolling restart keeps the consumer offsets of a DLedger group whose followers copy none.</summary>
public sealed class RestartOffsetTests : StubDeploymentCase
{
    private const string Leader = "broker-a-n0";
    private const string First = "broker-a-n1";
    private const string Second = "broker-a-n2";

    private static readonly (string, string) Billing = ("Orders", "Billing");
    private static readonly (string, string) Audit = ("Orders", "Audit");

    private readonly List<string> _said = [];

    public override async ValueTask InitializeAsync()
    {
        await StartAsync();
        Nodes.Tables[Leader].Offsets[Billing] = 42;
    }

    [Fact]
    public async Task The_followers_get_the_leader_s_offsets_before_it_stops_also_those_of_a_reset_and_of_Lite_topics()
    {
        var lite = ("%LMQ%$Chats$anna", "Billing");
        var own = Nodes.Tables[Leader].Offsets;
        (own[Audit], own[lite], Nodes.Tables[First].Offsets[Audit]) = (3, 5, 9);
        List<(long, long, long)> atStop = [];
        Deployment.Restarted = node => atStop.AddRange(
            from name in new[] { First, Second }
            where node == Leader
            let offsets = Nodes.Tables[name].Offsets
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
        Nodes.Tables[First].Writing = static () => "no permission";
        Deployment.Restarted = _ => Nodes.Leaders["broker-a"] = Second;

        Assert.Equal(1, await RestartAsync(First));

        Assert.Equal(42, Nodes.Tables[Second].Offsets[Billing]);
    }

    [Fact]
    public async Task The_former_leader_gets_the_newer_offsets_of_its_successor_and_gives_it_none()
    {
        Deployment.Restarted = _ => (Nodes.Leaders["broker-a"], Nodes.Tables[First].Offsets[Billing]) = (First, 50);
        await RestartAsync(Leader);
        Deployment.Restarted = _ => Nodes.Leaders["broker-a"] = Leader;

        await RestartAsync(First);

        Assert.Equal([50, 50, 50], new[] { Leader, First, Second }.Select(node => Nodes.Tables[node].Offsets[Billing]));
    }

    [Fact]
    public async Task A_leader_that_is_replaced_meanwhile_lowers_no_offset_of_its_successor()
    {
        Nodes.Tables[First].Reading = () =>
        {
            (Nodes.Leaders["broker-a"], Nodes.Tables[First].Offsets[Billing]) = (First, 50);
            return null;
        };

        await RestartAsync(Eventually.Limit, Leader);

        Assert.Equal(50, Nodes.Tables[First].Offsets[Billing]);
    }

    [Fact]
    public async Task A_follower_that_learns_of_the_group_late_gets_the_offset_in_the_next_round()
    {
        var refusals = new Queue<string>(["Group Billing not exist!"]);
        Nodes.Tables[Second].Writing = () => refusals.TryDequeue(out var refusal) ? refusal : null;

        await RestartAsync(Eventually.Limit, Leader);

        Assert.Equal(42, Nodes.Tables[Second].Offsets[Billing]);
    }

    [Fact]
    public async Task The_leader_keeps_running_while_a_follower_refuses_its_offsets()
    {
        Nodes.Tables[Second].Writing = static () => "no permission";

        var stop = await Assert.ThrowsAsync<ToolException>(() => RestartAsync(Leader));

        Assert.Equal(
            "broker-a-n0 keeps running, because broker-a-n2 lacks 1 consumer offset (Billing in Orders) of broker-a-n0 "
            + "and doesn't take them: no permission", stop.Message);
        Assert.Empty(Deployment.Order);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(7L)]
    public async Task A_node_that_starts_without_its_offsets_or_with_older_ones_stops_the_restart(long? found)
    {
        var offsets = Nodes.Tables[First].Offsets;
        offsets[Billing] = 42;
        Deployment.Restarted = _ =>
        {
            offsets.Clear();
            if (found is { } older) offsets[Billing] = older;
        };

        var stop = await Assert.ThrowsAsync<ToolException>(() => RestartAsync(Leader, First, Second));

        Assert.StartsWith("broker-a-n1 has lost 1 consumer offset (Billing in Orders)", stop.Message, StringComparison.Ordinal);
        Assert.Equal([First], Deployment.Order);
    }

    [Fact]
    public async Task A_reset_or_a_deletion_during_a_follower_s_restart_is_no_loss()
    {
        var (leader, follower) = (Nodes.Tables[Leader], Nodes.Tables[First]);
        follower.Offsets[Billing] = leader.Offsets[Audit] = follower.Offsets[Audit] = 42;
        Deployment.Restarted = node =>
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
        var restart = new RollingRestart(Deployment, Options, new(limit), _said.Add);
        restart.Named.AddRange(nodes);
        return restart.RunAsync(Ct);
    }
}
