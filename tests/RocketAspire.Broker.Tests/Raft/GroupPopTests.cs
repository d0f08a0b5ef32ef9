using Microsoft.Extensions.Logging.Abstractions;
using RocketAspire.Broker.Tests.Popping;
using RocketAspire.Client;
using RocketAspire.Faults;
using RocketAspire.Protocol.Headers;
using RocketAspire.Protocol.Remoting;
using RocketAspire.Remoting;
using RocketAspire.TestSupport;

namespace RocketAspire.Broker.Tests.Raft;

public sealed class GroupPopTests
{
    private const string Topic = "T";

    [Fact]
    public async Task A_follower_hands_out_nothing_and_the_next_leader_knows_who_has_which_message()
    {
        await using var group = await TestGroup.StartAsync();
        await using var client = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance);
        var leader = await LedAsync(group, client);
        await group.SentAsync("m", 6);
        var follower = group.Nodes.First(node => node != leader);
        await Eventually.TrueAsync("the follower refuses", async () =>
            (await PopAsync(client, follower, 1, 1000)).Code == ResponseCode.ServiceNotAvailable);
        var popped = PopClient.Read(await PoppedAsync(client, leader, max: 4, invisibleMs: 6_000));
        Assert.Equal(4, popped.Count);
        Assert.Equal(0, (await AckAsync(client, leader, popped[0])).Code);

        var next = await group.FailOverAsync(leader);
        Assert.Equal(
            ["m4", "m5"],
            PopClient.Read(await PoppedAsync(client, next, max: 32, invisibleMs: 60_000)).Select(static m => m.Text)
        );
        Assert.Equal(0, (await AckAsync(client, next, popped[1])).Code);
        Assert.Equal(0, (await AckAsync(client, next, popped[3])).Code);
        await group.AdvanceAsync(6_000 + PopClient.GraceMs);
        var again = Assert.Single(PopClient.Read(await PoppedAsync(client, next, max: 32, invisibleMs: 60_000)));
        Assert.Equal(("m2", 1), (again.Text, again.Record.ReconsumeTimes));
    }

    [Fact]
    public async Task What_no_majority_knows_is_not_handed_out()
    {
        await using var group = await TestGroup.StartAsync();
        await using var client = new RemotingClient(new RemotingClientOptions(), NullLoggerFactory.Instance);
        var leader = await LedAsync(group, client);
        await group.SentAsync("m", 3);
        var term = leader.Broker!.RaftStatus!.Term;
        leader.Network.Change(FaultyNetwork.AllPeers, static faults => faults with { Isolated = PeerDirection.Both });

        var answer = await PopAsync(client, leader, max: 32, invisibleMs: 60_000);

        Assert.Equal(ResponseCode.ServiceNotAvailable, answer.Code);
        var next = await group.LedAsync(term);
        Assert.Equal(["m0", "m1", "m2"], PopClient.Read(await PoppedAsync(client, next, 32, 60_000)).Select(static m => m.Text));
    }

    /// <summary>The leader, which knows the consumer group.</summary>
    private static async Task<GroupNode> LedAsync(TestGroup group, RemotingClient client)
    {
        var leader = await group.LedAsync();
        var config = new SubscriptionGroupConfig { GroupName = PopClient.Group };
        await AskAsync(client, leader, RequestCode.UpdateAndCreateSubscriptiongroup, null, config.Encode());
        return leader;
    }

    private static async Task<RemotingCommand> PoppedAsync(RemotingClient client, GroupNode node, int max, long invisibleMs)
    {
        RemotingCommand? response = null;
        await Eventually.TrueAsync("messages are popped", async () =>
            (response = await PopAsync(client, node, max, invisibleMs)).Code == ResponseCode.Success
        );
        return response!;
    }

    private static Task<RemotingCommand> PopAsync(RemotingClient client, GroupNode node, int max, long invisibleMs) =>
        AskAsync(
            client,
            node,
            RequestCode.PopMessage,
            PopClient.PopHeader(Topic, queueId: 0, max: max, invisibleMs: invisibleMs).ToExtFields()
        );

    private static Task<RemotingCommand> AckAsync(RemotingClient client, GroupNode node, Popped message) => AskAsync(
        client, node, RequestCode.AckMessage,
        new AckMessageRequestHeader
        {
            ConsumerGroup = PopClient.Group,
            Topic = PopClient.RealTopic(message, PopClient.Group),
            QueueId = message.Receipt.QueueId,
            ExtraInfo = message.Receipt.ToString(),
            Offset = message.Receipt.QueueOffset,
        }.ToExtFields());

    private static async Task<RemotingCommand> AskAsync(
        RemotingClient client,
        GroupNode node,
        int code,
        ExtFields? fields,
        byte[]? body = null
    ) => await client.InvokeAsync(node.Address, RemotingCommand.CreateRequest(code, fields, body), TestBroker.Long, Ct);
}
