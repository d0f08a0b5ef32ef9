using System.Diagnostics;
using System.Text;
using RocketAspire.Client;
using RocketAspire.Hosting.Topology;
using RocketAspire.Protocol.Bodies;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;
using MessageQueue = RocketAspire.Client.MessageQueue;

namespace RocketAspire.NodeProcesses.Tests.Failover;

/// <summary>Three nodes that elect their leader: what producers and consumers notice when nodes die, fall silent and come back.</summary>
public sealed class DLedgerFailoverTests(ClusterPool pool) : FailoverTests(pool, LongestGap)
{
    private const string Group = "broker-a";

    // The aim is 1.5 s at worst, measured on a quiet machine; tests share theirs.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(7.5);

    [Fact]
    public async Task A_killed_leader_is_replaced_and_so_is_the_next_while_the_first_recovers()
    {
        var cluster = await ClusterAsync("dledger");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            var first = await LeaderAsync(cluster);
            await cluster.KillAsync(first.Name);
            await producers.MoreAsync(Some);
            AssertGap(producers, "killed leader");
            var second = await LeaderAsync(cluster);
            Assert.NotEqual(first, second);

            cluster.Start(first.Name);
            await cluster.KillAsync(second.Name);
            // The group has no majority until that process has started, which alone can take 7 s on a busy machine.
            await cluster.ListensAsync(first.Name, Ct);
            producers.ResetGaps();
            await producers.MoreAsync(Some);
            AssertGap(producers, "second leader killed while the first recovered");
            cluster.Start(second.Name);
            await cluster.ReadyAsync(Ct);
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Fact]
    public async Task A_killed_follower_is_not_missed_and_without_a_majority_nothing_is_acknowledged()
    {
        var cluster = await ClusterAsync("dledger");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            var leader = await LeaderAsync(cluster);
            var followers = cluster.Topology.Brokers.Where(b => b != leader).ToList();
            await cluster.KillAsync(followers[0].Name);
            await producers.MoreAsync(Some);
            AssertGap(producers, "killed follower");

            await cluster.KillAsync(followers[1].Name);
            await QuietAsync(producers);
            cluster.Start(followers[0].Name, followers[1].Name);
            await producers.MoreAsync(Some);
            await cluster.ReadyAsync(Ct);
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Fact]
    [Trait("Run", "Full")]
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
            AssertGapOfPause(producers, "paused leader");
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
    public async Task An_isolated_leader_acknowledges_nothing_and_the_others_go_on_without_it()
    {
        var cluster = await ClusterAsync("dledger");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            var stale = await LeaderAsync(cluster);
            await cluster.IsolateAsync(stale.Name);
            // Clients reach it all the same.
            Assert.NotEqual(SendStatus.Ok, await SendAsync(cluster, stale.Address, "to the isolated"));
            await producers.MoreAsync(Some);
            AssertGap(producers, "isolated leader");
            // The isolated leader doesn't reach the name servers either, so the leader that they know is another node.
            await LeaderAsync(cluster, isolated: stale);
            await cluster.HealAsync(stale.Name);
            await cluster.ReadyAsync(Ct);
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Fact]
    public async Task Clients_go_on_at_the_leaders_address_while_all_name_servers_are_dead_and_the_leader_dies()
    {
        var cluster = await ClusterAsync("dledger");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            var leader = await LeaderAsync(cluster);
            string[] nameServers = [.. cluster.Topology.NameServers.Select(static n => n.Name)];
            await cluster.KillAsync(nameServers);
            await producers.MoreAsync(Some);
            await cluster.KillAsync(leader.Name);
            await producers.MoreAsync(Some);
            AssertGap(producers, "killed leader and dead name servers");
            cluster.Start(nameServers);
            cluster.Start(leader.Name);
            await cluster.ReadyAsync(Ct);
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Fact]
    [Trait("Run", "Full")]
    public Task Restarting_every_node_in_turn_loses_nothing() => RestartEveryNodeInTurnAsync("dledger");

    [Fact]
    public async Task A_topic_created_just_before_the_leader_dies_is_there_with_its_message()
    {
        var cluster = await ClusterAsync("dledger");
        var leader = await LeaderAsync(cluster);
        var topic = new TopicConfig { TopicName = "JustNow", ReadQueueNums = 1, WriteQueueNums = 1, Perm = PermName.ReadWrite };
        await cluster.Admin.CreateTopicAsync(leader.Address, topic, Ct);
        var message = new RocketMQMessage { Topic = topic.TopicName, Body = "first"u8.ToArray() };
        var queue = new MessageQueue(topic.TopicName, Group, 0);
        var sent = await new MessageSender(cluster.Connection).SendAsync(leader.Address, queue, message, Ct);
        Assert.True(sent.IsAcknowledged);
        await cluster.KillAsync(leader.Name);
        PullResult? pulled = null;
        await Eventually.TrueAsync("the next leader to give the message", async () =>
        {
            try
            {
                var puller = new MessagePuller(cluster.Connection);
                pulled = await puller.PullAsync(leader.LeaderAddress!, topic.TopicName, 0, 0, cancellationToken: Ct);
                return pulled.Messages.Count > 0;
            }
            catch (Exception e) when (NodeTrouble.Is(e))
            {
                return false;
            }
        });
        Assert.Equal("first", Encoding.UTF8.GetString(Assert.Single(pulled!.Messages).Body.Span));
    }

    [Fact]
    public Task After_a_full_stop_the_first_read_comes_before_the_first_write() => ReadFirstAfterAFullStopAsync("dledger");

    /// <summary>Waits until the senders have had no acknowledgement for as long as a leader may go on without its majority.</summary>
    private static async Task QuietAsync(Producers producers)
    {
        await Eventually.TrueAsync("acknowledgements to end", () => producers.ShortestSilence() > TimeSpan.FromSeconds(2));
        var before = producers.Count;
        await Task.Delay(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);
        Assert.Equal(before, producers.Count);
    }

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
    private async Task<BrokerNode> LeaderAsync(TestCluster cluster, BrokerNode? isolated = null)
    {
        BrokerNode? leader = null;
        await Eventually.TrueAsync("a leader to be registered", async () =>
        {
            var seen = (await cluster.Admin.GetClusterInfoAsync(Ct)).BrokerAddrTable[Group].BrokerAddrs;
            if (!seen.TryGetValue(0, out var address)) return false;
            var running = cluster.Topology.Brokers.Where(b => b != isolated && cluster.IsAlive(b.Name)).ToList();
            var leading = running.Where(b => !seen.ContainsKey(cluster.Topology.Brokers.IndexOf(b) + 1)).ToList();
            // A paused leader keeps the group's address: then the new one goes by its own.
            leader = leading.FirstOrDefault(b => b.Address == address)
                ?? (leading.Count == 1 && address == leading[0].LeaderAddress ? leading[0] : null);
            return leader is not null;
        });
        return leader!;
    }
}
