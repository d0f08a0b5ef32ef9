using System.Text;
using RocketAspire.Client;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.NodeProcesses.Long.Tests.Failover;

/// <summary>Two masters with a slave each: what producers and consumers notice when nodes die, fall silent and come back.</summary>
public sealed class MasterSlaveFailoverTests(ClusterPool pool) : FailoverTests(pool)
{
    [Fact]
    public async Task A_killed_asynchronous_masters_slave_is_read_and_it_returns_with_all_it_had()
    {
        var cluster = await ClusterAsync("2m-2s-async");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            await cluster.KillAsync("broker-a");
            await producers.MoreAsync(Some, "broker-b");
            await using (var late = Consumers.Start(cluster.Topology, Topic, Queues))
                await Eventually.TrueAsync("the slave to be read", () => late.ReadAt(cluster.Broker("broker-a-s").Address) > 0);

            // And again while it recovers.
            cluster.Start("broker-a");
            await cluster.SpeaksAsync("broker-a");
            await cluster.KillAsync("broker-a");
            cluster.Start("broker-a");
            await cluster.ReadyAsync(Ct);
            await producers.MoreAsync(Some, "broker-a");
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Fact]
    public Task Restarting_every_node_in_turn_loses_nothing() => RestartEveryNodeInTurnAsync("2m-2s-sync");

    [Fact]
    public async Task A_master_paused_for_15_seconds_acknowledges_nothing_meanwhile_and_goes_on_as_before()
    {
        var cluster = await ClusterAsync("2m-2s-sync");
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            cluster.Pause("broker-a");
            // Every sender has had its turn at the paused one then; more than a message each at its other would take minutes.
            await producers.MoreAsync(2 * Senders, "broker-b");
            var before = producers.Acknowledged.Keys.Count(p => p.Broker == "broker-a");
            await Task.Delay(TimeSpan.FromSeconds(15), Ct);
            Assert.Equal(before, producers.Acknowledged.Keys.Count(p => p.Broker == "broker-a"));
            cluster.Resume("broker-a");
            await producers.MoreAsync(Some, "broker-a");
            await FinishAsync(cluster, producers, consumers);
        }

        await cluster.AssertLogsAgreeAsync(Ct);
    }

    [Theory]
    [InlineData("2m-2s-sync")]
    [InlineData("2m-2s-async")]
    public async Task A_topic_created_just_before_its_master_dies_is_read_from_the_slave(string topology)
    {
        var cluster = await ClusterAsync(topology);
        var (master, slave) = (cluster.Broker("broker-a"), cluster.Broker("broker-a-s"));
        var config = new TopicConfig { TopicName = "JustNow", ReadQueueNums = 1, WriteQueueNums = 1, Perm = PermName.ReadWrite };
        await cluster.Admin.CreateTopicAsync(master.Address, config, Ct);
        var message = new RocketMQMessage { Topic = config.TopicName, Body = "first"u8.ToArray() };
        var queue = new MessageQueue(config.TopicName, "broker-a", 0);
        var sent = await new MessageSender(cluster.Connection).SendAsync(master.Address, queue, message, Ct);
        Assert.True(sent.IsAcknowledged);
        // The asynchronous slave needs the moment that the message takes; the topic was pushed before.
        if (topology == "2m-2s-async")
        {
            await Eventually.TrueAsync("the slave to hold the message", async () =>
                await cluster.Admin.LogEndAsync(slave, Ct) == await cluster.Admin.LogEndAsync(master, Ct));
        }

        await cluster.KillAsync("broker-a");
        PullResult? pulled = null;
        await Eventually.TrueAsync("the slave to give the message", async () =>
        {
            pulled = await new MessagePuller(cluster.Connection).PullAsync(slave.Address, config.TopicName, 0, 0, cancellationToken: Ct);
            return pulled.Messages.Count > 0;
        });
        Assert.Equal("first", Encoding.UTF8.GetString(Assert.Single(pulled!.Messages).Body.Span));
    }

    [Fact]
    public Task After_a_full_stop_the_first_read_comes_before_the_first_write() => ReadFirstAfterAFullStopAsync("2m-2s-sync");
}
