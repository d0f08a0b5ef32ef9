using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.Journeys.Tests;

/// <summary>Three brokers that elect their leader, whose processes die under load.</summary>
public sealed class DLedgerJourney : TemporaryFolderCase
{
    private const string Group = "broker-a";

    [Fact]
    public async Task No_acknowledged_message_is_lost_while_leaders_die_or_are_cut_off()
    {
        await using var cluster = await LoadedCluster.StartAsync(rocketmq => rocketmq.WithTopology("dledger").WithNameServers(1)
            .ApplicationBuilder.AddExecutable("late", TestProgram.Command, ".", TestProgram.Arguments("variables", "NONE", Folder["late"]))
            .WaitFor(rocketmq).WithExplicitStart());
        await using (var ordered = await ClientGroup.StartAsync(cluster.Load, "ordered", isOrdered: true))
        {
            await cluster.Load.GoesOnAsync();
            await ordered.GetsAllAsync();

            var first = await AKilledLeaderIsReplacedAsync(cluster);
            await AServiceThatWaitsStartsWhileANodeIsDownAsync(cluster, first);
            await TheNextLeaderDiesWhileTheFirstRecoversAsync(cluster, first);
            await ordered.GetsAllAsync();
        }

        await AnIsolatedLeaderAcknowledgesNothingAsync(cluster);
        await ADrillSparesTheLeaderOfAWeakGroupAsync(cluster);
        await cluster.RocketMQ.RestartAsync(Ct);

        await cluster.NothingIsLostAsync();
        await cluster.EachReplicaHasItsLeadersLogAsync();
    }

    private static async Task<RocketMQNodeHandle> AKilledLeaderIsReplacedAsync(LoadedCluster cluster)
    {
        var leader = await cluster.RocketMQ.GetLeaderAsync(Group, Ct);
        await leader.KillAsync(Ct);
        Assert.Contains($"{leader.Name}: killed by the command Kill", cluster.App.Health("rocketmq"), StringComparison.Ordinal);
        await cluster.RocketMQ.WaitForLeaderAsync(Group, otherThan: leader, Ct);
        await cluster.Load.GoesOnAsync();
        return leader;
    }

    private async Task AServiceThatWaitsStartsWhileANodeIsDownAsync(LoadedCluster cluster, RocketMQNodeHandle down)
    {
        await Eventually.TrueAsync("only the killed node to be missed", () =>
            cluster.App.Health("rocketmq") == $"Degraded: {down.Name}: killed by the command Kill", Pace.Limit);
        await cluster.App.RunAsync("late", KnownResourceCommands.StartCommand).WaitAsync(Pace.Limit, Ct);
        await Eventually.TrueAsync("the service to start", () => File.Exists(Folder["late"]), Pace.Limit);
    }

    private static async Task TheNextLeaderDiesWhileTheFirstRecoversAsync(LoadedCluster cluster, RocketMQNodeHandle first)
    {
        var second = await cluster.RocketMQ.GetLeaderAsync(Group, Ct);
        await Task.WhenAll(first.StartAsync(Ct), second.KillAsync(Ct));
        await cluster.Load.GoesOnAsync();
        await second.StartAsync(Ct);
        await cluster.RecoversAsync();
    }

    private static async Task AnIsolatedLeaderAcknowledgesNothingAsync(LoadedCluster cluster)
    {
        var leader = await cluster.RocketMQ.GetLeaderAsync(Group, Ct);
        await leader.IsolateAsync(Ct);
        Assert.False(await AcknowledgesAsync(cluster, leader));
        await cluster.RocketMQ.WaitForLeaderAsync(Group, otherThan: leader, Ct);
        await cluster.Load.GoesOnAsync();
        await leader.HealAsync(Ct);
        await cluster.RecoversAsync();
    }

    private static async Task ADrillSparesTheLeaderOfAWeakGroupAsync(LoadedCluster cluster)
    {
        var leader = await cluster.RocketMQ.GetLeaderAsync(Group, Ct);
        var follower = cluster.RocketMQ.Nodes.First(node => !node.Resource.IsNameServer && node != leader).Name;
        await cluster.App.RunAsync(follower, "full-disk");

        var drill = await cluster.App.TryAsync("rocketmq", "drill");

        Assert.False(drill.Success);
        Assert.Matches($" keeps running, .* Repair {follower} first: {follower} stores nothing", drill.Message);
        await cluster.Load.GoesOnAsync();
        await cluster.App.RunAsync(follower, "heal-disk");
        await cluster.RecoversAsync();
    }

    private static async Task<bool> AcknowledgesAsync(LoadedCluster cluster, RocketMQNodeHandle node)
    {
        await using var connection = RocketMQConnection.Create(cluster.Load.NameServers);
        var message = new RocketMQMessage("RocketAspireProbe", "alone"u8.ToArray());
        try
        {
            return (await new MessageSender(connection).SendAsync(node.Address, new(message.Topic, Group, 0), message, Ct)).IsAcknowledged;
        }
        catch (Exception e) when (NodeTrouble.Is(e))
        {
            return false;
        }
    }
}
