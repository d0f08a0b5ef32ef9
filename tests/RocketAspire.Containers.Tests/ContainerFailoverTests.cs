using RocketAspire.Client;
using RocketAspire.Hosting;
using RocketAspire.TestSupport;
using RocketAspire.TestSupport.AppHosts;
using RocketAspire.TestSupport.Load;

namespace RocketAspire.Containers.Tests;

/// <summary>
/// Clusters of containers on a bridge network under load: what is acknowledged is there at the end, whatever is done to containers.
/// </summary>
public sealed class ContainerFailoverTests : IDisposable
{
    private const string Group = "broker-a";
    private const string Topic = "Failover";
    private const int Queues = 4;
    private const int Senders = 8;

    /// <summary>So many more messages show that a cluster goes on.</summary>
    private const int Some = 300;

    // A send that got no answer waits three seconds before it is tried elsewhere; a container takes a second to come back.
    private static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _limit = CancellationTokenSource.CreateLinkedTokenSource(
        TestContext.Current.CancellationToken
    );

    public ContainerFailoverTests() => _limit.CancelAfter(TimeSpan.FromMinutes(4));

    public void Dispose() => _limit.Dispose();

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("dledger", OutageKind.Kill)]
    [InlineData("2m-2s-sync", OutageKind.Silence)]
    public async Task Sends_fail_while_a_test_holds_an_outage_and_earlier_messages_survive_it(string topology, OutageKind kind)
    {
        OurImage.Need();
        await using var cluster = await StartAsync(topology, "--name-servers", "1", "--engine", "container", "--image", OurImage.Name);
        var (rocketmq, ct) = (cluster.App.GetRocketMQ(FailoverCluster.Name), cluster.Ct);
        var options = new RocketMQProducerOptions { NameServers = cluster.Topology.NameServerList, Group = "shop" };
        await using var producer = await RocketMQProducer.StartAsync(options, ct);
        var before = await producer.SendAsync(new RocketMQMessage(Topic, "before"u8.ToArray()), ct);

        await using var outage = await rocketmq.StartOutageAsync(kind: kind, cancellationToken: ct);
        // An outage of DLedger pauses a follower.
        Assert.Contains(rocketmq.Nodes, IsShownPaused);
        var during = new RocketMQMessage(Topic, "during"u8.ToArray());
        await Assert.ThrowsAnyAsync<RocketMQException>(() => producer.SendAsync(during, ct).AsTask());
        await outage.EndAsync(ct);

        Assert.DoesNotContain(rocketmq.Nodes, IsShownPaused);
        var after = await producer.SendAsync(new RocketMQMessage(Topic, "after"u8.ToArray()), ct);
        Assert.True(before.IsAcknowledged && after.IsAcknowledged, $"before: {before.Status}; after: {after.Status}");
        await rocketmq.WaitForMessagesAsync(Topic, [before.MessageId, after.MessageId], static m => m.MessageId, cancellationToken: ct);
        await rocketmq.WaitUntilHealthyAsync(ct);

        bool IsShownPaused(RocketMQNodeHandle node) =>
            cluster.App.ResourceNotifications.TryGetCurrentState(node.Name, out var e) && e.Snapshot.State?.Text == "Paused";
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_master_is_killed_paused_disconnected_and_restarted_and_its_volume_survives()
    {
        OurImage.Need();
        await using var cluster = await StartAsync("2m-2s-sync", "--engine", "container", "--image", OurImage.Name, "--volumes", "true");
        Assert.All(cluster.Nodes, n =>
            Assert.Equal(1, n.Annotations.OfType<ContainerMountAnnotation>().Count(m => m.Type == ContainerMountType.Volume))
        );
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using var producers = await LoadAsync(cluster);

        await cluster.KillAsync("broker-a");
        await producers.MoreAsync(Some, "broker-b");
        AssertGap(producers, "killed master");
        // The address of the container is gone, so a consumer that asks the master first waits for the timeout of each request.
        await using (var late = Consumers.Start(cluster.Topology with { Brokers = [cluster.Broker("broker-a-s")] }, Topic, Queues))
            await late.CaughtUpAsync(producers.Acknowledged, "broker-a");
        await cluster.StartAsync("broker-a");
        await cluster.HealthyAsync("broker-a");
        await producers.MoreAsync(Some, "broker-a");

        await cluster.CommandAsync("broker-b", "pause");
        Assert.Equal(
            (ResourceCommandState.Disabled, ResourceCommandState.Enabled),
            (cluster.CommandState("broker-b", "pause"), cluster.CommandState("broker-b", "resume"))
        );
        await producers.MoreAsync(2 * Senders, "broker-a");
        await cluster.CommandAsync("broker-b", "resume");
        await producers.MoreAsync(Some, "broker-b");

        var isolated = await cluster.CommandAsync("broker-b", "isolate");
        Assert.Equal("Nothing passes between broker-b and other nodes or clients until 'heal'.", (string?)isolated!["done"]);
        await producers.MoreAsync(2 * Senders, "broker-a");
        await cluster.CommandAsync("broker-b", "heal");
        await producers.MoreAsync(Some, "broker-b");
        await cluster.HealthyAsync();

        await cluster.CommandAsync("broker-a", KnownResourceCommands.RestartCommand);
        await ReadyAsync(cluster);
        await producers.MoreAsync(Some, "broker-a");
        await FinishAsync(cluster, producers, consumers);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_leader_is_killed_paused_disconnected_and_restarted_and_another_takes_over_each_time()
    {
        OurImage.Need();
        await using var cluster = await StartAsync("dledger", "--engine", "container", "--image", OurImage.Name, "--volumes", "false");
        var (rocketmq, ct) = (cluster.App.GetRocketMQ(FailoverCluster.Name), cluster.Ct);
        await using var consumers = Consumers.Start(cluster.Topology, Topic, Queues);
        await using (var producers = await LoadAsync(cluster))
        {
            var killed = await rocketmq.GetLeaderAsync(Group, ct);
            await killed.KillAsync(ct);
            await TakenOverAsync(killed, "killed leader");
            await killed.StartAsync(ct);
            await rocketmq.WaitUntilHealthyAsync(ct);

            var paused = await rocketmq.GetLeaderAsync(Group, ct);
            await paused.PauseAsync(ct);
            await TakenOverAsync(paused, "paused leader");
            await paused.ResumeAsync(ct);
            await rocketmq.WaitUntilHealthyAsync(ct);

            var apart = await rocketmq.GetLeaderAsync(Group, ct);
            await apart.IsolateAsync(ct);
            await TakenOverAsync(apart, "disconnected leader");
            await apart.HealAsync(ct);
            await rocketmq.WaitUntilHealthyAsync(ct);

            await cluster.CommandAsync((await rocketmq.GetLeaderAsync(Group, ct)).Name, KnownResourceCommands.RestartCommand);
            await producers.MoreAsync(Some);
            await ReadyAsync(cluster);
            AssertGap(producers, "restarted leader");
            await FinishAsync(cluster, producers, consumers);

            async Task TakenOverAsync(RocketMQNodeHandle before, string what)
            {
                await producers.MoreAsync(Some);
                Assert.NotEqual(before.Name, (await rocketmq.WaitForLeaderAsync(Group, otherThan: before, ct)).Name);
                AssertGap(producers, what);
                producers.ResetGaps();
            }
        }

        await cluster.AssertLogsAgreeAsync();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task A_kept_store_is_read_before_the_first_write_and_by_the_embedded_engine_too()
    {
        OurImage.Need();
        using var data = new TemporaryFolder();
        IReadOnlyDictionary<Place, Acknowledged> acknowledged;
        await using (
            var cluster = await StartAsync("2m-2s-sync", "--engine", "container", "--image", OurImage.Name, "--data-path", data.Path)
        )
        {
            await using var producers = await LoadAsync(cluster);
            await producers.DisposeAsync();
            acknowledged = producers.Acknowledged;
        }

        await AllReadAsync("--engine", "container", "--image", OurImage.Name);
        await AllReadAsync("--engine", "embedded");

        async Task AllReadAsync(params string[] engine)
        {
            await using var again = await FailoverCluster.StartAsync(
                TestContext.Current.CancellationToken,
                ["--topology", "2m-2s-sync", "--data-path", data.Path, .. engine]
            );
            await using var consumers = Consumers.Start(again.Topology, Topic, Queues);
            await consumers.CaughtUpAsync(acknowledged);
            Assert.All(acknowledged, a => Assert.Equal(a.Value.Text, consumers.Read[a.Key]));
        }
    }

    private async Task<FailoverCluster> StartAsync(string topology, params string[] args)
    {
        var cluster = await FailoverCluster.StartAsync(_limit.Token, ["--topology", topology, .. args]);
        await cluster.CreateTopicAsync(Topic, Queues);
        return cluster;
    }

    private static Task<Producers> LoadAsync(FailoverCluster cluster) =>
        Producers.StartAsync(cluster.Topology, Topic, Senders, Some, cluster.Ct);

    private static void AssertGap(Producers producers, string what) =>
        TestContext.Current.TestOutputHelper!.WriteLine(producers.CheckGap(what, LongestGap));

    /// <summary>
    /// The cluster's own check asks each node. Aspire can go on showing a restarted container as exited, when it reads the log of the
    /// former one for too long.
    /// </summary>
    private static Task ReadyAsync(FailoverCluster cluster) => cluster.HealthyAsync(FailoverCluster.Name);

    private static async Task FinishAsync(FailoverCluster cluster, Producers producers, Consumers consumers)
    {
        await producers.MoreAsync(Some);
        await producers.DisposeAsync();
        await Verdict.NothingLostAsync(producers, consumers);
        await ReadyAsync(cluster);
    }
}
