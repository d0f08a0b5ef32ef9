using System.Text;
using System.Text.RegularExpressions;
using RocketAspire.Broker.Replication;
using RocketAspire.Client;
using RocketAspire.Faults;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Messages;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft.Metadata;

/// <summary>Topics, groups, offsets and delays of a group of whole brokers whose leader dies.</summary>
public sealed partial class GroupMetadataTests
{
    private const string Group = "consumers";

    [Fact]
    public async Task A_topic_and_a_group_created_just_before_the_leader_is_killed_are_there()
    {
        await using var group = await TestGroup.StartAsync();
        for (var round = 0; round < 2; round++)
        {
            var leader = await group.LedAsync();
            var term = leader.Broker!.RaftStatus!.Term;
            Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, leader, $"orders-{round}"));
            Assert.Equal(ResponseCode.Success, await group.SendAsync(leader, "x", $"auto-{round}"));
            var settings = new SubscriptionGroupConfig { GroupName = $"group-{round}", RetryMaxTimes = 3 };
            var created = await group.InvokeAsync(leader, RequestCode.UpdateAndCreateSubscriptiongroup, null, settings.Encode());
            Assert.Equal(ResponseCode.Success, created.Code);
            await leader.KillAsync();
            var next = await group.LedAsync(term);
            var tables = next.Broker!.Tables;
            for (var before = 0; before <= round; before++)
            {
                Assert.Equal(3, tables.Topics.Find($"orders-{before}")?.ReadQueueNums);
                Assert.NotNull(tables.Topics.Find($"auto-{before}"));
                Assert.Equal(3, tables.Groups.Peek($"group-{before}")?.RetryMaxTimes);
            }

            Assert.Equal(ResponseCode.Success, await group.SendAsync(next, "y", $"orders-{round}"));
            await leader.StartAsync();
        }

        await SameTablesAsync(group);
    }

    [Fact]
    public async Task Name_servers_know_a_topic_when_its_creation_is_answered_and_keep_it_when_the_leader_dies()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        await Eventually.TrueAsync("the leader to be registered", async () =>
            (await group.RouteAsync()).GetValueOrDefault(0) == leader.Address
        );
        Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, leader, "orders"));
        Assert.Contains("orders", await group.TopicsAsync());
        Assert.DoesNotContain(TopicNames.Metadata, await group.TopicsAsync());
        await group.FailOverAsync(leader);
        Assert.Contains("orders", await group.TopicsAsync());
    }

    [Fact]
    public async Task A_topic_that_no_majority_took_is_refused_and_is_nowhere()
    {
        await using var group = await TestGroup.StartAsync();
        var old = await group.LedAsync();
        Assert.Equal(ResponseCode.Success, await group.SendAsync(old, "x"));
        var term = old.Broker!.RaftStatus!.Term;
        old.Network.Change(FaultyNetwork.AllPeers, static faults => faults with { Isolated = PeerDirection.Both });
        var created = CreateTopicAsync(group, old, "orders");
        var sent = group.SendAsync(old, "y", "auto");
        Assert.Equal(ResponseCode.SystemError, await created);
        Assert.NotEqual(ResponseCode.Success, await sent);
        await Eventually.TrueAsync("the old leader to know better", () =>
            old.Broker!.Tables.Topics.Find("orders") is null && old.Broker.Tables.Topics.Find("auto") is null
        );
        Assert.Equal(ResponseCode.SystemError, await CreateTopicAsync(group, old, "late"));
        await Eventually.TrueAsync("another leader", () =>
            group.Running.Any(node => node != old && node.Broker!.Replication.Role == ReplicationRole.Leader)
        );
        old.Network.Heal();
        var leader = await group.LedAsync(term);
        Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, leader, "new"));
        await SameTablesAsync(group);
        Assert.All(group.Nodes, static node => Assert.Null(node.Broker!.Tables.Topics.Find("orders")));
    }

    [Fact]
    public async Task A_leader_that_stops_in_order_takes_no_offset_with_it()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var term = leader.Broker!.RaftStatus!.Term;
        Assert.Equal(ResponseCode.Success, await CommitAsync(group, leader, 41));
        await leader.StopAsync();
        var next = await group.LedAsync(term);
        Assert.Equal(41, next.Broker!.Tables.ConsumerOffsets.Query(Group, "T", 0));
    }

    [Fact]
    public async Task Delayed_messages_come_after_the_switch_and_none_is_lost()
    {
        const int PerRound = 20;
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        var deliveredBefore = 0;
        for (var round = 0; round < 2; round++)
        {
            var term = leader.Broker!.RaftStatus!.Term;
            var sent = Enumerable.Range(0, PerRound).Select(i => $"r{round}-{i}").ToList();
            foreach (var body in sent)
            {
                Assert.Equal(ResponseCode.Success, await SendDelayedAsync(group, leader, body));
                MessageClock.OfTest.Advance(ms: 10);
            }

            // Half of them become due now, and the others after the leader's death.
            await group.AdvanceAsync(ms: 890);
            await Eventually.TrueAsync("the first is delivered", () => leader.Bodies("later", 0).Contains(sent[0]));
            await leader.KillAsync();
            MessageClock.OfTest.Advance(ms: 1000);
            var next = await group.LedAsync(term);
            await Eventually.TrueAsync("the last is delivered", () => next.Bodies("later", 0).Contains(sent[^1]));
            await leader.StartAsync();
            leader = next;

            // A leader batches its progress. If it died before the batch is committed, the next round would repeat this one.
            await Eventually.TrueAsync("all nodes to know that the round is delivered", () =>
                group.Nodes.All(node => node.Broker!.Tables.DelayOffsets.Get(1) == (round + 1) * PerRound)
            );

            // Only the half that the dead leader delivered may come twice.
            var delivered = leader.Bodies("later", 0)[deliveredBefore..];
            Assert.Equal(sent, delivered.Distinct());
            Assert.InRange(delivered.Count - PerRound, 0, PerRound / 2);
            deliveredBefore += delivered.Count;
        }
    }

    [Fact]
    public async Task After_all_lost_their_power_at_once_the_tables_and_all_acknowledged_messages_are_there()
    {
        await using var group = await TestGroup.StartAsync();
        List<string> sent = [];
        for (var round = 0; round < 2; round++)
        {
            // Each kind of write is the last one once, because a later write would sync it too.
            if (round == 0) sent.AddRange(await group.SentAsync("a", 10));
            Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, await group.LedAsync(), $"orders-{round}"));
            if (round == 1) sent.AddRange(await group.SentAsync("b", 10));
            await Task.WhenAll(group.Nodes.Select(static node => node.LosePowerAsync()));
            await group.StartAllAsync();
            var leader = await group.LedAsync();
            for (var before = 0; before <= round; before++) Assert.NotNull(leader.Broker!.Tables.Topics.Find($"orders-{before}"));
            await group.AgreedAsync(sent);
        }

        await SameTablesAsync(group);
    }

    [Fact]
    public async Task A_node_that_missed_the_oldest_files_begins_anew_and_it_and_a_wiped_one_get_the_tables()
    {
        await using var group = await TestGroup.StartAsync(change: static o =>
            o with
            {
                Store = o.Store with { CommitLogFileSizeBytes = 4096, MaxMessageSizeBytes = 2048 },
            }
        );
        var leader = await group.LedAsync();
        Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, leader, "early"));
        Assert.Equal(ResponseCode.Success, await CommitAsync(group, leader, 3));
        await SameTablesAsync(group);
        var away = group.Nodes.First(node => node != leader);
        var wiped = group.Nodes.First(node => node != leader && node != away);
        await group.SentAsync("gone", 20);
        await away.KillAsync();
        var sent = await group.SentAsync("kept", 100);
        foreach (var node in group.Running.ToList())
        {
            // Not before the tables of that time are saved.
            await Eventually.TrueAsync($"files of {node.Peer.Id} to go", async () =>
                await node.Broker!.Store.DeleteBeforeAsync(8192) >= 8192
            );
        }

        await away.StartAsync();
        await Eventually.TrueAsync("the node to begin anew", () => away.Broker!.Store.MinPhysicalOffset >= 8192);
        sent.AddRange(await group.SentAsync("new", 5));
        await group.AgreedAsync(sent.TakeLast(20).ToList());
        await SameTablesAsync(group);
        await wiped.KillAsync();
        wiped.Wipe();
        Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, await group.LedAsync(), "late"));
        await wiped.StartAsync();
        await SameTablesAsync(group);
        Assert.All(group.Nodes, static node => Assert.NotNull(node.Broker!.Tables.Topics.Find("early")));
        Assert.All(group.Nodes, static node => Assert.Equal(3, node.Broker!.Tables.ConsumerOffsets.Query(Group, "T", 0)));
    }

    [Fact]
    public async Task A_wiped_majority_elects_nobody_and_says_why_until_a_node_begins_a_new_group_with_its_messages_and_tables()
    {
        await using var group = await TestGroup.StartAsync();
        Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, await group.LedAsync(), "orders"));
        var sent = await group.SentAsync("a", 5);
        await group.AgreedAsync(sent);
        await SameTablesAsync(group);
        await Task.WhenAll(group.Nodes.Select(static node => node.KillAsync()));
        group.Nodes[1].Wipe();
        group.Nodes[2].Wipe();
        await group.StartAllAsync();
        await Eventually.TrueAsync("a reason", () => group.Nodes.All(static node => node.Broker!.RaftStatus!.Reason.Length > 0));
        await TestClock.DelayAsync(TimeSpan.FromSeconds(2));
        Assert.Null(group.Leader);
        Assert.Equal(ResponseCode.ServiceNotAvailable, await group.SendAsync(group.Nodes[0], "b"));

        await group.Nodes[0].KillAsync();
        await group.Nodes[0].StartAsync(forceNewGroup: true);
        Assert.Equal(ResponseCode.Success, await CreateTopicAsync(group, await group.LedAsync(), "new"));
        sent.AddRange(await group.SentAsync("c", 5));
        await group.AgreedAsync(sent);
        await SameTablesAsync(group);
        Assert.All(group.Nodes, static node => Assert.NotNull(node.Broker!.Tables.Topics.Find("orders")));
    }

    [Fact]
    public async Task Only_the_leader_takes_consumer_offsets_which_reach_the_followers_unasked_and_outlive_it()
    {
        await using var group = await TestGroup.StartAsync();
        var leader = await group.LedAsync();
        await group.SentAsync("a", 3);
        var follower = group.Nodes.First(node => node != leader);
        Assert.Equal(ResponseCode.ServiceNotAvailable, await CommitAsync(group, follower, 5));
        var term = leader.Broker!.RaftStatus!.Term;
        for (var offset = 1; offset <= 3; offset++)
        {
            Assert.Equal(ResponseCode.Success, await CommitAsync(group, leader, offset));
            // Half of the interval at which a broker saves its offsets.
            await Eventually.TrueAsync(
                "the offset at each node", () => group.Nodes.All(node => OffsetAt(node) == offset), TimeSpan.FromSeconds(2.5));
        }

        var query = new QueryConsumerOffsetRequestHeader(Group, "T", 0).ToExtFields();
        var answer = await group.InvokeAsync(follower, RequestCode.QueryConsumerOffset, query);
        Assert.Equal("3", answer.ExtFields["offset"]);
        await leader.KillAsync();

        Assert.Equal(3, OffsetAt(await group.LedAsync(term)));

        static long OffsetAt(GroupNode node) => node.Broker!.Tables.ConsumerOffsets.Query(Group, "T", 0);
    }

    private static async Task<int> CreateTopicAsync(TestGroup group, GroupNode node, string topic) =>
        (await group.InvokeAsync(node, RequestCode.UpdateAndCreateTopic, TestBroker.TopicHeader(topic, queues: 3).ToExtFields())).Code;

    /// <summary>Of a group and a topic that are there.</summary>
    private static async Task<int> CommitAsync(TestGroup group, GroupNode node, long offset)
    {
        node.Broker!.Tables.Groups.Find(Group);
        node.Broker.Tables.Topics.GetOrCreate("T", TopicConfig.DefaultQueueNums, PermName.ReadWrite, 0);
        var header = new UpdateConsumerOffsetRequestHeader(Group, "T", 0, offset);
        return (await group.InvokeAsync(node, RequestCode.UpdateConsumerOffset, header.ToExtFields())).Code;
    }

    private static async Task<int> SendDelayedAsync(TestGroup group, GroupNode node, string body)
    {
        var header = TestBroker.Header("later", properties: TestBroker.Properties((MessageProperties.Delay, "1")));
        return (await group.InvokeAsync(node, RequestCode.SendMessageV2, header.ToExtFieldsV2(), Encoding.UTF8.GetBytes(body))).Code;
    }

    private static Task SameTablesAsync(TestGroup group) =>
        Eventually.TrueAsync("all nodes to have the same tables", () =>
            group.Leader is not null
            && group
                .Running.Select(static node => Unchanged().Replace(string.Join('\n', MetadataNode.Picture(node.Broker!.Tables)), ""))
                .Distinct()
                .Count() == 1
        );

    /// <summary>The version of a table that never changed is the time of the node's start.</summary>
    [GeneratedRegex("\"dataVersion\":{\"counter\":0,[^}]*}")]
    private static partial Regex Unchanged();
}
