using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.NodeProcesses.Long.Tests.Failover;

/// <summary>An application's producer and consumers while nodes die, on the topologies that the journeys leave out.</summary>
public sealed class ClientFailoverTests(ClusterPool pool) : FailoverTests(pool)
{
    [Theory]
    [InlineData("2m-2s-async")]
    [InlineData("controller")]
    public async Task What_a_producer_sent_consumers_get_while_nodes_die_and_return(string topology)
    {
        var cluster = await ClusterAsync(topology);
        var elects = cluster.Topology.Brokers[0].HasElectedMaster;
        await using var load = await ClientLoad.StartAsync(cluster.Topology.NameServerList, Topic);
        await using var shared = await ClientGroup.StartAsync(load, "shared", members: 2);
        await using var ordered = await ClientGroup.StartAsync(load, "ordered", isOrdered: true);
        await load.GoesOnAsync();
        // A new leader gives locks only to consumers that had them, until those of others have run out after a minute.
        await ordered.GetsAllAsync();

        await KillAndStartAsync(elects ? await LeaderAsync(cluster) : "broker-a");
        await KillAndStartAsync(elects ? await LeaderAsync(cluster) : "broker-b-s");

        await load.StopAsync();
        await shared.GetsAllAsync();
        await ordered.GetsAllAsync();

        async Task KillAndStartAsync(string node)
        {
            await cluster.KillAsync(node);
            await load.GoesOnAsync();
            cluster.Start(node);
            await cluster.ReadyAsync(Ct);
            await load.GoesOnAsync();
        }
    }

    private async Task<string> LeaderAsync(TestCluster cluster)
    {
        string? leader = null;
        await Eventually.TrueAsync("a leader to be registered", async () =>
        {
            var seen = (await cluster.Admin.GetClusterInfoAsync(Ct)).BrokerAddrTable["broker-a"].BrokerAddrs;
            leader = cluster.Topology.Brokers.Where((_, i) => !seen.ContainsKey(i + 1)).Select(static b => b.Name).FirstOrDefault();
            return seen.ContainsKey(0) && leader is not null;
        });
        return leader!;
    }
}
