using RocketAspire.Broker.Settings;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Broker.Tests.Raft;
using RocketAspire.Client;
using RocketAspire.Protocol.Config;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Releases;

/// <summary>The replicas of 5.5.0, which copy no consumer offsets once a consumer has pulled from their leader.</summary>
public sealed class UncopiedOffsetTests
{
    private const string Topic = "T";
    private const string Group = "billing";
    private const string Reason = "copies no consumer offsets";

    [Theory]
    [InlineData("5.3", "", 2)]
    [InlineData("5.5", "", 1)]
    [InlineData("5.5", "offsetsRepairState=applied", 2)]
    public async Task A_slave_of_5_5_without_the_repair_copies_offsets_only_until_a_consumer_pulls(
        string release, string repair, long copied)
    {
        var logs = new CollectedLogs();
        await using var master = await ReleaseBroker.StartAsync(release, repair);
        await using var slave = await ReleaseBroker.StartAsync(release, logs, "brokerRole=SLAVE", "brokerId=1", repair);
        slave.Follow(master);
        await master.SentAsync(Topic, "a");
        await master.SentAsync(Topic, "b");
        master.Node.Tables.ConsumerOffsets.Commit(Group, Topic, 0, 1);
        await Eventually.TrueAsync("the first offset at the slave", () => OffsetAt(slave.Node) == 1);

        await master.PulledAsync(Topic);
        master.Node.Tables.ConsumerOffsets.Commit(Group, Topic, 0, 2);
        await master.CreateTopicAsync("later");

        await Eventually.TrueAsync("the later topic at the slave", () => slave.Node.Tables.Topics.Find("later") is not null);
        await Eventually.TrueAsync($"offset {copied} at the slave", () => OffsetAt(slave.Node) == copied);
        Assert.Equal(2 - copied, logs.Warnings.Count(static line => line.Contains(Reason, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task After_a_failover_a_group_has_no_offset_unless_a_tool_gave_it_to_the_followers(bool controlled)
    {
        await using var group = await TestGroup.StartAsync(change: Like55, controlled: controlled);
        var leader = await group.LedAsync();
        await group.SentAsync("m", 3);
        await PullAsync(group, leader);
        await CommitAsync(group, leader, queueId: 0, offset: 3);
        var followers = group.Nodes.Where(node => node != leader).ToList();
        await Eventually.TrueAsync("the followers to pass the offset", () => followers.All(MissesOffsets));
        foreach (var follower in followers) await CommitAsync(group, follower, queueId: 1, offset: 0);

        var term = leader.Broker!.RaftStatus!.Term;
        await leader.StopAsync();
        var next = (await group.LedAsync(term)).Broker!;
        await leader.StartAsync();

        Assert.Equal((-1, 0), (OffsetAt(next), OffsetAt(next, queueId: 1)));
        Assert.Equal(3, OffsetAt(leader.Broker!));
    }

    [Fact]
    public async Task Followers_with_the_repair_copy_offsets_after_a_pull()
    {
        var repair = PropertiesFile.Parse("offsetsRepairState=applied");
        await using var group = await TestGroup.StartAsync(change: options => Like55(options) with { File = repair });
        var leader = await group.LedAsync();
        await group.SentAsync("m", 3);
        await PullAsync(group, leader);

        await CommitAsync(group, leader, queueId: 0, offset: 3);

        await Eventually.TrueAsync("the offset at each node", () => group.Nodes.All(static node => OffsetAt(node.Broker!) == 3));
    }

    [Fact]
    public async Task Followers_copy_the_offsets_of_a_leader_from_which_nothing_has_pulled()
    {
        await using var group = await TestGroup.StartAsync(change: Like55);
        var leader = await group.LedAsync();
        await group.SentAsync("m", 3);
        Assert.NotNull(leader.Broker!.Tables.Groups.Find(Group));

        await CommitAsync(group, leader, queueId: 0, offset: 3);

        await Eventually.TrueAsync("the offset at each node", () => group.Nodes.All(static node => OffsetAt(node.Broker!) == 3));
        Assert.DoesNotContain(group.Nodes, MissesOffsets);
    }

    [Fact]
    public async Task After_a_failover_a_group_that_pops_gets_its_history_again()
    {
        await using var group = await TestGroup.StartAsync(change: Like55);
        var leader = await group.LedAsync();
        await group.SentAsync("m", 3);
        await PullAsync(group, leader);
        Assert.Equal(["m0", "m1", "m2"], await PopAsync(group, leader));

        var term = leader.Broker!.RaftStatus!.Term;
        await leader.StopAsync();

        Assert.Equal(["m0", "m1", "m2"], await PopAsync(group, await group.LedAsync(term)));
    }

    private static BrokerOptions Like55(BrokerOptions options) => options with { BehaveLike = ImitatedRelease.V5_5 };

    private static long OffsetAt(EmbeddedBroker broker, int queueId = 0) => broker.Tables.ConsumerOffsets.Query(Group, Topic, queueId);

    private static bool MissesOffsets(GroupNode node) => node.Broker!.Tables.ConsumerOffsets.Copies.AreMissed;

    private static async Task PullAsync(TestGroup group, GroupNode node)
    {
        var header = TestBroker.PullHeader(Topic) with { ConsumerGroup = Group };
        var answer = await group.InvokeAsync(node, RequestCode.PullMessage, header.ToExtFields());
        Assert.Equal(ResponseCode.Success, answer.Code);
    }

    private static async Task CommitAsync(TestGroup group, GroupNode node, int queueId, long offset)
    {
        var header = new UpdateConsumerOffsetRequestHeader(Group, Topic, queueId, offset);
        var answer = await group.InvokeAsync(node, RequestCode.UpdateConsumerOffset, header.ToExtFields());
        Assert.Equal(ResponseCode.Success, answer.Code);
    }

    private static async Task<List<string>> PopAsync(TestGroup group, GroupNode node)
    {
        List<string> texts = [];
        await Eventually.TrueAsync("a pop with messages", async () =>
        {
            var header = PopClient.PopHeader(Topic, queueId: 0, max: 32, invisibleMs: 600_000);
            var answer = await group.InvokeAsync(node, RequestCode.PopMessage, header.ToExtFields());
            if (answer.Code == ResponseCode.Success) texts.AddRange(PopClient.Read(answer).Select(static message => message.Text));
            return texts.Count > 0;
        });
        return texts;
    }
}
