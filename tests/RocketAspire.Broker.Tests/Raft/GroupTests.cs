using RocketAspire.Client;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Raft;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

public sealed class GroupTests
{
    [Fact]
    public async Task A_killed_leader_is_replaced_nothing_acknowledged_is_lost_and_it_catches_up_when_it_returns()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var sent = await group.SentAsync("a", 20);
        for (var round = 0; round < 2; round++)
        {
            var next = await group.FailOverAsync(leader);
            sent.AddRange(await group.SentAsync($"r{round}-", 20));
            await leader.StartAsync();
            leader = next;
            await group.AgreedAsync(sent);
        }
    }

    [Fact]
    public async Task A_leader_that_stops_in_order_hands_over_first()
    {
        // Only n0 starts an election during this test, so another node can get the lead only from n0.
        await using var group = await TestGroup.StartAsync(change: static o =>
            o with { Raft = o.Raft! with { ElectionTimeoutMs = o.Raft.SelfId == "n0" ? (2_000, 2_500) : (600_000, 600_000) } });
        var leader = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        await group.AgreedAsync(sent);
        var term = leader.Broker!.RaftStatus!.Term;
        var stopping = leader.StopAsync();
        await group.LedAsync(term);
        await stopping;
        sent.AddRange(await group.SentAsync("b", 5));
        await leader.StartAsync();
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task A_wiped_node_learns_what_the_group_has_and_votes_again()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var sent = await group.SentAsync("a", 10);
        var wiped = group.Nodes.First(node => node != leader);
        await wiped.KillAsync();
        wiped.Wipe();
        await wiped.StartAsync();
        await group.AgreedAsync(sent);
        await Eventually.TrueAsync("the wiped node to be a voter", () => wiped.Broker!.RaftStatus!.Member == MemberState.Voter);

        // Now its vote is needed.
        await group.FailOverAsync(leader);
        sent.AddRange(await group.SentAsync("b", 5));
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task No_node_deletes_the_messages_of_an_idle_queue_before_the_group_has_committed_its_end()
    {
        await using var group = await TestGroup.StartAsync(change: static o => o with
        {
            Store = o.Store with { CommitLogFileSizeBytes = 4096, MaxMessageSizeBytes = 2048 },
            Retention = o.Retention with { FileReservedTime = TimeSpan.Zero },
        });
        var leader = await group.LedAsync();
        Assert.Equal(ResponseCode.Success, await group.SendAsync(leader, "idle", queueId: 1));
        await group.AgreedAsync(await group.SentAsync("busy", 100));
        var follower = group.Nodes.First(node => node != leader);

        for (var round = 0; round < 5; round++)
        {
            await DeleteAsync(follower);
            await TestClock.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        Assert.Equal(0, follower.Broker!.Store.MinPhysicalOffset);
        await group.TrueAsync("all nodes to delete files", async () =>
        {
            await Task.WhenAll(group.Nodes.Select(DeleteAsync));
            return group.Nodes.All(static node => node.Broker!.Store.MinPhysicalOffset > 0);
        });
        Assert.True(follower.Broker.Store.Retention.HasQueueEndsFrom(follower.Broker.Store.MinPhysicalOffset));

        Task DeleteAsync(GroupNode node) => group.InvokeAsync(node, RequestCode.DeleteExpiredCommitlog);
    }

    [Fact]
    public async Task Only_the_leader_takes_writes_and_the_name_server_learns_of_each_leader_at_once()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        await KnowsAsync(group, leader);
        Assert.Equal(ResponseCode.Success, await group.SendAsync(leader, "a"));
        foreach (var node in group.Nodes.Where(node => node != leader))
            Assert.Equal(ResponseCode.ServiceNotAvailable, await group.SendAsync(node, "b"));
        await group.AgreedAsync(["a"]);

        leader = await group.FailOverAsync(leader);
        await KnowsAsync(group, leader);
    }

    private static async Task KnowsAsync(TestGroup group, GroupNode leader) =>
        await Eventually.TrueAsync(
            $"the route to name {leader.Peer.Id} as leader and the running others under their numbers",
            async () =>
            {
                var route = await group.RouteAsync();
                return route.GetValueOrDefault(0) == leader.Address
                    && group
                        .Running.Where(node => node != leader)
                        .All(node => route.GetValueOrDefault(node.Peer.FollowerBrokerId) == node.Address)
                    && route.Count == group.Running.Count();
            },
            TimeSpan.FromSeconds(5));
}
