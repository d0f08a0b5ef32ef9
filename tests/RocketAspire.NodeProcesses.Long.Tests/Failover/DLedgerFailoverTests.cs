using System.Diagnostics;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Clusters.Topology;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.NodeProcesses.Long.Tests.Failover;

/// <summary>Three nodes that elect their leader: what producers and consumers notice when nodes die, fall silent and come back.</summary>
public sealed class DLedgerFailoverTests(ClusterPool pool) : FailoverTests(pool)
{
    private const string Group = "broker-a";

    [Fact]
    public async Task A_leader_paused_for_15_seconds_acknowledges_nothing_when_it_wakes()
    {
        var cluster = await ClusterAsync("dledger");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            var stale = await LeaderAsync(cluster);
            cluster.Pause(stale.Name);
            var paused = Stopwatch.StartNew();
            await producers.MoreAsync(Some);
            Assert.NotEqual(stale, await LeaderAsync(cluster));

            // On their way to the stale leader while it sleeps: what it hasn't read yet it answers when it wakes.
            var late = Enumerable.Range(0, 20).Select(i => SendAsync(cluster, stale.Address, $"late-{i}")).ToList();
            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, 15 - paused.Elapsed.TotalSeconds)), Ct);
            cluster.Resume(stale.Name);
            foreach (var send in late) Assert.NotEqual(SendStatus.Ok, await send);
            await producers.MoreAsync(Some);
            await cluster.ReadyAsync(Ct);
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Fact]
    public Task Restarting_every_node_in_turn_loses_nothing() => RestartEveryNodeInTurnAsync("dledger");

    [Fact]
    public Task After_a_full_stop_the_first_read_comes_before_the_first_write() => ReadFirstAfterAFullStopAsync("dledger");

    private async Task<SendStatus?> SendAsync(TestCluster cluster, string address, string text)
    {
        try
        {
            var message = new RocketMQMessage { Topic = Topic, Body = Encoding.UTF8.GetBytes(text) };
            // As long as the pause, and then some: the answer is to be seen.
            var sender = new MessageSender(cluster.WithLongTimeout);
            return (await sender.SendAsync(address, new MessageQueue(Topic, Group, 0), message, Ct)).Status;
        }
        catch (Exception e) when (NodeTrouble.Is(e))
        {
            return null;
        }
    }

    /// <summary>Waits until the name servers know a leader that runs.</summary>
    private async Task<BrokerNode> LeaderAsync(TestCluster cluster)
    {
        BrokerNode? leader = null;
        await Eventually.TrueAsync("a leader to be registered", async () =>
        {
            var seen = (await cluster.Admin.GetClusterInfoAsync(Ct)).BrokerAddrTable[Group].BrokerAddrs;
            if (!seen.TryGetValue(0, out var address)) return false;
            var running = cluster.Topology.Brokers.Where(b => cluster.IsAlive(b.Name)).ToList();
            var leading = running.Where(b => !seen.ContainsKey(cluster.Topology.Brokers.IndexOf(b) + 1)).ToList();
            // A paused leader keeps the group's address: then the new one goes by its own.
            leader = leading.FirstOrDefault(b => b.Address == address)
                ?? (leading.Count == 1 && address == leading[0].LeaderAddress ? leading[0] : null);
            return leader is not null;
        });
        return leader!;
    }
}
