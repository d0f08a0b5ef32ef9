using System.Text;
using RocketAspire.Broker.Tests.Raft;
using RocketAspire.Client;
using RocketAspire.Protocol.Bodies;
using RocketAspire.Protocol.Remoting;

namespace RocketAspire.Broker.Long.Tests;

/// <summary>What a controller tells of a group of our own engine, asked as <c>mqadmin</c> of 5.x asks.</summary>
public sealed class ControlledGroupTests
{
    private const string Name = "broker-a";

    [Fact]
    public async Task Administrators_see_the_copies_and_choose_the_master()
    {
        await using var group = await TestGroup.StartAsync(controlled: true);
        var first = await group.LedAsync();
        await group.SentAsync("m", 3);
        var before = await InSyncAsync(group, 3);
        Assert.Equal((IdOf(first), first.Address), (before.MasterBrokerId, before.MasterAddress));
        Assert.Equal(first.Broker!.RaftStatus!.Term, before.MasterEpoch);
        Assert.Equal(
            group.Nodes.Select(static node => (IdOf(node), node.Address)),
            before.InSync.Select(static one => (one.BrokerId, one.Address))
        );

        var next = group.Nodes.First(node => node != first);
        var elected = await ElectAsync(group, IdOf(next)).SucceedsAsync();
        Assert.Equal(next.Address, elected.ExtFields["masterAddress"]);
        Assert.True(elected.ExtFields.GetInt32("masterEpoch", 0) > before.MasterEpoch);
        Assert.Same(next, await group.LedAsync(before.MasterEpoch!.Value));
        await group.TrueAsync("the controller to know the new master", async () => (await AskAsync(group))?.MasterBrokerId == IdOf(next));

        Assert.Equal(ResponseCode.ControllerMasterStillExist, (await ElectAsync(group, IdOf(next))).Code);
        Assert.Equal(ResponseCode.ControllerElectMasterFailed, (await ElectAsync(group, 9)).Code);
        Assert.Equal(ResponseCode.ControllerBrokerNeedToBeRegistered, (await ElectAsync(group, 1, "broker-x")).Code);
    }

    [Fact]
    public async Task A_copy_that_is_gone_is_out_of_sync_and_keeps_its_address()
    {
        await using var group = await TestGroup.StartAsync(controlled: true);
        var leader = await group.LedAsync();
        await InSyncAsync(group, 3);
        var gone = group.Nodes.First(node => node != leader);
        await gone.KillAsync();
        var replicas = await InSyncAsync(group, 2);
        Assert.Equal([new ReplicaIdentity(Name, IdOf(gone), gone.Address, IsAlive: false)], replicas.NotInSync);
        var refusal = $"broker {IdOf(leader)} of {Name} is alive";
        Assert.Equal((ResponseCode.ControllerInvalidCleanBrokerMetadata, refusal), await CleanAsync(leader));
        Assert.Equal((ResponseCode.Success, null), await CleanAsync(gone));

        async Task<(int Code, string? Remark)> CleanAsync(GroupNode node)
        {
            var fields = new ExtFields { { "brokerName", Name }, { "brokerControllerIdsToClean", IdOf(node) } };
            var request = RemotingCommand.CreateRequest(RequestCode.CleanBrokerData, fields);
            return await group.InvokeAsync(group.Controller, request).OutcomeAsync();
        }

        // Without a majority there is no master, and nobody knows which copy has what was acknowledged.
        await group.Nodes.First(node => node != leader && node != gone).KillAsync();
        await group.TrueAsync("the controller to know no master", async () => (await AskAsync(group))?.MasterBrokerId is null);
        var left = (await AskAsync(group))!;
        Assert.Empty(left.InSync);
        Assert.Equal([IdOf(leader)], left.NotInSync.Where(static one => one.IsAlive).Select(static one => one.BrokerId));
    }

    [Fact]
    public async Task Each_node_tells_under_which_masters_its_log_was_written()
    {
        await using var group = await TestGroup.StartAsync(controlled: true);
        var leader = await group.LedAsync();
        var acknowledged = await group.SentAsync("m", 3);
        await group.AgreedAsync(acknowledged);
        var term = leader.Broker!.RaftStatus!.Term;
        foreach (var node in group.Nodes)
        {
            var answer = await group.InvokeAsync(node, RequestCode.GetBrokerEpochCache);
            var epochs = BrokerEpochs.Decode(answer.Body.Span);
            Assert.Equal((Name, node == leader ? 0 : IdOf(node)), (epochs.BrokerName, epochs.BrokerId));
            Assert.Equal((term, leader.Broker.Store.MaxPhysicalOffset), (epochs.Epochs[^1].Epoch, epochs.MaxOffset));
        }
    }

    private static long IdOf(GroupNode node) => node.Peer.FollowerBrokerId;

    private static async Task<GroupReplicas> InSyncAsync(TestGroup group, int copies)
    {
        GroupReplicas? replicas = null;
        await group.TrueAsync($"{copies} copies in sync", async () => (replicas = await AskAsync(group))?.InSync.Count == copies);
        return replicas!;
    }

    private static async Task<GroupReplicas?> AskAsync(TestGroup group)
    {
        var question = RemotingCommand.CreateRequest(RequestCode.ControllerGetSyncStateData, body: Encoding.UTF8.GetBytes($"[\"{Name}\"]"));
        var answer = await group.InvokeAsync(group.Controller, question).SucceedsAsync();
        return BrokerReplicasInfo.Decode(answer.Body.Span).Groups.GetValueOrDefault(Name);
    }

    private static Task<RemotingCommand> ElectAsync(TestGroup group, long brokerId, string name = Name) =>
        group.InvokeAsync(
            group.Controller,
            RemotingCommand.CreateRequest(
                RequestCode.ControllerElectMaster,
                new ExtFields
                {
                    { "clusterName", "DefaultCluster" },
                    { "brokerName", name },
                    { "brokerId", brokerId },
                    { "designateElect", true },
                }
            )
        );
}
