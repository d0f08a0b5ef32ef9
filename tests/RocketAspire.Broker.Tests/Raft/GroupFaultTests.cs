using System.Collections.Concurrent;
using RocketAspire.Broker.Replication;
using RocketAspire.Client;
using RocketAspire.Faults;
using RocketAspire.Raft;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

public sealed class GroupFaultTests
{
    private const string All = FaultyNetwork.AllPeers;

    [Fact]
    public async Task A_leader_cut_off_from_its_peers_acknowledges_nothing_more_and_follows_when_it_is_back()
    {
        await using var group = await TestGroup.StartAsync();
        var old = await group.LedAsync();
        var sent = await group.SentAsync("a", 10);
        var term = old.Broker!.RaftStatus!.Term;

        old.Network.Change(All, static faults => faults with { Isolated = PeerDirection.Both });
        var uncertain = group.SendAsync(old, "lost?");
        await Eventually.TrueAsync("another leader", () =>
            group.Running.Any(node => node != old && node.Broker!.Replication.Role == ReplicationRole.Leader)
        );
        Assert.Equal(ResponseCode.SystemError, await uncertain);
        await Eventually.TrueAsync("the old leader to refuse", async () =>
            await group.SendAsync(old, "no") == ResponseCode.ServiceNotAvailable
        );
        sent.AddRange(await group.SentAsync("b", 10));

        old.Network.Heal();
        await group.LedAsync(term);
        await group.AgreedAsync(sent);
        Assert.DoesNotContain("no", old.Bodies("T", 0));
        Assert.Equal(sent.Count, old.Bodies("T", 0).Distinct().Count());
    }

    [Theory]
    [InlineData(PeerDirection.In)]
    [InlineData(PeerDirection.Out)]
    internal async Task A_leader_that_hears_or_is_heard_no_more_is_replaced(PeerDirection direction)
    {
        await using var group = await TestGroup.StartAsync();
        var old = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        old.Network.Change(All, faults => faults with { Isolated = direction });
        await Eventually.TrueAsync("another leader", () => group.Leader is { } leader && leader != old);
        sent.AddRange(await group.SentAsync("b", 5));
        old.Network.Heal();
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task Lost_doubled_and_late_messages_cost_time_only()
    {
        await using var group = await TestGroup.StartAsync();
        await group.LedAsync();
        foreach (var node in group.Nodes)
        {
            node.Network.Seed(node.Peer.Port);
            node.Network.Change(All, static faults => faults with { DropPercent = 10, DuplicatePercent = 20, DelayMs = 5 });
        }

        var sent = await group.SentAsync("a", 30);
        foreach (var node in group.Nodes) node.Network.Heal();
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task A_leader_whose_disk_is_full_lets_another_lead()
    {
        await using var group = await TestGroup.StartAsync();
        var old = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        old.Device.CapacityBytes = old.Device.AllocatedBytes;
        await group.TrueAsync("another leader", async () =>
        {
            if (group.Leader == old) await group.SendAsync(old, new string('x', 10_000));
            return group.Leader is { } leader && leader != old;
        });
        sent.AddRange(await group.SentAsync("b", 5));
        old.Device.CapacityBytes = long.MaxValue;
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task A_group_whose_logs_were_all_full_elects_a_leader_when_they_have_room()
    {
        await using var group = await TestGroup.StartAsync();
        var old = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        await group.AgreedAsync(sent);
        // Each of the two others wins an election and finds no room for its term's marker.
        var refused = new ConcurrentDictionary<GroupNode, bool>();
        foreach (var node in group.Running.Where(node => node != old))
            node.Device.IsFullFor = path => path.Contains("commitlog", StringComparison.Ordinal) && (refused[node] = true);
        await old.KillAsync();
        await Eventually.TrueAsync("both to have tried", () => refused.Count == 2);

        foreach (var node in group.Running) node.Device.IsFullFor = null;

        await Eventually.TrueAsync("a leader", () => group.Leader is not null, Eventually.Limit * 2);
        sent.AddRange(await group.SentAsync("b", 5));
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task A_leader_that_cannot_sync_lets_another_lead_and_acknowledges_nothing_alone()
    {
        await using var group = await TestGroup.StartAsync();
        var old = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        old.Device.FailFlush = static path => path.Contains("commitlog", StringComparison.Ordinal);
        await group.SendAsync(old, "b?");
        await Eventually.TrueAsync("another leader", () => group.Leader is { } leader && leader != old);
        sent.AddRange(await group.SentAsync("c", 5));
        await old.KillAsync();
        await old.StartAsync();
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task A_vote_that_its_disk_keeps_slowly_makes_a_leader_all_the_same()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        await group.AgreedAsync(sent);
        var term = leader.Broker!.RaftStatus!.Term;
        var followers = group.Nodes.Where(node => node != leader).ToList();
        await followers[0].KillAsync();
        // A vote takes two syncs; a candidate waits 200 to 400 ms at first.
        followers[1].Device.BeforeFlush = static _ => Task.Delay(TimeSpan.FromMilliseconds(400), TestClock.Current).Wait();
        await leader.KillAsync();
        await leader.StartAsync();
        await group.LedAsync(term);
        followers[1].Device.BeforeFlush = null;
        sent.AddRange(await group.SentAsync("b", 5));
        await followers[0].StartAsync();
        await group.AgreedAsync(sent);
    }

    [Fact]
    public async Task A_node_whose_votes_are_lost_does_not_start_until_its_folder_is_emptied()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var sent = await group.SentAsync("a", 5);
        var node = group.Nodes.First(n => n != leader);
        await node.KillAsync();
        Damage(node, "raft.state");
        await node.StartAsync();
        await Eventually.TrueAsync(
            "the node to vote by the copy of its state", () => node.Broker!.RaftStatus!.Member == MemberState.Voter);
        sent.AddRange(await group.SentAsync("b", 5));
        await group.AgreedAsync(sent);

        await node.KillAsync();
        Damage(node, "raft.state");
        Damage(node, "raft.state.bak");
        var e = await Assert.ThrowsAsync<Store.StoreException>(() => node.StartAsync());
        Assert.Contains("raft.state can't be read, so this node doesn't know for which node it voted", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_was_away_for_long_catches_up_while_the_group_serves()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var away = group.Nodes.First(node => node != leader);
        await away.KillAsync();
        var body = new string('x', 200_000);
        for (var i = 0; i < 11; i++) Assert.Equal(ResponseCode.Success, await group.SendAsync(leader, body));
        var starting = away.StartAsync();
        var sent = await group.SentAsync("a", 10);
        await starting;
        await group.AgreedAsync(sent);
        Assert.Equal(11, away.Bodies("T", 0).Count(text => text.Length == body.Length));
    }

    [Fact]
    public async Task A_store_of_no_group_is_refused_in_one_line()
    {
        await using var group = await TestGroup.StartAsync(start: false);
        var device = group.Nodes[0].Device;
        await using (var plain = await TestBroker.StartAsync(static o => o with { Store = TestBroker.StoreIn("/n0") }, device: device))
            await plain.SentAsync("T", "old");
        var e = await Assert.ThrowsAsync<Store.StoreException>(() => group.Nodes[0].StartAsync());
        Assert.Contains("holds a log but no raft.state", e.Message, StringComparison.Ordinal);
    }

    private static void Damage(GroupNode node, string name)
    {
        using var file = node.Device.Open($"/{node.Peer.Id}/{name}", create: false);
        file.Write(3, "XX"u8);
    }
}
