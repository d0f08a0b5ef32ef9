using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Faults;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

public sealed class GroupPopTests
{
    private const string Topic = "T";

    [Fact]
    public async Task A_follower_hands_out_nothing_and_the_next_leader_knows_who_has_which_message()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await LedAsync(group);
        await group.SentAsync("m", 6);
        var follower = group.Nodes.First(node => node != leader);
        await Eventually.TrueAsync("the follower refuses", async () =>
            (await PopAsync(group, follower, 1, 1000)).Code == ResponseCode.ServiceNotAvailable);
        var popped = PopClient.Read(await PoppedAsync(group, leader, max: 4, invisibleMs: 6_000));
        Assert.Equal(4, popped.Count);
        Assert.Equal(0, (await AckAsync(group, leader, popped[0])).Code);

        var next = await group.FailOverAsync(leader);
        Assert.Equal(
            ["m4", "m5"],
            PopClient.Read(await PoppedAsync(group, next, max: 32, invisibleMs: 60_000)).Select(static m => m.Text)
        );
        Assert.Equal(0, (await AckAsync(group, next, popped[1])).Code);
        Assert.Equal(0, (await AckAsync(group, next, popped[3])).Code);
        await group.AdvanceAsync(6_000 + PopClient.GraceMs);
        var again = Assert.Single(PopClient.Read(await PoppedAsync(group, next, max: 32, invisibleMs: 60_000)));
        Assert.Equal(("m2", 1), (again.Text, again.Record.ReconsumeTimes));
    }

    [Fact]
    public async Task What_no_majority_knows_is_not_handed_out()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await LedAsync(group);
        await group.SentAsync("m", 3);
        var term = leader.Broker!.RaftStatus!.Term;
        leader.Network.Change(FaultyNetwork.AllPeers, static faults => faults with { Isolated = PeerDirection.Both });

        var answer = await PopAsync(group, leader, max: 32, invisibleMs: 60_000);

        Assert.Equal(ResponseCode.ServiceNotAvailable, answer.Code);
        var next = await group.LedAsync(term);
        Assert.Equal(["m0", "m1", "m2"], PopClient.Read(await PoppedAsync(group, next, 32, 60_000)).Select(static m => m.Text));
    }

    /// <summary>The leader, which knows the consumer group.</summary>
    private static async Task<GroupNode> LedAsync(TestGroup group)
    {
        var leader = await group.LedAsync();
        var config = new SubscriptionGroupConfig { GroupName = PopClient.Group };
        await group.InvokeAsync(leader, RequestCode.UpdateAndCreateSubscriptiongroup, null, config.Encode());
        return leader;
    }

    private static async Task<RemotingCommand> PoppedAsync(TestGroup group, GroupNode node, int max, long invisibleMs)
    {
        RemotingCommand? response = null;
        await Eventually.TrueAsync("messages are popped", async () =>
            (response = await PopAsync(group, node, max, invisibleMs)).Code == ResponseCode.Success
        );
        return response!;
    }

    private static Task<RemotingCommand> PopAsync(TestGroup group, GroupNode node, int max, long invisibleMs) =>
        group.InvokeAsync(node, RequestCode.PopMessage, PopClient.PopHeader(Topic, queueId: 0, max, invisibleMs).ToExtFields());

    private static Task<RemotingCommand> AckAsync(TestGroup group, GroupNode node, Popped message) =>
        group.InvokeAsync(node, RequestCode.AckMessage, PopClient.AckHeader(message).ToExtFields());
}
