using RocketAspire.Faults;
using RocketAspire.Protocol.Config;
using RocketAspire.Raft;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

/// <summary>Elections of a controlled group whose three controllers fail. Each is a relay to the group's one real controller.</summary>
public sealed class ControllerMajorityTests : IAsyncDisposable
{
    private NetworkRelay[] _controllers = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var controller in _controllers) await controller.DisposeAsync();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Like_a_release_a_master_is_replaced_only_when_most_controllers_answer(bool areSilent, bool handsOver)
    {
        await using var group = await StartAsync(ImitatedRelease.V5_3);
        await group.AgreedAsync(await group.SentAsync("before", 1));
        foreach (var controller in _controllers[..2])
        {
            if (areSilent) controller.Freeze();
            else controller.Refuse();
        }

        var sent = await group.SentAsync("without controllers", 3);
        var master = await group.LedAsync();
        await (handsOver ? master.StopAsync() : master.KillAsync());

        await MissesAsync(group, _controllers[..2]);
        Assert.Null(group.Leader);
        _controllers[1].Restore();
        await group.AgreedAsync([.. sent, .. await group.SentAsync("after", 1)]);
    }

    [Fact]
    public async Task A_master_that_lost_its_replicas_for_a_while_resumes_without_controllers()
    {
        await using var group = await StartAsync(ImitatedRelease.V5_3);
        await group.AgreedAsync(await group.SentAsync("before", 1));
        foreach (var node in group.Nodes) node.Network.Change(PeerNetwork.NameServer, static faults => faults with { IsRefused = true });
        var master = await group.LedAsync();

        master.Network.Change(FaultyNetwork.AllPeers, static faults => faults with { Isolated = PeerDirection.Both });
        await MissesAsync(group, _controllers);
        await Eventually.TrueAsync("the master to step down", () => master.Broker!.RaftStatus!.Role != RaftRole.Leader);
        foreach (var controller in _controllers) controller.Refuse();
        master.Network.Heal();

        Assert.Same(master, await group.LedAsync());
    }

    [Fact]
    public async Task By_default_an_election_asks_no_controller()
    {
        await using var group = await StartAsync(release: null);

        await group.LedAsync();

        Assert.All(_controllers, static controller => Assert.Equal(0, controller.Accepted()));
    }

    private static Task MissesAsync(TestGroup group, NetworkRelay[] controllers)
    {
        var reason = "a majority of the controllers; not heard: " + string.Join(", ", controllers.Select(static one => one.NameServers));
        return group.TrueAsync(reason, () =>
            Task.FromResult(group.Running.Any(node => node.Broker!.RaftStatus!.Reason.EndsWith(reason, StringComparison.Ordinal))));
    }

    private async Task<TestGroup> StartAsync(ImitatedRelease? release)
    {
        var group = await TestGroup.StartAsync(controlled: true, start: false, change: options => options with
        {
            BehaveLike = release,
            Raft = options.Raft! with { Controllers = [.. _controllers.Select(static one => one.NameServers)] },
        });
        _controllers = [new(group.Controller), new(group.Controller), new(group.Controller)];
        await group.StartAllAsync();
        return group;
    }
}
